package dev.steppe.search.fleet;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.search.spi.Inventory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The needs and capacities of a {@link SearchAllocations} as vectors. The scarcest dimension comes first, so that a
 * test for room fails early. Immutable.
 *
 * <p>An amount that stays taken on the source of a move has a second dimension: its capacity is what is free at the
 * start, and only visitors need it.
 */
final class Measures implements Inventory {
    private static final Set<String> ALWAYS = Set.of("cpu", "memory", "disk", RebalanceGoal.COUNT);

    /** The capacity vector of each node. */
    final long[][] capacities;
    /** The need vector of each item; replicas share one array. */
    final long[][] needs;

    final long[][] needsAtHome;

    private final SearchAllocations allocations;
    private final List<String> names;
    private final List<String> transients;

    /** The vectors of the allocations; {@code asked} are the measures that terms will read, or null for any. */
    Measures(SearchAllocations allocations, @Nullable Collection<String> asked, List<String> transients) {
        this.allocations = allocations;
        this.transients = transients;
        List<NodeAmounts> supplies = allocations
                .nodes()
                .mapToObj(node -> NodeAmounts.capacityOf(node(node)))
                .toList();
        names = namesOf(supplies, asked);
        int count = transients.size() + names.size();
        int[] copied = transients.stream().mapToInt(this::measure).toArray();
        needs = new long[allocations.entries.size()][];
        needsAtHome = new long[needs.length][];
        readNeeds(copied);
        capacities = new long[supplies.size()][count];
        for (int node = 0; node < capacities.length; node++) {
            int slotsMax = node(node).equipment().allocationsMax();
            fill(capacities[node], supplies.get(node), slotsMax == 0 ? Integer.MAX_VALUE : slotsMax);
        }
        long[][] loads = copied.length == 0 ? new long[0][] : loads(item -> allocations.entries.get(item).home);
        for (int node = 0; node < loads.length; node++) {
            for (int i = 0; i < copied.length; i++) {
                capacities[node][i] = Math.max(0, capacities[node][copied[i]] - loads[node][copied[i]]);
            }
        }
    }

    private List<String> namesOf(List<NodeAmounts> supplies, @Nullable Collection<String> asked) {
        List<NodeAmounts> demands = allocations.cohorts.stream()
                .flatMap(cohort -> cohort.members.stream()
                        .filter(Entry::isVariable)
                        .limit(1)
                        .map(entry -> entry.amounts.times(cohort.members.size())))
                .toList();
        List<String> offered = NodeAmounts.dimensionsOf(supplies);
        List<NodeAmounts> both = new ArrayList<>(supplies);
        both.addAll(demands);
        record Scarcity(String name, double ratio) {}
        List<Scarcity> all = new ArrayList<>(List.of(new Scarcity(RebalanceGoal.COUNT, 0)));
        for (String name : NodeAmounts.dimensionsOf(both)) {
            double demand = sumOf(demands, name);
            boolean isAsked =
                    offered.contains(name) && (asked == null || asked.contains(name) || transients.contains(name));
            double supply = sumOf(supplies, name);
            if (demand > 0 || ALWAYS.contains(name) || (isAsked && (supply > 0 || asked != null))) {
                all.add(new Scarcity(name, demand / Math.max(1, supply)));
            }
        }
        return all.stream()
                .sorted(Comparator.comparingDouble(each -> -each.ratio))
                .map(Scarcity::name)
                .toList();
    }

    private static double sumOf(List<NodeAmounts> all, String name) {
        double sum = 0;
        for (NodeAmounts amounts : all) {
            sum += (double) amounts.get(name);
        }
        return sum;
    }

    private void readNeeds(int[] copied) {
        long coreMhz = allocations
                .nodes()
                .map(node -> node(node).equipment().cores().coreMhz())
                .filter(mhz -> mhz > 0)
                .min()
                .orElse(0);
        for (SearchAllocations.Cohort cohort : allocations.cohorts) {
            Entry before = null;
            for (Entry entry : cohort.members) {
                if (before != null && before.isWanted() == entry.isWanted() && before.amounts.equals(entry.amounts)) {
                    needs[entry.item] = needs[before.item];
                    needsAtHome[entry.item] = needsAtHome[before.item];
                    continue;
                }
                long[] atHome = new long[transients.size() + names.size()];
                fill(atHome, entry.amounts, 1);
                // Reserved cores take the CPU of their node. The least is assumed, and the planner checks the rest.
                atHome[measure("cpu")] += entry.isWanted() ? coreMhz * entry.amounts.coreCount() : 0;
                long[] away = copied.length == 0 ? atHome : atHome.clone();
                for (int i = 0; i < copied.length; i++) {
                    away[i] = atHome[copied[i]];
                }
                needs[entry.item] = away;
                needsAtHome[entry.item] = atHome;
                before = entry;
            }
        }
    }

    private void fill(long[] vector, NodeAmounts amounts, long slotCount) {
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            vector[transients.size() + i] = name.equals(RebalanceGoal.COUNT) ? slotCount : amounts.get(name);
        }
    }

    /** By node, its load if the items are on these nodes. */
    long[][] loads(IntUnaryOperator nodeOf) {
        long[][] loads = new long[nodeCount()][transients.size() + names.size()];
        for (int item = 0; item < needs.length; item++) {
            int node = nodeOf.applyAsInt(item);
            for (int i = 0; node != Problem.NO_NODE && i < needsAtHome[item].length; i++) {
                loads[node][i] += needsAtHome[item][i];
            }
        }
        return loads;
    }

    boolean exceedsCapacity(int node, long[] load) {
        return IntStream.range(0, load.length).anyMatch(i -> load[i] > capacities[node][i]);
    }

    /** The mean of the needs in a dimension that are not 0; 1 if there are none. */
    double meanNeed(int measure) {
        return Arrays.stream(needs)
                .mapToLong(need -> need[measure])
                .filter(need -> need > 0)
                .average()
                .orElse(1);
    }

    @Override
    public int measure(String name) {
        if (!names.contains(name)) {
            throw new IllegalArgumentException(
                    "no node has the amount \"" + name + "\"; name count, cpu, memory, disk or an amount of the nodes");
        }
        return transients.size() + names.indexOf(name);
    }

    @Override
    public long need(int allocation, int measure) {
        return needs[allocation][measure];
    }

    @Override
    public int nodeCount() {
        return allocations.view.nodeCount();
    }

    @Override
    public Node node(int node) {
        return allocations.view.nodeAt(node).node();
    }

    @Override
    public int allocationCount() {
        return allocations.entries.size();
    }

    @Override
    public Allocation.Slot slot(int allocation) {
        return allocations.entries.get(allocation).slot;
    }

    @Override
    public Job job(int allocation) {
        Entry entry = allocations.entries.get(allocation);
        JobVersion version = entry.cohort.sample == null
                ? allocations.view.job(entry.slot.job())
                : entry.cohort.work().version();
        return Objects.requireNonNull(version).spec();
    }

    @Override
    public int origin(int allocation) {
        return allocations.entries.get(allocation).home;
    }
}
