package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which allocations of a node may be preempted for a more important one; see
 * {@code engine/docs/reference/preemption.md}. Immutable; as thread-safe as its {@link Neighbours}.
 *
 * <p>Victims belong to other jobs, and their priority is lower by at least {@link #PRIORITY_GAP}. Whatever the node
 * lacks, the loss is minimised by {@link NodePreemption}.
 */
final class Preemption {
    /** The minimum difference of priorities. */
    static final int PRIORITY_GAP = 10;

    private final JobKey job;
    private final int priority;
    private final Neighbours neighbours;

    /** The properties of live allocations that matter for preemption. Answers must not change during a search. */
    interface Neighbours {
        /** The priority of the job version that the allocation runs. */
        int priority(Allocation allocation);

        /** How many allocations of its group may be migrated at once ({@code migrate.max_parallel}); 0 = unlimited. */
        int migrateMaxParallel(Allocation allocation);

        /** How many allocations of its job and group the current plan already evicts. */
        int evictedCount(Allocation allocation);

        /** The gang of the allocation; null if it may be preempted by itself. */
        @Nullable
        Victim gangOf(Allocation allocation);
    }

    /** Preemption for allocations of {@code job}. */
    Preemption(JobKey job, int priority, Neighbours neighbours) {
        this.job = job;
        this.priority = priority;
        this.neighbours = neighbours;
    }

    /**
     * The preemption search for one node.
     *
     * @param live all its allocations under the current plan, including the job's own
     * @param shuttingDown the allocations that were stopped by earlier plans, if their ports, cores and devices count
     *     as taken
     */
    NodePreemption of(Node node, List<Allocation> live, List<Allocation> shuttingDown, GroupNeed need) {
        return new NodePreemption(node, live, shuttingDown, need, candidatesAmong(live));
    }

    /**
     * The allocations among {@code live} that may be preempted, with their gangs, ordered by
     * {@link Victim#LEAST_IMPORTANT}.
     */
    List<Victim> candidatesAmong(List<Allocation> live) {
        List<Victim> candidates = new ArrayList<>(live.size());
        Set<AllocationId> gangs = new HashSet<>(); // never iterated
        for (Allocation allocation : live) {
            if (!allocation.slot().job().equals(job) && priority - neighbours.priority(allocation) >= PRIORITY_GAP) {
                Victim gang = neighbours.gangOf(allocation);
                if (gang == null) {
                    candidates.add(Victim.of(allocation, neighbours));
                } else if (priority - gang.priority() >= PRIORITY_GAP && gangs.add(gang.id())) {
                    candidates.add(gang);
                }
            }
        }
        candidates.sort(Victim.LEAST_IMPORTANT);
        return candidates;
    }
}
