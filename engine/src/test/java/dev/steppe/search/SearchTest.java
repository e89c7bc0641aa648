package dev.steppe.search;

import static dev.steppe.search.Problem.NO_NODE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays the examples in the comments of {@link Search} and {@link EjectionPool}. */
final class SearchTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void makesRoomBeforeItMovesTheItemOfALeavingNode(long seed) {
        Problem problem = problem(3, new long[] {6, 4, 3, 7}, new int[] {A, B, B, C});
        problem.open(B);
        problem.open(C);
        problem.markMisplaced(0);
        problem.moveInOrder();
        Search search = new Search(problem, seed);

        search.improve(1);

        assertArrayEquals(new int[] {2, 0}, search.changes());
        assertEquals(C, search.nodeOf(2));
        assertEquals(B, search.nodeOf(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void ejectsAHeavierItemOnceTheLightOnesHaveGainedNothing(long seed) {
        Problem problem = problem(2, new long[] {4, 4, 3, 3, 3, 3}, new int[] {A, A, B, B, B, NO_NODE});
        problem.open(A);
        problem.open(B);
        Search search = new Search(problem, seed);

        search.improve(1);

        assertNotEquals(NO_NODE, search.nodeOf(5));
        assertNotEquals(search.nodeOf(0), search.nodeOf(1));
    }

    /** Closed nodes of 10. An item without a home is wanted, and a move of another costs 1. */
    private static Problem problem(int nodeCount, long[] sizes, int[] homes) {
        long[][] capacities = new long[nodeCount][];
        Arrays.fill(capacities, new long[] {10});
        Problem problem = new Problem(capacities, sizes.length, (kind, node) -> true);
        for (int item = 0; item < sizes.length; item++) {
            long[] need = {sizes[item]};
            problem.describe(item, 0, need, need, homes[item]);
            if (homes[item] == NO_NODE) {
                problem.want(item, NO_NODE, 50, item);
            } else {
                problem.letMove(item, 1);
            }
        }
        return problem;
    }
}
