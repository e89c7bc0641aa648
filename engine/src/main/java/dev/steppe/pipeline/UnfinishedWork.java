package dev.steppe.pipeline;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.List;

/**
 * Shows that a run is not over without reading all its allocations. Apply checks this at every end of an allocation, so
 * a full read would make a large job quadratic. Stateless, any thread.
 *
 * <p>The state has an index of the live allocations, but none of those that are shutting down or await a retry. Finding
 * one such allocation is enough, so the search visits the rows in a scattered order. If {@code w} of {@code n} rows
 * qualify, it finds one after about {@code n / w} reads, wherever they lie. As {@code w} falls from {@code n} to 1,
 * that averages {@code ln n} reads, or 10 for a job of 10,000.
 */
final class UnfinishedWork {
    /** The fraction of the golden ratio in 32 bits. No other stride spreads its first steps more evenly. */
    private static final long GOLDEN = 0x9E3779B9L;

    private UnfinishedWork() {}

    /**
     * Whether unfinished work was found. False if the run may be over, which only a {@link ProgressReader} can
     * determine.
     */
    static boolean isFound(StateReads state, JobVersion job) {
        AllocationCursor rows = state.cursorOfJob(job.key());
        return rows.nextLive(0)
                || (!job.stopped() && (lacksAllocations(job, rows) || state.blockedEvaluationOf(job.key()) != null))
                || (state.follows(ApplyRule.RUNS_HAVE_OUTCOMES) && isAnyAwaited(state, job, rows));
    }

    /** Whether some name has never had an allocation. Only a gang can end in spite of that. */
    private static boolean lacksAllocations(JobVersion job, AllocationCursor rows) {
        List<TaskGroup> groups = job.spec().groups();
        long nameCount = 0;
        for (int i = 0; i < groups.size(); i++) {
            nameCount += groups.get(i).count();
        }
        return nameCount > rows.count()
                && !job.spec().type().isOnEveryNode()
                && !job.spec().isGang();
    }

    /** Whether an allocation's end or retry is awaited. An odd stride reaches every position below a power of two. */
    private static boolean isAnyAwaited(StateReads state, JobVersion job, AllocationCursor rows) {
        int size = rows.count() == 0 ? 0 : Integer.highestOneBit(2 * rows.count() - 1);
        int stride = (int) ((size * GOLDEN) >>> 32) | 1;
        int position = rows.count() - 1;
        for (int i = 0; i < size; i++) {
            if (position < rows.count()) {
                rows.moveTo(position);
                if (isEndAwaited(job, rows) || awaitsRetry(state, job, rows)) {
                    return true;
                }
            }
            position = (position + stride) & (size - 1);
        }
        return false;
    }

    private static boolean isEndAwaited(JobVersion job, AllocationCursor row) {
        return (job.stopped() ? row.isShuttingDown() : row.isOverdue()) && !row.isHung();
    }

    /**
     * Whether the allocation has failed and will be retried. Never true in a gang, which may have given up because of
     * another member.
     */
    private static boolean awaitsRetry(StateReads state, JobVersion job, AllocationCursor row) {
        if (row.status().client() != ClientStatus.FAILED
                || row.isServerTerminal()
                || job.stopped()
                || job.spec().type() != JobType.BATCH
                || job.spec().isGang()
                || !row.origin().isOf(job)) {
            return false;
        }
        Allocation failed = row.record();
        TaskGroup group = job.spec().group(row.group()).orElse(null);
        return group != null
                && row.ordinal() < group.count()
                && failed.history().next() == null
                && (failed.history().transition().forceReschedule()
                        || !Rescheduling.isLastAttempt(
                                group.policies().reschedule(), failed, JobType.BATCH, state::follows))
                && !followsSuccess(state, failed);
    }

    /** Whether a predecessor has succeeded. A predecessor that was disconnected may have done the work. */
    private static boolean followsSuccess(StateReads state, Allocation failed) {
        AllocationId id = failed.previous();
        while (id != null) {
            AllocationCursor previous = state.cursorAt(id);
            if (previous != null && previous.hasSucceeded()) {
                return true;
            }
            id = previous == null ? null : previous.previous();
        }
        return false;
    }
}
