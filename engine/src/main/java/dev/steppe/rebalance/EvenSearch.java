package dev.steppe.rebalance;

import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rebalance.MoveDraft.Movable;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Evens out the number of allocations, or the use of one dimension of {@link NodeAmounts}, among the ready nodes. The
 * fullest node gives up the allocation that lowers the sum of the squared loads most; where no single move helps, two
 * may. Wide gaps are closed before narrow ones, so that a plan with few moves spends them on the extremes. Used once.
 */
final class EvenSearch {
    /** The gaps between two loads that are closed in turn, as parts of the mean. A narrower one is not worth a move. */
    private static final double[] GAPS = {0.32, 0.16, 0.08, 0.04, 0.02};

    /** Work that so many of the emptiest nodes refuse gets an order of its feasible nodes alone. */
    private static final int SKIPS_MAX = 256;

    private static final int ORDERS_MAX = 128;
    /** How many nodes, and how many allocations of a node, are tried for two moves. */
    private static final int PAIR_WIDTH = 48;

    private static final int PAIR_TARGETS = 8;
    private static final int PAIR_FAILURES_MAX = 16;

    private final MoveDraft draft;
    private final String measure;
    private final boolean isCount;
    private final long[] used;
    private final long[] capacity;
    private final Comparator<Integer> byLoad =
            Comparator.comparingDouble(this::load).thenComparing(Comparator.naturalOrder());
    private final TreeSet<Integer> all = new TreeSet<>(byLoad);
    private final TreeSet<Integer> sources = new TreeSet<>(byLoad);
    private final Map<FeasibilityMemo.Requirements, TreeSet<Integer>> feasible = new LinkedHashMap<>();
    private long capacityMax;
    private double gap;
    private int skipCount;
    private boolean lacksMoves;

    /** Throws IllegalArgumentException if the measure is an amount that no node has. */
    EvenSearch(MoveDraft draft, String measure) {
        this.draft = draft;
        this.measure = measure;
        isCount = measure.equals(RebalanceGoal.COUNT);
        StateView view = draft.view;
        List<NodeAmounts> capacities = IntStream.range(0, view.nodeCount())
                .mapToObj(node -> NodeAmounts.capacityOf(view.nodeAt(node).node()))
                .toList();
        if (!isCount && !NodeAmounts.dimensionsOf(capacities).contains(measure)) {
            throw new IllegalArgumentException("no node has the amount \"" + measure
                    + "\"; even out count, cpu, memory, disk or an amount of the nodes");
        }
        used = new long[view.nodeCount()];
        capacity = new long[used.length];
        for (int node = 0; node < used.length; node++) {
            capacity[node] = isCount ? 1 : capacities.get(node).get(measure); // Nodes of any size get equal counts.
            used[node] = isCount
                    ? view.liveCountOn(node)
                    : capacity[node] - NodeAmounts.freeOn(node, view).get(measure);
            if (capacity[node] > 0 && view.nodeAt(node).isReady()) {
                all.add(node);
                capacityMax = Math.max(capacityMax, capacity[node]);
            }
        }
    }

    MovePlan plan() {
        if (all.isEmpty()) {
            return draft.plan("no ready node has any " + measure, true, false);
        }
        String before = range();
        double mean = all.stream().mapToDouble(node -> (double) used[node]).sum()
                / all.stream().mapToDouble(node -> (double) capacity[node]).sum();
        for (int i = 0; i < (isCount ? 1 : GAPS.length); i++) {
            gap = isCount ? 1 : GAPS[i] * mean;
            boolean hasMoved = true;
            while (hasMoved) {
                hasMoved = pass(false) || pass(true);
            }
        }
        return draft.plan(measure + " on a node: " + before + " before, " + range() + " after", true, lacksMoves);
    }

    private String range() {
        return text(load(all.first())) + " to " + text(load(all.last()));
    }

    private String text(double load) {
        return String.format(Locale.ROOT, isCount ? "%.0f" : "%.1f %%", isCount ? load : 100 * load);
    }

    private long amountOf(Movable item) {
        return isCount ? 1 : item.amounts.get(measure);
    }

    private double load(int node) {
        return (double) used[node] / capacity[node];
    }

    /** Relieves the fullest node, as long as that is possible, and then the next. Returns whether anything moved. */
    private boolean pass(boolean isInPairs) {
        int countBefore = draft.count();
        int failureCount = 0;
        sources.clear();
        sources.addAll(all);
        while (!sources.isEmpty()
                && !lacksMoves
                && draft.spend(1)
                && load(sources.last()) - load(all.first()) > gap
                && failureCount < PAIR_FAILURES_MAX) {
            int source = sources.last();
            if (!moveOne(source) && !(isInPairs && moveTwo(source))) {
                sources.remove(source);
                failureCount += isInPairs ? 1 : 0;
            }
        }
        return draft.count() > countBefore;
    }

    /** By how much the sum of each node's squared load times its capacity falls. */
    private double gain(long amount, int from, int to) {
        return amount * ((2.0 * used[from] - amount) / capacity[from] - (2.0 * used[to] + amount) / capacity[to]);
    }

    /** The most that a move to this node, or to a fuller one, can gain. */
    private double gainAtMost(long amount, int from, int to) {
        return amount * ((2.0 * used[from] - amount) / capacity[from] - 2 * load(to) - (double) amount / capacityMax);
    }

    private boolean moveOne(int source) {
        List<Movable> items = new ArrayList<>(draft.movableOn(source));
        int emptiest = all.first();
        items.sort(Comparator.comparingDouble(item -> -gainAtMost(amountOf(item), source, emptiest)));
        Movable best = null;
        int bestTarget = PlacementTrial.NO_NODE;
        double bestGain = 0;
        for (Movable item : items) {
            if (gainAtMost(amountOf(item), source, emptiest) <= bestGain) {
                break;
            }
            int target = targetFor(item, bestGain);
            if (target != PlacementTrial.NO_NODE) {
                best = item;
                bestTarget = target;
                bestGain = gain(amountOf(item), source, target);
            }
        }
        lacksMoves = best != null && draft.movesLeft() == 0;
        if (best == null || !draft.move(best, bestTarget)) {
            return false;
        }
        count(best);
        return true;
    }

    /** The emptiest node that takes the allocation with more than this gain. */
    private int targetFor(Movable item, double gainBelow) {
        long amount = amountOf(item);
        GroupFeasibility feasibility = draft.trial.feasibilityOf(item.work);
        int[] few = feasibility.onlyNodes();
        Collection<Integer> order = few != null
                ? IntStream.of(few).boxed().filter(all::contains).sorted(byLoad).toList()
                : feasible.isEmpty() ? all : feasible.getOrDefault(draft.trial.requirementsOf(item.work), all);
        skipCount = 0;
        int target = draft.firstThatTakes(
                item,
                order.stream()
                        .mapToInt(Integer::intValue)
                        .takeWhile(node -> load(item.from) - load(node) > gap
                                && gainAtMost(amount, item.from, node) > gainBelow
                                && draft.spend(1))
                        .filter(node -> meets(feasibility, node) && gain(amount, item.from, node) > gainBelow));
        if (skipCount > SKIPS_MAX && feasible.size() < ORDERS_MAX) {
            TreeSet<Integer> own = new TreeSet<>(all);
            own.removeIf(node -> !feasibility.meetsRequirements(node));
            feasible.put(draft.trial.requirementsOf(item.work), own);
        }
        return target;
    }

    private boolean meets(GroupFeasibility feasibility, int node) {
        boolean meets = feasibility.meetsRequirements(node);
        skipCount += meets ? 0 : 1;
        return meets;
    }

    private boolean moveTwo(int source) {
        List<Integer> targets = all.stream()
                .limit(PAIR_TARGETS)
                .filter(node -> load(source) - load(node) > gap)
                .toList();
        return draft.movesLeft() >= 2
                && targets.stream().anyMatch(target -> isCount ? passOn(source, target) : swap(source, target));
    }

    /** A third node gives an allocation to the target, and takes one of the source. */
    private boolean passOn(int source, int target) {
        for (int third : all.stream()
                .limit(PAIR_WIDTH)
                .filter(node -> node != source && node != target)
                .toList()) {
            Movable passed = moveAny(third, target);
            Movable taken = passed == null ? null : moveAny(source, third);
            if (passed != null && taken != null) {
                count(passed);
                count(taken);
                return true;
            }
            draft.truncate(draft.count() - (passed == null ? 0 : 1));
        }
        return false;
    }

    private @Nullable Movable moveAny(int from, int to) {
        return some(from).stream()
                .filter(item -> draft.move(item, to))
                .findFirst()
                .orElse(null);
    }

    /** The source exchanges an allocation for a smaller one, in whichever order there is room. */
    private boolean swap(int source, int target) {
        record Swap(Movable large, Movable small, double gain) {}
        List<Swap> swaps = new ArrayList<>();
        List<Movable> theirs = some(target);
        for (Movable large : some(source)) {
            theirs.forEach(small ->
                    swaps.add(new Swap(large, small, gain(amountOf(large) - amountOf(small), source, target))));
        }
        draft.spend(swaps.size());
        return swaps.stream()
                .filter(swap -> swap.gain > 0)
                .sorted(Comparator.comparingDouble(swap -> -swap.gain))
                .limit(PAIR_WIDTH)
                .anyMatch(swap -> exchange(swap.large, swap.small) || exchange(swap.small, swap.large));
    }

    private boolean exchange(Movable first, Movable second) {
        int countBefore = draft.count();
        if (draft.move(first, second.from) && draft.move(second, first.from)) {
            count(first);
            count(second);
            return true;
        }
        draft.truncate(countBefore);
        return false;
    }

    private List<Movable> some(int node) {
        return draft.movableOn(node).stream().limit(PAIR_WIDTH).toList();
    }

    /** Counts a move that stays. */
    private void count(Movable moved) {
        add(moved.from, -amountOf(moved));
        add(draft.targetOf(moved), amountOf(moved));
    }

    private void add(int node, long amount) {
        List<TreeSet<Integer>> orders = new ArrayList<>(feasible.values());
        orders.addAll(List.of(all, sources));
        orders.removeIf(order -> !order.remove(node));
        used[node] += amount;
        orders.forEach(order -> order.add(node));
    }
}
