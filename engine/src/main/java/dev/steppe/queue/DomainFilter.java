package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.GroupFeasibility;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Whether a node is of use to a gang that requires a topology: its domain must have room for the whole gang. Free nodes
 * that are scattered over many racks therefore wake no such gang. Owned by {@link FleetRoom}.
 */
final class DomainFilter {
    private final QueueParts parts;
    private final FleetRoom fleet;
    private final Map<Waiter, Refusals> refusals = new HashMap<>(); // look-up only
    private final Map<Question, Long> slotCounts = new HashMap<>(); // look-up only

    private record Question(String attribute, int domain, int priority, NodeAmounts need) {}

    /** The domain of a gang's live members or {@link Domains#NONE}, and the domains that are too small. */
    private record Refusals(Domains domains, int home, BitSet tooSmall) {}

    DomainFilter(QueueParts parts, FleetRoom fleet) {
        this.parts = parts;
        this.fleet = fleet;
    }

    /** Capacity may have come free, and nodes may have changed. */
    void beginRound() {
        if (!refusals.isEmpty()) {
            refusals.clear();
        }
        if (!slotCounts.isEmpty()) {
            slotCounts.clear();
        }
    }

    /**
     * False if the node's domain is too small for every gang in the lane of {@code sample} that has at least this size.
     * Claims do not count, so only a node that gains room can change the answer, and that node is offered.
     */
    boolean mayAdmit(Demand sample, Size least, int ordinal) {
        WaiterIndex.LaneKey lane = sample.lane;
        if (lane.domainAttribute().isEmpty() || lane.reclaim().replaced() != null) {
            return true;
        }
        Domains domains = parts.reader().domainsOf(lane.domainAttribute(), parts.view());
        int domain = domains.ofNode(ordinal);
        if (domain == Domains.NONE) {
            return false;
        }
        Question question =
                new Question(lane.domainAttribute(), domain, lane.reclaim().priority(), least.amounts());
        return slotCounts.computeIfAbsent(question, _ -> slotCount(domains.nodesOf(domain), question)) >= least.count();
    }

    private long slotCount(int[] nodes, Question question) {
        long count = 0;
        for (int ordinal : nodes) {
            if (parts.calendar().hasRoom(ordinal, question.priority, question.need)) {
                count += parts.calendar()
                        .room(ordinal, question.priority)
                        .fittingCount(question.need, Integer.MAX_VALUE);
            }
        }
        return count;
    }

    /** Costs a pass over the node's domain, which is not repeated in this round if that is too small. */
    boolean admits(Waiter waiter, int ordinal, long nowMs) {
        Refusals known = refusals.computeIfAbsent(waiter, this::noRefusals);
        int domain = known.domains.ofNode(ordinal);
        if (domain == Domains.NONE
                || known.tooSmall.get(domain)
                || (known.home != Domains.NONE && domain != known.home)) {
            return false;
        }
        if (!waiter.grants.isEmpty()) {
            return known.domains.ofNode(waiter.grants.get(0).ordinal) == domain;
        }
        int[] nodes = known.domains.nodesOf(domain);
        if (waiter.replaces() || waiter.demands.stream().allMatch(demand -> hasRoom(nodes, demand, nowMs))) {
            return true;
        }
        known.tooSmall.set(domain);
        waiter.failedUnder = null; // The node that completes the room may have nothing new for it.
        return false;
    }

    /** An update that replaces every member may leave its domain. */
    private Refusals noRefusals(Waiter waiter) {
        Domains domains = parts.reader().domainsOf(waiter, parts.view());
        int home = waiter.replaces() ? Domains.NONE : DemandReader.homeOf(waiter, domains, parts.view());
        return new Refusals(domains, home, new BitSet());
    }

    private boolean hasRoom(int[] nodes, Demand demand, long nowMs) {
        GroupFeasibility feasibility = parts.reader().feasibility(Objects.requireNonNull(demand.needs), parts.view());
        long slotCount = 0;
        for (int i = 0; i < nodes.length && slotCount < demand.count; i++) {
            int count = fleet.slotsOn(nodes[i], demand, nowMs);
            slotCount += count > 0 && feasibility.meetsRequirements(nodes[i]) ? count : 0;
        }
        return slotCount >= demand.count;
    }
}
