package dev.steppe.base;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * Rejects null arguments of embedders with a {@code NullPointerException} that names the argument: an accepted null
 * would fail later, on an agent, and stop the server. {@code what} is the parameter, or the type and its member.
 */
public final class Required {
    private Required() {}

    /** Returns {@code value}, which must not be null. */
    @SuppressWarnings("ConstantValue") // Null-marked code never passes null; embedders may.
    public static <T> T value(String what, T value) {
        if (value == null) {
            throw new NullPointerException(what + " must not be null");
        }
        return value;
    }

    /** An immutable copy of {@code values}, none of which may be null. */
    public static <T> List<T> list(String what, Collection<? extends T> values) {
        value(what, values);
        try {
            return List.copyOf(values);
        } catch (NullPointerException e) {
            int index = 0;
            for (T element : values) {
                value(what + "[" + index++ + "]", element);
            }
            throw e;
        }
    }

    /** An immutable copy of {@code values} in the natural order of keys; null is rejected. */
    public static <V> SortedMap<String, V> map(String what, SortedMap<String, V> values) {
        // Most maps are empty, and a region keeps millions of them.
        if (value(what, values).isEmpty()) {
            return Collections.emptySortedMap();
        }
        if (values instanceof ArraySortedMap<V> ordered) {
            return ordered.plain();
        }
        String[] keys = values.keySet().toArray(new String[0]);
        for (String key : keys) {
            if (key == null) {
                throw new NullPointerException("a key of " + what + " must not be null");
            }
        }
        Arrays.sort(keys);
        Object[] copies = new Object[keys.length];
        for (int i = 0; i < keys.length; i++) {
            V copy = values.get(keys[i]);
            if (copy == null) {
                throw new NullPointerException(what + "[" + keys[i] + "] must not be null");
            }
            copies[i] = copy;
        }
        return ArraySortedMap.wrap(keys, copies);
    }
}
