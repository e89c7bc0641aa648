package dev.steppe.rank;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

final class VectorTreeTest {
    /** The first field is the ordinal. */
    private static final int[] DELAYS = {2 * VectorTree.AFTER, 0, 2};

    @Property(tries = 20, seed = "20270102")
    void hasTheSmallestBoxesAndAShapeThatDependsOnlyOnItsVectors(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        VectorTree tree = new VectorTree(DELAYS);
        SortedMap<Integer, long[]> vectors = new TreeMap<>();
        for (int step = 0; step < 200; step++) {
            int ordinal = random.nextInt(40);
            if (random.nextInt(3) == 0) {
                tree.remove(ordinal);
                vectors.remove(ordinal);
            } else {
                long[] vector = {ordinal, random.nextInt(-2, 5), random.nextLong(1_000_000_000_000L) >> (step % 40)};
                tree.put(ordinal, vector);
                vectors.put(ordinal, vector);
            }
        }
        VectorTree fresh = new VectorTree(DELAYS);
        vectors.forEach(fresh::put);

        List<Integer> ordinals = ordinalsIn(tree, tree.root(), vectors);

        assertEquals(ordinalsIn(fresh, fresh.root(), vectors), ordinals);
        assertEquals(List.copyOf(vectors.keySet()), ordinals.stream().sorted().toList());
    }

    /** Checks the box and those below it. */
    private static List<Integer> ordinalsIn(VectorTree tree, int box, SortedMap<Integer, long[]> vectors) {
        List<Integer> ordinals = new ArrayList<>();
        if (tree.isLeaf(box)) {
            ordinals.add((int) tree.lowest(box, 0));
        } else {
            ordinals.addAll(ordinalsIn(tree, tree.child(box, 0), vectors));
            ordinals.addAll(ordinalsIn(tree, tree.child(box, 1), vectors));
        }
        for (int field = 0; field < DELAYS.length; field++) {
            int at = field;
            long[] values = ordinals.stream()
                    .mapToLong(ordinal -> vectors.get(ordinal)[at])
                    .sorted()
                    .toArray();
            assertArrayEquals(
                    new long[] {values[0], values[values.length - 1]},
                    new long[] {tree.lowest(box, field), tree.highest(box, field)});
        }
        return ordinals;
    }
}
