package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes for the allocations of one group without scanning the fleet. Applies if the score of a node depends only
 * on its class, its fullness and its allocations of the same group; see {@code engine/docs/reference/scoring.md},
 * Search.
 *
 * <p>Nodes whose classes score alike form one {@link EquivalentNodes}: the fullest of them is the best until one of
 * them changes. Nodes that already have allocations of the group are hidden from the index and compared with each
 * other. Each further allocation therefore costs one search among the equivalents of the last chosen node, and one
 * comparison of the best node of every set. Owned by the terms of the group.
 */
final class EquivalenceSearch {
    private static final int[] NO_NODES = {};

    private final GroupTerms terms;
    private final NodeSearch nodes;
    private final EquivalentNodes[] all;
    private final NodeMarks marks;
    private int[] penalised = NO_NODES;
    private boolean isEntered;
    private int best;
    private int bestScore;
    private @Nullable EquivalentNodes bestEquivalentNodes; // null = none, or a penalised node

    /** Nodes of classes that are not in {@code scoreClasses} are not available. */
    EquivalenceSearch(GroupTerms terms, NodeSearch nodes, NodeMarks marks, List<ScoreClass> scoreClasses) {
        this.terms = terms;
        this.nodes = nodes;
        this.marks = marks;
        all = new EquivalentNodes[scoreClasses.size()];
        for (int i = 0; i < all.length; i++) {
            all[i] = new EquivalentNodes(terms, nodes, scoreClasses.get(i));
        }
    }

    /** Prepares the index for this group: nodes that have allocations of the group are set aside. */
    void enter() {
        isEntered = true;
        forget();
        IntArrayList marked = marks.marked();
        for (int i = 0; i < marked.size(); i++) {
            if (terms.hasAllocations(marked.getInt(i))) {
                nodes.setAside(marked.getInt(i));
            }
        }
    }

    /** Restores the index for other groups. */
    void leave() {
        isEntered = false;
        nodes.takeAllBackIn(marks.marked());
    }

    /** Gives back what was borrowed; this object must not be used afterwards. */
    void release() {
        for (EquivalentNodes equivalentNodes : all) {
            equivalentNodes.release();
        }
    }

    /** Invalidates all cached results, because availability may have changed without a change of the node itself. */
    void forget() {
        for (EquivalentNodes equivalentNodes : all) {
            equivalentNodes.forget();
        }
    }

    /** Scores the node separately while one allocation is placed. */
    void penalise(int ordinal) {
        penalised = Arrays.copyOf(penalised, penalised.length + 1);
        penalised[penalised.length - 1] = ordinal;
        nodes.setAside(ordinal);
        forget();
    }

    /** Clears the penalised nodes. */
    void clearPenalised() {
        for (int ordinal : penalised) {
            if (terms.hasAllocations(ordinal)) {
                change(ordinal, true); // It gets its rank back.
            } else {
                nodes.takeBackIn(ordinal);
            }
        }
        if (penalised.length > 0) {
            forget();
            penalised = NO_NODES;
        }
    }

    /**
     * An allocation was added to or removed from the node; {@code before}: whether the node had allocations of the
     * group.
     */
    void change(int ordinal, boolean before) {
        EquivalentNodes equivalentNodes = equivalentsOf(ordinal);
        if (equivalentNodes == null) {
            return;
        }
        boolean now = terms.hasAllocations(ordinal);
        equivalentNodes.change(ordinal, before, now);
        if (isEntered && now && !before) {
            nodes.setAside(ordinal);
        } else if (isEntered && before && !now) {
            nodes.takeBackIn(ordinal);
        }
    }

    private @Nullable EquivalentNodes equivalentsOf(int ordinal) {
        int nodeClass = nodes.nodeClass(ordinal);
        for (EquivalentNodes equivalentNodes : all) {
            if (equivalentNodes.has(nodeClass)) {
                return equivalentNodes;
            }
        }
        return null;
    }

    /** The best node for one more allocation of the group, or {@link NodeSearch#NONE}. */
    int best(NodeFilter filter) {
        compare(filter);
        // The cached best node may have become unavailable since, so only the overall best is checked again.
        while (bestEquivalentNodes != null && !isAvailable(best, filter)) {
            bestEquivalentNodes.drop(best);
            compare(filter);
        }
        return best;
    }

    /** The score of the node that {@link #best} returned last, in millionths. */
    int bestScore() {
        return bestScore;
    }

    private void compare(NodeFilter filter) {
        best = NodeSearch.NONE;
        bestScore = NodeSearch.NO_OPTION;
        bestEquivalentNodes = null;
        for (int ordinal : penalised) {
            offerPenalised(ordinal, filter);
        }
        for (EquivalentNodes equivalentNodes : all) {
            equivalentNodes.compare(filter, all.length > 1);
            if (isBetter(equivalentNodes.best(), equivalentNodes.bestScore())) {
                best = equivalentNodes.best();
                bestScore = equivalentNodes.bestScore();
                bestEquivalentNodes = equivalentNodes;
            }
        }
    }

    private boolean isAvailable(int ordinal, NodeFilter filter) {
        return filter.admits(ordinal, nodes.nodeClass(ordinal)) && terms.settle(ordinal, 0) != NodeSearch.NO_OPTION;
    }

    private void offerPenalised(int ordinal, NodeFilter filter) {
        if (nodes.isEligible(ordinal)
                && nodes.check(ordinal, terms.requested()) == NodeFit.FITS
                && isAvailable(ordinal, filter)) {
            int score = terms.judge(ordinal, nodes.fullness(ordinal, terms.requested()));
            if (isBetter(ordinal, score)) {
                best = ordinal;
                bestScore = score;
            }
        }
    }

    private boolean isBetter(int ordinal, int score) {
        return score > bestScore
                || (score == bestScore && score != NodeSearch.NO_OPTION && nodes.isBefore(ordinal, best));
    }
}
