package dev.steppe.base;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map of string keys in their natural order, stored in two arrays. Records that are derived from one
 * another share the map without a copy, and it takes less than half the memory of a tree.
 *
 * @param <V> type of the values, which are never null
 */
@SuppressWarnings("JdkObsolete") // The records of the model declare this type.
public class ArraySortedMap<V> extends AbstractMap<String, V> implements SortedMap<String, V> {
    private static final String[] NO_KEYS = {};

    private final String[] keys;
    private final Object[] values;

    private ArraySortedMap(String[] keys, Object[] values) {
        this.keys = keys;
        this.values = values;
    }

    /** Shares the arrays of {@code entries}, which must be a result of {@link Required#map} or of this class. */
    protected ArraySortedMap(SortedMap<String, V> entries) {
        keys = entries.isEmpty() ? NO_KEYS : ((ArraySortedMap<V>) entries).keys;
        values = entries.isEmpty() ? NO_KEYS : ((ArraySortedMap<V>) entries).values;
    }

    /** Returns the entries as a plain {@code ArraySortedMap}, without the state that a subclass adds. */
    final SortedMap<String, V> plain() {
        return getClass() == ArraySortedMap.class ? this : new ArraySortedMap<>(keys, values);
    }

    /** A map that takes over the arrays, unchecked: the keys ascend, and each has a value of type {@code V}. */
    public static <V> SortedMap<String, V> wrap(String[] keys, Object[] values) {
        return new ArraySortedMap<>(keys, values);
    }

    /**
     * A map equal to {@code map}, which shares the keys of {@code sibling} if both are of this class and have equal
     * keys.
     */
    public static <V> SortedMap<String, V> sharingKeys(SortedMap<String, V> map, SortedMap<String, V> sibling) {
        return map instanceof ArraySortedMap<V> own
                        && sibling instanceof ArraySortedMap<V> other
                        && own.keys != other.keys
                        && Arrays.equals(own.keys, other.keys)
                ? new ArraySortedMap<>(other.keys, own.values)
                : map;
    }

    @Override
    public int size() {
        return keys.length;
    }

    @Override
    public boolean containsKey(Object key) {
        return Arrays.binarySearch(keys, (String) key) >= 0;
    }

    @Override
    public @Nullable V get(Object key) {
        int position = Arrays.binarySearch(keys, (String) key);
        return position < 0 ? null : valueAt(position);
    }

    @SuppressWarnings("unchecked") // Only values of type V are stored.
    private V valueAt(int position) {
        return (V) values[position];
    }

    @Override
    public Set<Map.Entry<String, V>> entrySet() {
        return new Entries();
    }

    /** Allocates nothing if {@code other} is of this class too. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ArraySortedMap<?> that
                ? Arrays.equals(keys, that.keys) && Arrays.equals(values, that.values)
                : super.equals(other);
    }

    @Override
    @SuppressWarnings("RedundantOverride") // Stated because equals is overridden; equal maps need equal codes.
    public int hashCode() {
        return super.hashCode();
    }

    @Override
    public @Nullable Comparator<? super String> comparator() {
        return null;
    }

    @Override
    public String firstKey() {
        return keyAt(0);
    }

    @Override
    public String lastKey() {
        return keyAt(keys.length - 1);
    }

    private String keyAt(int position) {
        if (position < 0 || position >= keys.length) {
            throw new NoSuchElementException();
        }
        return keys[position];
    }

    @Override
    public SortedMap<String, V> subMap(String fromKey, String toKey) {
        return slice(positionFrom(fromKey), positionFrom(toKey));
    }

    @Override
    public SortedMap<String, V> headMap(String toKey) {
        return slice(0, positionFrom(toKey));
    }

    @Override
    public SortedMap<String, V> tailMap(String fromKey) {
        return slice(positionFrom(fromKey), keys.length);
    }

    /** The position of the first key that is not below {@code key}. */
    private int positionFrom(String key) {
        int position = Arrays.binarySearch(keys, key);
        return position < 0 ? -position - 1 : position;
    }

    private SortedMap<String, V> slice(int from, int to) {
        return new ArraySortedMap<>(Arrays.copyOfRange(keys, from, to), Arrays.copyOfRange(values, from, to));
    }

    private final class Entries extends AbstractSet<Map.Entry<String, V>> {
        @Override
        public int size() {
            return keys.length;
        }

        @Override
        public Iterator<Map.Entry<String, V>> iterator() {
            return new Iterator<>() {
                private int position;

                @Override
                public boolean hasNext() {
                    return position < keys.length;
                }

                @Override
                public Map.Entry<String, V> next() {
                    return Map.entry(keyAt(position), valueAt(position++));
                }
            };
        }
    }
}
