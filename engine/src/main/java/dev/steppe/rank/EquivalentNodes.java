package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import dev.steppe.rank.ScoreClasses.ScoreClass;
import dev.steppe.rank.score.FitScore;
import org.jspecify.annotations.Nullable;

/**
 * Nodes that differ only in fullness and in their allocations of the group. Nodes that have such allocations are
 * compared one by one; the others are found through the index, unless they are few. Few nodes are scanned, and only
 * when a bound of their scores can win. Owned by one {@link EquivalenceSearch}.
 */
final class EquivalentNodes implements CandidateEvaluator {
    // Candidates collected from one cell at least: the more, the more allocations share one search.
    private static final int OPTIONS_MIN = 4;
    private static final int OPTIONS_MAX = 16;

    private static final NodeFilter NOBODY = (ordinal, nodeClass) -> false;

    private final GroupTerms terms;
    private final NodeSearch nodes;
    private final @Nullable ScoreClass scoreClass; // null = all nodes
    private final OccupiedNodes bestOccupied;
    private final CandidateCache near; // in the planner's own shard
    private final CandidateCache far;
    private NodeFilter filter = NOBODY;

    // Whether the best node of these three sources is up to date.
    private boolean isCompared;
    private int stamp;
    private int arrivalCount;
    private int best;
    private int bestScore;

    // The state of a deferred scan, for a class with few nodes.
    private boolean isPutOff;
    // The highest GroupTerms.rank of the nodes that may be available, which no change of a spread affects.
    private int unusedRankMax = FitScore.MAX;
    private int occupiedRankMax = FitScore.MAX;
    private int beatenRank; // a rank with which a node without allocations has lost in this scan
    private boolean isBounded;
    private int boundStamp;
    private int scoreAtMost;

    EquivalentNodes(GroupTerms terms, NodeSearch nodes, @Nullable ScoreClass scoreClass) {
        this.terms = terms;
        this.nodes = nodes;
        this.scoreClass = scoreClass;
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

    private boolean has(int ordinal) {
        return scoreClass == null || scoreClass.has(ordinal);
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
        forgetBound();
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

    private void forgetBound() {
        unusedRankMax = FitScore.MAX;
        occupiedRankMax = FitScore.MAX;
        isBounded = false;
    }

    /**
     * Returns whether {@link #compare} would scan the nodes; must precede it for each allocation. A scan is needed only
     * if the nodes {@link #mayReach} the best score of the other classes.
     */
    boolean deferScan() {
        if (scoreClass == null) {
            return false;
        }
        if (scoreClass.arrivalCount() != arrivalCount) {
            arrivalCount = scoreClass.arrivalCount();
            forget();
            forgetBound();
        }
        int newStamp = scoreClass.stamp();
        isPutOff = nodes.isFew(scoreClass.nodeCount()) && !(isCompared && newStamp == stamp);
        if (isPutOff && !(isBounded && newStamp == boundStamp)) {
            int sample = scoreClass.anyNode();
            scoreAtMost = sample == NodeSearch.NONE
                    ? NodeSearch.NO_OPTION
                    : Math.max(
                            terms.scoreBeside(sample, unusedRankMax, false),
                            terms.scoreBeside(sample, occupiedRankMax, true));
            isBounded = true;
            boundStamp = newStamp;
        }
        return isPutOff;
    }

    /** An upper bound of the nodes' scores while the scan is {@linkplain #deferScan deferred}. */
    int scoreAtMost() {
        return scoreAtMost;
    }

    /** Whether the scan is still put off, and may find a node with this score. */
    boolean mayReach(int score) {
        return isPutOff && scoreAtMost >= score && scoreAtMost != NodeSearch.NO_OPTION;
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
        int newStamp = scoreClass == null ? 0 : scoreClass.stamp();
        if (isCompared && newStamp == stamp) {
            return;
        }
        isPutOff = false;
        isCompared = true;
        stamp = newStamp;
        filter = admitted;
        best = NodeSearch.NONE;
        bestScore = NodeSearch.NO_OPTION;
        if (scoreClass != null && nodes.isFew(scoreClass.nodeCount())) {
            nodes.countVisits(scoreClass.nodeCount());
            unusedRankMax = NodeSearch.NO_OPTION;
            occupiedRankMax = NodeSearch.NO_OPTION;
            beatenRank = NodeSearch.NO_OPTION;
            isBounded = false;
            scoreClass.offerAll(this);
        } else {
            compareThroughIndex(asksFarAlways);
        }
    }

    /** Considers one of its nodes as the best one. The filter costs the most, so it is asked last. */
    void offerIfAvailable(int ordinal) {
        Resources requested = terms.requested();
        if (!nodes.isEligible(ordinal) || nodes.check(ordinal, requested) != NodeFit.FITS || terms.isFull(ordinal)) {
            return;
        }
        int fullness = nodes.fullness(ordinal, requested);
        int rank = terms.rank(ordinal, fullness);
        boolean isUnused = !terms.hasAllocations(ordinal);
        if (!terms.isPenalised(ordinal) && !(isUnused && rank <= beatenRank)) {
            int score = terms.judge(ordinal, fullness);
            if (!wins(ordinal, score)) {
                beatenRank = isUnused && score < bestScore ? rank : beatenRank;
            } else if (isAdmitted(ordinal)) {
                best = ordinal;
                bestScore = score;
            } else if (filter.nextClass(nodes.nodeClass(ordinal)) != nodes.nodeClass(ordinal)) {
                return; // Other refusals may end without a change of the node.
            }
        }
        if (isUnused) {
            unusedRankMax = Math.max(unusedRankMax, rank);
        } else {
            occupiedRankMax = Math.max(occupiedRankMax, rank);
        }
    }

    private void compareThroughIndex(boolean asksFarAlways) {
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
        int ordinal = bestOf(candidateCache, isNear);
        while (ordinal != NodeSearch.NONE && !has(ordinal)) {
            candidateCache.drop(ordinal); // It has moved to another class since it was found.
            ordinal = bestOf(candidateCache, isNear);
        }
        if (ordinal != NodeSearch.NONE) {
            offer(ordinal, candidateCache.bestFullness());
        }
        return ordinal;
    }

    private int bestOf(CandidateCache candidateCache, boolean isNear) {
        int ordinal = candidateCache.best();
        if (ordinal != CandidateCache.UNKNOWN) {
            return ordinal;
        }
        Resources requested = terms.requested();
        int optionsMax = Math.max(OPTIONS_MIN, Math.min(OPTIONS_MAX, terms.wantedCount()));
        nodes.index(isNear).search(terms.pool(), requested.cpuMhz(), requested.memoryMb(), optionsMax, candidateCache);
        return candidateCache.best();
    }

    private void offer(int ordinal, int fullness) {
        int score = terms.judge(ordinal, fullness);
        if (wins(ordinal, score)) {
            best = ordinal;
            bestScore = score;
        }
    }

    private boolean wins(int ordinal, int score) {
        return score > bestScore || (score == bestScore && score != NodeSearch.NO_OPTION && isBefore(ordinal, best));
    }

    /** Ranks nodes that have allocations of the group, by their fullness and the number of these allocations. */
    int rankOf(int ordinal) {
        Resources requested = terms.requested();
        boolean isOut = !terms.hasAllocations(ordinal)
                || !has(ordinal)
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
        return filter.nextClass(scoreClass == null ? nodeClass : scoreClass.nextClass(nodeClass));
    }

    @Override
    public boolean refusesGpuNodes() {
        return filter.refusesGpuNodes();
    }

    @Override
    public int evaluate(int ordinal) {
        Resources requested = terms.requested();
        return nodes.check(ordinal, requested) != NodeFit.FITS
                        || terms.isFull(ordinal)
                        || !has(ordinal)
                        || !isAdmitted(ordinal)
                ? NO_OPTION
                : nodes.fullness(ordinal, requested);
    }

    @Override
    public boolean isBefore(int ordinal, int other) {
        return nodes.isBefore(ordinal, other);
    }
}
