package dev.steppe.rank;

import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds less important allocations of a node to preempt; see {@code engine/docs/reference/preemption.md}. The loss must
 * depend only on the request, the node, its allocations and their gangs. {@code needs} are those of the request's
 * group.
 */
public interface VictimSearch {
    /**
     * The nodes that may have victims, by a priority below which they have none. A node may be in two tiers. Read-only.
     */
    SortedMap<Integer, BitSet> tiers(Wish request, ProposedState proposal);

    /** The most that a job of this priority can free of the quota by preemption. */
    Usage evictableUsage(StateView view, String quota, int priority);

    /**
     * A rough lower bound of the loss for any group with this request; it reads neither the node nor its allocations.
     * Only after {@link #tiers} for this proposal.
     */
    long lossAtLeast(Resources requested, int nodeOrdinal, ProposedState proposal);

    /**
     * An ordinal from {@code nodeOrdinal} on, such that the loss exceeds {@code lossMax} on all nodes between the two
     * that the plan has not changed. Only after {@link #tiers}.
     *
     * @param previous the last node that this pass has not skipped, or -1
     */
    int skip(Resources requested, int nodeOrdinal, int previous, long lossMax);

    /**
     * A closer lower bound of the {@link PreemptionLoss} of {@link #victims}, much cheaper to compute;
     * {@link PreemptionLoss#IMPOSSIBLE} only if there are no victims.
     */
    long lossAtLeast(Wish request, GroupRequest needs, int nodeOrdinal, ProposedState proposal);

    /**
     * An upper bound of {@link Victims#sinceMs}, for victims on the node whose loss has this highest priority and this
     * count.
     */
    long sinceMsAtMost(int highestPriority, int count, int nodeOrdinal, ProposedState proposal);

    /**
     * The allocations of the proposal with the least loss whose removal makes the request fit; null if preemption does
     * not help or is not needed.
     */
    @Nullable
    Victims victims(Wish request, GroupRequest needs, int nodeOrdinal, ProposedState proposal);

    /**
     * Holders of these accounts, on any nodes, whose removal frees enough with little loss; empty if none is needed,
     * null if preemption does not help.
     *
     * @param suffices whether freeing a charge is enough; if so, also true for any larger charge
     * @param gone allocations that are preempted anyway
     */
    @Nullable
    List<Allocation> victimsUnder(
            AccountScope scope,
            Predicate<Charge> suffices,
            Wish request,
            List<Allocation> gone,
            ProposedState proposal);
}
