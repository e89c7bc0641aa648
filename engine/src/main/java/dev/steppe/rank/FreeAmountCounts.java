package dev.steppe.rank;

import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import org.jspecify.annotations.Nullable;

/**
 * The free CPU, memory and disk of many nodes, for counting what they lack for any request without visiting them. Owned
 * by one {@link ShortageCensus}.
 *
 * <p><b>Method.</b> A binary trie without chains of single children. Its key is the bits of CPU and memory in turns,
 * and then those of the disk, so a subtree is a rectangle of CPU and memory. Each subtree knows its number of nodes,
 * and their least and greatest amounts. If {@link NodeFit} gives the same result for both, it holds for all nodes
 * between. So a count descends only along the borders of the request: it visits about the square root of the number of
 * distinct amounts. The disk comes last since it matters only where CPU and memory fit, and a request is counted when
 * it fits nearly nowhere.
 *
 * <p><b>Example.</b> A subtree has 100 to 400 MHz and 0 to 900 MiB free. For 500 MHz, all its nodes lack CPU. For 50
 * MHz and 1,000 MiB, all lack memory. For 200 MHz, its two halves are counted separately.
 */
final class FreeAmountCounts {
    /** The length of a key in bits. */
    private static final int LEAF = Long.SIZE + Integer.SIZE;

    private @Nullable Subtree root;

    private static final class Subtree {
        /** The number of leading bits that all its keys share with these two parts of a key. */
        private final int sharedCount;

        private final long plane;
        private final int diskMb;
        private Subtree low = this;
        private Subtree high = this;
        private int nodeCount;
        private int cpuMinMhz;
        private int cpuMaxMhz;
        private int memoryMinMb;
        private int memoryMaxMb;
        private int diskMinMb;
        private int diskMaxMb;

        Subtree(int sharedCount, long plane, int diskMb) {
            this.sharedCount = sharedCount;
            this.plane = plane;
            this.diskMb = diskMb;
        }

        Subtree withChildren(Subtree newLow, Subtree newHigh) {
            low = newLow;
            high = newHigh;
            nodeCount = low.nodeCount + high.nodeCount;
            cpuMinMhz = Math.min(low.cpuMinMhz, high.cpuMinMhz);
            cpuMaxMhz = Math.max(low.cpuMaxMhz, high.cpuMaxMhz);
            memoryMinMb = Math.min(low.memoryMinMb, high.memoryMinMb);
            memoryMaxMb = Math.max(low.memoryMaxMb, high.memoryMaxMb);
            diskMinMb = Math.min(low.diskMinMb, high.diskMinMb);
            diskMaxMb = Math.max(low.diskMaxMb, high.diskMaxMb);
            return this;
        }

        int bitsSharedWith(Subtree other) {
            return plane != other.plane
                    ? Long.numberOfLeadingZeros(plane ^ other.plane)
                    : Long.SIZE + Integer.numberOfLeadingZeros(diskMb ^ other.diskMb);
        }

        boolean hasBit(int position) {
            return position < Long.SIZE ? (plane << position) < 0 : (diskMb << (position - Long.SIZE)) < 0;
        }
    }

    /** Adds a node with these free amounts ({@code sign} 1), or removes one that was added (-1). */
    void add(int cpuMhz, int memoryMb, int diskMb, int sign) {
        Subtree leaf = new Subtree(LEAF, (spread(cpuMhz) << 1) | spread(memoryMb), diskMb);
        leaf.nodeCount = sign;
        leaf.cpuMinMhz = cpuMhz;
        leaf.cpuMaxMhz = cpuMhz;
        leaf.memoryMinMb = memoryMb;
        leaf.memoryMaxMb = memoryMb;
        leaf.diskMinMb = diskMb;
        leaf.diskMaxMb = diskMb;
        root = root == null ? leaf : merge(root, leaf);
    }

    /** Moves bit n to bit 2n. */
    private static long spread(int value) {
        long bits = Integer.toUnsignedLong(value);
        bits = (bits | (bits << 16)) & 0x0000FFFF0000FFFFL;
        bits = (bits | (bits << 8)) & 0x00FF00FF00FF00FFL;
        bits = (bits | (bits << 4)) & 0x0F0F0F0F0F0F0F0FL;
        bits = (bits | (bits << 2)) & 0x3333333333333333L;
        return (bits | (bits << 1)) & 0x5555555555555555L;
    }

    /** Returns what takes the place of {@code tree}; null if it has lost its last node. */
    private static @Nullable Subtree merge(Subtree tree, Subtree leaf) {
        int sharedCount = tree.bitsSharedWith(leaf);
        if (sharedCount < tree.sharedCount) {
            Subtree fork = new Subtree(sharedCount, leaf.plane, leaf.diskMb);
            return leaf.hasBit(sharedCount) ? fork.withChildren(tree, leaf) : fork.withChildren(leaf, tree);
        }
        if (tree.sharedCount == LEAF) {
            tree.nodeCount += leaf.nodeCount;
            return tree.nodeCount == 0 ? null : tree;
        }
        if (leaf.hasBit(tree.sharedCount)) {
            Subtree high = merge(tree.high, leaf);
            return high == null ? tree.low : tree.withChildren(tree.low, high);
        }
        Subtree low = merge(tree.low, leaf);
        return low == null ? tree.high : tree.withChildren(low, tree.high);
    }

    /** Adds the nodes to {@code byFit}, by their result of {@link NodeFit}. Returns the number of visited subtrees. */
    int count(Resources requested, int[] byFit) {
        return root == null ? 0 : count(root, requested, byFit);
    }

    private static int count(Subtree tree, Resources requested, int[] byFit) {
        int fit = NodeFit.check(tree.cpuMinMhz, tree.memoryMinMb, tree.diskMinMb, requested);
        if (fit == NodeFit.check(tree.cpuMaxMhz, tree.memoryMaxMb, tree.diskMaxMb, requested)) {
            byFit[fit] += tree.nodeCount;
            return 1;
        }
        return 1 + count(tree.low, requested, byFit) + count(tree.high, requested, byFit);
    }
}
