package dev.steppe.search.fleet;

import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.search.Problem;
import dev.steppe.search.spi.LoadCost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;

/**
 * The costs of uneven and of high loads. Used once.
 *
 * <p>A node's share of a measure is its part of the capacity; shares of the count are equal. Its cost is half the
 * square of its distance from that share, in mean allocations, divided by its relative size. So a move of a mean
 * allocation between equal nodes that differ by n gains n − 1, in a fleet of any size.
 */
final class LoadTerms {
    /**
     * The weight of a resource that the goal only preserves, relative to the lightest that it evens out. Where the two
     * conflict the goal wins, and elsewhere the search picks the moves that spare both.
     */
    private static final double PRESERVED = 0.25;

    private final Measures measures;
    private final GoalTerms goal;
    private final int[] nodes;
    private final long[][] loads;
    private final List<Balance> balances = new ArrayList<>();
    private final List<Figure> figures = new ArrayList<>();

    /**
     * The balance of one measure. Each array is by node, and squared distances up to {@code tolerated} cost nothing.
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Balance(int measure, double[] shares, double[] factors, double[] tolerated) {}

    LoadTerms(SearchAllocations allocations, Scope scope, Measures measures, GoalTerms goal) {
        this.measures = measures;
        this.goal = goal;
        nodes = allocations.nodes().filter(scope::isReady).toArray();
        loads = measures.loads(item -> allocations.entries.get(item).start);
    }

    /** Adds the terms to the problem, and returns their figures. */
    List<Figure> addTo(Problem problem) {
        goal.balances().forEach((name, weight) -> {
            balances.add(balanceOf(name, weight, measures.meanNeed(measures.measure(name)), false));
            figures.add(new Figure(name + " on a node", nodeOf -> rangeOf(name, nodeOf), true));
        });
        List<String> resources = goal.balances().keySet().stream()
                .filter(name -> !name.equals(RebalanceGoal.COUNT))
                .toList();
        if (goal.preserves() && !resources.isEmpty()) {
            preserveOthers(resources);
        }
        if (!balances.isEmpty()) {
            problem.addLoadCost(sumOf(balances.toArray(Balance[]::new)));
        }
        goal.overloads().forEach(overload -> problem.addLoadCost(costOf(overload)));
        if (!balances.isEmpty() || !goal.overloads().isEmpty()) {
            problem.seekGains();
        }
        return figures;
    }

    /**
     * Adds balances that preserve the resources which the goal does not even out. For each per cent, a hardly used
     * resource counts no more than the resources that are evened out.
     */
    private void preserveOthers(List<String> evened) {
        double weight = PRESERVED
                * evened.stream()
                        .mapToDouble(name -> goal.balances().getOrDefault(name, 0.0))
                        .min()
                        .orElseThrow();
        double part = evened.stream()
                .mapToDouble(name -> measures.meanNeed(measures.measure(name)) / meanCapacity(name))
                .min()
                .orElseThrow();
        for (String name : List.of("cpu", "memory", "disk")) {
            if (!evened.contains(name)) {
                double unit = Math.max(measures.meanNeed(measures.measure(name)), part * meanCapacity(name));
                balances.add(balanceOf(name, weight, unit, true));
            }
        }
    }

    private long capacityOf(int node, String name) {
        return name.equals(RebalanceGoal.COUNT) ? 1 : measures.capacities[node][measures.measure(name)];
    }

    private int[] nodesWith(String name) {
        return Arrays.stream(nodes).filter(node -> capacityOf(node, name) > 0).toArray();
    }

    private double meanCapacity(String name) {
        return Arrays.stream(nodesWith(name))
                .mapToLong(node -> capacityOf(node, name))
                .average()
                .orElse(1);
    }

    private Balance balanceOf(String name, double weight, double unit, boolean isPreserved) {
        int measure = measures.measure(name);
        int count = measures.nodeCount();
        Balance balance = new Balance(measure, new double[count], new double[count], new double[count]);
        int[] counted = nodesWith(name);
        double meanCapacity = meanCapacity(name);
        double meanLoad = Arrays.stream(counted)
                .mapToLong(node -> loads[node][measure])
                .average()
                .orElse(0);
        for (int node : counted) {
            double size = (double) capacityOf(node, name) / meanCapacity;
            double distance = (double) loads[node][measure] - meanLoad * size;
            balance.shares[node] = meanLoad * size;
            balance.factors[node] = weight / (2 * unit * unit * size);
            balance.tolerated[node] = isPreserved ? distance * distance : 0;
        }
        return balance;
    }

    private static LoadCost sumOf(Balance[] all) {
        return (node, load) -> {
            double sum = 0;
            for (Balance balance : all) {
                double distance = (double) load[balance.measure] - balance.shares[node];
                double excess = distance * distance - balance.tolerated[node];
                sum += excess > 0 ? balance.factors[node] * excess : 0;
            }
            return sum;
        };
    }

    private String rangeOf(String name, int[] nodeOf) {
        int measure = measures.measure(name);
        long[][] all = measures.loads(item -> nodeOf[item]);
        DoubleSummaryStatistics parts = Arrays.stream(nodesWith(name))
                .mapToDouble(node -> (double) all[node][measure] / (double) capacityOf(node, name))
                .summaryStatistics();
        if (parts.getCount() == 0) {
            return "none";
        }
        return name.equals(RebalanceGoal.COUNT)
                ? String.format(Locale.ROOT, "%.0f to %.0f", parts.getMin(), parts.getMax())
                : String.format(Locale.ROOT, "%.1f %% to %.1f %%", 100 * parts.getMin(), 100 * parts.getMax());
    }

    private LoadCost costOf(GoalTerms.Overload overload) {
        int measure = measures.measure(overload.measure());
        double factor = overload.weight() / measures.meanNeed(measure);
        double[] limits = new double[measures.nodeCount()];
        Arrays.fill(limits, Double.MAX_VALUE);
        for (int node : nodes) {
            limits[node] = overload.part() * (double) measures.capacities[node][measure];
        }
        figures.add(new Figure(
                String.format(
                        Locale.ROOT, "nodes above %.0f %% of their %s", 100 * overload.part(), overload.measure()),
                nodeOf -> {
                    long[][] all = measures.loads(item -> nodeOf[item]);
                    return ""
                            + Arrays.stream(nodes)
                                    .filter(node -> all[node][measure] > limits[node])
                                    .count();
                },
                true));
        return (node, load) -> load[measure] > limits[node] ? factor * ((double) load[measure] - limits[node]) : 0;
    }
}
