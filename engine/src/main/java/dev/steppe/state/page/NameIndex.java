package dev.steppe.state.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps names to row numbers: an immutable hash trie of 32-way nodes, which views share. Look-up only: there is no
 * iteration whose order could affect a result.
 *
 * <p>Each occupied slot of a node has an entry or a child node (Bagwell, Ideal Hash Trees, 2001); names with equal
 * 32-bit hashes share a list.
 *
 * @param <K> type of the names, with {@code equals} and {@code hashCode} by content
 */
public final class NameIndex<K> {
    /** No such name. */
    public static final int ABSENT = -1;

    private static final int BITS = 5;
    private static final int HASH_BITS = 32;

    private final Branch root;

    private NameIndex(Branch root) {
        this.root = root;
    }

    private sealed interface Child {}

    private record Entry(Object name, int hash, int ordinal) implements Child {}

    private static final class Branch implements Child {
        private final int taken;
        private final Child[] children;

        Branch(int taken, Child[] children) {
            this.taken = taken;
            this.children = children;
        }
    }

    private static final class Clash implements Child {
        private final Entry[] entries;

        Clash(Entry[] entries) {
            this.entries = entries;
        }
    }

    /** The empty index. */
    public static <K> NameIndex<K> empty() {
        return new NameIndex<>(new Branch(0, new Child[0]));
    }

    /** Row number of {@code name}, or {@link #ABSENT}. */
    public int get(K name) {
        int hash = spread(name.hashCode());
        Child child = root;
        int shift = 0;
        while (child instanceof Branch branch) {
            int bit = bit(hash, shift);
            if ((branch.taken & bit) == 0) {
                return ABSENT;
            }
            child = branch.children[position(branch.taken, bit)];
            shift += BITS;
        }
        Entry entry = child instanceof Clash clash ? find(clash, name) : (Entry) child;
        if (entry == null || entry.hash != hash) {
            return ABSENT;
        }
        // The name is mostly the same object, and then its strings, which are rarely in a cache, need not be read.
        return entry.name == name || entry.name.equals(name) ? entry.ordinal : ABSENT;
    }

    /** A copy of the index with {@code name} mapped to {@code ordinal}. */
    public NameIndex<K> with(K name, int ordinal) {
        Entry entry = new Entry(name, spread(name.hashCode()), ordinal);
        return new NameIndex<>(with(root, entry, 0));
    }

    /** A copy of the index without {@code name}; this object if the name is absent. */
    public NameIndex<K> without(K name) {
        if (get(name) == ABSENT) {
            return this;
        }
        Child rest = without(root, name, spread(name.hashCode()), 0);
        return new NameIndex<>(rest instanceof Branch branch ? branch : new Branch(0, new Child[0]));
    }

    /**
     * The rest of a branch that contains the name; null if it is empty. A branch with a single entry stays a branch.
     */
    private static @Nullable Child without(Branch branch, Object name, int hash, int shift) {
        int bit = bit(hash, shift);
        int position = position(branch.taken, bit);
        Child child = branch.children[position];
        Child rest = null;
        if (child instanceof Branch deeper) {
            rest = without(deeper, name, hash, shift + BITS);
        } else if (child instanceof Clash clash) {
            rest = without(clash, name);
        }
        if (rest != null) {
            Child[] same = branch.children.clone();
            same[position] = rest;
            return new Branch(branch.taken, same);
        }
        if (branch.children.length == 1) {
            return null;
        }
        Child[] shorter = Arrays.copyOf(branch.children, branch.children.length - 1);
        System.arraycopy(branch.children, position + 1, shorter, position, shorter.length - position);
        return new Branch(branch.taken & ~bit, shorter);
    }

    private static Child without(Clash clash, Object name) {
        List<Entry> rest = new ArrayList<>(List.of(clash.entries));
        rest.removeIf(entry -> entry.name.equals(name));
        return rest.size() == 1 ? rest.get(0) : new Clash(rest.toArray(new Entry[0]));
    }

    private static Branch with(Branch branch, Entry entry, int shift) {
        int bit = bit(entry.hash, shift);
        int position = position(branch.taken, bit);
        if ((branch.taken & bit) == 0) {
            Child[] longer = new Child[branch.children.length + 1];
            System.arraycopy(branch.children, 0, longer, 0, position);
            longer[position] = entry;
            System.arraycopy(branch.children, position, longer, position + 1, branch.children.length - position);
            return new Branch(branch.taken | bit, longer);
        }
        Child[] same = branch.children.clone();
        same[position] = beside(same[position], entry, shift + BITS);
        return new Branch(branch.taken, same);
    }

    private static Child beside(Child child, Entry entry, int shift) {
        if (child instanceof Branch branch) {
            return with(branch, entry, shift);
        }
        if (child instanceof Clash clash) {
            return with(clash, entry);
        }
        Entry there = (Entry) child;
        if (there.hash == entry.hash && there.name.equals(entry.name)) {
            return entry;
        }
        if (shift >= HASH_BITS) {
            return new Clash(new Entry[] {there, entry});
        }
        return with(with(new Branch(0, new Child[0]), there, shift), entry, shift);
    }

    private static Clash with(Clash clash, Entry entry) {
        for (int i = 0; i < clash.entries.length; i++) {
            if (clash.entries[i].name.equals(entry.name)) {
                Entry[] same = clash.entries.clone();
                same[i] = entry;
                return new Clash(same);
            }
        }
        Entry[] longer = Arrays.copyOf(clash.entries, clash.entries.length + 1);
        longer[clash.entries.length] = entry;
        return new Clash(longer);
    }

    private static @Nullable Entry find(Clash clash, Object name) {
        for (Entry entry : clash.entries) {
            if (entry.name.equals(name)) {
                return entry;
            }
        }
        return null;
    }

    private static int bit(int hash, int shift) {
        return 1 << (hash >>> shift & (1 << BITS) - 1);
    }

    private static int position(int taken, int bit) {
        return Integer.bitCount(taken & bit - 1);
    }

    private static int spread(int hash) {
        int mixed = hash * 0x9E3779B9; // 2^32 / golden ratio: spreads names that differ only in the last character
        return mixed ^ mixed >>> 15;
    }
}
