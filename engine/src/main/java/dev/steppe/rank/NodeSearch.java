package dev.steppe.rank;

import dev.steppe.base.Invariant;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.rank.score.FitScore;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntFunction;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Finds the best node for one allocation after another. Owned by one planner.
 *
 * <p>Searches a {@link NodeColumnCache}, which has the placements and stops of the current plan, so that a scan needs
 * no second look-up.
 *
 * <p>There are two ways to search. {@link #select} scans every node: ready, feasible, exact integer fit, best score,
 * lowest ordinal among equals; first the planner's shard, then the whole fleet if nothing in the shard fits. An
 * {@link #index} visits only few nodes. Neither allocates after warm-up. See {@code engine/docs/reference/scoring.md},
 * Search.
 */
final class NodeSearch {
    /** No node fits. */
    static final int NONE = -1;

    /** Below every score: the node is not available. */
    static final int NO_OPTION = Integer.MIN_VALUE;

    /** Smaller fleets are scanned without an index; see {@link PlacementSearch}. */
    private static final int INDEXED_FROM = 256;

    private static final int SPARE_HEAPS_MAX = 64;

    private final Shard shard;
    private final ArrayDeque<OccupiedNodes> spareHeaps = new ArrayDeque<>();
    private final int indexedFrom;
    private final BitSet aside = new BitSet();
    private NodeIndex near = new NodeIndex(aside);
    private NodeIndex far = new NodeIndex(aside);
    private boolean[] isMoved = {}; // nodes whose position in the index may be outdated
    private final IntArrayList moved = new IntArrayList(); // the same nodes, each once, except movedFar
    // Moved nodes outside the shard wait for a search there, or each planner would index the work of all others.
    private final IntArrayList movedFar = new IntArrayList();
    private final IntArrayList changed = new IntArrayList();
    private final NodeColumnCache columns = new NodeColumnCache();
    private final NodeVectorsCache vectors = new NodeVectorsCache(this);
    private final ShortageCensusCache censuses = new ShortageCensusCache();
    private final FreeDeviceCache freeDevices = new FreeDeviceCache();
    private IntFunction<PoolPart> parts = _ -> new PoolPart(Job.DEFAULT_POOL, false);
    private @Nullable PoolPart[] partOfClass = {};
    private int nodeCount;
    private int nearFrom;
    private int nearTo;
    private int bestScore;
    private long scannedCount; // includes the visits of indexes that were discarded

    /** Scores nodes by more than their fullness. Answers must not change during a search. */
    interface Judge {
        /** Scores nodes by fullness alone. */
        Judge FULLNESS = new Judge() {
            @Override
            public int judge(int ordinal, int fullness) {
                return fullness;
            }

            @Override
            public int settle(int ordinal, int score) {
                return score;
            }
        };

        /**
         * The score of a node or an upper bound of it, in millionths; {@link #NO_OPTION} if the node is not available.
         *
         * @param fullness the {@link FitScore} of the node once the request is placed
         */
        int judge(int ordinal, int fullness);

        /**
         * The exact score of a node that would be the best by {@code score}; {@link #NO_OPTION} if it is not available.
         */
        int settle(int ordinal, int score);
    }

    /** A search without a view. */
    NodeSearch(Shard shard) {
        this(shard, INDEXED_FROM);
    }

    /** A search that uses an index from {@code indexedFrom} nodes on. */
    NodeSearch(Shard shard, int indexedFrom) {
        this.shard = shard;
        this.indexedFrom = indexedFrom;
    }

    /** Sets the function that gives the {@link PoolPart} of a node, by its ordinal in the columns that are shown. */
    void readPoolPartsBy(IntFunction<PoolPart> newParts) {
        parts = newParts;
    }

    /** Discards all placements and stops, and searches these columns from now on. */
    void show(NodeColumns nodes) {
        if (nodes.nodeCount() < nodeCount) {
            forget(); // Nodes were removed, which is rare: ordinals may now belong to other nodes.
        }
        int countBefore = nodeCount;
        boolean wasIndexed = isIndexed();
        nodeCount = nodes.nodeCount();
        nearFrom = shard.from(nodeCount);
        nearTo = shard.to(nodeCount);
        changed.clear();
        columns.show(nodes, changed);
        vectors.discardPlan();
        censuses.discardPlan();
        if (isMoved.length < columns.capacityCount()) {
            isMoved = Arrays.copyOf(isMoved, columns.capacityCount());
            near.grow(columns.capacityCount());
            far.grow(shard.shardCount() > 1 ? columns.capacityCount() : 0);
        }
        for (int i = 0; i < changed.size(); i++) {
            arrange(changed.getInt(i));
        }
        if (nodeCount != countBefore && (!wasIndexed || shard.shardCount() > 1)) {
            moved.addAll(movedFar); // Some may belong to the shard now.
            movedFar.clear();
            for (int i = 0; i < nodeCount; i++) {
                arrange(i, moved);
            }
        }
    }

    private void forget() {
        scannedCount = visitedCount();
        near = new NodeIndex(aside);
        far = new NodeIndex(aside);
        vectors.clear();
        censuses.clear();
        partOfClass = new PoolPart[0];
        aside.clear();
        isMoved = new boolean[0];
        moved.clear();
        movedFar.clear();
        columns.clear();
        nodeCount = 0;
    }

    /** Marks the position of the node in the index as outdated; it is corrected on the next search. */
    private void arrange(int ordinal) {
        arrange(ordinal, ordinal >= nearFrom && ordinal < nearTo ? moved : movedFar);
    }

    private void arrange(int ordinal, IntArrayList outdated) {
        if (isIndexed() && !isMoved[ordinal]) {
            isMoved[ordinal] = true;
            outdated.addInt(ordinal);
        }
    }

    private void putInPlace(IntArrayList outdated) {
        for (int i = 0; i < outdated.size(); i++) {
            int ordinal = outdated.getInt(i);
            isMoved[ordinal] = false;
            if (!aside.get(ordinal)) {
                putInPlace(ordinal);
            }
        }
        outdated.clear();
    }

    private void putInPlace(int ordinal) {
        boolean isNear = ordinal >= nearFrom && ordinal < nearTo;
        boolean isOption = columns.isEligible(ordinal);
        if (!isNear || !isOption) {
            near.remove(ordinal);
        }
        if ((isNear || !isOption) && shard.shardCount() > 1) {
            far.remove(ordinal);
        }
        if (isOption) {
            putInto(isNear ? near : far, ordinal);
        }
    }

    private void putInto(NodeIndex index, int ordinal) {
        index.put(
                ordinal,
                poolPartOf(ordinal),
                columns.nodeClass(ordinal),
                columns.capacityCpuMhz(ordinal),
                columns.capacityMemoryMb(ordinal),
                columns.freeCpuMhz(ordinal),
                columns.freeMemoryMb(ordinal));
    }

    /**
     * The pool part of the node. It is cached by computed class, whose nodes are all in one pool and have the same
     * devices.
     */
    PoolPart poolPartOf(int ordinal) {
        int nodeClass = columns.nodeClass(ordinal);
        if (nodeClass >= partOfClass.length) {
            partOfClass = Arrays.copyOf(partOfClass, 2 * nodeClass + 1);
        }
        PoolPart part = partOfClass[nodeClass];
        if (part == null) {
            part = parts.apply(ordinal);
            partOfClass[nodeClass] = part;
        }
        return part;
    }

    /** The indexes for groups that need more than CPU and memory. */
    NodeVectorsCache vectors() {
        return vectors;
    }

    /** The counts of what nodes lack. */
    ShortageCensusCache censuses() {
        return censuses;
    }

    FreeDeviceCache freeDevices() {
        return freeDevices;
    }

    /** Whether there is an index. */
    boolean isIndexed() {
        return nodeCount >= indexedFrom;
    }

    /** Whether this many nodes are compared faster one by one than through the index. */
    boolean isFew(int count) {
        return count <= fewMax();
    }

    /** The most nodes that are {@linkplain #isFew few}. */
    int fewMax() {
        return indexedFrom / 2;
    }

    /** Adds to {@link #visitedCount}. */
    void countVisits(int count) {
        scannedCount += count;
    }

    /**
     * Hides the node from searches of the index until {@link #takeBackIn}, so that the caller can compare it
     * separately.
     */
    void setAside(int ordinal) {
        aside.set(ordinal);
    }

    /** Reverts {@link #setAside}. */
    void takeBackIn(int ordinal) {
        aside.clear(ordinal);
        arrange(ordinal);
    }

    /** Reverts {@link #setAside} for {@code ordinals}, which must include all nodes that are set aside. */
    void takeAllBackIn(IntArrayList ordinals) {
        aside.clear();
        for (int i = 0; i < ordinals.size(); i++) {
            arrange(ordinals.getInt(i));
        }
    }

    /** Whether the first of two equally good nodes is preferred: nodes of the planner's own shard come first. */
    boolean isBefore(int ordinal, int other) {
        return other == NONE || placeOf(ordinal) < placeOf(other);
    }

    private int placeOf(int ordinal) {
        int place = ordinal - nearFrom;
        return place < 0 ? place + nodeCount : place;
    }

    /** An empty cache for searches of {@link #index}. */
    CandidateCache borrowCache(boolean isNear, CandidateEvaluator candidates) {
        return (isNear ? near : far).borrowCache(candidates);
    }

    /** Reverts {@link #borrowCache}. */
    void giveBack(boolean isNear, CandidateCache candidateCache) {
        (isNear ? near : far).giveBack(candidateCache);
    }

    /** An empty heap. */
    OccupiedNodes borrowHeap() {
        OccupiedNodes spare = spareHeaps.pollLast();
        return spare == null ? new OccupiedNodes(this) : spare;
    }

    /** Reverts {@link #borrowHeap}. */
    void giveBack(OccupiedNodes heap) {
        heap.clear();
        if (spareHeaps.size() < SPARE_HEAPS_MAX) {
            spareHeaps.addLast(heap);
        }
    }

    /** The up-to-date index of the planner's own shard, or of the rest of the fleet. */
    NodeIndex index(boolean isNear) {
        putInPlace(moved);
        if (!isNear) {
            putInPlace(movedFar);
        }
        return isNear ? near : far;
    }

    /**
     * The ordinal of the best node that fits {@code requested}, or {@link #NONE}; {@link #score()} has its score. Costs
     * one pass over the shard, and one over the fleet if nothing in the shard fits.
     */
    int select(Resources requested, NodeFilter filter) {
        int best = selectNear(requested, filter, Judge.FULLNESS);
        return best == NONE ? selectFar(requested, filter, Judge.FULLNESS) : best;
    }

    /** The best node of the shard by {@code judge}, or {@link #NONE}. */
    int selectNear(Resources requested, NodeFilter filter, Judge judge) {
        bestScore = NO_OPTION;
        return scan(nearFrom, nearTo, requested, filter, judge);
    }

    /** After {@link #selectNear}: the best node outside the shard if it is better, or {@link #NONE}. */
    int selectFar(Resources requested, NodeFilter filter, Judge judge) {
        int before = scan(0, nearFrom, requested, filter, judge);
        int after = scan(nearTo, nodeCount, requested, filter, judge);
        return after == NONE ? before : after;
    }

    /** The score of the node that {@link #select} found last, in millionths. */
    int score() {
        return bestScore;
    }

    /** Subtracts {@code amount}, which the plan places on the node, from its free capacity. It must fit. */
    void take(int ordinal, Resources amount) {
        if (check(ordinal, amount) != NodeFit.FITS) {
            throw Invariant.broken("an allocation was placed on a node without enough free capacity: node", ordinal);
        }
        change(ordinal, -1, amount);
    }

    /** Adds {@code amount} to the free capacity of the node: the plan stops an allocation or withdraws a placement. */
    void giveBack(int ordinal, Resources amount) {
        change(ordinal, 1, amount);
    }

    /** Reverts {@link #giveBack}: the plan does not stop the allocation after all. */
    void takeBack(int ordinal, Resources amount) {
        change(ordinal, -1, amount);
    }

    /** The nodes on which the plan has placed or stopped anything, even if it has reverted that. A new set. */
    BitSet changedNodes() {
        return columns.writtenNodes();
    }

    /** How many nodes all searches have looked at, in the index or one by one. */
    long visitedCount() {
        return scannedCount + near.visitedCount() + far.visitedCount();
    }

    /** How often a node was read to follow a new view. */
    long copiedCount() {
        return columns.copiedCount();
    }

    /** The number of nodes. */
    int nodeCount() {
        return nodeCount;
    }

    /** Whether the node accepts new allocations. */
    boolean isEligible(int ordinal) {
        return columns.isEligible(ordinal);
    }

    /** The number of the node's class. */
    int nodeClass(int ordinal) {
        return columns.nodeClass(ordinal);
    }

    /** The CPU that the node has for allocations, MHz. */
    int capacityCpuMhz(int ordinal) {
        return columns.capacityCpuMhz(ordinal);
    }

    /** The memory that the node has for allocations, MiB. */
    int capacityMemoryMb(int ordinal) {
        return columns.capacityMemoryMb(ordinal);
    }

    /** Free CPU under the current plan, MHz. */
    int freeCpuMhz(int ordinal) {
        return columns.freeCpuMhz(ordinal);
    }

    /** Free memory under the current plan, MiB. */
    int freeMemoryMb(int ordinal) {
        return columns.freeMemoryMb(ordinal);
    }

    /** Free disk under the current plan, MiB. */
    int freeDiskMb(int ordinal) {
        return columns.freeDiskMb(ordinal);
    }

    /** The node if it is feasible and fits, ready or not; else {@link #NONE}. */
    int selectOne(int ordinal, Resources requested, NodeFilter filter, Judge judge) {
        bestScore = NO_OPTION;
        if (check(ordinal, requested) == NodeFit.FITS && filter.admits(ordinal, nodeClass(ordinal))) {
            int score = judge.judge(ordinal, fullness(ordinal, requested));
            bestScore = score == NO_OPTION ? score : judge.settle(ordinal, score);
        }
        return bestScore == NO_OPTION ? NONE : ordinal;
    }

    /** The best ready node among {@code ordinals}, or {@link #NONE}. */
    int selectAmong(int[] ordinals, Resources requested, NodeFilter filter, Judge judge) {
        int best = NONE;
        int highest = NO_OPTION;
        scannedCount += ordinals.length;
        for (int ordinal : ordinals) {
            boolean isOption = isEligible(ordinal) && selectOne(ordinal, requested, filter, judge) != NONE;
            if (isOption && (bestScore > highest || (bestScore == highest && isBefore(ordinal, best)))) {
                best = ordinal;
                highest = bestScore;
            }
        }
        bestScore = highest;
        return best;
    }

    /** Whether {@code amount} fits on the node now, as a result of {@link NodeFit}. */
    int check(int ordinal, Resources amount) {
        return NodeFit.check(freeCpuMhz(ordinal), freeMemoryMb(ordinal), freeDiskMb(ordinal), amount);
    }

    /** The number of nodes that the columns can hold; at least {@link #nodeCount}. */
    int capacityCount() {
        return columns.capacityCount();
    }

    /** First ordinal of the planner's own shard. */
    int nearFrom() {
        return nearFrom;
    }

    /** First ordinal after the planner's own shard. */
    int nearTo() {
        return nearTo;
    }

    /** The {@link FitScore} of a node once {@code requested} is placed there, whether or not it fits. */
    int fullness(int ordinal, Resources requested) {
        return FitScore.of(
                columns.freeCpuMhz(ordinal) - requested.cpuMhz(),
                columns.capacityCpuMhz(ordinal),
                columns.freeMemoryMb(ordinal) - requested.memoryMb(),
                columns.capacityMemoryMb(ordinal));
    }

    /** The best node of [{@code from}, {@code to}) that is better than {@link #bestScore}, which it raises. */
    private int scan(int from, int to, Resources requested, NodeFilter filter, Judge judge) {
        NodeColumnCache nodes = columns;
        int cpuMhz = requested.cpuMhz();
        int memoryMb = requested.memoryMb();
        int diskMb = requested.diskMb();
        int best = NONE;
        scannedCount += to - from;
        for (int i = from; i < to; i++) {
            int leftCpuMhz = nodes.freeCpuMhz(i) - cpuMhz;
            int leftMemoryMb = nodes.freeMemoryMb(i) - memoryMb;
            boolean fits = NodeFit.check(
                            nodes.freeCpuMhz(i), nodes.freeMemoryMb(i), nodes.freeDiskMb(i), cpuMhz, memoryMb, diskMb)
                    == NodeFit.FITS;
            if (!fits || !nodes.isEligible(i) || !filter.mayAdmit(i, nodes.nodeClass(i))) {
                continue;
            }
            int fullness = FitScore.of(leftCpuMhz, nodes.capacityCpuMhz(i), leftMemoryMb, nodes.capacityMemoryMb(i));
            int score = judge.judge(i, fullness);
            if (score > bestScore && filter.admits(i, nodes.nodeClass(i))) {
                score = judge.settle(i, score);
                best = score > bestScore ? i : best;
                bestScore = Math.max(bestScore, score);
            }
        }
        return best;
    }

    private void change(int ordinal, int sign, Resources amount) {
        if (ordinal < 0 || ordinal >= nodeCount) {
            throw Invariant.broken("no such node: ordinal, nodes", ordinal, nodeCount);
        }
        columns.add(ordinal, sign, amount);
        vectors.touch(ordinal);
        censuses.touch(ordinal);
        arrange(ordinal);
    }
}
