package dev.steppe.state.table;

import dev.steppe.model.keyvalue.KeyValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A B+ tree of rows in the order of {@link KeyValue#compare}, or one of its subtrees. Immutable; a write copies the
 * path to its row. Only the root may be empty.
 */
final class KeyValueTree {
    static final KeyValueTree EMPTY = new KeyValueTree(new String[0], new Object[0]);

    private static final int ENTRIES_MAX = 64;
    private static final Comparator<String> BY_CODE_POINT = KeyValue::compare;

    /** The first key of each entry. */
    private final String[] keys;

    /** Rows, or subtrees of equal height. */
    private final Object[] entries;

    private KeyValueTree(String[] keys, Object[] entries) {
        this.keys = keys;
        this.entries = entries;
    }

    /** The row, or null. */
    @Nullable
    KeyValue get(String key) {
        Comparator<String> order = orderFor(key);
        KeyValueTree tree = this;
        while (!tree.isLeaf()) {
            tree = tree.child(tree.floor(key, order));
        }
        int place = Arrays.binarySearch(tree.keys, key, order);
        return place < 0 ? null : (KeyValue) tree.entries[place];
    }

    /**
     * Visits the rows from {@code firstKey} on until {@code visitor} returns false; returns true if the visitor
     * accepted every row.
     */
    boolean visit(String firstKey, Predicate<KeyValue> visitor) {
        int place = Arrays.binarySearch(keys, firstKey, orderFor(firstKey));
        boolean isLeaf = isLeaf();
        for (int i = place >= 0 ? place : isLeaf ? ~place : Math.max(0, ~place - 1); i < entries.length; i++) {
            if (!(isLeaf ? visitor.test((KeyValue) entries[i]) : child(i).visit(firstKey, visitor))) {
                return false;
            }
        }
        return true;
    }

    /** The tree with {@code row} in place of the row with its key, if there is one. */
    KeyValueTree with(KeyValue row) {
        KeyValueTree root = put(row, orderFor(row.key()));
        return root.entries.length > ENTRIES_MAX ? EMPTY.spliced(0, 0, root.halves()) : root;
    }

    /** The tree without the row {@code key}, which must exist. */
    KeyValueTree without(String key) {
        KeyValueTree root = remove(key, orderFor(key));
        return root.entries.length == 1 && !root.isLeaf() ? root.child(0) : root;
    }

    /** Stores {@code row} in this subtree. The result may have one entry too many. */
    private KeyValueTree put(KeyValue row, Comparator<String> order) {
        if (isLeaf()) {
            int place = Arrays.binarySearch(keys, row.key(), order);
            return place < 0 ? spliced(~place, 0, row) : spliced(place, 1, row);
        }
        int place = floor(row.key(), order);
        KeyValueTree child = child(place).put(row, order);
        return child.entries.length > ENTRIES_MAX ? spliced(place, 1, child.halves()) : replaced(place, child);
    }

    /** A copy with {@code child} at {@code place}. Shares the keys, unless the new subtree begins with another key. */
    private KeyValueTree replaced(int place, KeyValueTree child) {
        if (!child.keys[0].equals(keys[place])) {
            return spliced(place, 1, child);
        }
        Object[] newEntries = entries.clone();
        newEntries[place] = child;
        return new KeyValueTree(keys, newEntries);
    }

    /**
     * Removes the key from this subtree. A child that became small is merged with a neighbour if together they have at
     * most half of the entries of a full node.
     */
    private KeyValueTree remove(String key, Comparator<String> order) {
        int place = floor(key, order);
        KeyValueTree child = isLeaf() ? EMPTY : child(place).remove(key, order);
        int room = ENTRIES_MAX / 2 - child.entries.length;
        if (child.entries.length == 0) {
            return spliced(place, 1);
        } else if (place > 0 && child(place - 1).entries.length <= room) {
            return spliced(place - 1, 2, child.spliced(0, 0, child(place - 1).entries));
        } else if (place + 1 < entries.length && child(place + 1).entries.length <= room) {
            return spliced(place, 2, child(place + 1).spliced(0, 0, child.entries));
        }
        return replaced(place, child);
    }

    private Object[] halves() {
        int middle = entries.length / 2;
        return new Object[] {spliced(middle, entries.length - middle), spliced(0, middle)};
    }

    /** A copy with {@code added} in place of {@code removedCount} entries from {@code place} on. */
    private KeyValueTree spliced(int place, int removedCount, Object... added) {
        int tailCount = entries.length - place - removedCount;
        String[] newKeys = Arrays.copyOf(keys, place + added.length + tailCount);
        Object[] newEntries = Arrays.copyOf(entries, newKeys.length);
        System.arraycopy(keys, place + removedCount, newKeys, place + added.length, tailCount);
        System.arraycopy(entries, place + removedCount, newEntries, place + added.length, tailCount);
        for (int i = 0; i < added.length; i++) {
            newEntries[place + i] = added[i];
            newKeys[place + i] = added[i] instanceof KeyValue row ? row.key() : ((KeyValueTree) added[i]).keys[0];
        }
        return new KeyValueTree(newKeys, newEntries);
    }

    private boolean isLeaf() {
        return entries.length == 0 || entries[0] instanceof KeyValue;
    }

    private KeyValueTree child(int place) {
        return (KeyValueTree) entries[place];
    }

    /** The entry that has the key, or would have it. */
    private int floor(String key, Comparator<String> order) {
        int place = Arrays.binarySearch(keys, key, order);
        return place >= 0 ? place : Math.max(0, ~place - 1);
    }

    /**
     * The comparator for a search for {@code key}. The JVM compares chars far faster than code points, with the same
     * result unless both keys have a char from U+D800 on.
     */
    private static Comparator<String> orderFor(String key) {
        for (int i = 0; i < key.length(); i++) {
            if (key.charAt(i) >= Character.MIN_SURROGATE) {
                return BY_CODE_POINT;
            }
        }
        return Comparator.naturalOrder();
    }
}
