package dev.steppe.search.fleet;

import dev.steppe.feasible.ConditionParser;
import dev.steppe.model.condition.Affinity;
import dev.steppe.planner.FeasibleNodeReader;
import dev.steppe.search.PairCache;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Cohort;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.search.spi.PlacementCost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What an allocation loses by the affinities that its node does not meet. Owned by one search. */
final class AffinityCost implements PlacementCost {
    private static final int NONE = -1;
    private static final int MILLION = 1_000_000;

    private final double weight;
    private final double guard;
    /** By item, the number of its list of affinities. */
    private final int[] lists;
    /** The affinity score of each item at the start, in millionths; the lowest possible if the item has no node. */
    private final int[] scoresAtStart;

    private final PairCache scores;
    private final boolean isEmpty;

    /** The cost for these allocations; {@code guard} is the further weight of a loss since the start. */
    AffinityCost(SearchAllocations allocations, double weight, double guard, boolean countsWanted) {
        this.weight = weight;
        this.guard = guard;
        lists = new int[allocations.entries.size()];
        Arrays.fill(lists, NONE);
        Map<List<Affinity>, Integer> numbers = new LinkedHashMap<>();
        for (Cohort cohort : allocations.cohorts) {
            List<Affinity> all = cohort.hasVariable() ? affinitiesOf(cohort) : List.of();
            for (Entry entry : all.isEmpty() ? List.<Entry>of() : cohort.members) {
                if (entry.isVariable() && (countsWanted || !entry.isWanted())) {
                    lists[entry.item] = numbers.computeIfAbsent(all, _ -> numbers.size());
                }
            }
        }
        isEmpty = numbers.isEmpty() || (weight == 0 && guard == 0);
        List<List<Affinity>> byNumber = List.copyOf(numbers.keySet());
        FeasibleNodeReader reader = new FeasibleNodeReader(ConditionParser.in(allocations.view::follows));
        scores = new PairCache(byNumber.size(), allocations.view.nodeCount(), (list, node) -> {
            long met = 0;
            long all = 0;
            for (Affinity affinity : byNumber.get(list)) {
                all += Math.abs(affinity.weight());
                met += reader.condition(affinity.condition())
                                .test(allocations.view.nodeAt(node).node())
                        ? affinity.weight()
                        : 0;
            }
            return (int) (MILLION * met / Math.max(1, all));
        });
        scoresAtStart = allocations.entries.stream()
                .mapToInt(entry -> scoreOf(entry.item, entry.start))
                .toArray();
    }

    static List<Affinity> affinitiesOf(Cohort cohort) {
        List<Affinity> all = new ArrayList<>(cohort.job().preferences().affinities());
        all.addAll(cohort.group().preferences().affinities());
        cohort.group().tasks().forEach(task -> all.addAll(task.affinities()));
        return all;
    }

    /** Adds this cost to the problem, and returns its figures. */
    List<Figure> addTo(Problem problem) {
        if (isEmpty) {
            return List.of();
        } else if (weight > 0) {
            problem.seekGains();
        }
        problem.addPlacementCost(this);
        return List.of(new Figure(
                "allocations on a node that they prefer",
                nodeOf -> ""
                        + IntStream.range(0, lists.length)
                                .filter(item -> scoreOf(item, nodeOf[item]) > 0)
                                .count(),
                false));
    }

    private int scoreOf(int item, int node) {
        return lists[item] == NONE || node == Problem.NO_NODE ? -MILLION : scores.get(lists[item], node);
    }

    @Override
    public double of(int item, int node) {
        if (lists[item] == NONE) {
            return 0;
        }
        int score = scoreOf(item, node);
        return (weight * (MILLION - score) + guard * Math.max(0, scoresAtStart[item] - score)) / MILLION;
    }
}
