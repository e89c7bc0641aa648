package dev.steppe.reconcile;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The ended allocations of a batch job that need no further decision, reduced to the names that they keep. Empty for
 * other jobs. It may be used again while the job and these allocations are unchanged and keep their positions, which
 * spares reading them. Used by one thread.
 *
 * <p>A batch job runs each name below its count once in each run. Apply stores the versions of the run
 * ({@code BatchRun}). An ended allocation keeps its name if it:
 *
 * <ul>
 *   <li>completed in this run without having been stopped;
 *   <li>has failed for good, was lost too often, or was stopped by a drain, under the current version.
 * </ul>
 *
 * <p>Live allocations beyond the count are stopped. Ended ones are left as they are, and count again if the count
 * rises.
 *
 * <p>A job has no stored run until it gets a second version at apply level 3. Until then all its versions are one run,
 * and any name counts, as in earlier releases. An upgrade therefore starts no work that they regarded as done.
 *
 * <p>The plan for a freed slot depends on the job's live allocations, not on its missing or ended ones:
 *
 * <ul>
 *   <li>Consecutive missing names are one placement with a count.
 *   <li>{@code EndedAllocations} reduces ended allocations to a bit for each name. A planner keeps that for the 256
 *       large jobs that it planned last, and rereads only the pages of the allocation table that were written since. It
 *       reads the whole job again after a new version, a collection, or a change to an ended allocation.
 *   <li>Scoring and verification skip ended allocations by the page ({@code AllocationCursor.nextLive}).
 * </ul>
 */
public final class EndedAllocations {
    final RunVersions run;

    private final @Nullable JobVersion job;
    private final int level;
    private final BitSet positions = new BitSet();
    private final Map<String, Group> groups = new HashMap<>(); // never iterated

    /** The ended allocations of one group. */
    static final class Group {
        /** The names that get no other allocation. */
        final BitSet names = new BitSet();

        /** The number of ended allocations, without those of a purged job. */
        int allocationCount;

        /** The number of ended allocations that were lost too often. */
        int givenUpCount;
    }

    /**
     * @param job null if it was purged
     * @param level the apply level of the region
     */
    public EndedAllocations(@Nullable JobVersion job, RunVersions run, int level) {
        this.level = level;
        this.job = job != null && !job.stopped() && job.spec().type() == JobType.BATCH ? job : null;
        this.run = run;
    }

    /** Whether a drain has stopped this allocation of {@code job}, and its work is left undone. */
    public static boolean isDrained(JobVersion job, AllocationCursor row) {
        return row.origin().isOf(job) && row.isLeftStopped();
    }

    /**
     * Whether a task with a handler was preempted. Its next run names the allocation as its predecessor, and so
     * inherits the attempts. Other work that was preempted begins anew.
     */
    static boolean isEvictedTask(JobVersion job, Allocation.Status status) {
        return status.desired() == Allocation.DesiredStatus.EVICT && job.spec().hasHandler();
    }

    /** Whether the allocation is left over from an earlier job with the same key. */
    static boolean isOfPurgedJob(JobVersion job, Allocation.Origin origin) {
        return origin.jobCreateIndex() != job.indexes().createIndex();
    }

    /** Whether the allocation at this position among the job's allocations is included. */
    public boolean contains(int position) {
        return positions.get(position);
    }

    Group of(String group) {
        return groups.computeIfAbsent(group, _ -> new Group());
    }

    /** Whether the group has no use for this name. In an unrecorded run, any name may stand in for a lower one. */
    boolean isBeyondCount(TaskGroup group, int ordinal) {
        return job != null && ordinal >= group.count() && run.firstVersionOf(group.name()) >= 0;
    }

    /**
     * Whether the group has no use for this name in an allocation of this origin. An allocation of a purged job is part
     * of no run.
     */
    boolean isBeyondCount(TaskGroup group, int ordinal, Allocation.Origin origin) {
        return isBeyondCount(group, ordinal) || (job != null && ordinal >= group.count() && isOfPurgedJob(job, origin));
    }

    /** Adds the allocations that have ended meanwhile; returns the positions of the remaining ones. */
    int[] update(AllocationCursor row) {
        IntHashSet successors = new IntHashSet(); // a reconnection compares successors with predecessors
        for (int at = positions.nextClearBit(0); job != null && at < row.count(); at = positions.nextClearBit(at + 1)) {
            row.moveTo(at);
            if (row.status().client().isTerminal() && add(job, row, successors.contains(at))) {
                positions.set(at);
                of(row.group()).allocationCount += isOfPurgedJob(job, row.origin()) ? 0 : 1;
                continue;
            }
            AllocationId next = row.hasPlainHistory() ? null : row.history().next();
            if (next != null) {
                successors.add(row.positionOf(next));
            }
        }
        int[] remaining = new int[row.count() - positions.cardinality()];
        for (int i = 0; i < remaining.length; i++) {
            remaining[i] = positions.nextClearBit(i == 0 ? 0 : remaining[i - 1] + 1);
        }
        return remaining;
    }

    /** Notes the name that the allocation keeps, if any; false if the reconciler has to see the allocation. */
    private boolean add(JobVersion current, AllocationCursor row, boolean isSuccessor) {
        TaskGroup group = current.spec().group(row.group()).orElse(null);
        long firstOfRun = run.firstVersionOf(row.group());
        if (group == null || isBeyondCount(group, row.ordinal())) {
            return row.isServerTerminal() || firstOfRun >= 0;
        }
        Allocation.Origin origin = row.origin();
        boolean isComplete = row.status().client() == ClientStatus.COMPLETE;
        boolean isDoneInRun = isComplete
                && origin.jobCreateIndex() == current.indexes().createIndex()
                && origin.jobVersion() >= firstOfRun;
        History history = row.hasPlainHistory() ? History.NONE : row.history();
        if (row.isServerTerminal()) {
            if (row.isLeftStopped() && (origin.isOf(current) || (isDoneInRun && firstOfRun < 0))) {
                return keepName(group, row);
            }
            if (!isSuccessor && Losses.isGivenUp(current, row) && keepName(group, row)) {
                of(group.name()).givenUpCount++;
                return true;
            }
            boolean isPredecessor = row.status().client() == ClientStatus.LOST
                    || history.transition().migrate()
                    || isEvictedTask(current, row.status());
            return !isSuccessor && (history.next() != null || !isPredecessor);
        }
        if (!origin.isOf(current) && !isDoneInRun) {
            return true;
        }
        boolean isUndecided = isSuccessor
                || history.next() != null
                || history.transition().reschedule()
                || history.transition().forceReschedule();
        return !isUndecided && (isComplete || hasFailedForGood(group, row.record())) && keepName(group, row);
    }

    private boolean hasFailedForGood(TaskGroup group, Allocation allocation) {
        return !DisconnectTimeouts.hasToReconnect(allocation)
                && Rescheduling.isLastAttempt(
                        group.policies().reschedule(), allocation, JobType.BATCH, rule -> rule.holdsAt(level));
    }

    /** Keeps the row's name and returns true, unless the row may be surplus: beyond the count, or a second holder. */
    private boolean keepName(TaskGroup group, AllocationCursor row) {
        BitSet names = of(group.name()).names;
        boolean isFree = row.ordinal() < group.count() && !names.get(row.ordinal());
        if (isFree) {
            names.set(row.ordinal());
        }
        return isFree;
    }
}
