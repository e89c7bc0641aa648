package dev.steppe.planner;

import dev.steppe.claim.NodeAmounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the groups of a gang among nodes by amounts alone, for a gang that fits so tightly that the nodes with the
 * best scores leave gaps. Each group takes the nodes that leave most room for the next, which is exact for two groups.
 * Used once.
 */
final class GangPacking {
    /** Bounds the time and the memory of a gang that does not fit. */
    private static final long STEPS_MAX = 1 << 22;

    private final IntFunction<NodeAmounts> freeOn;
    private final @Nullable NodeAmounts[] left;

    /**
     * {@code count} equal allocations.
     *
     * @param nodes the ordinals of the feasible nodes, ascending
     * @param needOn what one allocation needs of a node
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Group(int count, int perNodeMax, int[] nodes, IntFunction<NodeAmounts> needOn) {
        private int fittingCount(int ordinal, NodeAmounts room) {
            return Arrays.binarySearch(nodes, ordinal) < 0
                    ? 0
                    : room.fittingCount(needOn.apply(ordinal), Math.min(count, perNodeMax));
        }
    }

    GangPacking(int nodeCount, IntFunction<NodeAmounts> freeOn) {
        this.freeOn = freeOn;
        left = new NodeAmounts[nodeCount];
    }

    /** The node of each allocation, by group; empty if no division was found. */
    List<int[]> divide(List<Group> groups) {
        if (groups.stream().anyMatch(group -> fill(group).length < group.count)) {
            return List.of();
        }
        List<int[]> division = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            int[] nodes = i + 1 < groups.size() ? take(groups.get(i), groups.get(i + 1)) : fill(groups.get(i));
            if (nodes.length < groups.get(i).count) {
                return List.of();
            }
            division.add(nodes);
        }
        return Collections.unmodifiableList(division);
    }

    /** The nodes of the first free places for the group: as many as it needs, or all places if there are fewer. */
    private int[] fill(Group group) {
        return IntStream.of(group.nodes)
                .flatMap(node -> IntStream.generate(() -> node).limit(roomFor(group, node)))
                .limit(group.count)
                .toArray();
    }

    /** A knapsack over the nodes, in which the cost is the number of places that {@code next} loses. */
    private int[] take(Group group, Group next) {
        int[] nodes = IntStream.of(group.nodes)
                .filter(node -> roomFor(group, node) > 0)
                .toArray();
        long placeCount =
                IntStream.of(nodes).mapToLong(node -> roomFor(group, node)).sum();
        if (placeCount < group.count || placeCount * (group.count + next.count) > STEPS_MAX) {
            return new int[0];
        }
        long[] leastLoss = new long[group.count + 1]; // by the number of allocations on the nodes so far
        Arrays.fill(leastLoss, 1, leastLoss.length, Long.MAX_VALUE / 2);
        int[][] chosen = new int[nodes.length][group.count + 1];
        for (int i = 0; i < nodes.length; i++) {
            long[] before = leastLoss.clone();
            for (int here = roomFor(group, nodes[i]); here > 0; here--) {
                NodeAmounts rest =
                        leftOn(nodes[i]).minus(group.needOn.apply(nodes[i]).times(here));
                int loss = roomFor(next, nodes[i]) - next.fittingCount(nodes[i], rest);
                for (int sum = here; sum <= group.count; sum++) {
                    if (before[sum - here] + loss < leastLoss[sum]) {
                        leastLoss[sum] = before[sum - here] + loss;
                        chosen[i][sum] = here;
                    }
                }
            }
        }
        int[] taken = new int[group.count];
        for (int i = nodes.length - 1, sum = group.count; sum > 0; i--) {
            for (int here = chosen[i][sum]; here > 0; here--) {
                taken[--sum] = nodes[i];
                left[nodes[i]] = leftOn(nodes[i]).minus(group.needOn.apply(nodes[i]));
            }
        }
        return taken;
    }

    private int roomFor(Group group, int ordinal) {
        return group.fittingCount(ordinal, leftOn(ordinal));
    }

    private NodeAmounts leftOn(int ordinal) {
        NodeAmounts known = left[ordinal];
        if (known == null) {
            known = freeOn.apply(ordinal);
            left[ordinal] = known;
        }
        return known;
    }
}
