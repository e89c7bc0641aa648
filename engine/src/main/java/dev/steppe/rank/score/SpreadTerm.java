package dev.steppe.rank.score;

import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The term {@code allocation-spread}: spreads of a job and one of its groups, with the number of the group's
 * allocations for each attribute value; see {@code engine/docs/reference/scoring.md}, Spread. Canaries and the serving
 * allocations beside them are counted separately; the caller leaves out the others. Owned by one planner, for one
 * attempt; every placement and stop must be reported to it.
 */
public final class SpreadTerm {
    private final SpreadValues[] spreads;

    private SpreadTerm(SpreadValues[] spreads) {
        this.spreads = spreads;
    }

    /** The term of a group without allocations; null if it has no spreads. */
    public static @Nullable SpreadTerm of(Job job, TaskGroup group, NodeReader reader, StateView view) {
        if (group.preferences().spreads().isEmpty()
                && job.preferences().spreads().isEmpty()) {
            return null;
        }
        // If job and group spread over the same attribute, the job's spread applies.
        Map<String, Spread> byAttribute = new LinkedHashMap<>();
        group.preferences().spreads().forEach(spread -> byAttribute.put(spread.attribute(), spread));
        job.preferences().spreads().forEach(spread -> byAttribute.put(spread.attribute(), spread));
        int weights = byAttribute.values().stream().mapToInt(Spread::weight).sum();
        return new SpreadTerm(byAttribute.values().stream()
                .map(spread -> new SpreadValues(spread, Math.max(1, weights), group.count(), reader, view))
                .toArray(SpreadValues[]::new));
    }

    /** Whether all nodes of one class always have the same term. */
    public boolean isShared() {
        return Arrays.stream(spreads).allMatch(SpreadValues::isShared);
    }

    /** The node's values of the spread attributes, as numbers; nodes with equal numbers have equal terms. */
    public List<Integer> valuesOn(int ordinal, int nodeClass) {
        return Arrays.stream(spreads)
                .map(values -> values.valueOn(ordinal, nodeClass))
                .toList();
    }

    /** A stamp that changes whenever the term of nodes with {@code values}, from {@link #valuesOn}, may change. */
    public int stampOf(int[] values) {
        int stamp = 0;
        for (int i = 0; i < spreads.length; i++) {
            stamp += spreads[i].stampOf(values[i]);
        }
        return stamp;
    }

    /** Counts an allocation of the group that is on this node and not terminal in the view. */
    public void addExisting(int ordinal, int nodeClass) {
        change(ordinal, nodeClass, 1, 0);
    }

    /** Counts an allocation of the group that is live on this node under the current plan. */
    public void add(int ordinal, int nodeClass) {
        change(ordinal, nodeClass, 0, 1);
    }

    /** Reverts {@link #add}. */
    public void remove(int ordinal, int nodeClass) {
        change(ordinal, nodeClass, 0, -1);
    }

    private void change(int ordinal, int nodeClass, int met, int live) {
        for (SpreadValues values : spreads) {
            values.change(ordinal, nodeClass, met, live);
        }
    }

    /**
     * The term on a node, in millionths: the sum over all spreads; below -1,000,000 where a value has far too many
     * allocations.
     */
    public int on(int ordinal, int nodeClass) {
        long sum = 0;
        for (SpreadValues values : spreads) {
            sum += values.on(ordinal, nodeClass);
        }
        return Millionths.clamp(sum);
    }
}
