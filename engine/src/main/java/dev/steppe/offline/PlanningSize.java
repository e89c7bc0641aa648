package dev.steppe.offline;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import java.util.List;

/**
 * How much heap planning takes. The least figures are about two thirds of what the plainest input was measured to take,
 * so that they refuse nothing that fits. The ample figures are about twice that measure, so that the named heap is
 * enough, also for its garbage collector.
 *
 * @param groupCount the groups of the jobs to place, and of the running work
 * @param allocationCount the allocations that run, plus the most that could be placed
 * @param amountCount the distinct named amounts of the nodes, each of which is a dimension of the search
 */
public record PlanningSize(int nodeCount, long groupCount, long allocationCount, long amountCount) {
    private static final long NODE_LEAST_BYTES = 150;
    private static final long ROW_LEAST_BYTES = 50;
    private static final long ITEM_LEAST_BYTES = 250;
    /** The planner checks each allocation that the search places, and keeps its row. */
    private static final long PLACED_LEAST_BYTES = 200;

    private static final long BASE_AMPLE_BYTES = 64L << 20;
    private static final long NODE_AMPLE_BYTES = 1_500;
    private static final long GROUP_AMPLE_BYTES = 1_500;
    private static final long ALLOCATION_AMPLE_BYTES = 1_700;
    /** For each named amount, a node and a group have a number in several arrays. */
    private static final long DIMENSION_AMPLE_BYTES = 32;

    public static PlanningSize of(List<Node> nodes, List<Assignment> running, List<Job> jobs) {
        FleetCapacity capacity = FleetCapacity.of(nodes);
        long groupCount =
                running.stream().filter(each -> each.slot().ordinal() == 0).count();
        long allocationCount = running.size();
        for (Job job : jobs) {
            for (TaskGroup group : job.groups()) {
                groupCount++;
                allocationCount += (long) capacity.countMax(group) * (job.type().isOnEveryNode() ? nodes.size() : 1);
            }
        }
        long amountCount = nodes.stream()
                .flatMap(node -> node.amountNames().stream())
                .distinct()
                .count();
        return new PlanningSize(nodes.size(), groupCount, allocationCount, amountCount);
    }

    /** The least heap that an {@link OfflineRegion} needs, in bytes. */
    public static long leastOfRegion(int nodeCount, int allocationCount) {
        return NODE_LEAST_BYTES * nodeCount + ROW_LEAST_BYTES * allocationCount;
    }

    /**
     * The least heap that a search over so many allocations needs, in bytes, if it has to place {@code placedCount} of
     * them.
     */
    public static long leastOfSearch(long allocationCount, long placedCount) {
        return ITEM_LEAST_BYTES * allocationCount + PLACED_LEAST_BYTES * placedCount;
    }

    /** Enough heap for any call, beside its arguments and the embedder's own terms. */
    public long ampleBytes() {
        return BASE_AMPLE_BYTES
                + NODE_AMPLE_BYTES * nodeCount
                + GROUP_AMPLE_BYTES * groupCount
                + ALLOCATION_AMPLE_BYTES * allocationCount
                + DIMENSION_AMPLE_BYTES * amountCount * (nodeCount + groupCount);
    }
}
