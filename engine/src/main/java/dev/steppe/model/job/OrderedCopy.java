package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Immutable copies of sorted maps, in natural order of their keys. */
@Internal
public final class OrderedCopy {
    private OrderedCopy() {}

    /** An immutable copy. */
    public static <V> SortedMap<String, V> of(SortedMap<String, V> map) {
        return Required.map("map", map);
    }

    /** An immutable copy with this entry. */
    public static SortedMap<String, String> with(SortedMap<String, String> map, String key, String value) {
        TreeMap<String, String> all = new TreeMap<>(map);
        all.put(key, value);
        return of(all);
    }

    /** The union of both maps; entries of {@code above} take precedence. */
    public static SortedMap<String, String> overlay(SortedMap<String, String> below, SortedMap<String, String> above) {
        TreeMap<String, String> merged = new TreeMap<>(below);
        merged.putAll(above);
        return Collections.unmodifiableSortedMap(merged);
    }
}
