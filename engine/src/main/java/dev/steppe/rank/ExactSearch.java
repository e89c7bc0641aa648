package dev.steppe.rank;

import static dev.steppe.rank.NodeVectors.CLASS;
import static dev.steppe.rank.NodeVectors.ORDINAL;
import static dev.steppe.rank.NodeVectors.OWN_COUNT;
import static dev.steppe.rank.NodeVectors.POOL;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.state.proposal.ProposedState;
import org.agrona.collections.IntArrayList;

/**
 * Finds the node that a scan of the fleet would find for an allocation with devices, cores, named amounts or a scored
 * disk, at a cost that hardly grows with the fleet. Owned by the terms of the group.
 *
 * <p>The method is branch and bound over the tree of {@link NodeVectors}. The bound of a box is the score of a node
 * that would combine the best values of the box in every dimension. The search enters the half with the higher bound
 * first, and skips a box that lacks an amount, or whose bound cannot beat the best node so far. Equal scores go to the
 * lowest ordinal, so a box that can only draw is skipped unless it has a lower one.
 *
 * <p>Example: 5,000 nodes have 1,000 mbit each, and the group needs 100. The box of 3,000 nodes with at most 40 left is
 * skipped at once. A node with 120 left is found next, and its score exceeds the bound of the box of the empty nodes.
 *
 * <p>The tree only proposes nodes. Whether a node fits, and its score, are decided by the code that a scan uses.
 */
final class ExactSearch {
    /** The index is not available for this search. */
    static final int UNKNOWN = -2;

    private final GroupTerms terms;
    private final NodeSearch nodes;
    private final NodeMarks marks;
    private final VectorRequest request;
    private final long groupNumber;
    /** The nodes of the last search that have more allocations of the group than their vectors record. */
    private final IntArrayList uncounted = new IntArrayList();
    /** Nodes that may exceed the bounds of their boxes. */
    private final IntArrayList singles = new IntArrayList();

    private boolean refusesGpuNodes;
    private int from;
    private int to;
    private int best; // the best node of the current range
    private int bestScore; // the best score of all ranges

    ExactSearch(GroupTerms terms, NodeSearch nodes, NodeMarks marks, VectorRequest request) {
        this.terms = terms;
        this.nodes = nodes;
        this.marks = marks;
        this.request = request;
        groupNumber = nodes.vectors().newGroupNumber();
    }

    /**
     * The best node, with the preference of a scan for the planner's shard; {@link NodeSearch#NONE} or
     * {@link #UNKNOWN}.
     */
    int best(NodeFilter filter, ProposedState proposal) {
        NodeVectors vectors = nodes.vectors().of(request.layout());
        if (vectors == null) {
            return UNKNOWN;
        }
        VectorTree tree = vectors.tree(proposal, groupNumber, marks);
        while (!uncounted.isEmpty()) {
            int ordinal = uncounted.popInt();
            vectors.setOwnCount(ordinal, marks.allocationCount(ordinal));
        }
        refusesGpuNodes = filter.refusesGpuNodes();
        singles.clear();
        terms.boundPreferences(singles);
        bestScore = NodeSearch.NO_OPTION;
        int near = bestIn(nodes.nearFrom(), nodes.nearTo(), tree, filter);
        if (near != NodeSearch.NONE && !terms.shouldSearchFar(near)) {
            return near;
        }
        int before = bestIn(0, nodes.nearFrom(), tree, filter);
        int after = bestIn(nodes.nearTo(), nodes.nodeCount(), tree, filter);
        return after != NodeSearch.NONE ? after : before != NodeSearch.NONE ? before : near;
    }

    /** The best node of the range if it is better than those of earlier ranges. */
    private int bestIn(int newFrom, int newTo, VectorTree tree, NodeFilter filter) {
        from = newFrom;
        to = newTo;
        best = NodeSearch.NONE;
        if (from < to && tree.root() != VectorTree.NONE) {
            for (int i = 0; i < singles.size(); i++) {
                int ordinal = singles.getInt(i);
                if (ordinal >= from && ordinal < to && nodes.isEligible(ordinal)) {
                    examine(ordinal, filter);
                }
            }
            search(tree, tree.root(), boundOf(tree, tree.root()), filter);
        }
        return best;
    }

    private void search(VectorTree tree, int box, int bound, NodeFilter filter) {
        int first = (int) tree.lowest(box, ORDINAL);
        if (!wins(first, bound)
                || first >= to
                || tree.highest(box, ORDINAL) < from
                || filter.nextClass((int) tree.lowest(box, CLASS)) > tree.highest(box, CLASS)) {
            return;
        }
        if (tree.isLeaf(box)) {
            if (marks.allocationCount(first) > tree.lowest(box, OWN_COUNT)) {
                uncounted.addInt(first);
            }
            examine(first, filter);
            return;
        }
        int left = tree.child(box, 0);
        int right = tree.child(box, 1);
        boolean areAlike = tree.splitField(box) == ORDINAL || tree.splitField(box) == CLASS;
        int leftBound = areAlike ? bound : boundOf(tree, left);
        int rightBound = areAlike ? bound : boundOf(tree, right);
        if (leftBound > rightBound || (leftBound == rightBound && tree.lowest(left, ORDINAL) == first)) {
            search(tree, left, leftBound, filter);
            search(tree, right, rightBound, filter);
        } else {
            search(tree, right, rightBound, filter);
            search(tree, left, leftBound, filter);
        }
    }

    private int boundOf(VectorTree tree, int box) {
        nodes.countVisits(1);
        return request.mayFit(tree, box) && mayBeInPool(tree, box)
                ? terms.scoreAtMost(request.fullnessAtBest(tree, box), (int) tree.lowest(box, OWN_COUNT))
                : NodeSearch.NO_OPTION;
    }

    private boolean mayBeInPool(VectorTree tree, int box) {
        long lowest = tree.lowest(box, POOL);
        long highest = tree.highest(box, POOL);
        if (refusesGpuNodes && lowest == highest && lowest % 2 != 0) {
            return false;
        }
        long withoutGpus = 2L * terms.pool().hashCode();
        return (lowest <= withoutGpus + 1 && withoutGpus <= highest)
                || terms.pool().equals(Job.ALL_POOL);
    }

    private void examine(int ordinal, NodeFilter filter) {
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
