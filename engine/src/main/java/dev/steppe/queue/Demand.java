package dev.steppe.queue;

import dev.steppe.capacity.GroupUsage;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Usage;
import dev.steppe.queue.WaiterIndex.LaneKey;
import dev.steppe.queue.WaiterIndex.ShapeKey;
import dev.steppe.rank.score.GroupRequest;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The allocations of one group, in one version of its job, that wait for a node. Owned by {@link JobQueue}. */
final class Demand {
    static final Comparator<Demand> ORDER = (first, second) -> {
        int byWaiter = Waiter.ORDER.compare(first.waiter, second.waiter);
        return byWaiter != 0 ? byWaiter : Integer.compare(first.number, second.number);
    };

    final Waiter waiter;
    /** Its place among the demands of the waiter. */
    final int number;
    /** The needs of each allocation; null if they are not known, so that any node may help. */
    final @Nullable Needs needs;

    final LaneKey lane;
    final ShapeKey shape;
    final int count;
    /** See {@link QuotaClaim#runMsOf}. */
    final long jobRunMs;
    /** How many of its allocations have no grant. The index has the demand while this is not 0. */
    int ungrantedCount;
    /** The {@link NodeSet.Members#number} of the last set in which no node had room for this demand. */
    long refusedByNumber = -1;

    /**
     * What each allocation needs.
     *
     * @param parts its ports, cores and devices
     * @param usage what it takes from a quota
     */
    record Needs(JobVersion version, TaskGroup group, NodeAmounts amounts, GroupRequest parts, GroupUsage usage) {
        Job job() {
            return version.spec();
        }

        /** Whether a node can take at most one of the allocations, as far as the queue counts. */
        boolean isOnePerNode() {
            return job().type().isOnEveryNode() || PlacementConstraints.isAboutSiblings(job(), group);
        }

        boolean mountsVolumes() {
            return !group.needs().volumes().isEmpty();
        }
    }

    Demand(Waiter waiter, int number, @Nullable Needs needs, LaneKey lane, ShapeKey shape, int count) {
        this.waiter = waiter;
        this.number = number;
        this.needs = needs;
        this.lane = lane;
        this.shape = shape;
        this.count = count;
        jobRunMs = needs == null ? Size.UNLIMITED : QuotaClaim.runMsOf(needs.job());
    }

    /** What one allocation on {@code node} takes from the account; null = the least on any node. */
    Usage partOf(AccountId account, @Nullable Node node) {
        if (needs == null) {
            return Usage.NONE;
        }
        return account.partOf(
                node == null ? needs.usage().least() : needs.usage().on(node),
                shape.need().limits());
    }

    /** What one allocation adds to the share of its namespace. */
    NodeAmounts shareAmounts() {
        return shape.need().amounts().plus(NodeAmounts.ofLimits(shape.need().limits()));
    }

    boolean isOnEveryNode() {
        return needs != null && needs.job().type().isOnEveryNode();
    }

    boolean isAllAtOnce() {
        return needs != null && lane.isGang();
    }
}
