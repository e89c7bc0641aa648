package dev.steppe.agent.state;

import dev.steppe.agent.api.BlockedDrain;
import dev.steppe.agent.api.JobCondition;
import dev.steppe.agent.api.JobCondition.Kind;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.keyvalue.CatchUpStatus;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RolloutObstacle;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.move.StoredMove;
import dev.steppe.pipeline.JobGate;
import dev.steppe.region.AwaitedDecision;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link JobCondition} of every job of a region. The first reading judges all jobs. From then on the feed notes
 * which jobs each view changes, and a reading judges only those. Without readings the table is given up, so a region
 * that nobody watches pays nothing. The feed never waits for a reading. Thread-safe.
 */
public final class JobConditions {
    /** If so many rows change without a reading, the table is given up. */
    private static final int UNREAD_ROWS_MAX = 1 << 18;

    private static final List<KeyValueTable<JobKey, ?>> TABLES_OF_JOBS =
            List.of(SkippedLaunch.TABLE, JobGate.TABLE, RolloutObstacle.TABLE);

    private static final Comparator<Entry> NEWEST_FIRST =
            Comparator.comparingLong(Entry::createIndex).reversed().thenComparing(Entry::key);

    /** Guards the fields; the monitor of this object guards the content of the table. */
    private final Object feedLock = new Object();

    private RegionRows latest;
    private @Nullable Table table;
    private Set<JobKey> changed = new HashSet<>();
    private long unreadRowCount;

    /**
     * A job.
     *
     * @param parent null unless another job has launched it
     * @param awaitedDecision see {@link AwaitedDecision} and {@link BlockedDrain}
     */
    public record Entry(
            JobKey key,
            @Nullable JobKey parent,
            JobType type,
            long createIndex,
            JobCondition condition,
            String awaitedDecision) {}

    JobConditions(RegionRows first) {
        latest = first;
    }

    /** {@code isNext}: whether the journal of the view has all changes since the view before. */
    void onView(RegionRows rows, boolean isNext) {
        synchronized (feedLock) {
            Journal journal = rows.view().journal();
            unreadRowCount += journal.rowCount();
            if (table != null && isNext && unreadRowCount <= UNREAD_ROWS_MAX) {
                noteChanges(latest.view(), rows.view());
            } else if (table != null) {
                table = null;
                changed = new HashSet<>();
            }
            latest = rows;
        }
    }

    private void noteChanges(StateView before, StateView after) {
        Journal journal = after.journal();
        changed.addAll(journal.jobs());
        changed.addAll(journal.displaced().removedJobs());
        for (String key : journal.keys()) {
            for (KeyValueTable<JobKey, ?> ofJobs : TABLES_OF_JOBS) {
                JobKey owner = ofJobs.keyOf(key);
                if (owner != null) {
                    changed.add(owner);
                }
            }
            CatchUpStatus.Key deferred = CatchUpStatus.TABLE.keyOf(key);
            if (deferred != null) {
                changed.add(deferred.job());
            }
        }
        noteDrains(before, after);
        ReportedTasks.forEachChanged(after, row -> changed.add(row.job()));
        journal.displaced().removedAllocations().forEach(id -> note(id, before));
        for (long id : journal.evaluations()) {
            note(after.evaluation(id));
        }
        journal.displaced().removedEvaluations().forEach(id -> note(before.evaluation(id)));
        for (long id : journal.deployments()) {
            note(after.deployment(id));
        }
        journal.displaced().removedDeployments().forEach(id -> note(before.deployment(id)));
    }

    /** What blocks a drain is stored with the move of an allocation, and ends with the drain. */
    private void noteDrains(StateView before, StateView after) {
        for (String key : after.journal().keys()) {
            AllocationId id = StoredMove.TABLE.keyOf(key);
            if (id != null) {
                note(id, after);
            }
        }
        after.journal().forEachNode(ordinal -> {
            NodeRow node = after.nodeAt(ordinal);
            if (isDraining(node) || isDraining(before.node(node.node().id()))) {
                for (AllocationCursor row = after.liveCursorOn(ordinal); row.next(); ) {
                    changed.add(row.job());
                }
            }
        });
    }

    private static boolean isDraining(@Nullable NodeRow node) {
        return node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    private void note(AllocationId id, StateView view) {
        AllocationCursor row = view.cursorAt(id);
        if (row != null) {
            changed.add(row.job());
        }
    }

    private void note(@Nullable Evaluation row) {
        if (row != null) {
            changed.add(row.job());
        }
    }

    private void note(@Nullable Deployment row) {
        if (row != null) {
            changed.add(row.job());
        }
    }

    /** Applies {@code reader} to the table of the feed's newest view. The table is valid only during that call. */
    public synchronized <T> T read(Function<Table, T> reader) {
        Table current;
        RegionRows rows;
        Set<JobKey> keys;
        boolean isNew;
        synchronized (feedLock) {
            rows = latest;
            isNew = table == null;
            current = table == null ? new Table(rows) : table;
            table = current;
            keys = changed;
            changed = new HashSet<>();
            unreadRowCount = 0;
        }
        if (isNew) {
            StateContent all = rows.view().content();
            for (int at = all.jobFrom(0); at != StateContent.NONE; at = all.jobFrom(at + 1)) {
                keys.add(all.jobKeyAt(at));
            }
        }
        current.update(rows, keys);
        return reader.apply(current);
    }

    /** The jobs of one view. */
    public static final class Table {
        private final TreeMap<JobKey, Entry> entries = new TreeMap<>();
        private final Map<JobKey, NavigableSet<Entry>> launches = new HashMap<>(); // by parent; look-up only
        private final Map<JobKey, Entry> notable = new TreeMap<>();
        /** Their condition also follows from nodes or from their parent, which change without them. */
        private final Set<JobKey> dependent = new HashSet<>();

        private RegionRows rows;
        private long judgedCount;

        private Table(RegionRows rows) {
            this.rows = rows;
        }

        public RegionRows rows() {
            return rows;
        }

        /** Null if there is no such job. */
        public @Nullable Entry get(JobKey key) {
            return entries.get(key);
        }

        /** By namespace and id. */
        public Collection<Entry> all() {
            return entries.values();
        }

        /** The children of a job, newest first. */
        public Collection<Entry> launchesOf(JobKey parent) {
            return launches.getOrDefault(parent, Collections.emptyNavigableSet());
        }

        /** The jobs that are failed or degraded, have a failed deployment, or wait for a person. */
        public Collection<Entry> notable() {
            return notable.values();
        }

        /** How often a job was judged: the cost of all readings, independent of the machine. */
        long judgedCount() {
            return judgedCount;
        }

        /** A parent is judged again after its children, and once for all of them. */
        private void update(RegionRows newRows, Set<JobKey> keys) {
            if (newRows.view().index() != rows.view().index()) {
                keys.addAll(dependent);
            }
            rows = newRows;
            JobWriter jobs = new JobWriter(rows);
            for (Set<JobKey> round = keys; !round.isEmpty(); ) {
                Set<JobKey> parents = new HashSet<>();
                for (JobKey key : round) {
                    remove(key, parents);
                    JobVersion job = jobs.newest(key);
                    if (job != null) {
                        add(judged(job), parents);
                    }
                }
                round = parents;
            }
        }

        private Entry judged(JobVersion job) {
            judgedCount++;
            JobKey key = job.key();
            List<JobCondition> children = job.spec().lineage().isParent()
                    ? launchesOf(key).stream().map(Entry::condition).toList()
                    : List.of();
            String parentId = job.spec().lineage().parentId();
            // A parent's id begins the ids of its children, which also rules out cycles.
            boolean isLaunch = !parentId.isEmpty() && key.id().startsWith(parentId + "/");
            return new Entry(
                    key,
                    isLaunch ? new JobKey(key.namespace(), parentId) : null,
                    job.spec().type(),
                    job.indexes().createIndex(),
                    JobCondition.of(rows.view(), job, children),
                    (AwaitedDecision.of(rows.view(), key) + " " + BlockedDrain.of(rows.view(), key)).strip());
        }

        private void remove(JobKey key, Set<JobKey> parents) {
            Entry old = entries.remove(key);
            notable.remove(key);
            dependent.remove(key);
            JobKey parent = old == null ? null : old.parent();
            if (parent != null) {
                launches.computeIfPresent(parent, (_, all) -> all.remove(old) && all.isEmpty() ? null : all);
                parents.add(parent);
            }
        }

        private void add(Entry entry, Set<JobKey> parents) {
            Kind kind = entry.condition().kind();
            entries.put(entry.key(), entry);
            if (kind.isFaulty()
                    || entry.condition().failedDeployment() != null
                    || !entry.awaitedDecision().isEmpty()) {
                notable.put(entry.key(), entry);
            }
            if (entry.type() == JobType.SYSTEM
                    ? kind.isFaulty()
                    : entry.type().isOnEveryNode() && kind == Kind.WAITING) {
                dependent.add(entry.key());
            }
            JobKey parent = entry.parent();
            if (parent != null) {
                launches.computeIfAbsent(parent, _ -> new TreeSet<>(NEWEST_FIRST))
                        .add(entry);
                parents.add(parent);
            }
        }
    }
}
