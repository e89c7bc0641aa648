package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts values as the language does where another type is wanted: between texts, numbers and truth values. */
public final class Conversion {
    private static final int NUMBER_MAX_CHARS = 100;
    private static final int EXPONENT_MAX = 400;

    private Conversion() {}

    /** The text of a text, number or truth value; null for all others. */
    public static @Nullable String text(HclValue value) {
        if (value instanceof Text text) {
            return text.value();
        }
        if (value instanceof Num number) {
            return digits(number);
        }
        return value instanceof Bool flag ? String.valueOf(flag.value()) : null;
    }

    /** The digits of a number, without an exponent. */
    static String digits(Num number) {
        return number.value().toPlainString();
    }

    /** The number of a number or of a text with one; null for all others. */
    public static @Nullable BigDecimal number(HclValue value) {
        if (value instanceof Num number) {
            return number.value();
        }
        return value instanceof Text text ? parsed(text.value()) : null;
    }

    private static @Nullable BigDecimal parsed(String text) {
        if (text.isEmpty() || text.length() > NUMBER_MAX_CHARS || text.charAt(0) == '+') {
            return null;
        }
        for (int i = 0; i < text.length(); i++) {
            if ("0123456789.-+eE".indexOf(text.charAt(i)) < 0) {
                return null;
            }
        }
        try {
            BigDecimal number = new BigDecimal(text);
            return isHuge(number) ? null : number;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Whether a number has too many digits to be written out. */
    static boolean isHuge(BigDecimal number) {
        return Math.abs((long) number.precision() - number.scale()) > EXPONENT_MAX || number.scale() > EXPONENT_MAX;
    }

    /** The truth value of a truth value or of the text {@code true} or {@code false}; null for all others. */
    public static @Nullable Boolean flag(HclValue value) {
        if (value instanceof Bool flag) {
            return flag.value();
        }
        if (value instanceof Text text
                && (text.value().equals("true") || text.value().equals("false"))) {
            return text.value().equals("true");
        }
        return null;
    }

    /** The items, or the values of a map; null for all others. */
    static @Nullable Collection<HclValue> items(HclValue value) {
        if (value instanceof Sequence list) {
            return list.items();
        }
        return value instanceof Mapping map ? map.fields().values() : null;
    }

    /**
     * The items with one type, as a list has: texts if there are texts beside numbers or truth values. Lists and maps
     * stay as they are.
     */
    static List<HclValue> unified(Collection<HclValue> items) {
        boolean hasText = items.stream().anyMatch(Text.class::isInstance);
        boolean hasOther = items.stream().anyMatch(value -> value instanceof Num || value instanceof Bool);
        if (!hasText || !hasOther) {
            return List.copyOf(items);
        }
        List<HclValue> texts = new ArrayList<>();
        for (HclValue item : items) {
            String text = text(item);
            texts.add(text == null ? item : new Text(text));
        }
        return Collections.unmodifiableList(texts);
    }

    /** {@code value} with the type that it has in common with {@code other}, as the result of a choice has. */
    static HclValue like(HclValue value, HclValue other) {
        if (other instanceof Text && (value instanceof Num || value instanceof Bool)) {
            return new Text(String.valueOf(text(value)));
        }
        if (value instanceof Sequence list && other instanceof Sequence others) {
            List<HclValue> all = new ArrayList<>(list.items());
            all.addAll(others.items());
            List<HclValue> items = unified(all).subList(0, list.items().size());
            return list.isSet() ? Sequence.setOf(items) : Sequence.of(items);
        }
        if (value instanceof Mapping map && other instanceof Mapping others) {
            return like(map, others);
        }
        return value;
    }

    private static HclValue like(Mapping map, Mapping others) {
        SortedMap<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
        if (map.fields().keySet().equals(others.fields().keySet())) {
            map.fields().forEach((key, value) -> {
                HclValue other = others.fields().get(key);
                fields.put(key, other == null ? value : like(value, other));
            });
        } else {
            List<HclValue> all = new ArrayList<>(map.fields().values());
            all.addAll(others.fields().values());
            List<HclValue> values = unified(all);
            int next = 0;
            for (String key : map.fields().keySet()) {
                fields.put(key, values.get(next++));
            }
        }
        return Mapping.of(fields);
    }
}
