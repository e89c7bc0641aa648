package dev.steppe.rank;

import java.util.Arrays;
import org.agrona.collections.IntArrayList;

/**
 * A vector of numbers for each of some nodes, in a binary tree of bounding boxes: each <em>box</em> knows the lowest
 * and the highest value of every field among the vectors below it, so a search can rule out a whole subtree. A leaf is
 * the box of one vector. One owner; allocates nothing after warm-up.
 *
 * <p>The tree is a radix tree with compressed paths over the interleaved bits of the fields. It needs no balancing, and
 * its shape depends only on its vectors. The bits of a value are those of its {@code double}, exponent first. So values
 * are told apart by their ratio, whatever their unit: 100 and 110 are separated as late as 10,000 and 11,000, and 100
 * and 300 earlier. A field with a <em>delay</em> of 2 has to differ four times as much as one without to divide a box
 * first.
 *
 * <p>A change costs the number of fields times the depth, which is near the logarithm of the number of vectors.
 */
final class VectorTree {
    /** No box: the root of an empty tree. */
    static final int NONE = -1;

    /**
     * A field with this much more delay than another field divides only boxes whose vectors are equal in that other
     * field.
     */
    static final int AFTER = Long.SIZE;

    // A box is the offset of these numbers. Its lowest values follow, and then, except in a leaf, its highest.
    private static final int PARENT = 0;
    private static final int CHILDREN = 1; // two
    private static final int SPLIT = 3; // the first bit in which the children differ: delayed place, field, place
    private static final int VALUES = 4;

    private static final int BYTE = 0xff;

    private final int[] delays;
    private final int width;
    private final IntArrayList spareLeaves = new IntArrayList();
    private final IntArrayList spareBranches = new IntArrayList();
    private long[] boxes = {};
    private int usedCount;
    private int[] leaves = {}; // by node
    private int root = NONE;

    /** An empty tree for vectors of at most 256 fields, which have these delays; none is negative. */
    VectorTree(int[] delays) {
        this.delays = delays;
        width = delays.length;
    }

    int root() {
        return root;
    }

    boolean isLeaf(int box) {
        return boxes[box + CHILDREN] == NONE;
    }

    /** A half of a box that is no leaf; {@code side} is 0 or 1. */
    int child(int box, int side) {
        return (int) boxes[box + CHILDREN + side];
    }

    /** The field by which a box that is no leaf is divided. */
    int splitField(int box) {
        return (int) (boxes[box + SPLIT] >> Byte.SIZE) & BYTE;
    }

    long lowest(int box, int field) {
        return boxes[box + VALUES + field];
    }

    long highest(int box, int field) {
        return boxes[highestAt(box) + field];
    }

    private int highestAt(int box) {
        return box + VALUES + (isLeaf(box) ? 0 : width);
    }

    /** Copies the node's vector; false if it has none. */
    boolean read(int ordinal, long[] into) {
        int leaf = leafOf(ordinal);
        if (leaf != NONE) {
            System.arraycopy(boxes, leaf + VALUES, into, 0, width);
        }
        return leaf != NONE;
    }

    private int leafOf(int ordinal) {
        return ordinal < leaves.length ? leaves[ordinal] : NONE;
    }

    /** Adds or replaces the node's vector, which must differ from those of all other nodes. */
    void put(int ordinal, long[] vector) {
        int known = leafOf(ordinal);
        if (known != NONE && Arrays.equals(boxes, known + VALUES, known + VALUES + width, vector, 0, width)) {
            return;
        }
        remove(ordinal);
        if (ordinal >= leaves.length) {
            int count = leaves.length;
            leaves = Arrays.copyOf(leaves, 2 * ordinal + 1);
            Arrays.fill(leaves, count, leaves.length, NONE);
        }
        int leaf = allocate(spareLeaves, VALUES + width);
        leaves[ordinal] = leaf;
        boxes[leaf + CHILDREN] = NONE;
        System.arraycopy(vector, 0, boxes, leaf + VALUES, width);
        if (root == NONE) {
            link(NONE, 0, leaf);
        } else {
            insert(leaf, vector);
        }
    }

    private void insert(int leaf, long[] vector) {
        int sibling = root;
        while (!isLeaf(sibling)) {
            sibling = child(sibling, sideOf(vector, boxes[sibling + SPLIT]));
        }
        long split = firstDifference(vector, sibling);
        while (sibling != root && boxes[parent(sibling) + SPLIT] > split) {
            sibling = parent(sibling);
        }
        int branch = allocate(spareBranches, VALUES + 2 * width);
        boxes[branch + SPLIT] = split;
        replace(sibling, branch);
        int side = sideOf(vector, split);
        link(branch, side, leaf);
        link(branch, 1 - side, sibling);
        fit(branch);
        fitFrom(parent(branch));
    }

    /** Removes the node's vector, if it has one. */
    void remove(int ordinal) {
        int leaf = leafOf(ordinal);
        if (leaf == NONE) {
            return;
        }
        leaves[ordinal] = NONE;
        spareLeaves.addInt(leaf);
        int branch = parent(leaf);
        if (branch == NONE) {
            root = NONE;
        } else {
            replace(branch, child(branch, child(branch, 0) == leaf ? 1 : 0));
            spareBranches.addInt(branch);
            fitFrom(parent(branch));
        }
    }

    private long firstDifference(long[] vector, int leaf) {
        long first = Long.MAX_VALUE;
        for (int field = 0; field < width; field++) {
            if (vector[field] != lowest(leaf, field)) {
                int place = Long.numberOfLeadingZeros(bitsOf(vector[field]) ^ bitsOf(lowest(leaf, field)));
                first = Math.min(first, (long) (place + delays[field]) << Short.SIZE | field << Byte.SIZE | place);
            }
        }
        return first;
    }

    private static int sideOf(long[] vector, long split) {
        return bitsOf(vector[(int) (split >> Byte.SIZE) & BYTE]) << (split & BYTE) < 0 ? 1 : 0;
    }

    private static long bitsOf(long value) {
        return Double.doubleToRawLongBits((double) value);
    }

    private int parent(int box) {
        return (int) boxes[box + PARENT];
    }

    /** Puts {@code next} in the place of {@code box}. */
    private void replace(int box, int next) {
        int parent = parent(box);
        link(parent, parent != NONE && child(parent, 1) == box ? 1 : 0, next);
    }

    private void link(int parent, int side, int child) {
        boxes[child + PARENT] = parent;
        if (parent == NONE) {
            root = child;
        } else {
            boxes[parent + CHILDREN + side] = child;
        }
    }

    private void fitFrom(int branch) {
        int box = branch;
        while (box != NONE && fit(box)) {
            box = parent(box);
        }
    }

    /** Makes the box the smallest around its children; returns whether it has changed. */
    private boolean fit(int box) {
        long[] all = boxes;
        int firstLow = child(box, 0) + VALUES;
        int secondLow = child(box, 1) + VALUES;
        int firstHigh = highestAt(child(box, 0));
        int secondHigh = highestAt(child(box, 1));
        long difference = 0;
        for (int field = 0, at = box + VALUES; field < width; field++, at++) {
            long low = Math.min(all[firstLow + field], all[secondLow + field]);
            long high = Math.max(all[firstHigh + field], all[secondHigh + field]);
            difference |= (all[at] ^ low) | (all[at + width] ^ high);
            all[at] = low;
            all[at + width] = high;
        }
        return difference != 0;
    }

    private int allocate(IntArrayList spares, int length) {
        if (!spares.isEmpty()) {
            return spares.popInt();
        }
        usedCount += length;
        if (usedCount > boxes.length) {
            boxes = Arrays.copyOf(boxes, usedCount + usedCount / 2);
        }
        return usedCount - length;
    }
}
