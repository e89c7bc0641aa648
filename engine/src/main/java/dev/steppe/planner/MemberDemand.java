package dev.steppe.planner;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Equal members of a gang that are to be placed, and the nodes that may take them. Never changed once it is read.
 *
 * @param need the amounts that one member needs
 * @param feasible the nodes that are feasible for a member
 * @param open the feasible nodes that no job ahead in the queue claims, and that are free or that preemption may free
 * @param free the open nodes on which a member fits now
 */
record MemberDemand(NodeAmounts need, int count, int perNodeMax, BitSet feasible, BitSet open, BitSet free) {
    /** One demand for each version of a group. Each costs a pass over the fleet. */
    static List<MemberDemand> ofGroups(List<Placement> wanted, PlanDraft.TermsSource source, PlacementSearch search) {
        Map<List<Object>, List<Placement>> byGroup = new LinkedHashMap<>();
        for (Placement placement : wanted) {
            byGroup.computeIfAbsent(List.of(placement.version().version(), placement.group()), key -> new ArrayList<>())
                    .add(placement);
        }
        List<MemberDemand> demands = new ArrayList<>();
        for (List<Placement> own : byGroup.values()) {
            GroupContext terms = source.terms(own.get(0).version(), own.get(0).group());
            demands.add(of(terms, own.stream().mapToInt(Placement::count).sum(), search));
        }
        return demands;
    }

    private static MemberDemand of(GroupContext terms, int count, PlacementSearch search) {
        TaskGroup group = terms.group();
        GroupFeasibility feasibility = terms.feasibility();
        // Each member may mount a volume of its own, so the nodes of the first say nothing about the others.
        int[] nodes = (group.needs().volumes().stream().anyMatch(volume -> volume.perAllocation() || volume.sticky())
                        ? feasibility.survey().refusals()
                        : feasibility.refusals())
                .admitted();
        NodeAmounts need = NodeAmounts.of(group);
        boolean isApart = PlacementConstraints.keepHostsDistinct(group.constraints())
                || PlacementConstraints.keepHostsDistinct(terms.version().spec().constraints());
        MemberDemand demand = empty(need, count, isApart ? 1 : Integer.MAX_VALUE);
        Wish request = terms.request(0, Wish.Where.ANYWHERE, false);
        BitSet reclaimable = terms.allowPreemption() ? search.reclaimableNodes(request) : new BitSet(0);
        for (int ordinal : nodes) {
            demand.feasible.set(ordinal);
            boolean fits = search.fits(request, ordinal);
            if ((fits || reclaimable.get(ordinal)) && isOpen(ordinal, terms)) {
                demand.open.set(ordinal);
                demand.free.set(ordinal, fits);
            }
        }
        return demand;
    }

    /** Whether no claim keeps the gang off the node. Grants to jobs behind the gang do not. */
    private static boolean isOpen(int ordinal, GroupContext terms) {
        ClaimFilter claims = terms.claims();
        return claims == null || terms.claimOn(ordinal) == null || (claims.widen() && terms.claimOn(ordinal) == null);
    }

    private static MemberDemand empty(NodeAmounts need, int count, int perNodeMax) {
        return new MemberDemand(need, count, perNodeMax, new BitSet(), new BitSet(), new BitSet());
    }

    /**
     * All members of these groups as if each needed the least that any needs. That shows where the groups fit one by
     * one but not together, such as a leader and 40 workers in a rack of 40 nodes.
     */
    static MemberDemand together(List<MemberDemand> groups, boolean isOnePerNode) {
        NodeAmounts least =
                groups.stream().map(MemberDemand::need).reduce(NodeAmounts::min).orElseThrow();
        int count = groups.stream().mapToInt(MemberDemand::count).sum();
        MemberDemand all = empty(least.withoutPorts(), count, isOnePerNode ? 1 : Integer.MAX_VALUE);
        for (MemberDemand group : groups) {
            all.feasible.or(group.feasible);
            all.open.or(group.open);
            all.free.or(group.free);
        }
        return all;
    }
}
