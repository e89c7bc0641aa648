package dev.steppe.planner;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.GroupAmounts;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.FilteredNodes;
import dev.steppe.feasible.FleetFeasibility;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.ShortageCounts;
import dev.steppe.rank.Shortages;
import dev.steppe.rank.Wish;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The verdict of every ready node on one more allocation of a group, with the reasons shown to operators; see
 * {@code engine/docs/reference/feasibility.md}, Reasons. Used for one report.
 */
final class FleetVerdicts {
    private final ProposedState proposal;
    private final StateView view;
    private final GroupContext groupContext;
    private final FleetFeasibility fleet;
    private final FilteredNodes filteredNodes;
    private final Shortages shortages; // the shortages of the feasible nodes
    private final BitSet claimed = new BitSet(); // by position among the feasible nodes
    private final Wish request;
    private final PlacementSearch search;

    private FleetVerdicts(
            ProposedState proposal,
            GroupContext terms,
            FilteredNodes refusals,
            Shortages shortages,
            Wish wanted,
            PlacementSearch search) {
        this.proposal = proposal;
        view = proposal.view();
        this.request = wanted;
        this.search = search;
        this.groupContext = terms;
        this.filteredNodes = refusals;
        this.shortages = shortages;
        fleet = terms.feasibility().survey();
    }

    /** Surveys the ready nodes, and compares the request with the free capacity of each feasible one. */
    static FleetVerdicts of(ProposedState proposal, GroupContext terms, Wish wanted, PlacementSearch search) {
        FilteredNodes refusals = terms.feasibility().refusals();
        if (wanted.where().only().isEmpty()) {
            Shortages shortages = search.shortages(wanted, refusals.admitted());
            search.countVisits(refusals.admitted().length);
            FleetVerdicts verdicts = new FleetVerdicts(proposal, terms, refusals, shortages, wanted, search);
            for (int i = 0; terms.claims() != null && i < refusals.admitted().length; i++) {
                Claim claim = shortages.hasCapacity(i) ? terms.claimOn(refusals.admitted()[i]) : null;
                if (claim != null) {
                    shortages.set(i, claim.code().reason());
                    verdicts.claimed.set(i);
                }
            }
            return verdicts;
        }
        FleetVerdicts all =
                new FleetVerdicts(proposal, terms, refusals, new Shortages(refusals.admitted().length), wanted, search);
        all.recheck(wanted, search);
        return all;
    }

    /** Rechecks the only node that {@code wanted} may use, whose free capacity may have shrunk. */
    void recheck(Wish wanted, PlacementSearch search) {
        NodeRow node = view.node(wanted.where().only());
        int place = node == null ? -1 : Arrays.binarySearch(filteredNodes.admitted(), node.ordinal());
        if (node != null && place >= 0 && shortages.hasCapacity(place)) {
            shortages.set(place, search.shortage(wanted, node.ordinal()));
        }
    }

    /** The verdict of each candidate node with all reasons, in the order of ordinals. */
    List<NodeVerdict> verdicts() {
        List<NodeVerdict> verdicts = new ArrayList<>(fleet.candidateCount());
        int[] admitted = filteredNodes.admitted();
        NodeAmounts need = NodeAmounts.of(groupContext.group());
        int admittedCount = 0;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            if (!view.nodeAt(ordinal).isReady() || !groupContext.feasibility().isCandidate(ordinal)) {
                continue;
            }
            String id = view.nodeAt(ordinal).node().id();
            Resources requested = search.requestedOn(request, ordinal);
            Resources free = search.free(ordinal);
            if (admittedCount == admitted.length || admitted[admittedCount] != ordinal) {
                CodedReason first = firstReason(ordinal);
                List<String> all = all(first, groupContext.feasibility().reasons(ordinal));
                verdicts.add(new NodeVerdict(id, NodeVerdict.Kind.FILTERED, first.text(), all, requested, free));
                continue;
            }
            boolean isClaimed = claimed.get(admittedCount);
            CodedReason shortage = shortages.at(admittedCount++);
            verdicts.add(
                    shortage == null
                            ? new NodeVerdict(id, NodeVerdict.Kind.FITS, null, List.of(), requested, free)
                            : new NodeVerdict(
                                    id,
                                    NodeVerdict.Kind.EXHAUSTED,
                                    shortage.text(),
                                    all(shortage, shortAmounts(need, ordinal)),
                                    requested,
                                    free,
                                    isClaimed));
        }
        return verdicts;
    }

    /**
     * The first reason why the node is infeasible; empty if an embedder's check now accepts a node that the survey
     * refused.
     */
    private CodedReason firstReason(int ordinal) {
        CodedReason further = filteredNodes.furtherReason(ordinal);
        return further != null
                ? further
                : Objects.requireNonNullElse(groupContext.feasibility().reason(ordinal), ReasonCode.NONE.reason());
    }

    /**
     * The texts of {@code first} and {@code others}. The plan has changed since {@code first} was found, so
     * {@code others} may lack it.
     */
    private static List<String> all(CodedReason first, List<CodedReason> others) {
        return Stream.concat(Stream.of(first), others.stream())
                .map(CodedReason::text)
                .distinct()
                .toList();
    }

    private List<CodedReason> shortAmounts(NodeAmounts need, int ordinal) {
        Resources excess = search.excess(request, ordinal);
        List<CodedReason> lacks = new ArrayList<>();
        for (Dimension dimension : Dimension.values()) {
            if (dimension.of(excess) > 0) {
                lacks.add(dimension.shortage());
            }
        }
        if (need.coreCount() > 0 || need.deviceThousandths() > 0) {
            NodeAmounts free = NodeAmounts.partsOf(view.nodeAt(ordinal).node(), proposal.heldOn(ordinal));
            if (need.deviceThousandths() > free.deviceThousandths()) {
                lacks.add(ReasonCode.DEVICES_IN_USE.reason());
            }
            if (need.coreCount() > free.coreCount()) {
                lacks.add(GroupRequest.CORES);
            }
        }
        NamedAmounts named = GroupAmounts.ofNode(groupContext.group(), view.level());
        if (!named.isEmpty()) {
            named.beyond(proposal.freeAmounts(ordinal))
                    .toMap()
                    .keySet()
                    .forEach(name -> lacks.add(ReasonCode.RESOURCE.with(name)));
        }
        return lacks;
    }

    /** The verdicts as counts. */
    FleetCounts counts() {
        return new FleetCounts(
                groupContext,
                new ShortageCounts(filteredNodes.byReason(), filteredNodes.byClass()),
                new ShortageCounts(
                        shortages.counts(), filteredNodes.admittedByClass(place -> !shortages.hasCapacity(place))));
    }
}
