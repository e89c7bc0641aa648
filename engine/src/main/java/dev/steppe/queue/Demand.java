package dev.steppe.queue;

import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.rank.score.GroupRequest;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The allocations of one group, in one version of its job, that wait for a node. Owned by {@link JobQueue}. */
final class Demand {
    static final Comparator<Demand> ORDER = Comparator.comparing((Demand demand) -> demand.waiter, Waiter.ORDER)
            .thenComparingInt(demand -> demand.number);

    final Waiter waiter;
    /** Its place among the demands of the waiter. */
    final int number;
    /** Null if it is not known what the job needs: any node may help. */
    final @Nullable Needs needs;

    final WaiterIndex.LaneKey lane;
    final WaiterIndex.ShapeKey shape;
    final int count;
    /** How many of its allocations have no grant. The index has the demand while this is not 0. */
    int ungrantedCount;

    /**
     * What each allocation needs.
     *
     * @param parts its ports, cores and devices
     * @param usage what it takes from a quota
     * @param isCurrent false for an older version, which failed allocations keep while canaries are not promoted
     */
    record Needs(
            Job job,
            TaskGroup group,
            GroupResources resources,
            GroupRequest parts,
            GroupUsage usage,
            boolean isCurrent) {
        /** Whether a node can take at most one of the allocations, as far as the queue counts. */
        boolean isOnePerNode() {
            return job.type().isOnEveryNode() || PlacementConstraints.isAboutSiblings(job, group);
        }

        boolean mountsVolumes() {
            return !group.needs().volumes().isEmpty();
        }
    }

    Demand(
            Waiter waiter,
            int number,
            @Nullable Needs needs,
            WaiterIndex.LaneKey lane,
            WaiterIndex.ShapeKey shape,
            int count) {
        this.waiter = waiter;
        this.number = number;
        this.needs = needs;
        this.lane = lane;
        this.shape = shape;
        this.count = count;
    }

    boolean isAllAtOnce() {
        return needs != null && needs.job().allAtOnce();
    }
}
