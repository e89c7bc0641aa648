package dev.steppe.planner;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.Domains;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How much free room each domain has for a gang, by amounts alone. That is an upper bound: a gang does not fit where it
 * is too little. Made in one pass over the nodes for each demand, and used for one attempt.
 */
final class DomainRoom {
    private final Domains domains;
    private final PlacementSearch search;
    private final ProposedState proposal;
    private final List<MemberDemand> demands;
    private final NodeAmounts total;
    private final List<Measure> measures = new ArrayList<>();
    private final int[] feasibleCounts;
    private final int[] firstNodes; // counted from the planner's own shard
    private final long[] freeCpuMhz;

    /** Places for the members of a demand, or an amount such as memory: what the gang needs, and what domains have. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Measure(long wanted, long[] byDomain) {}

    /**
     * Counts the room of each domain. Among equal domains, the first from the node at {@code firstOrdinal} on is
     * preferred.
     *
     * @param groups the demand of each group of the gang
     * @param all the demand of all members together; the same as the group's if there is only one group
     */
    DomainRoom(
            Domains domains,
            List<MemberDemand> groups,
            MemberDemand all,
            int firstOrdinal,
            PlacementSearch search,
            ProposedState proposal) {
        this.domains = domains;
        this.search = search;
        this.proposal = proposal;
        demands = new ArrayList<>(groups);
        total = groups.stream()
                .map(group -> group.need().withoutPorts().times(group.count()))
                .reduce(NodeAmounts.NONE, NodeAmounts::plus);
        if (groups.size() > 1) {
            demands.add(all);
            for (String dimension : NodeAmounts.dimensionsOf(List.of(total))) {
                if (total.get(dimension) > 0) {
                    measures.add(measureOf(dimension, all.free()));
                }
            }
        }
        for (MemberDemand demand : demands) {
            measures.add(new Measure(demand.count(), sum(demand.free(), node -> placesOn(node, freeOn(node), demand))));
        }
        freeCpuMhz = sum(all.free(), node -> search.free(node).cpuMhz());
        feasibleCounts = new int[domains.count()];
        firstNodes = new int[domains.count()];
        Arrays.fill(firstNodes, Integer.MAX_VALUE);
        int nodeCount = proposal.view().nodeCount();
        all.feasible().stream()
                .filter(node -> domains.ofNode(node) != Domains.NONE)
                .forEach(node -> {
                    int domain = domains.ofNode(node);
                    feasibleCounts[domain]++;
                    firstNodes[domain] = Math.min(firstNodes[domain], Math.floorMod(node - firstOrdinal, nodeCount));
                });
    }

    private Measure measureOf(String dimension, BitSet nodes) {
        return new Measure(
                total.get(dimension),
                sum(nodes, node -> Math.max(0, freeOn(node).get(dimension))));
    }

    private long[] sum(BitSet nodes, IntToLongFunction amountOn) {
        long[] sums = new long[domains.count()];
        for (int node = nodes.nextSetBit(0); node >= 0; node = nodes.nextSetBit(node + 1)) {
            if (domains.ofNode(node) != Domains.NONE) {
                sums[domains.ofNode(node)] += amountOn.applyAsLong(node);
            }
        }
        return sums;
    }

    /** The demand of each group, and the demand of all members together if there are several groups. */
    List<MemberDemand> demands() {
        return demands;
    }

    /** What all members need together. */
    NodeAmounts total() {
        return total;
    }

    /** The free amounts of the node. Cores, devices and named amounts are counted only if the gang needs any. */
    NodeAmounts freeOn(int node) {
        return total.freeOf(search.free(node), node, proposal);
    }

    /** How many members of the demand fit into {@code room} of the node. */
    int placesOn(int node, NodeAmounts room, MemberDemand demand) {
        return room.fittingCount(demand.need().on(node, proposal.view()), demand.perNodeMax());
    }

    /** The domains with a feasible node, in ascending order of their room. */
    List<Integer> byRoom() {
        double[] room =
                IntStream.range(0, domains.count()).mapToDouble(this::roomOf).toArray();
        return feasibleDomains()
                .sorted(Comparator.comparingDouble((Integer domain) -> room[domain])
                        .thenComparingLong(domain -> freeCpuMhz[domain])
                        .thenComparingInt(domain -> firstNodes[domain]))
                .toList();
    }

    /** The domains with a feasible node, in descending order of the part of the gang that they have room for. */
    List<Integer> byPart() {
        double[] part =
                IntStream.range(0, domains.count()).mapToDouble(this::partOf).toArray();
        return feasibleDomains()
                .sorted(Comparator.comparingDouble((Integer domain) -> -part[domain])
                        .thenComparingInt(domain -> -feasibleCounts[domain])
                        .thenComparingInt(domain -> firstNodes[domain]))
                .toList();
    }

    private Stream<Integer> feasibleDomains() {
        return IntStream.range(0, domains.count())
                .filter(domain -> feasibleCounts[domain] > 0)
                .boxed();
    }

    /** How many such gangs the domain has room for. */
    private double roomOf(int domain) {
        double room = Double.MAX_VALUE;
        for (Measure measure : measures) {
            room = Math.min(room, (double) measure.byDomain[domain] / measure.wanted);
        }
        return room;
    }

    private double partOf(int domain) {
        double sum = 0;
        for (Measure measure : measures) {
            sum += Math.min(1, (double) measure.byDomain[domain] / measure.wanted);
        }
        return sum;
    }

    /** Whether the gang may fit into the domain alone. */
    boolean mayFit(int domain) {
        return roomOf(domain) >= 1;
    }

    /**
     * {@code own} and a few more domains in which together the gang may fit. The domains with room for most of the gang
     * come first, and the smallest domain with room for the rest last. Empty if all domains together are too small.
     */
    List<Integer> fewest(List<Integer> own) {
        List<Integer> chosen = new ArrayList<>();
        long[] lacking = measures.stream().mapToLong(Measure::wanted).toArray();
        Set<Integer> taken = new HashSet<>(own); // look-up only
        own.forEach(domain -> add(domain, chosen, lacking));
        for (int domain : byPart()) {
            if (taken.contains(domain) || !helps(domain, lacking)) {
                continue;
            }
            int next = !completes(domain, lacking)
                    ? domain
                    : byRoom().stream()
                            .filter(other -> !taken.contains(other) && completes(other, lacking))
                            .findFirst()
                            .orElseThrow();
            taken.add(next);
            add(next, chosen, lacking);
        }
        return Arrays.stream(lacking).allMatch(rest -> rest <= 0) ? chosen : List.of();
    }

    private void add(int domain, List<Integer> chosen, long[] lacking) {
        chosen.add(domain);
        Arrays.setAll(lacking, i -> lacking[i] - measures.get(i).byDomain[domain]);
    }

    private boolean helps(int domain, long[] lacking) {
        return IntStream.range(0, lacking.length).anyMatch(i -> lacking[i] > 0 && measures.get(i).byDomain[domain] > 0);
    }

    private boolean completes(int domain, long[] lacking) {
        return IntStream.range(0, lacking.length).allMatch(i -> measures.get(i).byDomain[domain] >= lacking[i]);
    }
}
