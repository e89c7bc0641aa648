package dev.steppe.rank;

import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.rank.fragment.FragmentTerm;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.proposal.ProposedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a group needs of a node besides CPU, memory and disk: ports, cores, devices, named amounts, and a slot where the
 * node limits its number of allocations; see {@code engine/docs/reference/feasibility.md}. Owned by the group's
 * {@link GroupTerms}.
 */
final class AssignableResources {
    private static final NodeOffer TOO_MANY_ALLOCATIONS = new NodeOffer.Missing(ReasonCode.ALLOCATIONS_MAX.reason());

    private final JobVersion version;
    private final TaskGroup group;
    private final GroupResources requested;
    private final GroupRequest needs;
    private final GroupTerms.Attempt attempt;
    private final @Nullable FragmentTerm fragments;
    private final @Nullable AmountTerm amounts;
    /** The refusal for each named amount, cached so that a refused node allocates nothing. */
    private final Map<String, NodeOffer> missingAmounts;

    /**
     * The needs of one group; {@code fragments} knows the free devices of all nodes, and is null if it is not
     * available.
     */
    AssignableResources(
            JobVersion version,
            TaskGroup group,
            GroupResources requested,
            GroupRequest needs,
            GroupTerms.Attempt attempt,
            @Nullable FragmentTerm fragments,
            @Nullable AmountTerm amounts) {
        this.amounts = amounts;
        missingAmounts = amounts == null ? Map.of() : new HashMap<>(); // look-up only
        this.version = version;
        this.group = group;
        this.requested = requested;
        this.needs = needs;
        this.attempt = attempt;
        this.fragments = fragments;
    }

    /** Whether the group requests no ports, cores, devices or named amounts. */
    boolean needsNoParts() {
        return needs.isEverywhere() && requested.coreCount() == 0 && amounts == null;
    }

    /** The resources that the group takes on this node; the CPU of its reserved cores depends on the node. */
    Resources requestedOn(int ordinal) {
        return requested.coreCount() == 0 ? requested.shares() : requested.on(nodeAt(ordinal));
    }

    /**
     * Records which of these nodes have too few devices or too little CPU or memory, if that is known without checking
     * each node.
     *
     * @return whether it is known; then all other nodes have enough of everything but disk
     */
    boolean noteShortages(int[] ordinals, Shortages into) {
        FragmentTerm term = fragments;
        if (term == null || amounts != null || !needs.isDevicesOnly() || term.hasAllocationLimits()) {
            return false;
        }
        term.refresh();
        for (int i = 0; i < ordinals.length; i++) {
            into.set(i, term.shortage(ordinals[i]));
        }
        return true;
    }

    /** True only if the live allocations of the node leave fewer devices than the group requests. */
    boolean hasTooFewDevices(int ordinal) {
        DeviceCapacity free = cachedDevicesOn(ordinal);
        return free != null && needs.outnumbers(free);
    }

    /**
     * The node's free devices from the cache; null if the group requests no device, or the plan has changed the node.
     */
    private @Nullable DeviceCapacity cachedDevicesOn(int ordinal) {
        return needs.requestsDevices()
                ? attempt.nodes().freeDevices().on(attempt.rows().row(ordinal).node(), ordinal, attempt.proposal())
                : null;
    }

    /** Whether the group needs nothing else but ports, and the node {@linkplain GroupRequest#roughlyOn has them}. */
    boolean hasPortsToSpare(int ordinal) {
        ProposedState proposal = attempt.proposal();
        return !needs.requestsParts()
                && amounts == null
                && attempt.rows().allocationsMax(ordinal) == 0
                && needs.roughlyOn(
                                nodeAt(ordinal),
                                proposal.liveCountOn(ordinal),
                                port -> proposal.mayHoldPort(ordinal, port),
                                () -> occupancyOf(ordinal, List.of(), proposal.shuttingDownOn(ordinal)))
                        instanceof NodeOffer.Given;
    }

    /**
     * What the node offers allocation {@code number} once the allocations {@code gone} are removed, or what it lacks.
     *
     * @param mayTakeOver whether it may have, if nothing else is left, the parts of allocations that are shutting down
     */
    NodeOffer on(int ordinal, List<Allocation> gone, int number, boolean mayTakeOver) {
        NodeOffer offer = withoutAmounts(ordinal, gone, number, mayTakeOver);
        String lacking = amounts != null && offer instanceof NodeOffer.Given ? amounts.shortage(ordinal, gone) : null;
        return lacking == null ? offer : missingAmounts.computeIfAbsent(lacking, AssignableResources::missingAmount);
    }

    private static NodeOffer missingAmount(String name) {
        return new NodeOffer.Missing(ReasonCode.RESOURCE.with(name), true);
    }

    private NodeOffer withoutAmounts(int ordinal, List<Allocation> gone, int number, boolean mayTakeOver) {
        int allocationsMax = attempt.rows().allocationsMax(ordinal);
        boolean isAtLimit =
                allocationsMax != 0 && attempt.proposal().liveCountOn(ordinal) - gone.size() >= allocationsMax;
        if (needs.isEverywhere()) {
            return isAtLimit ? TOO_MANY_ALLOCATIONS : needs.everywhere();
        }
        NodeOffer result = ofParts(ordinal, gone, allocationsMax == 0, number, mayTakeOver);
        return isAtLimit && result instanceof NodeOffer.Given ? TOO_MANY_ALLOCATIONS : result;
    }

    private NodeOffer ofParts(
            int ordinal, List<Allocation> gone, boolean isUnbounded, int number, boolean mayTakeOver) {
        ProposedState proposal = attempt.proposal();
        if (fragments != null && isUnbounded && gone.isEmpty() && needs.isDevicesOnly()) {
            NodeOffer result = needs.on(fragments.devicesOn(ordinal));
            if (result instanceof NodeOffer.Given
                    || proposal.shuttingDownOn(ordinal).isEmpty()) {
                return result;
            }
        }
        DeviceCapacity free = gone.isEmpty() && needs.isDevicesOnly() ? cachedDevicesOn(ordinal) : null;
        if (free != null && needs.outnumbers(free)) {
            return GroupRequest.MISSING_DEVICES;
        }
        if (free != null && proposal.view().shuttingDownCursorOn(ordinal).count() == 0) {
            return needs.on(free);
        }
        Node node = nodeAt(ordinal);
        NodeOffer result = needs.on(
                node,
                port -> proposal.mayHoldPort(ordinal, port),
                () -> occupancyOf(ordinal, gone, proposal.shuttingDownOn(ordinal)),
                seed(number));
        if (!(result instanceof NodeOffer.Missing missing)
                || proposal.shuttingDownOn(ordinal).isEmpty()) {
            return result;
        }
        NodeOffer later = needs.on(node, occupancyOf(ordinal, gone, List.of()), seed(number));
        if (later instanceof NodeOffer.Missing) {
            return result;
        }
        return mayTakeOver ? later : new NodeOffer.Missing(ReasonCode.STILL_HELD.with(missing.what()));
    }

    private Occupancy occupancyOf(int ordinal, List<Allocation> gone, List<Allocation> shuttingDown) {
        List<Held> live = attempt.proposal().heldOn(ordinal);
        gone.forEach(victim -> live.remove(victim.held()));
        Occupancy occupancy = Occupancy.of(nodeAt(ordinal), List.of(), shuttingDown);
        live.forEach(occupancy::take);
        return occupancy;
    }

    /** Where the search for dynamic ports begins; differs between the names of a group. */
    private int seed(int number) {
        return (version.key().hashCode() * 31 + group.name().hashCode()) * 31 + number;
    }

    private Node nodeAt(int ordinal) {
        return attempt.proposal().view().nodeAt(ordinal).node();
    }
}
