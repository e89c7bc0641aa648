package dev.steppe.rank.fragment;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.Resources;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeReader;
import dev.steppe.state.proposal.ProposedState;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policy {@code fgd}: computes a score term for each group. Owned by one planner; costs nothing until it is first
 * used.
 *
 * <p>Groups with equal requests share a term across plans. A term is updated for the nodes that changed, and recomputed
 * for all nodes when the {@link DeviceDemand} changes.
 */
public final class FragmentPolicy {
    /** Number of cached terms; real workloads have a few hundred kinds of requests. */
    private static final int TERMS_MAX = 512;

    /** Number of cached costs, which do not depend on CPU and memory. */
    private static final int COSTS_MAX = 128;

    private final DeviceDemandReader demands;
    private final FleetCapacity fleet = new FleetCapacity();
    private final Map<Request, FragmentTerm> terms = new LeastRecentlyUsedMap<>(TERMS_MAX);
    private final Map<GroupRequest, DeviceCosts> costs = new LeastRecentlyUsedMap<>(COSTS_MAX);
    private @Nullable ProposedState proposal;
    private @Nullable DeviceDemand deviceDemand;
    private boolean isDemandKnown; // for the view of this attempt

    /** The key of a term; {@code needs} are compared by identity. */
    private record Request(Resources requested, GroupRequest needs) {}

    /** A policy without a view. */
    public FragmentPolicy(NodeReader reader) {
        demands = new DeviceDemandReader(reader);
    }

    /** Starts an attempt on this view, with an empty plan. */
    public void show(ProposedState newProposal) {
        proposal = newProposal;
        isDemandKnown = false;
        fleet.begin(newProposal);
    }

    /** Records that the plan placed or stopped an allocation on the node; the proposal must be up to date. */
    public void touch(int ordinal) {
        fleet.touch(ordinal);
    }

    /**
     * The term of a group under the current plan; valid for this attempt.
     *
     * @param requested the resources that the group requests, without cores
     * @param needs its other needs; groups with equal needs share a term if they pass the same object
     */
    public FragmentTerm of(Resources requested, GroupRequest needs) {
        DeviceDemand now = demand();
        Request request = new Request(requested, needs);
        FragmentTerm term = terms.get(request);
        if (term == null) {
            DeviceCosts shared = costs.computeIfAbsent(needs, _ -> new DeviceCosts(fleet, now, needs));
            term = new FragmentTerm(fleet, now, shared, needs, requested);
            terms.put(request, term);
        }
        term.refresh();
        return term;
    }

    private DeviceDemand demand() {
        DeviceDemand known = deviceDemand;
        if (isDemandKnown && known != null) {
            return known;
        }
        fleet.catchUp();
        DeviceDemand now = demands.of(proposal().view(), fleet);
        isDemandKnown = true;
        if (fleet.renumberStates() || now != known) {
            terms.clear();
            costs.clear();
            deviceDemand = now;
        }
        return now;
    }

    private ProposedState proposal() {
        ProposedState now = proposal;
        if (now == null) {
            throw Invariant.broken("a fragmentation policy was used before it was given a view", 0);
        }
        return now;
    }
}
