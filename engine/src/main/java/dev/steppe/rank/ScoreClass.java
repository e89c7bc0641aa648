package dev.steppe.rank;

import dev.steppe.rank.score.AffinityTerm;
import dev.steppe.rank.score.SpreadTerm;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Node classes that score alike for one group, by its affinities and spreads.
 *
 * @param classes null = all; must not be modified
 * @param spreadValues the result of {@link SpreadTerm#valuesOn} for these classes
 */
record ScoreClass(@Nullable BitSet classes, List<Integer> spreadValues) {
    private static final int NODES_MIN = 4;
    private static final List<ScoreClass> ALL_ALIKE = List.of(new ScoreClass(null, List.of()));

    private record ScoreKey(int affinity, List<Integer> spreadValues) {}

    /** Partitions the classes of a fleet. Empty if there are so many that scanning every node costs less. */
    static List<ScoreClass> of(NodeSearch nodes, @Nullable AffinityTerm affinity, @Nullable SpreadTerm spread) {
        if (affinity == null && spread == null) {
            return ALL_ALIKE;
        }
        Map<ScoreKey, BitSet> byKey = new LinkedHashMap<>(); // in the order of classes
        for (int nodeClass = 0; nodeClass < nodes.classCount(); nodeClass++) {
            int example = nodes.exampleOf(nodeClass);
            if (example != NodeSearch.NONE) {
                ScoreKey key = new ScoreKey(
                        affinity == null ? 0 : affinity.on(example, nodeClass),
                        spread == null ? List.of() : spread.valuesOn(example, nodeClass));
                byKey.computeIfAbsent(key, unused -> new BitSet()).set(nodeClass);
            }
        }
        List<ScoreClass> all = new ArrayList<>();
        byKey.forEach((key, classes) -> all.add(new ScoreClass(classes, key.spreadValues())));
        return all.size() > nodes.nodeCount() / NODES_MIN ? List.of() : all;
    }

    /** Whether it contains the class. */
    boolean has(int nodeClass) {
        BitSet some = classes;
        return some == null || some.get(nodeClass);
    }
}
