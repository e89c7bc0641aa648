package dev.steppe.planner;

import dev.steppe.feasible.FilteredNodes;
import dev.steppe.feasible.FleetFeasibility;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.ShortageCounts;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How many ready nodes refuse one more allocation of a group, by reason: what a blocked evaluation stores.
 *
 * @param filtered the infeasible candidates
 * @param exhausted the feasible nodes that lack something, or whose room is claimed
 */
record FleetCounts(GroupContext terms, ShortageCounts filtered, ShortageCounts exhausted) {
    /**
     * The counts of {@link FleetVerdicts} for a request that may use any node, at the cost of the nodes that have
     * changed, are claimed, or run the job. Null if each node has to be checked.
     */
    static @Nullable FleetCounts of(GroupContext terms, Wish request, PlacementSearch search, ProposedState proposal) {
        GroupFeasibility feasibility = terms.feasibility();
        ClaimFilter claims = terms.claims();
        if (feasibility.mayRefuseAnyNode() || (claims != null && claims.mayRefuseAnyNode())) {
            return null;
        }
        FilteredNodes surveyed = feasibility.survey().refusals();
        int[] admitted = surveyed.admitted();
        ShortageCounts filtered = new ShortageCounts(surveyed.byReason(), surveyed.byClass());
        BitSet refused = new BitSet(0);
        if (feasibility.mayRefuseFurtherNodes()) {
            proposal.visitLive(terms.version().key(), (group, origin, node, change) -> {
                boolean isOpen = !refused.get(node.ordinal()) && Arrays.binarySearch(admitted, node.ordinal()) >= 0;
                CodedReason reason = isOpen ? feasibility.reason(node.ordinal()) : null;
                if (reason != null) {
                    refused.set(node.ordinal());
                    filtered.add(reason, node.node().nodeClass(), 1);
                }
            });
        }
        ShortageCounts exhausted = search.countShortages(request, admitted, refused);
        if (exhausted == null) {
            return null;
        }
        BitSet claimed = claims == null ? new BitSet(0) : claims.claimedNodes();
        for (int ordinal = claimed.nextSetBit(0); ordinal >= 0; ordinal = claimed.nextSetBit(ordinal + 1)) {
            boolean hasRoom = !refused.get(ordinal)
                    && Arrays.binarySearch(admitted, ordinal) >= 0
                    && search.fits(request, ordinal);
            Claim claim = hasRoom ? terms.claimOn(ordinal) : null;
            if (claim != null) {
                exhausted.add(
                        claim.code().reason(),
                        proposal.view().nodeAt(ordinal).node().nodeClass(),
                        1);
            }
        }
        return new FleetCounts(terms, filtered, exhausted);
    }

    /** The report for {@code unplacedCount} allocations; {@code budgets} are the reasons beyond nodes. */
    GroupFailure failure(int unplacedCount, List<CodedReason> budgets) {
        FleetFeasibility fleet = terms.feasibility().survey();
        SortedMap<CodedReason, Integer> exhaustedBy = new TreeMap<>(exhausted.byReason());
        budgets.forEach(reason -> exhaustedBy.put(reason, 0));
        return GroupFailure.of(
                terms.group().name(),
                unplacedCount,
                fleet.candidateCount(),
                filtered.byReason(),
                exhaustedBy,
                new GroupFailure.Detail(
                        fleet.poolNodeCount(), fleet.availableIn(), filtered.byClass(), exhausted.byClass()));
    }
}
