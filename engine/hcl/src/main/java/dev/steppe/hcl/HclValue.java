package dev.steppe.hcl;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The value of an expression. Immutable; values share their parts. */
public sealed interface HclValue {
    /** What a value weighs without its characters, digits and parts. */
    int BASE_WEIGHT = 8;

    /** The kind of value, as worded in messages. */
    String kind();

    /**
     * The characters and digits in it, and {@link #BASE_WEIGHT} for each value. Shared parts count each time, so this
     * bounds the work of anything that visits the whole value.
     */
    default long weight() {
        return BASE_WEIGHT;
    }

    /** Levels of lists and maps. */
    default int depth() {
        return 0;
    }

    /** No value. */
    record Null() implements HclValue {
        @Override
        public String kind() {
            return "null";
        }
    }

    /** A truth value. */
    record Bool(boolean value) implements HclValue {
        @Override
        public String kind() {
            return value ? "true" : "false";
        }
    }

    /** A decimal number without trailing zeros, so that equal numbers are equal values. */
    record Num(BigDecimal value) implements HclValue {
        /** Normalizes the number. */
        public Num {
            value = value.signum() == 0 ? BigDecimal.ZERO : value.stripTrailingZeros();
        }

        /** A whole number. */
        public static Num of(long value) {
            return new Num(BigDecimal.valueOf(value));
        }

        @Override
        public String kind() {
            return "a number";
        }

        @Override
        public long weight() {
            return BASE_WEIGHT + value.precision() + Math.abs((long) value.scale());
        }
    }

    /** A text. */
    record Text(String value) implements HclValue {
        @Override
        public String kind() {
            return "a text";
        }

        @Override
        public long weight() {
            return (long) BASE_WEIGHT + value.length();
        }
    }

    /** A list, or a set, whose items are unique and ordered. */
    record Sequence(List<HclValue> items, boolean isSet, long weight, int depth) implements HclValue {
        /** A list of {@code items}. */
        public static Sequence of(List<? extends HclValue> items) {
            return new Sequence(Collections.unmodifiableList(items), false, weightOf(items), depthOf(items));
        }

        /** A list of texts. */
        public static Sequence ofTexts(List<String> texts) {
            return of(texts.stream().map(Text::new).toList());
        }

        /** The set of {@code items}. */
        static Sequence setOf(List<? extends HclValue> items) {
            TreeSet<HclValue> unique = new TreeSet<>(ValueOrder.INSTANCE);
            unique.addAll(items);
            List<HclValue> ordered = new ArrayList<>(unique);
            return new Sequence(Collections.unmodifiableList(ordered), true, weightOf(ordered), depthOf(ordered));
        }

        @Override
        public String kind() {
            return isSet ? "a set" : "a list";
        }
    }

    /** A map; keys are ordered by code point. */
    record Mapping(SortedMap<String, HclValue> fields, long weight, int depth) implements HclValue {
        /** The map of {@code fields}. */
        public static Mapping of(Map<String, HclValue> fields) {
            TreeMap<String, HclValue> ordered = new TreeMap<>(ValueOrder.OF_TEXTS);
            ordered.putAll(fields);
            long weight = weightOf(ordered.values());
            for (String key : ordered.keySet()) {
                weight += BASE_WEIGHT + key.length();
            }
            return new Mapping(Collections.unmodifiableSortedMap(ordered), weight, depthOf(ordered.values()));
        }

        @Override
        public String kind() {
            return "a map";
        }
    }

    private static long weightOf(Iterable<? extends HclValue> items) {
        long weight = BASE_WEIGHT;
        for (HclValue item : items) {
            weight = Math.min(Long.MAX_VALUE / 2, weight + item.weight());
        }
        return weight;
    }

    private static int depthOf(Iterable<? extends HclValue> items) {
        int depth = 0;
        for (HclValue item : items) {
            depth = Math.max(depth, item.depth());
        }
        return depth + 1;
    }
}
