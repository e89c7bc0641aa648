package dev.steppe.search.fleet;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.NodeTarget;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.FleetSearch.Mode;
import dev.steppe.search.fleet.FleetSearch.Request;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request on one view as a {@link Problem}, with the figures by which its result is described. Used once. */
final class FleetProblem {
    /**
     * The cost of making a spread or an affinity worse, of putting all replicas on one node, or of moving work without
     * devices to a node with GPUs: more than evening out or emptying a node gains. Only a fault outweighs it.
     */
    private static final double GUARD = 1_000;

    private static final double GUARD_IN_PRICES = 10;

    /** The cost of a move to a node that lacks room until awaited work ends: as much as an outage has by default. */
    private static final double WAIT_COST = 0.1;

    static final String BROKEN = "allocations that break a rule";

    final SearchAllocations allocations;
    final Scope scope;
    final FailingNodes failing;
    final Measures measures;
    final Problem problem;
    final List<Figure> figures = new ArrayList<>();

    private final Request request;
    private final GoalTerms goal;
    private final PlacementTrial trial;
    private final NodeEligibility eligibility;
    private final SiblingTerms siblings;
    private final int[] kinds;

    /** Leaves the trial unchanged. Throws IllegalArgumentException if the goal names what the fleet lacks. */
    FleetProblem(Request request, PlacementTrial trial) {
        this.request = request;
        this.trial = trial;
        goal = request.goal();
        allocations = new SearchAllocations(request.view(), request.wanted(), request.awaited());
        scope = new Scope(allocations, request);
        failing = new FailingNodes(request.view(), node -> request.execution() != null && scope.isReady(node));
        if (request.mode().places()) {
            scope.pinAll();
        } else {
            scope.pin(
                    request.wanted().isEmpty()
                            ? null
                            : request.wanted().get(0).work().version().key());
        }
        EmbedderTerms own = request.own();
        List<String> asked = Stream.concat(
                        goal.balances().keySet().stream(),
                        goal.overloads().stream().map(GoalTerms.Overload::measure))
                .toList();
        measures = new Measures(allocations, own.hasCosts() || !own.rules().isEmpty() ? null : asked, own.transients());
        eligibility = new NodeEligibility(allocations, trial, failing);
        kinds = allocations.entries.stream().mapToInt(eligibility::kindOf).toArray();
        problem = new Problem(measures.capacities, kinds.length, eligibility);
        siblings = new SiblingTerms(allocations, scope, goal, problem);
        for (int node = 0; node < request.view().nodeCount(); node++) {
            if (scope.isReady(node) && !request.isClaimed().test(node) && !failing.isClosed(node)) {
                problem.open(node);
            }
        }
        addItems();
        addTerms();
        own.addTo(problem, measures);
        NodeReplay.addTo(problem, allocations, eligibility, request.checks());
        if (request.mode() == Mode.MOVES) {
            problem.moveInOrder();
        }
    }

    private void addItems() {
        double meanSize = allocations.entries.stream()
                .mapToLong(FleetProblem::sizeOf)
                .average()
                .orElse(0);
        int bundle = 0;
        for (Entry entry : allocations.entries) {
            int item = entry.item;
            problem.describe(item, kinds[item], measures.needs[item], measures.needsAtHome[item], entry.home);
            if (entry.isWanted()) {
                Entry first = allocations.entries.get(bundle);
                boolean joins = first.isWanted()
                        && entry.cohort.job().allAtOnce()
                        && first.slot.job().equals(entry.slot.job());
                bundle = joins ? bundle : item;
                want(entry, bundle);
            } else if (entry.isVariable()) {
                double ofSize = goal.sizeCost() * (double) sizeOf(entry) / Math.max(1, meanSize);
                problem.letMove(item, goal.moveCost() + ofSize + (entry.isOutage ? goal.outageCost() : 0));
            }
        }
    }

    /** The memory and disk that a move has to copy or to build up again. */
    private static long sizeOf(Entry entry) {
        return entry.amounts.memoryMb() + entry.amounts.diskMb();
    }

    private void want(Entry entry, int bundle) {
        problem.want(entry.item, entry.start, entry.cohort.job().priority(), bundle);
        if (!request.mode().places()) {
            problem.changeLate(entry.item, 2 * entry.item + 1);
        }
        if (entry.replaced != null) {
            problem.changeLate(entry.replaced.item, 2 * entry.item);
        }
    }

    private void addTerms() {
        figures.addAll(new LoadTerms(allocations, scope, measures, goal).addTo(problem));
        double[] prices = goal.nodeCost() == 0 ? new double[0] : addPrices();
        double priceMin = Arrays.stream(prices).min().orElse(0);
        double priceMax = Arrays.stream(prices).max().orElse(0);
        siblings.addLimits();
        if (goal.repairs()) {
            markMisplaced();
            problem.repairRules();
        }
        figures.add(new Figure(
                "overfull nodes", nodeOf -> "" + overfullCount(nodeOf), overfullCount(allocations.starts()) > 0));
        double guard = goal.preserves() ? Math.max(GUARD, GUARD_IN_PRICES * priceMax) : 0;
        boolean places = request.mode().places();
        siblings.addCosts(guard, priceMin, request.mode() != Mode.PACKING, places);
        figures.addAll(siblings.figures());
        figures.addAll(new AffinityCost(allocations, goal.affinities(), guard, places).addTo(problem));
        new GpuNodeCost(allocations, eligibility, guard).addTo(problem);
        if (!request.scorers().isEmpty()) {
            problem.addPlacementCost(new ScorerCost(allocations, request.scorers(), trial));
        }
        if (!request.awaited().isEmpty()) {
            addWaits();
        }
    }

    private void addWaits() {
        List<NodeAmounts> free = allocations
                .nodes()
                .mapToObj(node -> NodeAmounts.freeOn(node, allocations.view))
                .toList();
        problem.addPlacementCost((item, node) -> {
            Entry entry = allocations.entries.get(item);
            return entry.isWanted() || node == entry.home || free.get(node).covers(entry.amounts) ? 0 : WAIT_COST;
        });
    }

    /** Returns the costs of the nodes that are not free. A node with work that stays is paid for anyway. */
    private double[] addPrices() {
        if (!goal.price().isEmpty()) {
            SiblingTerms.checkAttribute(goal.price(), allocations);
        }
        double[] prices = allocations
                .nodes()
                .mapToDouble(node -> scope.has(node) ? priceOf(node) : 0)
                .toArray();
        BitSet paid = nodesInUse(allocations.entries.stream()
                .mapToInt(entry -> entry.isVariable() ? Problem.NO_NODE : entry.home)
                .toArray());
        for (int node = 0; node < allocations.view.nodeCount(); node++) {
            problem.price(node, paid.get(node) ? 0 : goal.nodeCost() * prices[node]);
        }
        figures.add(new Figure("nodes in use", nodeOf -> "" + nodesInUse(nodeOf).cardinality(), true));
        if (!goal.price().isEmpty()) {
            figures.add(new Figure(
                    "their price",
                    nodeOf -> nodesInUse(nodeOf).stream()
                            .mapToObj(node -> BigDecimal.valueOf(prices[node]))
                            .reduce(BigDecimal.ZERO, BigDecimal::add)
                            .stripTrailingZeros()
                            .toPlainString(),
                    true));
        }
        return Arrays.stream(prices)
                .filter(price -> price > 0)
                .map(price -> goal.nodeCost() * price)
                .toArray();
    }

    private double priceOf(int node) {
        String text = goal.price().isEmpty() ? "1" : NodeTarget.of(goal.price()).valueOn(measures.node(node));
        if (text == null || !text.matches("[0-9]{1,12}(\\.[0-9]{1,20})?")) {
            throw new IllegalArgumentException("node " + measures.node(node).id() + " has "
                    + (text == null ? "no price" : "the price \"" + text + "\"") + " in " + goal.price()
                    + "; give each node a number such as 0.25");
        }
        return Double.parseDouble(text);
    }

    private BitSet nodesInUse(int[] nodeOf) {
        BitSet used = new BitSet();
        for (Entry entry : allocations.entries) {
            int node = nodeOf[entry.item];
            if (node != Problem.NO_NODE && scope.has(node) && !entry.cohort.isOnEveryNode()) {
                used.set(node);
            }
        }
        return used;
    }

    /**
     * Marks the misplaced allocations, the youngest first. So among allocations that a check refuses beside each other,
     * the oldest stays.
     */
    private void markMisplaced() {
        boolean seesNeighbours = request.checks().seeNeighbours();
        for (int item = allocations.entries.size() - 1; item >= 0; item--) {
            Entry entry = allocations.entries.get(item);
            if (entry.isWanted() || !scope.has(entry) || !isCurrent(entry)) {
                continue;
            }
            entry.isMisplaced = isLeaving(entry.home)
                    || !eligibility.allows(kinds[item], entry.home)
                    || (seesNeighbours && violationOf(entry) != null);
            if (entry.isMisplaced) {
                problem.markMisplaced(item);
            }
            if (entry.isMisplaced && seesNeighbours) {
                trial.stop(entry.live());
            }
        }
        trial.reset(allocations.view);
        figures.add(new Figure(BROKEN, nodeOf -> "" + brokenCount(nodeOf), true));
    }

    private static boolean isCurrent(Entry entry) {
        return entry.cohort.sample != null
                && !entry.cohort.work().version().stopped()
                && entry.live().origin().isOf(entry.cohort.work().version());
    }

    private boolean isLeaving(int node) {
        return allocations.view.nodeAt(node).eligibility() == NodeRow.Eligibility.DRAINING;
    }

    /** The rule that a live allocation breaks at home, in the present state of the trial; null if there is none. */
    @Nullable
    String violationOf(Entry entry) {
        trial.stop(entry.live());
        boolean isLeaving = isLeaving(entry.home);
        CodedReason violation = isLeaving ? null : trial.violation(entry.work(), entry.home);
        trial.keep(entry.live());
        return isLeaving ? "its node is leaving" : violation == null ? null : violation.text();
    }

    /** The allocations that are misplaced, and those of the rest that exceed a distinct constraint. */
    int brokenCount(int[] nodeOf) {
        int[] others = nodeOf.clone();
        int count = 0;
        for (Entry entry : allocations.entries) {
            if (entry.isMisplaced && nodeOf[entry.item] == entry.home) {
                others[entry.item] = Problem.NO_NODE;
                count++;
            }
        }
        return count + siblings.excessOverLimits(others);
    }

    long overfullCount(int[] nodeOf) {
        long[][] loads = measures.loads(item -> nodeOf[item]);
        return allocations
                .nodes()
                .filter(node -> scope.isReady(node) && measures.exceedsCapacity(node, loads[node]))
                .count();
    }
}
