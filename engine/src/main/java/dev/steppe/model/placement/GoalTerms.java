package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link RebalanceGoal}, whose builder explains each. Maps and lists have no weight of 0. */
@Internal
public record GoalTerms(
        SortedMap<String, Double> balances,
        List<Overload> overloads,
        SortedMap<String, Double> apart,
        double spreads,
        double affinities,
        double nodeCost,
        String price,
        double moveCost,
        double sizeCost,
        double outageCost,
        double threshold,
        boolean allowsOutages,
        boolean repairs,
        boolean preserves,
        String pool,
        String namespace,
        @Nullable Long seed,
        @Nullable Integer effort) {
    /** About a second of search for hundreds of allocations, and less for few. */
    public static final int DEFAULT_EFFORT = 30;

    /** Larger weights would drown the others in rounding errors. */
    private static final double WEIGHT_MAX = 1e12;

    /** Load above a part of the capacity. */
    public record Overload(String measure, double part, double weight) {
        /** Refuses values out of range. */
        public Overload {
            checkWeight("the overload of " + measure, weight);
            if (measure.equals(RebalanceGoal.COUNT)) {
                throw new IllegalArgumentException(
                        "nodes have no capacity of count; give the overload of cpu, memory, disk or an amount");
            } else if (!(part >= 0 && part <= 1)) {
                throw new IllegalArgumentException(
                        "the overload of " + measure + " begins at " + part + "; give a part from 0 to 1");
            }
        }
    }

    /** Refuses values out of range. */
    public GoalTerms {
        balances = checked("the balance of ", balances);
        overloads = overloads.stream().filter(overload -> overload.weight > 0).toList();
        apart = checked("the distance by ", apart);
        checkWeight("spreads", spreads);
        checkWeight("affinities", affinities);
        checkWeight("a node", nodeCost);
        checkWeight("a move", moveCost);
        checkWeight("the size of a move", sizeCost);
        checkWeight("an outage", outageCost);
        if (!(threshold >= 0 && threshold <= WEIGHT_MAX)) {
            throw new IllegalArgumentException("the threshold is " + threshold + "; give a gain from 0 to 1e12");
        } else if (effort != null && effort < 1) {
            throw new IllegalArgumentException("the effort is " + effort + "; give 1 or more");
        } else if (!price.isEmpty() && nodeCost == 0) {
            throw new IllegalArgumentException("the goal has prices, but nodes have no weight; give them one");
        }
    }

    private static SortedMap<String, Double> checked(String what, SortedMap<String, Double> weights) {
        SortedMap<String, Double> copy = new TreeMap<>(weights);
        copy.forEach((name, weight) -> checkWeight(what + name, weight));
        copy.values().removeIf(weight -> weight == 0);
        return Collections.unmodifiableSortedMap(copy);
    }

    /** Throws IllegalArgumentException unless the weight of {@code what} is in range. */
    public static void checkWeight(String what, double weight) {
        if (!(weight >= 0 && weight <= WEIGHT_MAX)) {
            throw new IllegalArgumentException("the weight of " + what + " is " + weight + "; give 0 to 1e12");
        }
    }
}
