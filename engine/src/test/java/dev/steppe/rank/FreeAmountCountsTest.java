package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FreeAmountCountsTest {
    private final SplittableRandom random = new SplittableRandom(7);
    private final FreeAmountCounts counts = new FreeAmountCounts();

    /** A small range has many equal nodes. Nodes that are overcommitted have negative amounts. */
    @ParameterizedTest
    @ValueSource(ints = {3, 50, Integer.MAX_VALUE})
    void countsWhatACheckOfEachNodeFinds(int range) {
        List<int[]> nodes = new ArrayList<>();
        for (int step = 0; step < 2_000; step++) {
            boolean adds = nodes.isEmpty() || random.nextInt(3) < (step < 900 ? 2 : 1);
            int[] free =
                    adds ? random.ints(3, -range / 3, range).toArray() : nodes.remove(random.nextInt(nodes.size()));
            counts.add(free[0], free[1], free[2], adds ? 1 : -1);
            if (adds) {
                nodes.add(free);
            }
            Resources requested = new Resources(random.nextInt(range), random.nextInt(range), random.nextInt(range));
            int[] expected = new int[4];
            nodes.forEach(node -> expected[NodeFit.check(node[0], node[1], node[2], requested)]++);

            int[] byFit = new int[4];
            counts.count(requested, byFit);

            assertArrayEquals(expected, byFit, "step " + step);
        }
    }

    @Test
    void visitsFewOfManyNodesThatAllDiffer() {
        for (int i = 0; i < 100_000; i++) {
            counts.add(random.nextInt(8_000), random.nextInt(32_000), random.nextInt(100_000), 1);
        }

        int visitCount = counts.count(new Resources(4_321, 12_345, 100_000), new int[4]);

        assertTrue(visitCount < 3_000, visitCount + " visits");
    }
}
