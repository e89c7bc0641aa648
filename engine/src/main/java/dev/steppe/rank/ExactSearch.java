package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import dev.steppe.state.proposal.ProposedState;
import org.agrona.collections.IntArrayList;

/**
 * Finds the node that a scan of the fleet would find for one allocation with devices, cores or named amounts, by branch
 * and bound over the {@link NodeStates}. Used once.
 *
 * <p>A cell is left out if its best fullness cannot reach the best score so far. The nodes of a state are equally full
 * and come by ordinal, so the first that reaches the bound of the state beats the rest. In a fleet of 10,000 empty
 * nodes of three sizes, the search thus examines three nodes.
 */
final class ExactSearch implements NodeIndex.Walker {
    private final GroupTerms terms;
    private final NodeFilter filter;
    private final NodeSearch nodes;
    private final boolean needsDevices;
    private final NodeStates states;
    private final NodeIndex index;
    private int best = NodeSearch.NONE; // of the current range
    private int bestScore = NodeSearch.NO_OPTION; // of all ranges
    private int stateBound;

    ExactSearch(GroupTerms terms, NodeFilter filter, NodeSearch nodes, ProposedState proposal) {
        this.terms = terms;
        this.filter = filter;
        this.nodes = nodes;
        needsDevices = terms.needs().deviceThousandths() > 0;
        states = nodes.states(needsDevices);
        index = states.index(proposal);
    }

    /** The best node, with the preference of a scan for the planner's shard; or {@link NodeSearch#NONE}. */
    int best() {
        terms.boundPreferences();
        int near = bestIn(nodes.nearFrom(), nodes.nearTo());
        if (near != NodeSearch.NONE && !terms.shouldSearchFar(near)) {
            return near;
        }
        int before = bestIn(0, nodes.nearFrom());
        int after = bestIn(nodes.nearTo(), nodes.nodeCount());
        return after != NodeSearch.NONE ? after : before != NodeSearch.NONE ? before : near;
    }

    /** The best node of the range if it is better than those of earlier ranges. */
    private int bestIn(int from, int to) {
        best = NodeSearch.NONE;
        if (from < to) {
            IntArrayList singles = terms.nodesAboveBounds();
            for (int i = 0; i < singles.size(); i++) {
                int ordinal = singles.getInt(i);
                if (ordinal >= from && ordinal < to && nodes.isEligible(ordinal)) {
                    examine(ordinal);
                }
            }
            index.walk(new NodeIndex.Course(terms.pool(), from, to, terms.requested(), terms.isEmptiestFirst()), this);
        }
        return best;
    }

    @Override
    public boolean wants(int fullness) {
        return terms.scoreAtMost(fullness) >= bestScore;
    }

    @Override
    public boolean enter(int ordinal) {
        nodes.countVisits(1);
        boolean mayFit = !needsDevices || states.mayHaveDevices(ordinal, terms.needs());
        stateBound = mayFit ? terms.scoreAtMostLike(ordinal) : NodeSearch.NO_OPTION;
        return wins(ordinal, stateBound);
    }

    @Override
    public boolean offer(int ordinal) {
        examine(ordinal);
        return wins(ordinal, stateBound);
    }

    private void examine(int ordinal) {
        nodes.countVisits(1);
        Resources requested = terms.requested();
        int nodeClass = nodes.nodeClass(ordinal);
        if (nodes.check(ordinal, requested) == NodeFit.FITS && filter.mayAdmit(ordinal, nodeClass)) {
            int bound = terms.judge(ordinal, nodes.fullness(ordinal, requested));
            boolean isOption = wins(ordinal, bound) && filter.admits(ordinal, nodeClass);
            int score = isOption ? terms.settle(ordinal, bound) : NodeSearch.NO_OPTION;
            if (wins(ordinal, score)) {
                best = ordinal;
                bestScore = score;
            }
        }
    }

    private boolean wins(int ordinal, int score) {
        return score > bestScore || (score == bestScore && best != NodeSearch.NONE && ordinal < best);
    }
}
