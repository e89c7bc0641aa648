package dev.steppe.rank;

import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.VictimTerm;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Selects the node where preemption makes an allocation of one group fit; see
 * {@code engine/docs/reference/preemption.md}. Results are cached until the node changes. Owned by the terms of the
 * group.
 *
 * <p>The least loss of the whole fleet decides, then the least {@linkplain PreemptionLoss#lostWorkClass lost work},
 * then the score of the node. Nodes are read in the order of their lowest priority, as far as that priority can win. A
 * rough lower bound of the loss comes from numbers that are kept from job to job, also for blocks of nodes. Where it
 * can still win, the node gets a closer bound; victims are searched only where that can win too.
 */
final class PreemptionSelector {
    private static final Capacity NO_CAPACITY = new Capacity(null, Scorer.ABSENT);

    private final VictimSearch search;
    private final GroupRequest needs;
    private final ProposedState proposal;
    private final NodeLosses losses;

    /**
     * The capacity that preemption makes on a node.
     *
     * @param victims allocations to preempt; null = the request does not fit even then
     * @param term the score term of the victims
     */
    record Capacity(@Nullable Victims victims, int term) {
        /** Whether the request fits. */
        boolean isEnough() {
            return victims != null;
        }

        /** The allocations to preempt on the node. */
        List<Allocation> gone() {
            return victims == null ? List.of() : victims.allocations();
        }

        /** The other members of their gangs. */
        List<Allocation> goneElsewhere() {
            return victims == null ? List.of() : victims.elsewhere();
        }
    }

    /**
     * The nodes whose lowest allocation priority is the same. The kept bounds do not hold for the nodes that the plan
     * has changed.
     */
    private record Tier(VictimSearch search, Resources requested, BitSet members, BitSet changed) {
        /** The next node after {@code previous} whose loss may be {@code lossMax} or less; -1 if there is none. */
        int after(int previous, long lossMax) {
            int ordinal = members.nextSetBit(previous + 1);
            while (ordinal >= 0) {
                int open = search.skip(requested, ordinal, previous, lossMax);
                int nextChanged = open == ordinal ? ordinal : changed.nextSetBit(ordinal);
                if (nextChanged == ordinal) {
                    break;
                }
                ordinal = members.nextSetBit(nextChanged < 0 ? open : Math.min(open, nextChanged));
            }
            return ordinal;
        }
    }

    /** A selector for a group with {@code needs}; {@code losses} must be empty. */
    PreemptionSelector(VictimSearch search, GroupRequest needs, ProposedState proposal, NodeLosses losses) {
        this.search = search;
        this.needs = needs;
        this.proposal = proposal;
        this.losses = losses;
    }

    /** The capacity that preemption makes on the node under the current plan. */
    Capacity on(int ordinal, Wish request) {
        Victims victims = search.victims(request, needs, ordinal, proposal);
        return victims == null ? NO_CAPACITY : new Capacity(victims, victims.term());
    }

    /** Invalidates the result for a node whose allocations changed. */
    void forget(int ordinal) {
        losses.set(ordinal, NodeLosses.UNKNOWN, null);
    }

    /** Records that the request does not fit on the node even with preemption. */
    void refuse(int ordinal) {
        losses.set(ordinal, PreemptionLoss.IMPOSSIBLE, NO_CAPACITY);
    }

    /**
     * The node with the least loss, then the least lost work, then the best score; {@link NodeSearch#NONE} if
     * preemption helps nowhere.
     */
    int best(Wish request, NodeFilter filter, GroupTerms terms, NodeSearch nodes) {
        BitSet options = new BitSet();
        long least = leastLoss(findOptions(request, filter, terms, nodes, options), request, options);
        int best = bestOf(least, request, options, terms, nodes);
        if (best == NodeSearch.NONE) {
            return best;
        }
        int workBound = lostWorkOn(best);
        int work = lossOn(best, request) == least ? lostWorkOn(best) : Integer.MAX_VALUE;
        if (work == workBound) {
            return best;
        }
        for (int i = options.nextSetBit(0); i >= 0; i = options.nextSetBit(i + 1)) {
            if (losses.loss(i) == least && lostWorkOn(i) <= work) {
                lossOn(i, request);
            }
        }
        return bestOf(least, request, options, terms, nodes);
    }

    /** The {@link PreemptionLoss#lostWorkClass} of a node with a loss; a lower bound until victims are searched. */
    private int lostWorkOn(int ordinal) {
        Capacity capacity = losses.capacity(ordinal);
        Victims victims = capacity == null ? null : capacity.victims();
        long loss = losses.loss(ordinal);
        long sinceMs = victims != null
                ? victims.sinceMs()
                : search.sinceMsAtMost(
                        PreemptionLoss.highestPriority(loss), PreemptionLoss.count(loss), ordinal, proposal);
        return PreemptionLoss.lostWorkClass(sinceMs, proposal.view().logTimeMs());
    }

    /** Adds to {@code options} every node whose loss may be the least; returns the exact loss on a likely winner. */
    private long findOptions(Wish request, NodeFilter filter, GroupTerms terms, NodeSearch nodes, BitSet options) {
        long known = PreemptionLoss.IMPOSSIBLE;
        BitSet changed = nodes.changedNodes();
        int[] few = nodes.isIndexed() ? filter.onlyNodes() : null;
        for (Map.Entry<Integer, BitSet> tier : search.tiers(request, proposal).entrySet()) {
            if (tier.getKey() > PreemptionLoss.highestPriority(known)) {
                break;
            }
            int first = NodeSearch.NONE;
            long least = known;
            Tier members = new Tier(search, terms.requested(), among(few, tier.getValue()), changed);
            for (int i = members.after(-1, least - 1); i >= 0; i = members.after(i, least - 1)) {
                if (roughBoundOn(i, terms) < least && isOption(i, filter, nodes) && boundOn(i, request) < least) {
                    first = i;
                    least = losses.loss(i);
                }
            }
            known = first == NodeSearch.NONE ? known : Math.min(known, lossOn(first, request));
            for (int i = members.after(-1, known); i >= 0; i = members.after(i, known)) {
                if (roughBoundOn(i, terms) <= known && isOption(i, filter, nodes) && boundOn(i, request) <= known) {
                    options.set(i);
                }
            }
        }
        return known;
    }

    /** The nodes of the tier that are among {@code few}; null = all. */
    private static BitSet among(int @Nullable [] few, BitSet tier) {
        return few == null ? tier : Arrays.stream(few).filter(tier::get).collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** A lower bound of the loss that does not read the node. */
    private long roughBoundOn(int ordinal, GroupTerms terms) {
        long known = losses.loss(ordinal);
        return known == NodeLosses.UNKNOWN ? search.lossAtLeast(terms.requested(), ordinal, proposal) : known;
    }

    /** Searches victims where the bound is below {@code known}, the lowest bound first, which excludes most others. */
    private long leastLoss(long known, Wish request, BitSet options) {
        PriorityQueue<Integer> open = new PriorityQueue<>(Comparator.comparingLong(losses::loss));
        for (int ordinal = options.nextSetBit(0); ordinal >= 0; ordinal = options.nextSetBit(ordinal + 1)) {
            if (losses.loss(ordinal) < known) {
                open.add(ordinal);
            }
        }
        long least = known;
        while (!open.isEmpty() && losses.loss(open.element()) < least) {
            least = Math.min(least, lossOn(open.remove(), request));
        }
        return least;
    }

    private static boolean isOption(int ordinal, NodeFilter filter, NodeSearch nodes) {
        return nodes.isEligible(ordinal) && filter.admits(ordinal, nodes.nodeClass(ordinal));
    }

    /** A lower bound of the loss. */
    private long boundOn(int ordinal, Wish request) {
        if (losses.loss(ordinal) == NodeLosses.UNKNOWN) {
            losses.set(ordinal, search.lossAtLeast(request, needs, ordinal, proposal), null);
        }
        return losses.loss(ordinal);
    }

    /** The exact loss. */
    private long lossOn(int ordinal, Wish request) {
        if (losses.capacity(ordinal) == null) {
            Capacity capacity = on(ordinal, request);
            Victims victims = capacity.victims();
            losses.set(ordinal, victims == null ? PreemptionLoss.IMPOSSIBLE : victims.loss(), capacity);
        }
        return losses.loss(ordinal);
    }

    /** The node with the least lost work and then the highest score among those with this loss. */
    private int bestOf(long loss, Wish request, BitSet options, GroupTerms terms, NodeSearch nodes) {
        if (loss == PreemptionLoss.IMPOSSIBLE) {
            return NodeSearch.NONE;
        }
        // The loss contains only the highest priority of several victims; the others hardly change the term.
        int term = VictimTerm.of(Collections.nCopies(PreemptionLoss.count(loss), PreemptionLoss.highestPriority(loss)));
        // Planners do not see each other's plans. If the victims leave room for more than one allocation, all planners
        // must choose the same node.
        long requested = PreemptionLoss.amountOf(terms.requested(), needs.deviceThousandths());
        int from = PreemptionLoss.amount(loss) >= 2 * requested ? 0 : nodes.nearFrom();
        int best = NodeSearch.NONE;
        int bestScore = NodeSearch.NO_OPTION;
        int leastWork = Integer.MAX_VALUE;
        for (int ordinal = options.nextSetBit(0); ordinal >= 0; ordinal = options.nextSetBit(ordinal + 1)) {
            boolean isEqual = losses.loss(ordinal) == loss
                    && lostWorkOn(ordinal) <= leastWork
                    && (!terms.isAboutDevices() || lossOn(ordinal, request) == loss);
            int work = isEqual ? lostWorkOn(ordinal) : Integer.MAX_VALUE;
            if (work < leastWork) {
                leastWork = work;
                best = NodeSearch.NONE;
                bestScore = NodeSearch.NO_OPTION;
            }
            if (isEqual && work == leastWork) {
                // The device affinity term depends on which allocations are preempted.
                Capacity capacity = losses.capacity(ordinal);
                int score = terms.scoreWithout(ordinal, capacity == null ? List.of() : capacity.gone(), term);
                boolean winsTie = score == bestScore && best < from && ordinal >= from;
                best = best == NodeSearch.NONE || score > bestScore || winsTie ? ordinal : best;
                bestScore = Math.max(score, bestScore);
            }
        }
        return best;
    }
}
