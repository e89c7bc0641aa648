package dev.steppe.search.fleet;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.NodeTarget;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.search.Problem;
import dev.steppe.search.SiblingSet;
import dev.steppe.search.fleet.SearchAllocations.Cohort;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.collections.Int2IntCounterMap;
import org.jspecify.annotations.Nullable;

/**
 * States as {@link SiblingSet}s what depends on the allocations that share a node or a value: distinct constraints,
 * static ports, spreads, and the distance between replicas. Used once.
 */
final class SiblingTerms {
    /** The weight of a spread that states none. */
    private static final double DEFAULT_SPREAD_WEIGHT = 50;
    /**
     * The cost of each further pair of replicas on a node: less than evening out a count gains, and more than fine
     * tuning.
     */
    private static final double CLOSER_REPLICAS = 0.5;
    /** Where only prices are saved, each replica beside a further one costs about this part of the lowest price. */
    private static final double CLOSER_IN_PRICES = 0.01;
    /** The fewest groups of one allocation that count as a quorum; two are more likely a service and its database. */
    private static final int QUORUM_MIN = 3;
    /** The number of the value of nodes that lack the attribute. */
    private static final int MISSING = 0;

    private static final String OTHER_VALUES = "*";

    private final SearchAllocations allocations;
    private final Scope scope;
    private final GoalTerms goal;
    private final Problem problem;
    private final Map<List<Object>, Values> values = new HashMap<>(); // look-up only
    private final List<Share> limits = new ArrayList<>();
    private final List<Share> spreads = new ArrayList<>();
    private final SortedMap<String, List<Share>> distances = new TreeMap<>();

    /**
     * The values of an attribute.
     *
     * @param ofNode the number of each node's value; null = each node is a value
     * @param readyCount how many values the ready nodes have
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Values(int @Nullable [] ofNode, List<String> texts, int readyCount) {}

    /** Members, and how many of them each value should have at most. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Share(int[] members, Values values, IntUnaryOperator countMax) {
        int excess(int[] nodeOf) {
            Int2IntCounterMap counts = new Int2IntCounterMap(0); // look-up only
            int[] ofNode = values.ofNode;
            return (int) Arrays.stream(members)
                    .map(item -> nodeOf[item])
                    .filter(node -> node != Problem.NO_NODE)
                    .map(node -> ofNode == null ? node : ofNode[node])
                    .filter(value -> counts.incrementAndGet(value) > countMax.applyAsInt(value))
                    .count();
        }
    }

    SiblingTerms(SearchAllocations allocations, Scope scope, GoalTerms goal, Problem problem) {
        this.allocations = allocations;
        this.scope = scope;
        this.goal = goal;
        this.problem = problem;
    }

    /** Adds the distinct constraints and the static ports. */
    void addLimits() {
        for (List<Cohort> job : allocations.jobs()) {
            List<Cohort> known = job.stream()
                    .filter(cohort -> cohort.sample != null && !cohort.isOnEveryNode())
                    .toList();
            if (!known.isEmpty() && !known.get(0).job().constraints().isEmpty()) {
                addDistinct(
                        known.get(0).job().constraints(),
                        job.stream().flatMap(cohort -> cohort.members.stream()).toList());
            }
            known.forEach(cohort -> addDistinct(cohort.group().constraints(), cohort.members));
        }
        addPorts();
    }

    private void addDistinct(List<Constraint> constraints, List<Entry> members) {
        if (constraints.isEmpty()) {
            return;
        } else if (PlacementConstraints.keepHostsDistinct(constraints)) {
            addLimit(members, valuesOf(RebalanceGoal.NODE), 1);
        }
        for (Constraint constraint : constraints) {
            if (constraint.operator() == Constraint.Operator.DISTINCT_PROPERTY) {
                addLimit(members, valuesOf(constraint.left()), Math.max(0, PlacementConstraints.limitOf(constraint)));
            }
        }
    }

    private void addLimit(List<Entry> members, Values by, int limit) {
        if (members.size() > limit) {
            int[] items = SearchAllocations.itemsOf(members);
            boolean isRepaired =
                    goal.repairs() && members.stream().anyMatch(entry -> !entry.isWanted() && scope.has(entry));
            problem.addSet(SiblingSet.limited(items, by.ofNode, limit, isRepaired));
            if (isRepaired) { // A node without the value counts as misplaced.
                limits.add(new Share(items, by, value -> by.ofNode != null && value == MISSING ? items.length : limit));
            }
        }
    }

    /**
     * Adds a limit for each static port. A port counts once for a node, although a node with several addresses could
     * assign it more often.
     */
    private void addPorts() {
        Map<Integer, List<Entry>> holders = new TreeMap<>();
        for (Cohort cohort : allocations.cohorts) {
            List<NetworkAsk.Port> ports = cohort.sample == null
                    ? List.of()
                    : cohort.group().needs().network().ports();
            List<Integer> numbers =
                    ports.isEmpty() ? List.of() : NodeAmounts.of(cohort.group()).staticPorts();
            for (int number : numbers.stream().distinct().toList()) {
                for (Entry entry : cohort.members) {
                    if (entry.isVariable()) {
                        holders.computeIfAbsent(number, _ -> new ArrayList<>()).add(entry);
                    }
                }
            }
        }
        for (Entry entry : holders.isEmpty() ? List.<Entry>of() : allocations.entries) {
            if (!entry.isVariable()) {
                for (int number : entry.live().held().ports().stream()
                        .map(Held.Port::number)
                        .distinct()
                        .toList()) {
                    List<Entry> ofPort = holders.get(number);
                    if (ofPort != null) {
                        ofPort.add(entry);
                    }
                }
            }
        }
        for (List<Entry> members : holders.values()) {
            if (members.size() > 1) {
                problem.addSet(SiblingSet.limited(SearchAllocations.itemsOf(members), null, 1, false));
            }
        }
    }

    /**
     * Adds the spreads and distances.
     *
     * @param guard the cost of making one worse; 0 if the goal preserves nothing
     * @param priceMin the lowest cost of a node in use; 0 if nodes cost nothing
     * @param guardsDistance whether the guard also applies to replicas on one node
     * @param countsWanted false if the wanted allocations are placed later, by the planner
     */
    void addCosts(double guard, double priceMin, boolean guardsDistance, boolean countsWanted) {
        SortedMap<String, Double> apart = new TreeMap<>(goal.apart());
        apart.keySet().forEach(attribute -> checkAttribute(attribute, allocations));
        if (guard > 0 && guardsDistance) {
            apart.putIfAbsent(RebalanceGoal.NODE, 0.0);
        }
        for (Cohort cohort : allocations.cohorts) {
            List<Entry> members = cohort.members.stream()
                    .filter(entry -> countsWanted || !entry.isWanted())
                    .toList();
            if (members.stream().anyMatch(Entry::isVariable)) {
                int[] items = SearchAllocations.itemsOf(members);
                spreadsOf(cohort)
                        .forEach(spread ->
                                addSpread(spread, items, cohort.group().count(), guard));
                apart.forEach((attribute, weight) -> addDistance(attribute, weight, items, guard, priceMin));
            }
        }
        if (guard > 0 && guardsDistance) {
            allocations.jobs().forEach(job -> keepSinglesApart(job, guard, priceMin, countsWanted));
        }
    }

    /**
     * Keeps a job's groups of one allocation apart. Quorums are often written with one group for each member, so these
     * are replicas too.
     */
    private void keepSinglesApart(List<Cohort> job, double guard, double priceMin, boolean countsWanted) {
        if (job.size() == 1) {
            return;
        }
        List<Entry> members = job.stream()
                .filter(cohort -> cohort.sample != null && cohort.group().count() == 1)
                .flatMap(cohort -> cohort.members.stream())
                .filter(entry -> countsWanted || !entry.isWanted())
                .toList();
        if (members.size() > 1 && members.stream().anyMatch(Entry::isVariable)) {
            SiblingSet.Weights weights = new SiblingSet.Weights(
                    0, costOfCloser(members.size(), priceMin), members.size() >= QUORUM_MIN ? guard : 0);
            problem.addSet(SiblingSet.spread(SearchAllocations.itemsOf(members), null, value -> 0, weights));
        }
    }

    /**
     * The cost of a further pair of replicas on a node. It is scaled to the prices, which have any unit: pairs grow
     * with the square of the replicas, so a fixed cost could outweigh them.
     */
    private double costOfCloser(int memberCount, double priceMin) {
        return priceMin > 0 && goal.balances().isEmpty()
                ? Math.min(CLOSER_REPLICAS, CLOSER_IN_PRICES * priceMin / memberCount)
                : CLOSER_REPLICAS;
    }

    /** Throws IllegalArgumentException unless some node has a value for the attribute. */
    static void checkAttribute(String attribute, SearchAllocations allocations) {
        NodeTarget target = NodeTarget.of(attribute);
        if (target.isLiteral()
                || (allocations.view.nodeCount() > 0
                        && allocations
                                .nodes()
                                .allMatch(node -> target.valueOn(
                                                allocations.view.nodeAt(node).node())
                                        == null))) {
            throw new IllegalArgumentException("no node has the attribute \"" + attribute
                    + "\"; write it as in a constraint, in the form ${meta.KEY}, and check its spelling");
        }
    }

    /** The cohort's spreads; the job's spread overrides the group's over the same attribute. */
    private static Iterable<Spread> spreadsOf(Cohort cohort) {
        Map<String, Spread> all = new LinkedHashMap<>();
        cohort.group().preferences().spreads().forEach(spread -> all.put(spread.attribute(), spread));
        cohort.job().preferences().spreads().forEach(spread -> all.put(spread.attribute(), spread));
        return all.values();
    }

    private void addSpread(Spread spread, int[] items, int count, double guard) {
        double weight = goal.spreads() * spread.weight() / DEFAULT_SPREAD_WEIGHT;
        if (weight == 0 && guard == 0) {
            return;
        }
        List<String> named = spread.shares().stream().map(Spread.Share::value).toList();
        Values by = named.isEmpty()
                ? valuesOf(spread.attribute())
                : values.computeIfAbsent(
                        List.of(spread.attribute(), named),
                        _ -> read(spread.attribute(), text -> named.contains(text) ? text : OTHER_VALUES));
        int rest =
                100 - spread.shares().stream().mapToInt(Spread.Share::percent).sum();
        Map<String, Integer> percents = new HashMap<>(Map.of(OTHER_VALUES, Math.max(0, rest))); // look-up only
        spread.shares().forEach(share -> percents.put(share.value(), share.percent()));
        IntUnaryOperator countMax = value -> by.ofNode != null && value == MISSING
                ? 0
                : named.isEmpty()
                        ? evenShare(items.length, by)
                        : (percents.getOrDefault(by.texts.get(value), 0) * count + 99) / 100;
        // A value that should get nothing is worse than the most crowded of the others.
        IntToLongFunction targets = value -> countMax.applyAsInt(value) == 0
                ? -100L * items.length
                : named.isEmpty() ? 0 : (long) percents.getOrDefault(by.texts.get(value), 0) * count;
        problem.addSet(SiblingSet.spread(items, by.ofNode, targets, new SiblingSet.Weights(weight, guard, 0)));
        spreads.add(new Share(items, by, countMax));
        if (weight > 0) {
            problem.seekGains();
        }
    }

    private static int evenShare(int memberCount, Values by) {
        return (memberCount + by.readyCount - 1) / Math.max(1, by.readyCount);
    }

    private void addDistance(String attribute, double weight, int[] items, double guard, double priceMin) {
        if (items.length > 1) {
            Values by = valuesOf(attribute);
            boolean isGuarded = guard > 0 && attribute.equals(RebalanceGoal.NODE);
            SiblingSet.Weights weights = new SiblingSet.Weights(
                    weight, isGuarded ? costOfCloser(items.length, priceMin) : 0, isGuarded ? guard : 0);
            problem.addSet(SiblingSet.spread(items, by.ofNode, value -> 0, weights));
            distances.computeIfAbsent(attribute, _ -> new ArrayList<>()).add(new Share(items, by, value -> 1));
            if (weight > 0) {
                problem.seekGains();
            }
        }
    }

    private Values valuesOf(String attribute) {
        return values.computeIfAbsent(
                List.of(attribute),
                _ -> attribute.equals(RebalanceGoal.NODE)
                        ? new Values(null, List.of(), (int)
                                allocations.nodes().filter(scope::isReady).count())
                        : read(attribute, UnaryOperator.identity()));
    }

    private Values read(String attribute, UnaryOperator<String> grouping) {
        NodeTarget target = NodeTarget.of(attribute);
        Map<String, Integer> numbers = new LinkedHashMap<>();
        int[] ofNode = allocations
                .nodes()
                .map(node -> {
                    String text = target.valueOn(allocations.view.nodeAt(node).node());
                    return text == null
                            ? MISSING
                            : numbers.computeIfAbsent(grouping.apply(text), _ -> numbers.size() + 1);
                })
                .toArray();
        List<String> texts = new ArrayList<>(List.of(""));
        texts.addAll(numbers.keySet());
        IntStream ready = allocations.nodes().filter(scope::isReady).map(node -> ofNode[node]);
        return new Values(ofNode, texts, (int)
                ready.filter(value -> value != MISSING).distinct().count());
    }

    /** How many allocations exceed the distinct constraints that the goal repairs. */
    int excessOverLimits(int[] nodeOf) {
        return excessOf(limits, nodeOf);
    }

    private static int excessOf(List<Share> shares, int[] nodeOf) {
        return shares.stream().mapToInt(share -> share.excess(nodeOf)).sum();
    }

    List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        figures.add(new Figure("allocations beyond their spread", nodeOf -> "" + excessOf(spreads, nodeOf), false));
        distances.forEach((attribute, shares) -> figures.add(new Figure(
                "replicas beside another " + (attribute.equals(RebalanceGoal.NODE) ? "on a node" : "in " + attribute),
                nodeOf -> "" + excessOf(shares, nodeOf),
                false)));
        return figures;
    }
}
