package dev.steppe.server;

import dev.steppe.api.EngineView;
import dev.steppe.api.RemovedRows;
import dev.steppe.api.StateChange;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.DisplacedRows;
import dev.steppe.state.Journal;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a view that were written after an index: found through the journals since then, or among all rows if some
 * of the journals are gone. Both ways find the same rows, as each row has the index of its last write.
 */
final class StateChangeOf implements StateChange {
    private final long sinceIndex;
    private final StateView state;
    private final MissedViews.@Nullable Link journals;

    StateChangeOf(long sinceIndex, StateView state, MissedViews.@Nullable Missed missed) {
        this.sinceIndex = sinceIndex;
        this.state = state;
        if (state.journal().sinceIndex() <= sinceIndex) {
            journals = new MissedViews.Link(state.journal(), null);
        } else {
            journals = missed == null || missed.sinceIndex() > sinceIndex ? null : missed.journals();
        }
    }

    @Override
    public long sinceIndex() {
        return sinceIndex;
    }

    @Override
    public EngineView view() {
        return new EngineViewOf(state);
    }

    @Override
    public List<JobVersion> jobs() {
        ToLongFunction<JobVersion> index = row -> row.indexes().modifyIndex();
        if (journals == null) {
            return written(state.jobsBetween(0, state.jobCount()), index);
        }
        TreeSet<JobKey> keys = new TreeSet<>();
        forEachJournal(journal -> keys.addAll(journal.jobs()));
        return written(keys.stream().map(state::job).toList(), index);
    }

    @Override
    public List<NodeRow> nodes() {
        if (journals == null) {
            return written(view().nodes(), NodeRow::modifyIndex);
        }
        // A node whose ordinal has changed since is in the journal with its new ordinal, too.
        TreeSet<Integer> ordinals = new TreeSet<>();
        forEachJournal(journal -> {
            for (int ordinal : journal.nodeOrdinals()) {
                if (ordinal < state.nodeCount()) {
                    ordinals.add(ordinal);
                }
            }
        });
        return written(ordinals.stream().map(state::nodeAt).toList(), NodeRow::modifyIndex);
    }

    @Override
    public List<Allocation> allocations() {
        if (journals == null) {
            StateContent all = state.content();
            return written(rows(all::allocationFrom, all::allocationAt), Allocation::modifyIndex);
        }
        TreeSet<AllocationId> ids = new TreeSet<>();
        forEachJournal(journal -> ids.addAll(journal.allocations()));
        return written(ids.stream().map(state::allocation).toList(), Allocation::modifyIndex);
    }

    @Override
    public List<Evaluation> evaluations() {
        if (journals == null) {
            StateContent all = state.content();
            return written(rows(all::evaluationFrom, all::evaluationAt), Evaluation::modifyIndex);
        }
        return written(idsOf(Journal::evaluations).map(state::evaluation).toList(), Evaluation::modifyIndex);
    }

    @Override
    public List<Deployment> deployments() {
        if (journals == null) {
            StateContent all = state.content();
            return written(rows(all::deploymentFrom, all::deploymentAt), Deployment::modifyIndex);
        }
        return written(idsOf(Journal::deployments).map(state::deployment).toList(), Deployment::modifyIndex);
    }

    @Override
    public Optional<RemovedRows> removals() {
        if (journals == null && sinceIndex > 0) {
            return Optional.empty();
        }
        return Optional.of(new Removed(
                removed(DisplacedRows::removedJobs, key -> state.job(key) != null),
                removed(DisplacedRows::removedNodes, id -> state.node(id) != null),
                removed(DisplacedRows::removedAllocations, id -> false),
                removed(DisplacedRows::removedEvaluations, id -> false),
                removed(DisplacedRows::removedDeployments, id -> false)));
    }

    private record Removed(
            List<JobKey> jobs,
            List<String> nodes,
            List<AllocationId> allocations,
            List<Long> evaluations,
            List<Long> deployments)
            implements RemovedRows {}

    private <I extends Comparable<I>> List<I> removed(Function<DisplacedRows, List<I>> kind, Predicate<I> isBack) {
        TreeSet<I> ids = new TreeSet<>();
        for (MissedViews.Link link = journals; link != null; link = link.before()) {
            ids.addAll(kind.apply(link.journal().displaced()));
            if (link.journal().sinceIndex() <= sinceIndex) {
                break;
            }
        }
        ids.removeIf(isBack);
        return List.copyOf(ids);
    }

    private Stream<Long> idsOf(Function<Journal, long[]> kind) {
        TreeSet<Long> ids = new TreeSet<>();
        forEachJournal(journal -> {
            for (long id : kind.apply(journal)) {
                ids.add(id);
            }
        });
        return ids.stream();
    }

    private void forEachJournal(Consumer<Journal> visitor) {
        for (MissedViews.Link link = journals; link != null; link = link.before()) {
            visitor.accept(link.journal());
        }
    }

    /** All rows of a table; {@code next} finds the first ordinal with a row from a given one on. */
    private static <T> List<T> rows(IntUnaryOperator next, IntFunction<T> rowAt) {
        List<T> rows = new ArrayList<>();
        for (int i = next.applyAsInt(0); i != StateContent.NONE; i = next.applyAsInt(i + 1)) {
            rows.add(rowAt.apply(i));
        }
        return rows;
    }

    private <T> List<T> written(List<? extends @Nullable T> rows, ToLongFunction<T> modifyIndex) {
        List<T> written = new ArrayList<>();
        for (T row : rows) {
            if (row != null && modifyIndex.applyAsLong(row) > sinceIndex) {
                written.add(row);
            }
        }
        return Collections.unmodifiableList(written);
    }

    /** The subset of {@code jobs} for which a row may have been written, ordered. */
    List<JobKey> touchedAmong(Set<JobKey> jobs) {
        TreeSet<JobKey> touched = new TreeSet<>(journals == null ? jobs : Set.of());
        Consumer<JobKey> note = adding(jobs, touched);
        forEachJournal(journal -> {
            journal.jobs().forEach(note);
            for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
                note.accept(row.job());
            }
            LongStream.of(journal.evaluations())
                    .mapToObj(state::evaluation)
                    .filter(Objects::nonNull)
                    .forEach(row -> note.accept(row.job()));
        });
        return List.copyOf(touched);
    }

    /**
     * The subset of {@code keys} whose row in {@code table} may have been written or removed; a key may be repeated.
     */
    <K extends Comparable<K>> List<K> touchedAmong(Set<K> keys, KeyValueTable<K, ?> table) {
        if (journals == null) {
            return keys.stream().sorted().toList();
        }
        List<K> touched = new ArrayList<>();
        forEachKey(table, adding(keys, touched));
        return Collections.unmodifiableList(touched);
    }

    private <K> void forEachKey(KeyValueTable<K, ?> table, Consumer<K> visitor) {
        forEachJournal(journal -> {
            for (String stored : journal.keys()) {
                K key = table.keyOf(stored);
                if (key != null) {
                    visitor.accept(key);
                }
            }
        });
    }

    private static <K> Consumer<K> adding(Set<K> wanted, Collection<K> found) {
        return key -> {
            if (wanted.contains(key)) {
                found.add(key);
            }
        };
    }

    /** The subset of {@code nodeIds} whose row, session or allocations may have been written or removed, ordered. */
    List<String> touchedNodesAmong(Set<String> nodeIds) {
        TreeSet<String> touched = new TreeSet<>(journals == null ? nodeIds : Set.of());
        Consumer<String> note = adding(nodeIds, touched);
        forEachJournal(journal -> {
            journal.forEachNode(ordinal -> {
                NodeRow node = ordinal < state.nodeCount() ? state.nodeAt(ordinal) : null;
                if (node != null && node.modifyIndex() > sinceIndex) {
                    note.accept(node.node().id());
                }
            });
            journal.displaced().removedNodes().forEach(note);
            for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
                note.accept(row.nodeId());
            }
        });
        forEachKey(WorkerSessions.TABLE, note);
        return List.copyOf(touched);
    }
}
