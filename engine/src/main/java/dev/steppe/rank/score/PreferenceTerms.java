package dev.steppe.rank.score;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.NodePartition;
import dev.steppe.state.NodePartitions;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The affinities and spreads of one group. Owned by one planner, for one attempt.
 *
 * @param partition the nodes by the targets that the terms name; the nodes of a part always have equal terms
 * @param affinity null if the group has no affinities
 * @param spread null if it has no spreads
 */
public record PreferenceTerms(
        NodePartition partition,
        @Nullable AffinityTerm affinity,
        @Nullable SpreadTerm spread) {
    /**
     * The best terms of any node. A spread term of 0 is left out of the mean, so such nodes count separately.
     *
     * @param affinityWithoutSpread the highest affinity term among the nodes whose spread term is 0, or
     *     {@link #NO_NODE}
     * @param affinity with {@code spread}, the highest sum among the other nodes; or {@link #NO_NODE}
     */
    public record Best(int affinityWithoutSpread, int affinity, int spread) {
        /** There is no such node. */
        public static final int NO_NODE = Integer.MIN_VALUE;

        /** The result for a group without preferences. */
        public static final Best NONE = new Best(0, NO_NODE, 0);
    }

    /** The terms of a group without allocations; null if it has no preferences. */
    public static @Nullable PreferenceTerms of(
            Job job, TaskGroup group, NodeReader reader, NodePartitions partitions, StateView view) {
        if (!hasAny(job, group)) {
            return null;
        }
        List<Affinity> affinities = new ArrayList<>(job.preferences().affinities());
        affinities.addAll(group.preferences().affinities());
        group.tasks().forEach(task -> affinities.addAll(task.affinities()));
        // If job and group spread over the same attribute, the job's spread applies.
        Map<String, Spread> spreads = new LinkedHashMap<>();
        group.preferences().spreads().forEach(spread -> spreads.put(spread.attribute(), spread));
        job.preferences().spreads().forEach(spread -> spreads.put(spread.attribute(), spread));
        SortedSet<String> targets = new TreeSet<>(spreads.keySet());
        for (Affinity affinity : affinities) {
            targets.add(affinity.condition().left());
            targets.add(affinity.condition().right());
        }
        targets.removeIf(target -> !target.startsWith("${"));
        NodePartition partition = partitions.by(List.copyOf(targets), view);
        return new PreferenceTerms(
                partition,
                affinities.isEmpty() ? null : new AffinityTerm(affinities, reader, partition, view),
                spreads.isEmpty() ? null : new SpreadTerm(spreads.values(), group.count(), reader, partition, view));
    }

    private static boolean hasAny(Job job, TaskGroup group) {
        for (int i = 0; i < group.tasks().size(); i++) {
            if (!group.tasks().get(i).affinities().isEmpty()) {
                return true;
            }
        }
        return !job.preferences().affinities().isEmpty()
                || !job.preferences().spreads().isEmpty()
                || !group.preferences().affinities().isEmpty()
                || !group.preferences().spreads().isEmpty();
    }

    /**
     * The best terms under the current plan. If at most {@code fewMax} nodes have the highest sum of terms, such as one
     * preferred rack, they are added to {@code favourites} and do not count: they would spoil the bound of all others.
     */
    public Best bestExcept(int fewMax, IntArrayList favourites) {
        Best best = bestBelow(Long.MAX_VALUE);
        long highest = Math.max(best.affinityWithoutSpread, (long) best.affinity + best.spread);
        int count = 0;
        for (int part = 0; part < partition.partCount() && count <= fewMax; part++) {
            count += hasSum(part, highest) ? partition.sizeOf(part) : 0;
        }
        if (count > fewMax) {
            return best;
        }
        for (int part = 0; part < partition.partCount(); part++) {
            int first = hasSum(part, highest) ? partition.firstOf(part) : NodePartition.NONE;
            for (int ordinal = first; ordinal != NodePartition.NONE; ordinal = partition.after(ordinal)) {
                favourites.addInt(ordinal);
            }
        }
        return bestBelow(highest);
    }

    private boolean hasSum(int part, long sum) {
        int ordinal = partition.firstOf(part);
        return ordinal != NodePartition.NONE
                && (affinity == null ? 0L : affinity.on(ordinal)) + (spread == null ? 0 : spread.on(ordinal)) == sum;
    }

    private Best bestBelow(long sumLimit) {
        int withoutSpread = Best.NO_NODE;
        int bestAffinity = Best.NO_NODE;
        int bestSpread = 0;
        for (int part = 0; part < partition.partCount(); part++) {
            int ordinal = partition.firstOf(part);
            if (ordinal == NodePartition.NONE) {
                continue;
            }
            int liked = affinity == null ? 0 : affinity.on(ordinal);
            int share = spread == null ? 0 : spread.on(ordinal);
            if ((long) liked + share >= sumLimit) {
                continue;
            }
            if (share == 0) {
                withoutSpread = Math.max(withoutSpread, liked);
            } else if (bestAffinity == Best.NO_NODE || (long) liked + share > (long) bestAffinity + bestSpread) {
                bestAffinity = liked;
                bestSpread = share;
            }
        }
        return new Best(withoutSpread, bestAffinity, bestSpread);
    }

    /** An array for {@link #describe}. */
    public int[] newDescription() {
        return new int[1 + (spread == null ? 0 : spread.count())];
    }

    /**
     * Writes numbers that are equal only for nodes with equal terms. They change when a value of a spread gets its
     * first allocation, or loses its last one; until then, such nodes keep having equal terms.
     */
    public void describe(int ordinal, int[] description) {
        description[description.length - 1] = affinity == null ? 0 : affinity.on(ordinal);
        if (spread != null) {
            spread.describe(ordinal, description);
        }
    }

    /** A stamp that changes whenever the terms of nodes with this description may change. */
    public int stampOf(int[] description) {
        return spread == null ? 0 : spread.stampOf(description);
    }
}
