package dev.steppe.queue;

import dev.steppe.claim.QueuePosition;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first value, by position, among those whose size fits into some room, without visiting the others.
 *
 * <p>A crit-bit tree over the Z-order of sizes, so it needs no rebalancing and similar sizes share subtrees. Each
 * subtree knows its least size and its first position. A search enters a subtree only if that size fits and that
 * position beats the best value so far.
 *
 * @param <T> the values
 */
final class SizeTree<T> {
    /** In place of the class of a node, in a search for several nodes. */
    static final int ANY_CLASS = -1;

    private static final int LEAF = 2 * Long.SIZE;

    private @Nullable Entry<T> root;
    private long lastSerial;

    /** What a search does with the values that fit. */
    interface Visitor<T> {
        /** Whether a value at {@code position} and of this size may fit, and be better than all that were found. */
        boolean wants(QueuePosition position, Size least);

        /** Returns false if no node of the class can ever take {@code value}; later searches for it skip the value. */
        boolean visit(T value);
    }

    /** A leaf with a value, or a branch. The key of a leaf is its Z-order followed by a serial number. */
    static final class Entry<T> {
        private final long zOrder;
        private final long serial;
        private final int bit; // of the key, from its start, in which the children of a branch differ
        private final @Nullable T value;
        private @Nullable Entry<T> parent;
        private @Nullable Entry<T> low;
        private @Nullable Entry<T> high;
        private Size least;
        private QueuePosition first;
        private @Nullable BitSet refusedClasses;
        private boolean isParked; // of a branch: all its leaves

        private Entry(long zOrder, long serial, int bit, @Nullable T value, Size least, QueuePosition first) {
            this.zOrder = zOrder;
            this.serial = serial;
            this.bit = bit;
            this.value = value;
            this.least = least;
            this.first = first;
        }

        Size least() {
            return least;
        }

        QueuePosition first() {
            return first;
        }

        private boolean isSet(int keyBit) {
            return (keyBit < Long.SIZE ? zOrder << keyBit : serial << (keyBit - Long.SIZE)) < 0;
        }

        private int firstDifference(Entry<T> other) {
            return zOrder == other.zOrder
                    ? Long.SIZE + Long.numberOfLeadingZeros(serial ^ other.serial)
                    : Long.numberOfLeadingZeros(zOrder ^ other.zOrder);
        }

        private Entry<T> child(boolean isHigh) {
            return Objects.requireNonNull(isHigh ? high : low);
        }

        private void adopt(Entry<T> child) {
            child.parent = this;
            if (child.isSet(bit)) {
                high = child;
            } else {
                low = child;
            }
        }

        private boolean refuses(int nodeClass) {
            return refusedClasses != null && nodeClass != ANY_CLASS && refusedClasses.get(nodeClass);
        }
    }

    /** The entry that summarises all values; null if there are none. */
    @Nullable
    Entry<T> root() {
        return root;
    }

    /** Adds a value, and returns the entry by which it is moved and removed. */
    Entry<T> add(T value, Size amounts, QueuePosition position) {
        Entry<T> leaf = new Entry<>(amounts.zOrder(), ++lastSerial, LEAF, value, amounts, position);
        Entry<T> sibling = root;
        if (sibling == null) {
            root = leaf;
            return leaf;
        }
        // A branch has the key of a leaf that was below it, and so the prefix of all that are.
        while (leaf.firstDifference(sibling) >= sibling.bit) {
            sibling.refusedClasses = null;
            sibling = sibling.child(leaf.isSet(sibling.bit));
        }
        Entry<T> branch = new Entry<>(leaf.zOrder, leaf.serial, leaf.firstDifference(sibling), null, amounts, position);
        link(sibling.parent, branch);
        branch.adopt(sibling);
        branch.adopt(leaf);
        summarise(branch);
        return leaf;
    }

    void move(Entry<T> leaf, QueuePosition position) {
        leaf.first = position;
        summarise(leaf.parent);
    }

    /** Searches skip a parked value. It still counts in the summaries, so that a change costs few steps. */
    void setParked(Entry<T> leaf, boolean isParked) {
        leaf.isParked = isParked;
        Entry<T> branch = leaf.parent;
        while (branch != null && branch.isParked != (branch.child(false).isParked && branch.child(true).isParked)) {
            branch.isParked = isParked;
            branch = branch.parent;
        }
    }

    void remove(Entry<T> leaf) {
        Entry<T> branch = leaf.parent;
        if (branch == null) {
            root = null;
        } else {
            link(branch.parent, branch.child(!leaf.isSet(branch.bit)));
            summarise(branch.parent);
        }
    }

    /** Visits the values that the visitor wants, promising ones first. */
    void search(int nodeClass, Visitor<T> visitor) {
        if (root != null) {
            search(root, nodeClass, visitor);
        }
    }

    private static <T> void search(Entry<T> entry, int nodeClass, Visitor<T> visitor) {
        if (entry.isParked || entry.refuses(nodeClass) || !visitor.wants(entry.first, entry.least)) {
            return;
        }
        boolean isRefused;
        if (entry.value != null) {
            isRefused = !visitor.visit(entry.value);
        } else {
            boolean isHighFirst = entry.child(true).first.isBefore(entry.child(false).first);
            search(entry.child(isHighFirst), nodeClass, visitor);
            search(entry.child(!isHighFirst), nodeClass, visitor);
            isRefused =
                    entry.child(false).refuses(nodeClass) && entry.child(true).refuses(nodeClass);
        }
        if (isRefused && nodeClass != ANY_CLASS) {
            entry.refusedClasses = entry.refusedClasses == null ? new BitSet() : entry.refusedClasses;
            entry.refusedClasses.set(nodeClass);
        }
    }

    private void link(@Nullable Entry<T> parent, Entry<T> child) {
        if (parent == null) {
            root = child;
            child.parent = null;
        } else {
            parent.adopt(child);
        }
    }

    private static <T> void summarise(@Nullable Entry<T> from) {
        for (Entry<T> branch = from; branch != null; branch = branch.parent) {
            Entry<T> low = branch.child(false);
            Entry<T> high = branch.child(true);
            branch.isParked = low.isParked && high.isParked;
            branch.least = low.least.min(high.least);
            branch.first = high.first.isBefore(low.first) ? high.first : low.first;
        }
    }
}
