package dev.steppe.rebalance;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.FailedSuccessors.Failure;
import dev.steppe.move.FailedSuccessors.Kind;
import dev.steppe.move.StoredMove;
import dev.steppe.move.WatchedSuccessor;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link FailedSuccessors} of the nodes. It follows the ends of moves, and watches each healthy successor for
 * a while longer. A new leader reads the stored moves and {@link WatchedSuccessor}s again, and skips what the rows
 * contain already. Time is log time. Owned by the leader agent.
 */
public final class SuccessorWatcher {
    /** A successor is watched for so long after its healthy deadline: enough for the default restarts of a task. */
    static final long WATCH_MS = 600_000;
    /** A node that was repaired without notice takes moves again after this long. */
    static final long MEMORY_MS = 86_400_000;

    /** The interval between sweeps, and so the time after which a write that no view shows is repeated. */
    private static final long SWEEP_MS = 5_000;
    /** The most rows of nodes in one entry. */
    private static final int WRITES_MAX = 64;

    private static final int WATCH_WRITES_MAX = 1_024;
    /**
     * The pause between writes of watches. It is short, since the next plan drops the moves from which a new leader
     * could recover them.
     */
    private static final long STORE_PAUSE_MS = 1_000;
    /**
     * The failures that count against a node. A lost, evicted or stopped successor shows nothing about how its node
     * runs tasks.
     */
    private static final Set<ReasonCode> FAULTS = Set.of(
            ReasonCode.SUCCESSOR_FAILED,
            ReasonCode.SUCCESSOR_FAILED_WITH,
            ReasonCode.SUCCESSOR_ENDED,
            ReasonCode.SUCCESSOR_ENDED_WITH,
            ReasonCode.SUCCESSOR_UNHEALTHY,
            ReasonCode.SUCCESSOR_LATE);

    /** The wanted row of each node. A node is removed once its stored row equals the wanted row, and has no failure. */
    private final SortedMap<String, FailedSuccessors> rows = new TreeMap<>();

    private final Map<AllocationId, WatchedSuccessor> watched = new HashMap<>(); // its order has no effect
    /** The successors whose rows may differ from {@link #watched}. */
    private final SortedSet<AllocationId> unstored = new TreeSet<>();

    private final List<Event> events = new ArrayList<>();
    private long sweepMs;
    private long storeMs;

    /** What the entry {@code index} has shown of a node; {@code failure} is null for a success. */
    private record Event(
            String nodeId, JobKey job, long index, @Nullable Kind failure) {}

    /** Reads the stored rows anew, when this server has become the leader or has missed views. */
    public void start(StateView view) {
        stop();
        FailedSuccessors.TABLE.keys(view).forEach(nodeId -> rows.put(nodeId, FailedSuccessors.on(view, nodeId)));
        WatchedSuccessor.TABLE.keys(view).forEach(id -> resume(id, view));
        StoredMove.TABLE.keys(view).forEach(id -> onMove(id, view));
        events.removeIf(event -> event.index <= rowOf(event.nodeId, view).seenIndex());
        recordEvents(view);
    }

    private void resume(AllocationId id, StateView view) {
        WatchedSuccessor watch = WatchedSuccessor.of(view, id);
        Allocation successor = view.allocation(id);
        unstored.add(id);
        if (watch != null && successor != null) {
            watched.put(id, watch);
            examine(successor, watch);
        }
    }

    /** Forgets everything. */
    public void stop() {
        rows.clear();
        watched.clear();
        unstored.clear();
        storeMs = 0;
        sweepMs = 0;
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        if (!watched.isEmpty()) {
            for (AllocationCursor row = view.journal().allocationCursor(); row.next(); ) {
                WatchedSuccessor watch = watched.get(row.id());
                if (watch != null) {
                    examine(row.record(), watch);
                }
            }
        }
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            AllocationId id = StoredMove.TABLE.keyOf(keys.get(i));
            if (id != null) {
                onMove(id, view);
            }
        }
        recordEvents(view);
        if (!rows.isEmpty()) {
            view.journal().forEachNode(ordinal -> forgetIfClosed(view.nodeAt(ordinal)));
        }
    }

    private void onMove(AllocationId id, StateView view) {
        StoredMove move = StoredMove.of(view, id);
        Allocation row = move == null || !move.phase().isOver() ? null : view.allocation(id);
        JobVersion job = row == null ? null : view.job(row.slot().job());
        if (move == null || row == null || job == null || job.spec().type() != JobType.SERVICE) {
            return;
        }
        KeyValue stored = Objects.requireNonNull(StoredMove.TABLE.stored(view, id));
        if (move.phase() == StoredMove.Phase.FAILED
                && FAULTS.contains(move.reason().code())) {
            events.add(new Event(move.toNodeId(), job.key(), stored.modifyIndex(), Kind.AT_START));
        } else if (move.phase() == StoredMove.Phase.DONE) {
            // The row is written again when the move gives back the room that it has made for a job.
            if (move.terms().roomFor() == null || move.holdsRoom()) {
                events.add(new Event(move.toNodeId(), job.key(), stored.modifyIndex(), null));
            }
            watchSuccessorOf(row, job, view);
        }
    }

    private void watchSuccessorOf(Allocation row, JobVersion job, StateView view) {
        AllocationId next = row.history().next();
        Allocation successor = next == null ? null : view.allocation(next);
        TaskGroup group = job.spec().group(row.slot().group()).orElse(null);
        if (successor != null && group != null) {
            long deadlineMs =
                    group.policies().migrate().healthRules(group.update()).healthyDeadlineMs();
            WatchedSuccessor watch = new WatchedSuccessor(
                    row.origin().jobVersion(), successor.history().createTimeMs() + deadlineMs + WATCH_MS);
            watched.put(successor.id(), watch);
            unstored.add(successor.id());
            examine(successor, watch);
        }
    }

    /**
     * Records a late failure of a watched successor. Bad health after an update in place does not count, since the new
     * checks may be at fault themselves.
     */
    private void examine(Allocation successor, WatchedSuccessor watch) {
        Allocation.Status status = successor.status();
        boolean isUnhealthy = !successor.isTerminal()
                && status.health() == Health.UNHEALTHY
                && successor.origin().jobVersion() == watch.jobVersion();
        boolean hasFailed = isUnhealthy || status.endedAs(Outcome.FAILED) || status.endedAs(Outcome.SUCCEEDED);
        if (hasFailed && successor.history().modifyTimeMs() <= watch.endMs()) {
            events.add(new Event(successor.nodeId(), successor.slot().job(), successor.modifyIndex(), Kind.LATE));
        }
        if (hasFailed || successor.isTerminal()) {
            watched.remove(successor.id());
            unstored.add(successor.id());
        }
    }

    private FailedSuccessors rowOf(String nodeId, StateView view) {
        FailedSuccessors row = rows.get(nodeId);
        return row == null ? FailedSuccessors.on(view, nodeId) : row;
    }

    /** Applies the events to the rows of their nodes. A success excuses no failure of the same log entry. */
    private void recordEvents(StateView view) {
        if (events.isEmpty()) {
            return;
        }
        events.sort(Comparator.comparingLong(Event::index).thenComparing(event -> event.failure != null));
        for (Event event : events) {
            FailedSuccessors before = rowOf(event.nodeId, view);
            FailedSuccessors after = event.failure == null
                    ? before.afterSuccess(event.job, event.index)
                    : before.afterFailure(new Failure(event.job, event.failure, view.logTimeMs()), event.index);
            if (!after.equals(before)) {
                rows.put(event.nodeId, after);
                sweepMs = 0;
            }
        }
        events.clear();
    }

    /** Forgets the failures of a node that is out of service, since the operator will judge when it is fit again. */
    private void forgetIfClosed(NodeRow node) {
        FailedSuccessors row = rows.get(node.node().id());
        if (row != null && !row.failures().isEmpty() && node.eligibility() != NodeRow.Eligibility.ELIGIBLE) {
            rows.put(node.node().id(), row.without(failure -> true));
            sweepMs = 0;
        }
    }

    /** Proposes the rows that the newest committed view lacks. */
    public void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (nowMs >= sweepMs && !(rows.isEmpty() && watched.isEmpty())) {
            sweep(view, nowMs, proposals);
        }
        if (nowMs >= storeMs && !unstored.isEmpty()) {
            storeWatches(view, nowMs, proposals);
        }
    }

    /**
     * Proposes the changed watches. A watch stays stored until its node's row has its failure, so that no election
     * loses the failure.
     */
    private void storeWatches(StateView view, long nowMs, Consumer<Command> proposals) {
        if (!view.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            unstored.clear();
            return;
        }
        List<Write> writes = new ArrayList<>();
        for (Iterator<AllocationId> ids = unstored.iterator(); ids.hasNext() && writes.size() < WATCH_WRITES_MAX; ) {
            AllocationId id = ids.next();
            WatchedSuccessor watch = watched.get(id);
            if ((watch == null) == (WatchedSuccessor.TABLE.stored(view, id) == null)) {
                ids.remove();
            } else if (watch != null) {
                writes.add(WatchedSuccessor.TABLE.put(id, watch, Command.ANY_INDEX));
            } else if (isNodeRowStored(view.cursorAt(id), view)) {
                writes.add(WatchedSuccessor.TABLE.delete(id, Command.ANY_INDEX));
            }
        }
        storeMs = unstored.isEmpty() ? 0 : nowMs + STORE_PAUSE_MS;
        if (!writes.isEmpty()) {
            proposals.accept(new Command.WriteKeyValues(writes));
        }
    }

    private boolean isNodeRowStored(@Nullable AllocationCursor successor, StateView view) {
        return successor == null
                || rowOf(successor.nodeId(), view).equals(FailedSuccessors.on(view, successor.nodeId()));
    }

    private void sweep(StateView view, long nowMs, Consumer<Command> proposals) {
        List<AllocationId> expired = watched.entrySet().stream()
                .filter(entry -> entry.getValue().endMs() < nowMs)
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(watched::remove);
        unstored.addAll(expired);
        List<Write> writes = new ArrayList<>();
        for (String nodeId : List.copyOf(rows.keySet())) {
            NodeRow node = view.node(nodeId);
            if (node == null) {
                rows.remove(nodeId);
                continue;
            }
            forgetIfClosed(node);
            FailedSuccessors row = rowOf(nodeId, view).without(failure -> nowMs - failure.timeMs() >= MEMORY_MS);
            rows.put(nodeId, row);
            boolean isStored = row.equals(FailedSuccessors.on(view, nodeId));
            if (isStored && row.failures().isEmpty()) {
                rows.remove(nodeId);
            } else if (!isStored && writes.size() < WRITES_MAX) {
                writes.add(FailedSuccessors.TABLE.put(nodeId, row, Command.ANY_INDEX));
            }
        }
        sweepMs = nowMs + SWEEP_MS;
        if (!writes.isEmpty()) {
            proposals.accept(new Command.WriteKeyValues(writes));
        }
    }
}
