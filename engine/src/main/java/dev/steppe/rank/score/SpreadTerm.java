package dev.steppe.rank.score;

import dev.steppe.model.condition.Spread;
import dev.steppe.state.NodePartition;
import dev.steppe.state.StateView;
import java.util.Collection;

/**
 * The term {@code allocation-spread}: spreads of a job and one of its groups, with the number of the group's
 * allocations for each attribute value; see {@code engine/docs/reference/scoring.md}, Spread. Canaries and the serving
 * allocations beside them are counted separately; the caller leaves out the others. Owned by one planner, for one
 * attempt; every placement and stop must be reported to it.
 */
public final class SpreadTerm {
    private final SpreadValues[] spreads;

    /** The term of a group of {@code count} without allocations. */
    SpreadTerm(Collection<Spread> all, int count, NodeReader reader, NodePartition partition, StateView view) {
        int weights = 0;
        for (Spread spread : all) {
            weights += spread.weight();
        }
        spreads = new SpreadValues[all.size()];
        int position = 0;
        for (Spread spread : all) {
            spreads[position++] = new SpreadValues(spread, Math.max(1, weights), count, reader, partition, view);
        }
    }

    /** The number of spreads. */
    int count() {
        return spreads.length;
    }

    /** Writes a number for each spread, from index 0; see {@link PreferenceTerms#describe}. */
    void describe(int ordinal, int[] values) {
        for (int i = 0; i < spreads.length; i++) {
            values[i] = spreads[i].describe(ordinal);
        }
    }

    /** A stamp that changes whenever the term of nodes with {@code values}, from {@link #describe}, may change. */
    int stampOf(int[] values) {
        int stamp = 0;
        for (int i = 0; i < spreads.length; i++) {
            stamp += spreads[i].stampOf(values[i]);
        }
        return stamp;
    }

    /** Counts an allocation of the group that is on this node and not terminal in the view. */
    public void addExisting(int ordinal) {
        change(ordinal, 1, 0);
    }

    /** Counts an allocation of the group that is live on this node under the current plan. */
    public void add(int ordinal) {
        change(ordinal, 0, 1);
    }

    /** Reverts {@link #add}. */
    public void remove(int ordinal) {
        change(ordinal, 0, -1);
    }

    private void change(int ordinal, int met, int live) {
        for (SpreadValues values : spreads) {
            values.change(ordinal, met, live);
        }
    }

    /**
     * The term on a node, in millionths: the sum over all spreads; below -1,000,000 where a value has far too many
     * allocations.
     */
    public int on(int ordinal) {
        long sum = 0;
        for (SpreadValues values : spreads) {
            sum += values.on(ordinal);
        }
        return Millionths.clamp(sum);
    }
}
