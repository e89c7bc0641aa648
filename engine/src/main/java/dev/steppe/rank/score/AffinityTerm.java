package dev.steppe.rank.score;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.node.Node;
import dev.steppe.state.NodePartition;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Predicate;

/**
 * The term {@code node-affinity}: the weights of the matching affinities of a job, one of its groups and the group's
 * tasks, divided by the sum of all weights. Owned by one planner, for one attempt.
 */
public final class AffinityTerm {
    private final NodeValueCache cache;

    AffinityTerm(List<Affinity> all, NodeReader reader, NodePartition partition, StateView view) {
        List<Predicate<Node>> conditions = all.stream()
                .map(affinity -> reader.condition(affinity.condition()))
                .toList();
        long weights = all.stream()
                .mapToLong(affinity -> Math.abs((long) affinity.weight()))
                .sum();
        cache = new NodeValueCache(view, partition, node -> {
            long held = 0;
            for (int i = 0; i < all.size(); i++) {
                held += conditions.get(i).test(node) ? all.get(i).weight() : 0;
            }
            return weights == 0 ? 0 : Millionths.of(held, weights);
        });
    }

    /** The term on a node, -1,000,000..1,000,000 in millionths. */
    public int on(int ordinal) {
        return cache.on(ordinal);
    }
}
