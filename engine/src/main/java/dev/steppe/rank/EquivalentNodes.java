package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Nodes that differ only in fullness and in their allocations of the group. Nodes that have such allocations are
 * compared one by one; the others are found through the index. Owned by one {@link EquivalenceSearch}.
 */
final class EquivalentNodes implements CandidateEvaluator {
    // Candidates collected from one cell at least: the more, the more allocations share one search.
    private static final int OPTIONS_MIN = 4;
    private static final int OPTIONS_MAX = 16;

    private static final NodeFilter NOBODY = (ordinal, nodeClass) -> false;

    private final GroupTerms terms;
    private final NodeSearch nodes;
    private final ScoreClass scoreClass;
    private final int[] spreadValues;
    private final OccupiedNodes bestOccupied;
    private final CandidateCache near; // in the planner's own shard
    private final CandidateCache far;
    private NodeFilter filter = NOBODY;

    // Whether the best node of these three sources is up to date.
    private boolean isCompared;
    private int spreadStamp;
    private int best;
    private int bestScore;

    EquivalentNodes(GroupTerms terms, NodeSearch nodes, ScoreClass scoreClass) {
        this.terms = terms;
        this.nodes = nodes;
        this.scoreClass = scoreClass;
        spreadValues = new int[scoreClass.spreadValues().size()];
        Arrays.setAll(spreadValues, scoreClass.spreadValues()::get);
        bestOccupied = nodes.borrowHeap();
        near = nodes.borrowCache(true, this);
        far = nodes.borrowCache(false, this);
    }

    /** Gives the caches and the heap back; this object must not be used afterwards. */
    void release() {
        nodes.giveBack(true, near);
        nodes.giveBack(false, far);
        nodes.giveBack(bestOccupied);
    }

    boolean has(int nodeClass) {
        return scoreClass.has(nodeClass);
    }

    /** Invalidates all cached results, because availability may have changed without a change of the node itself. */
    void forget() {
        isCompared = false;
        near.forget();
        far.forget();
        bestOccupied.forgetRefusals();
    }

    /** Removes a node that turned out to be unavailable. */
    void drop(int ordinal) {
        isCompared = false;
        near.drop(ordinal);
        far.drop(ordinal);
    }

    /**
     * An allocation was added to or removed from the node; {@code before} and {@code now}: whether the node had and has
     * allocations of the group.
     */
    void change(int ordinal, boolean before, boolean now) {
        isCompared = false;
        if (!now) {
            near.forget();
            far.forget();
        } else if (!before) {
            near.drop(ordinal);
            far.drop(ordinal);
        }
        if (now) {
            bestOccupied.change(ordinal);
        }
    }

    /** The best node for one more allocation, or {@link NodeSearch#NONE}. */
    int best() {
        return best;
    }

    /** The score of the best node, or {@link NodeSearch#NO_OPTION}. */
    int bestScore() {
        return bestScore;
    }

    /** Finds the best node for one more allocation, unless it is known. */
    void compare(NodeFilter admitted, boolean asksFarAlways) {
        int newStamp = terms.spreadStamp(spreadValues);
        if (isCompared && newStamp == spreadStamp) {
            return;
        }
        isCompared = true;
        spreadStamp = newStamp;
        filter = admitted;
        best = NodeSearch.NONE;
        bestScore = NodeSearch.NO_OPTION;
        boolean isNearOver = offer(near, true) == NodeSearch.NONE;
        if (asksFarAlways || isNearOver) {
            offer(far, false);
        }
        if (bestScore <= terms.occupiedScoreMax()) {
            int occupied = bestOccupied.best(this);
            if (occupied != NodeSearch.NONE) {
                offer(occupied, nodes.fullness(occupied, terms.requested()));
            }
        }
    }

    private int offer(CandidateCache candidateCache, boolean isNear) {
        int ordinal = candidateCache.best();
        if (ordinal == CandidateCache.UNKNOWN) {
            Resources requested = terms.requested();
            int optionsMax = Math.max(OPTIONS_MIN, Math.min(OPTIONS_MAX, terms.wantedCount()));
            nodes.index(isNear).search(requested.cpuMhz(), requested.memoryMb(), optionsMax, candidateCache);
            ordinal = candidateCache.best();
        }
        if (ordinal != NodeSearch.NONE) {
            offer(ordinal, candidateCache.bestFullness());
        }
        return ordinal;
    }

    private void offer(int ordinal, int fullness) {
        int score = terms.judge(ordinal, fullness);
        if (score > bestScore || (score == bestScore && score != NodeSearch.NO_OPTION && isBefore(ordinal, best))) {
            best = ordinal;
            bestScore = score;
        }
    }

    /** Ranks nodes that have allocations of the group, by their fullness and the number of these allocations. */
    int rankOf(int ordinal) {
        Resources requested = terms.requested();
        boolean isOut = !terms.hasAllocations(ordinal)
                || terms.isPenalised(ordinal)
                || terms.isFull(ordinal)
                || !nodes.isEligible(ordinal)
                || nodes.check(ordinal, requested) != NodeFit.FITS;
        return isOut ? NodeSearch.NO_OPTION : terms.rank(ordinal, nodes.fullness(ordinal, requested));
    }

    boolean isAdmitted(int ordinal) {
        return filter.admits(ordinal, nodes.nodeClass(ordinal));
    }

    @Override
    public boolean isEmptiestFirst() {
        return terms.isEmptiestFirst();
    }

    @Override
    public int nextClass(int nodeClass) {
        BitSet some = scoreClass.classes();
        int next = filter.nextClass(nodeClass);
        while (some != null && next != NO_CLASS && !some.get(next)) {
            next = some.nextSetBit(next);
            if (next < 0) {
                return NO_CLASS;
            }
            next = filter.nextClass(next);
        }
        return next;
    }

    @Override
    public int evaluate(int ordinal) {
        Resources requested = terms.requested();
        return nodes.check(ordinal, requested) != NodeFit.FITS || terms.isFull(ordinal) || !isAdmitted(ordinal)
                ? NO_OPTION
                : nodes.fullness(ordinal, requested);
    }

    @Override
    public boolean isBefore(int ordinal, int other) {
        return nodes.isBefore(ordinal, other);
    }
}
