package dev.steppe.agent.state;

import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.server.RegionGauges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows of a region by status, for metrics. The first reading visits all rows. From then on the feed notes
 * what each view changes, and a reading costs those changes. The feed never waits for a reading. Thread-safe.
 *
 * <p>It keeps about 120 bytes for each job that is not dead, and visits all rows again after a snapshot was loaded, or
 * after a million changed rows without a reading.
 */
public final class StatusCounts {
    /** If so many rows change without a reading, the feed stops to note them. */
    private static final int UNREAD_ROWS_MAX = 1 << 20;

    /** Guards the next two fields; the monitor of this object guards the others. */
    private final Object feedLock = new Object();

    private StateView latest;
    private @Nullable Changes unread;

    private final Map<Enum<?>, Integer> rowCounts = new HashMap<>();
    private final Map<String, Integer> groupCounts = new HashMap<>(); // by namespace
    private final Map<JobKey, LiveJob> liveJobs = new HashMap<>();
    private final TreeSet<LiveJob> byAge =
            new TreeSet<>(Comparator.comparingLong(LiveJob::createIndex).thenComparing(LiveJob::key));
    private int jobCount;
    private int runningCount;
    private long visitedJobCount;

    /**
     * The counts of {@code view}.
     *
     * @param rows allocations, evaluations and deployments by status, without zeros
     * @param jobs by status
     * @param firstJobs of the readable namespaces: the oldest jobs that are not dead, then the oldest dead jobs
     * @param groupCount the groups of all jobs of those namespaces
     */
    public record Reading(
            StateView view,
            Map<Enum<?>, Integer> rows,
            Map<String, Integer> jobs,
            List<JobKey> firstJobs,
            int groupCount) {}

    private record LiveJob(long createIndex, JobKey key, boolean isRunning) {}

    private static final class Changes {
        private final Map<Enum<?>, Integer> rows = new HashMap<>();
        private final Map<String, Integer> groups = new HashMap<>();
        /** Their status may take a visit to all their allocations, so it is left to the reading. */
        private final Set<JobKey> jobs = new HashSet<>();

        private int jobCount;
        private long rowCount;

        /** A journal names each row once: as written if the view has it, and otherwise as removed. */
        void add(StateView before, StateView after) {
            Journal journal = after.journal();
            for (JobKey key : journal.jobs()) { // with the removed ones
                addJob(before.job(key), -1);
                addJob(after.job(key), 1);
            }
            ReportedTasks.forEachChanged(after, row -> {
                AllocationCursor old = before.cursorAt(row.id());
                move(old == null ? null : ReportedTasks.status(before, old), ReportedTasks.status(after, row));
                jobs.add(row.job());
            });
            for (AllocationId id : journal.displaced().removedAllocations()) {
                AllocationCursor old = before.cursorAt(id);
                if (old != null) {
                    count(rows, ReportedTasks.status(before, old), -1);
                    jobs.add(old.job());
                }
            }
            for (long id : journal.evaluations()) {
                addEvaluation(before.evaluation(id), -1);
                addEvaluation(after.evaluation(id), 1);
            }
            journal.displaced().removedEvaluations().forEach(id -> addEvaluation(before.evaluation(id), -1));
            for (long id : journal.deployments()) {
                addDeployment(before.deployment(id), -1);
                addDeployment(after.deployment(id), 1);
            }
            journal.displaced().removedDeployments().forEach(id -> addDeployment(before.deployment(id), -1));
        }

        private void move(@Nullable ClientStatus from, ClientStatus to) {
            if (from != to) {
                count(rows, to, 1);
                if (from != null) {
                    count(rows, from, -1);
                }
            }
        }

        private void addJob(@Nullable JobVersion row, int sign) {
            if (row != null) {
                count(groups, row.key().namespace(), sign * row.spec().groups().size());
                jobCount += sign;
                jobs.add(row.key());
            }
        }

        private void addEvaluation(@Nullable Evaluation row, int sign) {
            if (row != null) {
                count(rows, row.status(), sign);
                jobs.add(row.job());
            }
        }

        private void addDeployment(@Nullable Deployment row, int sign) {
            if (row != null) {
                count(rows, row.status(), sign);
            }
        }
    }

    StatusCounts(StateView first) {
        latest = first;
    }

    /** {@code isNext}: whether the journal of {@code view} has all changes since the view before. */
    void onView(StateView view, boolean isNext) {
        synchronized (feedLock) {
            if (unread != null && isNext && unread.rowCount + view.journal().rowCount() <= UNREAD_ROWS_MAX) {
                unread.rowCount += view.journal().rowCount();
                unread.add(latest, view);
            } else {
                unread = null;
            }
            latest = view;
        }
    }

    /** The counts of the feed's newest view, with up to {@code jobsMax} jobs of the readable namespaces. */
    public synchronized Reading read(Predicate<String> isReadable, int jobsMax) {
        StateView view;
        Changes noted;
        synchronized (feedLock) {
            view = latest;
            noted = unread;
            unread = new Changes();
        }
        Changes changes = noted == null ? restart(view) : noted;
        changes.rows.forEach((status, more) -> count(rowCounts, status, more));
        changes.groups.forEach((namespace, more) -> count(groupCounts, namespace, more));
        jobCount += changes.jobCount;
        changes.jobs.forEach(key -> update(key, view));
        int groupCount = groupCounts.entrySet().stream()
                .mapToInt(namespace -> isReadable.test(namespace.getKey()) ? namespace.getValue() : 0)
                .sum();
        Map<String, Integer> jobs = Map.of(
                "running", runningCount, "pending", liveJobs.size() - runningCount, "dead", jobCount - liveJobs.size());
        List<JobKey> firstJobs = firstJobs(view, isReadable, Math.min(jobsMax, groupCount));
        return new Reading(view, Map.copyOf(rowCounts), jobs, firstJobs, groupCount);
    }

    /** Forgets all counts, and returns the changes from an empty region to {@code view}. */
    private Changes restart(StateView view) {
        rowCounts.clear();
        groupCounts.clear();
        liveJobs.clear();
        byAge.clear();
        jobCount = 0;
        runningCount = 0;
        Changes all = new Changes();
        all.rows.putAll(RegionGauges.countRows(view, row -> ReportedTasks.status(view, row)));
        view.forEachJob(job -> all.addJob(job, 1));
        return all;
    }

    private void update(JobKey key, StateView view) {
        visitedJobCount++;
        LiveJob before = liveJobs.remove(key);
        if (before != null) {
            byAge.remove(before);
            runningCount -= before.isRunning() ? 1 : 0;
        }
        JobVersion job = view.job(key);
        String status = job == null ? "dead" : JobProgress.status(view, job);
        if (job != null && !status.equals("dead")) {
            LiveJob live = new LiveJob(job.indexes().createIndex(), job.key(), status.equals("running"));
            liveJobs.put(live.key(), live);
            byAge.add(live);
            runningCount += live.isRunning() ? 1 : 0;
        }
    }

    private List<JobKey> firstJobs(StateView view, Predicate<String> isReadable, int countMax) {
        List<JobKey> first = new ArrayList<>();
        byAge.stream()
                .map(LiveJob::key)
                .filter(key -> isReadable.test(key.namespace()))
                .limit(countMax)
                .forEach(first::add);
        StateContent rows = view.content();
        for (int at = rows.jobFrom(0); at != StateContent.NONE && first.size() < countMax; at = rows.jobFrom(at + 1)) {
            JobKey key = rows.jobKeyAt(at);
            if (isReadable.test(key.namespace()) && !liveJobs.containsKey(key) && view.job(key) != null) {
                first.add(key);
            }
        }
        return first;
    }

    private static <K> void count(Map<K, Integer> counts, K key, int more) {
        if (counts.merge(key, more, Integer::sum) == 0) {
            counts.remove(key);
        }
    }

    /** How often the status of a job was computed: the cost of all readings, independent of the machine. */
    synchronized long visitedJobCount() {
        return visitedJobCount;
    }
}
