package dev.steppe.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The counts and changes of a set agree with a recount, also where values collide in its table. */
final class SiblingSetTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 31})
    void followsRandomMoves(int memberCount) {
        SplittableRandom random = new SplittableRandom(memberCount);
        SiblingSet set = SiblingSet.spread(
                IntStream.range(0, memberCount).toArray(), null, value -> 0, new SiblingSet.Weights(1, 0, 0));
        int[] nodeOf = new int[memberCount];
        Arrays.fill(nodeOf, Problem.NO_NODE);
        double cost = 0;
        for (int step = 0; step < 2_000; step++) {
            int member = random.nextInt(memberCount);
            int to = random.nextInt(-1, 10 * memberCount);
            cost += set.costChange(nodeOf[member], to);
            set.move(nodeOf[member], to);
            nodeOf[member] = to;
            long pairCount = 0;
            for (int node : nodeOf) {
                long count = node < 0
                        ? 0
                        : Arrays.stream(nodeOf).filter(other -> other == node).count();
                assertEquals(count, set.count(node));
                pairCount += Math.max(0, count - 1);
            }
            assertEquals(pairCount / 2.0, cost);
        }
    }
}
