package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.field.FieldType;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The values of a {@link Setting}: which are valid, how they are stored, and how they are spelled. Stateless. */
@Internal
public abstract class SettingType<T> {
    /** True or false. */
    static final SettingType<Boolean> FLAG = new Scalar<>(
            Kind.FLAG,
            FieldType.FLAG,
            text -> (text.equals("true") || text.equals("false")) ? Boolean.valueOf(text) : null,
            String::valueOf,
            "write true or false");

    /** Any text that the rules for a meta allow. */
    static final SettingType<String> TEXT = new Scalar<>(Kind.TEXT, FieldType.TEXT, text -> text, text -> text, "");

    /** Bytes, which are spelled in Base64. */
    static final SettingType<Opaque> BYTES = new Scalar<>(
            Kind.TEXT,
            FieldTypes.OPAQUE,
            SettingType::decodeBase64,
            value -> Base64.getEncoder().encodeToString(value.bytes()),
            "write Base64");

    /** A time in Unix milliseconds. */
    static final SettingType<Long> TIME = new Scalar<>(
            Kind.TEXT, FieldType.LONG, SettingType::parseTime, String::valueOf, "write the milliseconds since 1970");

    /** Ids of jobs, each once. They are spelled with commas between them. */
    static final SettingType<List<String>> IDS =
            new Scalar<>(Kind.IDS, FieldType.TEXTS, SettingType::splitIds, ids -> String.join(",", ids), "");

    /** Named amounts, of which 0 means the same as none. */
    static final SettingType<NamedAmounts> AMOUNTS = new Amounts<>(NamedAmounts::of, NamedAmounts::toMap);

    /** Named amounts, among which a name may have 0. */
    static final SettingType<SortedMap<String, Long>> STATED_AMOUNTS =
            new Amounts<>(Collections::unmodifiableSortedMap, amounts -> amounts);

    /** How a job file writes a value. */
    @Internal
    public enum Kind {
        FLAG,
        WHOLE,
        TEXT,
        /** One of the {@link #words}. */
        WORD,
        /** A list of ids of jobs. */
        IDS,
        /** Whole numbers by name. The spelling has an entry for each name. */
        AMOUNTS
    }

    private final Kind kind;
    private final FieldType<T> codec;

    private SettingType(Kind kind, FieldType<T> codec) {
        this.kind = kind;
        this.codec = codec;
    }

    /** A whole number from {@code least} to {@code most}, neither of which is negative. */
    static SettingType<Integer> whole(int least, int most) {
        Function<String, @Nullable Integer> parser = text -> {
            long number = AmountRules.parse(text);
            return number >= least && number <= most ? Integer.valueOf((int) number) : null;
        };
        String advice = "write a whole number from " + least + " to " + most;
        return new Scalar<>(Kind.WHOLE, FieldType.NUMBER, parser, String::valueOf, advice) {
            @Override
            public int least() {
                return least;
            }

            @Override
            public int most() {
                return most;
            }
        };
    }

    /** A constant, spelled as its name in lower case and stored as its position. The list may only grow at its end. */
    static <E extends Enum<E>> SettingType<E> word(List<E> constants) {
        List<String> words = constants.stream()
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        return new Scalar<E>(
                Kind.WORD,
                FieldType.oneOf(constants),
                text -> words.contains(text) ? constants.get(words.indexOf(text)) : null,
                constant -> constant.name().toLowerCase(Locale.ROOT),
                "write " + String.join(" or ", words)) {
            @Override
            public List<String> words() {
                return words;
            }
        };
    }

    private static @Nullable Opaque decodeBase64(String text) {
        try {
            return Opaque.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static @Nullable Long parseTime(String text) {
        try {
            long timeMs = Long.parseLong(text);
            return timeMs >= 0 ? Long.valueOf(timeMs) : null;
        } catch (NumberFormatException malformed) {
            return null;
        }
    }

    private static List<String> splitIds(String text) {
        Set<String> ids = new LinkedHashSet<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                ids.add(part.strip());
            }
        }
        return List.copyOf(ids);
    }

    public Kind kind() {
        return kind;
    }

    /** The lowest value of a {@link Kind#WHOLE}. */
    public int least() {
        return 0;
    }

    /** The highest value of a {@link Kind#WHOLE}. */
    public int most() {
        return Integer.MAX_VALUE;
    }

    /** The values of a {@link Kind#WORD}. */
    public List<String> words() {
        return List.of();
    }

    /** Whether two texts spell the same value, as {@code a, b} and {@code a,b} do. */
    public abstract boolean meanSame(String left, String right);

    FieldType<T> codec() {
        return codec;
    }

    /**
     * Adds the spelling of {@code value} to {@code entries}, under keys that begin with {@code key}.
     *
     * @return whether the value is valid, so that its spelling parses to the same value
     */
    abstract boolean spell(T value, String key, Map<String, String> entries);

    /** What to do about such an entry; empty if it is valid. */
    abstract String violation(String suffix, String text);

    /** The value that these valid entries spell, of which there is at least one. */
    abstract T parse(SortedMap<String, String> bySuffix);

    /** A value that one entry spells. */
    private static class Scalar<T> extends SettingType<T> {
        private final Function<String, @Nullable T> parser;
        private final Function<T, String> printer;
        private final String advice;

        Scalar(
                Kind kind,
                FieldType<T> codec,
                Function<String, @Nullable T> parser,
                Function<T, String> printer,
                String advice) {
            super(kind, codec);
            this.parser = parser;
            this.printer = printer;
            this.advice = advice;
        }

        @Override
        public boolean meanSame(String left, String right) {
            T value = parser.apply(left.strip());
            return value != null && value.equals(parser.apply(right.strip()));
        }

        @Override
        boolean spell(T value, String key, Map<String, String> entries) {
            String text = printer.apply(value);
            entries.put(key, text);
            return value.equals(parser.apply(text));
        }

        @Override
        String violation(String suffix, String text) {
            return advice.isEmpty() || parser.apply(text) != null ? "" : advice;
        }

        @Override
        T parse(SortedMap<String, String> bySuffix) {
            return Objects.requireNonNull(parser.apply(bySuffix.getOrDefault("", "")));
        }
    }

    private static final class Amounts<T> extends SettingType<T> {
        private final Function<SortedMap<String, Long>, T> fromMap;
        private final Function<T, SortedMap<String, Long>> toMap;

        Amounts(Function<SortedMap<String, Long>, T> fromMap, Function<T, SortedMap<String, Long>> toMap) {
            super(Kind.AMOUNTS, FieldType.of(Amounts::put, Amounts::take).map(fromMap, toMap));
            this.fromMap = fromMap;
            this.toMap = toMap;
        }

        private static void put(SortedMap<String, Long> amounts, FieldType.Output out) {
            out.var(amounts.size());
            amounts.forEach((name, amount) -> out.text(name).var(amount));
        }

        private static SortedMap<String, Long> take(FieldType.Input in) {
            SortedMap<String, Long> amounts = new TreeMap<>();
            for (int left = in.count(); left > 0; left--) {
                String name = in.text();
                if (!amounts.isEmpty() && amounts.lastKey().compareTo(name) >= 0) {
                    throw new IllegalArgumentException("its names are out of order");
                }
                amounts.put(name, in.var());
            }
            return amounts;
        }

        @Override
        public boolean meanSame(String left, String right) {
            return left.strip().equals(right.strip());
        }

        @Override
        boolean spell(T value, String key, Map<String, String> entries) {
            boolean isValid = true;
            for (Map.Entry<String, Long> amount : toMap.apply(value).entrySet()) {
                entries.put(key + amount.getKey(), amount.getValue().toString());
                isValid &= AmountRules.violation(amount.getKey(), amount.getValue())
                        .isEmpty();
            }
            return isValid;
        }

        @Override
        String violation(String name, String text) {
            return AmountRules.violation(name, AmountRules.parse(text));
        }

        @Override
        T parse(SortedMap<String, String> byName) {
            SortedMap<String, Long> amounts = new TreeMap<>();
            byName.forEach((name, text) -> amounts.put(name, AmountRules.parse(text)));
            return fromMap.apply(amounts);
        }
    }
}
