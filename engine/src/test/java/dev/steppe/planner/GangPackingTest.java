package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.NodeAmounts;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GangPackingTest {
    private static GangPacking.Group members(int count, int size, int perNodeMax, int... nodes) {
        return new GangPacking.Group(count, perNodeMax, nodes, node -> NodeAmounts.of(size, 0, 0));
    }

    private static List<String> divide(int[] capacities, GangPacking.Group... groups) {
        return new GangPacking(capacities.length, node -> NodeAmounts.of(capacities[node], 0, 0))
                .divide(List.of(groups)).stream().map(Arrays::toString).toList();
    }

    @Test
    void eachGroupLeavesMostRoomForTheNext() {
        assertEquals(
                List.of("[0, 0]", "[0, 1, 1, 1, 1]"),
                divide(new int[] {8, 8}, members(2, 3, 9, 0, 1), members(5, 2, 9, 0, 1)));
    }

    @Test
    void keepsToTheFeasibleNodesAndTheMostPerNode() {
        int[] capacities = {9, 9, 9};
        assertEquals(
                List.of("[0, 2]", "[1, 1, 2]"), divide(capacities, members(2, 1, 1, 0, 2), members(3, 1, 2, 1, 2)));
        assertEquals(List.of(), divide(capacities, members(3, 1, 1, 0, 2), members(1, 1, 2, 1, 2)));
    }

    @Test
    void findsNothingIfTheEarlierGroupsLeaveAMiddleOneNoRoom() {
        assertEquals(List.of(), divide(new int[] {3}, members(2, 1, 9, 0), members(2, 1, 9, 0), members(1, 1, 9, 0)));
    }

    @Test
    void isExactForTwoGroups() {
        int[] capacities = {7, 8, 5};
        for (int largeCount = 1; largeCount <= 5; largeCount++) {
            int most = mostSmallBeside(largeCount, capacities);
            GangPacking.Group large = members(largeCount, 3, 9, 0, 1, 2);

            assertEquals(
                    2, divide(capacities, large, members(most, 2, 9, 0, 1, 2)).size());
            assertEquals(List.of(), divide(capacities, large, members(most + 1, 2, 9, 0, 1, 2)));
        }
    }

    /** Tries every division of allocations of size 3, and counts those of size 2 that fit beside them. */
    private static int mostSmallBeside(int largeCount, int[] capacities) {
        int most = 0;
        for (int first = 0; first <= largeCount; first++) {
            for (int second = 0; first + second <= largeCount; second++) {
                int[] counts = {first, second, largeCount - first - second};
                int[] left = IntStream.range(0, 3)
                        .map(node -> capacities[node] - 3 * counts[node])
                        .toArray();
                if (IntStream.of(left).allMatch(room -> room >= 0)) {
                    most = Math.max(
                            most, IntStream.of(left).map(room -> room / 2).sum());
                }
            }
        }
        return most;
    }

    @ParameterizedTest
    @CsvSource({"2048, 2", "2049, 0"})
    void givesUpOnTooManySteps(int nodeCount, int groupCount) {
        int[] capacities = new int[nodeCount];
        Arrays.fill(capacities, 1);
        int[] nodes = IntStream.range(0, nodeCount).toArray();

        assertEquals(
                groupCount,
                divide(capacities, members(1, 1, 1, nodes), members(2_047, 1, 1, nodes))
                        .size());
    }
}
