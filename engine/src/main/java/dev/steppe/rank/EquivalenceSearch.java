package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import dev.steppe.rank.score.PreferenceTerms;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes for the allocations of one group without scanning the fleet. Applies if the score of a node depends only
 * on the targets that the preferences name, its fullness and its allocations of the same group; see
 * {@code engine/docs/reference/scoring.md}, Search.
 *
 * <p>The nodes of one of the {@link ScoreClasses} form one {@link EquivalentNodes}: the fullest of them is the best
 * until one of them changes. Nodes that already have allocations of the group are hidden from the index and compared
 * with each other. Each further allocation therefore costs one search among the equivalents of the last chosen node,
 * and one comparison of the best node of every set. Owned by the terms of the group.
 */
final class EquivalenceSearch {
    private static final int[] NO_NODES = {};

    private final GroupTerms terms;
    private final NodeSearch nodes;
    private final NodeMarks marks;
    private final @Nullable PreferenceTerms preferences;
    private final List<EquivalentNodes> all = new ArrayList<>(1); // by score class; empty until the first search
    private @Nullable ScoreClasses classes; // null = all nodes score alike
    private int[] penalised = NO_NODES;
    private boolean isEntered;
    private int best;
    private int bestScore;
    private @Nullable EquivalentNodes bestEquivalentNodes; // null = none, or a penalised node

    /** A search for the group of {@code terms}; {@code preferences} is null if the group has none. */
    EquivalenceSearch(GroupTerms terms, NodeSearch nodes, NodeMarks marks, @Nullable PreferenceTerms preferences) {
        this.terms = terms;
        this.nodes = nodes;
        this.marks = marks;
        this.preferences = preferences;
    }

    /** Prepares the index for this group, whose allocations are counted: the nodes that have any are set aside. */
    void enter() {
        isEntered = true;
        boolean isFirst = all.isEmpty();
        if (isFirst && preferences != null) {
            classes = new ScoreClasses(preferences);
            addNewClasses(classes);
        } else if (isFirst) {
            all.add(new EquivalentNodes(terms, nodes, null));
        }
        forget();
        IntArrayList marked = marks.marked();
        for (int i = 0; i < marked.size(); i++) {
            int ordinal = marked.getInt(i);
            if (terms.hasAllocations(ordinal)) {
                nodes.setAside(ordinal);
                if (isFirst) {
                    equivalentsOf(ordinal).change(ordinal, true, true);
                }
            }
        }
    }

    private void addNewClasses(ScoreClasses of) {
        while (all.size() < of.all().size()) {
            all.add(new EquivalentNodes(terms, nodes, of.all().get(all.size())));
        }
    }

    /** Restores the index for other groups. */
    void leave() {
        isEntered = false;
        nodes.takeAllBackIn(marks.marked());
    }

    /** Gives back what was borrowed; this object must not be used afterwards. */
    void release() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).release();
        }
    }

    /** Invalidates all cached results, because availability may have changed without a change of the node itself. */
    void forget() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).forget();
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
        if (all.isEmpty()) {
            return;
        }
        boolean now = terms.hasAllocations(ordinal);
        equivalentsOf(ordinal).change(ordinal, before, now);
        if (classes != null && classes.change(ordinal)) {
            followMoves(classes);
        }
        if (isEntered && now && !before) {
            nodes.setAside(ordinal);
        } else if (isEntered && before && !now) {
            nodes.takeBackIn(ordinal);
        }
    }

    /**
     * Updates the classes after parts have moved between them: reports each moved node with allocations to its new
     * class.
     */
    private void followMoves(ScoreClasses of) {
        addNewClasses(of);
        IntArrayList marked = marks.marked();
        for (int i = 0; i < marked.size(); i++) {
            int ordinal = marked.getInt(i);
            if (of.hasMoved(ordinal) && terms.hasAllocations(ordinal)) {
                equivalentsOf(ordinal).change(ordinal, true, true);
            }
        }
    }

    private EquivalentNodes equivalentsOf(int ordinal) {
        return all.get(classes == null ? 0 : classes.numberOf(ordinal));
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
        EquivalentNodes promising = null;
        for (int i = 0; i < all.size(); i++) {
            EquivalentNodes equivalentNodes = all.get(i);
            if (!equivalentNodes.deferScan()) {
                offer(equivalentNodes, filter);
            } else if (promising == null || equivalentNodes.scoreAtMost() > promising.scoreAtMost()) {
                promising = equivalentNodes;
            }
        }
        if (promising != null && promising.mayReach(bestScore)) {
            offer(promising, filter); // First, as its score excludes most others.
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i).mayReach(bestScore)) {
                    offer(all.get(i), filter);
                }
            }
        }
    }

    private void offer(EquivalentNodes equivalentNodes, NodeFilter filter) {
        equivalentNodes.compare(filter, classes != null && classes.hasSeveralParts());
        if (isBetter(equivalentNodes.best(), equivalentNodes.bestScore())) {
            best = equivalentNodes.best();
            bestScore = equivalentNodes.bestScore();
            bestEquivalentNodes = equivalentNodes;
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
