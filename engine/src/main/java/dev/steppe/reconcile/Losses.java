package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;

/**
 * How the losses of a name are counted, and when its job gives the name up; see
 * {@code engine/docs/jobs/rescheduling.md#bounding-losses}. The count is in the tracker of the name's last allocation,
 * so it outlives the collection of the earlier ones. Only groups with {@link TaskGroup#maxLosses()} count.
 */
public final class Losses {
    private Losses() {}

    /** Whether the allocation is lost, and {@code job}, the current version, does not replace it until a retry. */
    public static boolean isGivenUp(JobVersion job, Allocation allocation) {
        int lossCount = allocation.history().tracker().lossCount();
        return lossCount > 0
                && allocation.status().endedAs(Allocation.Outcome.LOST)
                && reachesBound(job, allocation, lossCount);
    }

    /**
     * Like {@link #isGivenUp(JobVersion, Allocation)} for the row at the cursor; creates a record only for a lost row.
     */
    public static boolean isGivenUp(JobVersion job, AllocationCursor row) {
        return row.status().client() == ClientStatus.LOST
                && boundOf(job, row.group()) > 0
                && isGivenUp(job, row.record());
    }

    /** The {@code maxLosses} of a group; 0 also if the job has no such group. */
    public static int boundOf(JobVersion job, String group) {
        return job.spec().group(group).map(TaskGroup::maxLosses).orElse(0);
    }

    /** Whether the live allocation would be {@linkplain #isGivenUp given up} if it were lost now. */
    public static boolean isGivenUpIfLost(JobVersion job, Allocation live) {
        return reachesBound(job, live, countAfterLoss(job, live));
    }

    /**
     * The number of losses of the allocation's name if it is lost now. Work that never started does not count, since it
     * has harmed no worker.
     */
    public static int countAfterLoss(JobVersion job, Allocation live) {
        boolean counts = live.status().client() != ClientStatus.PENDING
                && boundOf(job, live.slot().group()) > 0;
        return live.history().tracker().lossCount() + (counts ? 1 : 0);
    }

    /**
     * The losses that the replacement of {@code previous} begins with. A disconnected predecessor is lost only after
     * its replacement is placed, so it counts in advance.
     */
    public static int inheritedFrom(JobVersion job, Allocation previous) {
        if (!previous.origin().isOf(job) || previous.history().transition().forceReschedule()) {
            return 0;
        }
        return previous.status().client() == ClientStatus.UNKNOWN && !previous.isServerTerminal()
                ? countAfterLoss(job, previous)
                : previous.history().tracker().lossCount();
    }

    private static boolean reachesBound(JobVersion job, Allocation allocation, int lossCount) {
        History history = allocation.history();
        int maxLosses = boundOf(job, allocation.slot().group());
        return maxLosses > 0
                && lossCount >= maxLosses
                && allocation.origin().isOf(job)
                && !allocation.origin().canary()
                && history.next() == null
                && !history.transition().forceReschedule();
    }
}
