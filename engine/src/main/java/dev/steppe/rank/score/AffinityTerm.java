package dev.steppe.rank.score;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The term {@code node-affinity}: the weights of the matching affinities of a job, one of its groups and the group's
 * tasks, divided by the sum of all weights. Owned by one planner, for one attempt.
 */
public final class AffinityTerm {
    private final NodeValueCache cache;

    private AffinityTerm(NodeValueCache memo) {
        this.cache = memo;
    }

    /** The term of a group; null if it has no affinities. */
    public static @Nullable AffinityTerm of(Job job, TaskGroup group, NodeReader reader, StateView view) {
        if (!hasAffinities(job, group)) {
            return null;
        }
        List<Affinity> all = new ArrayList<>(job.preferences().affinities());
        all.addAll(group.preferences().affinities());
        for (Task task : group.tasks()) {
            all.addAll(task.affinities());
        }
        List<Predicate<Node>> conditions = all.stream()
                .map(affinity -> reader.condition(affinity.condition()))
                .toList();
        boolean isShared = all.stream()
                .allMatch(
                        affinity -> NodeValueCache.isShared(affinity.condition().left())
                                && NodeValueCache.isShared(affinity.condition().right()));
        long weights = all.stream()
                .mapToLong(affinity -> Math.abs((long) affinity.weight()))
                .sum();
        return new AffinityTerm(new NodeValueCache(view, isShared, node -> {
            long held = 0;
            for (int i = 0; i < all.size(); i++) {
                held += conditions.get(i).test(node) ? all.get(i).weight() : 0;
            }
            return weights == 0 ? 0 : Millionths.of(held, weights);
        }));
    }

    private static boolean hasAffinities(Job job, TaskGroup group) {
        for (int i = 0; i < group.tasks().size(); i++) {
            if (!group.tasks().get(i).affinities().isEmpty()) {
                return true;
            }
        }
        return !job.preferences().affinities().isEmpty()
                || !group.preferences().affinities().isEmpty();
    }

    /** Whether all nodes of one class have the same term. */
    public boolean isShared() {
        return cache.isShared();
    }

    /** The term on a node, -1,000,000..1,000,000 in millionths. */
    public int on(int ordinal, int nodeClass) {
        return cache.on(ordinal, nodeClass);
    }
}
