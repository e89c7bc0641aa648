package dev.steppe.jobspec;

import dev.steppe.model.job.JobRules;
import dev.steppe.text.DurationText;
import dev.steppe.text.NumberText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the fields of one JSON object. A value of the wrong type or range is recorded as a problem and
 * replaced by the default, so that one pass finds all problems. Null counts as absent. Names match in any letter case.
 * Fields that were never requested are available from {@link #rest()}.
 */
public final class ObjectReader {
    /** A number with more integer digits cannot fit a long. */
    static final int LONG_DIGITS = 19;

    private final Json.Obj object;
    private final Problems problems;

    /** Paths are built only for messages. */
    private final @Nullable ObjectReader parent;

    /** The field of the parent that has this object; without a parent, the whole path. */
    private final String step;

    /** In a list; else -1. */
    private final int position;
    // Most objects are absent or have no parts, so each of these is immutable until its first element.
    private List<String> taken = List.of(); // few: the names that the code knows
    private Map<String, ObjectReader> parts = Map.of();
    private List<ObjectReader> items = List.of();

    /** The {@link FieldMap#markOf marks} of the fields with values: most requested fields need no search. */
    private final long marks;

    /** @param path of the object; ends with a dot unless it is the document itself */
    public ObjectReader(Json.Obj object, String path, Problems problems) {
        this(object, null, path, -1, problems);
    }

    private ObjectReader(Json.Obj object, @Nullable ObjectReader parent, String step, int position, Problems problems) {
        this.object = object;
        this.parent = parent;
        this.step = step;
        this.position = position;
        this.problems = problems;
        marks = FieldMap.valueMarksOf(object.fields());
    }

    /** Collects the problems found. */
    Problems problems() {
        return problems;
    }

    /** The underlying object. */
    public Json.Obj object() {
        return object;
    }

    /** Whether {@code name} is present and not null. */
    public boolean has(String name) {
        Json value = (marks & FieldMap.markOf(name)) == 0 ? null : object.field(name);
        return value != null && !(value instanceof Json.Null);
    }

    /** Whether {@code name} is present and not null, false, 0 or empty. */
    boolean says(String name) {
        Json value = (marks & FieldMap.markOf(name)) == 0 ? null : object.field(name);
        return value != null && !value.isEmpty();
    }

    /** A string. */
    public String text(String name, String whenAbsent) {
        Json.Text text = as(name, Json.Text.class, "a text");
        return text == null ? whenAbsent : text.value();
    }

    /** A boolean, possibly quoted. */
    public boolean flag(String name, boolean whenAbsent) {
        Json value = take(name);
        if (value instanceof Json.Bool flag) {
            return flag.value();
        } else if (value instanceof Json.Text text && isFlag(text.value())) {
            return Boolean.parseBoolean(text.value());
        } else if (value != null) {
            wrongKind(pathOf(name), value, "true or false");
        }
        return whenAbsent;
    }

    private static boolean isFlag(String text) {
        return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false");
    }

    /** A count, 0 to 2,147,483,647. */
    public int count(String name, int whenAbsent) {
        return (int) number(name, whenAbsent, 0, Integer.MAX_VALUE);
    }

    /** An integer, {@code least} to 2,147,483,647; {@code least} may be negative. */
    public int integer(String name, int whenAbsent, int least) {
        return (int) number(name, whenAbsent, least, Integer.MAX_VALUE);
    }

    /** An index or version, from 0. */
    public long index(String name, long whenAbsent) {
        return number(name, whenAbsent, 0, Long.MAX_VALUE);
    }

    /** A decimal number, returned in millionths. */
    public int millionths(String name, int whenAbsent) {
        Json.Num number = numeral(name, take(name), "a number");
        if (number == null) {
            return whenAbsent;
        }
        double value = Double.parseDouble(number.digits());
        if (Math.abs(value) > 1_000) {
            problem(name, "is " + JsonText.printable(number.digits()) + "; it must be -1000 to 1000");
            return whenAbsent;
        }
        return (int) Math.round(value * 1_000_000);
    }

    /** A constant of {@code type}, spelled as in {@code written}. */
    public <E extends Enum<E>> E word(String name, Class<E> type, E whenAbsent) {
        if (text(name, "").isEmpty()) {
            return whenAbsent;
        }
        E[] constants = type.getEnumConstants();
        List<String> words = new ArrayList<>(constants.length);
        for (E constant : constants) {
            words.add(constant.name().toLowerCase(Locale.ROOT));
        }
        String word = word(name, words);
        return word.isEmpty() ? whenAbsent : constants[words.indexOf(word)];
    }

    /** One of {@code words}, written in any letter case and with dashes for underscores; empty if absent. */
    String word(String name, List<String> words) {
        String text = text(name, "");
        String wanted = text.strip().toLowerCase(Locale.ROOT).replace('-', '_');
        if (text.isEmpty() || words.contains(wanted)) {
            return wanted;
        }
        problem(name, "is " + JsonText.printable(text) + "; write " + oneOf(words));
        return "";
    }

    /** A string in lower case, without surrounding blanks. */
    public String keyword(String name, String whenAbsent) {
        return text(name, whenAbsent).strip().toLowerCase(Locale.ROOT);
    }

    /** A network mode: a keyword, or {@code cni/} and a case-sensitive name. */
    public String networkMode() {
        String mode = text("Mode", "");
        return mode.indexOf('/') < 0 ? keyword("Mode", "") : mode;
    }

    /** Joins words as {@code a, b or c}. */
    static String oneOf(List<String> words) {
        String last = words.get(words.size() - 1);
        return words.size() == 1 ? last : String.join(", ", words.subList(0, words.size() - 1)) + " or " + last;
    }

    /** A duration, given in nanoseconds or as a string such as {@code 1h30m}; returned in milliseconds. */
    public long timeMs(String name, long whenAbsentMs) {
        long nanos;
        Json value = take(name);
        if (value instanceof Json.Text text) {
            nanos = DurationText.nanosOf(text.value());
            if (nanos < 0 || nanos > JobRules.TIME_MAX_MS * Times.NANOS_PER_MILLI) {
                problem(name, "is " + JsonText.printable(text.value()) + "; write a time such as 30s or 1h30m");
                return whenAbsentMs;
            }
        } else {
            nanos = number(name, value, -1, 0, JobRules.TIME_MAX_MS * Times.NANOS_PER_MILLI);
        }
        if (nanos < 0) {
            return whenAbsentMs;
        }
        if (nanos % Times.NANOS_PER_MILLI != 0 && !problems.isForgiving()) {
            problem(name, "is " + nanos + " ns; write a multiple of 1000000, which is a millisecond");
        }
        return (nanos + Times.NANOS_PER_MILLI - 1) / Times.NANOS_PER_MILLI;
    }

    /** A time, given in RFC 3339 or Unix nanoseconds; returned in Unix milliseconds, 0 if absent or never. */
    public long momentMs(String name) {
        if (!(take(name) instanceof Json.Text text)) {
            return number(name, 0, 0, Long.MAX_VALUE) / Times.NANOS_PER_MILLI;
        }
        long ms = text.value().isEmpty() ? 0 : Times.momentMs(text.value());
        if (ms < 0) {
            problem(
                    name,
                    "is " + JsonText.printable(text.value())
                            + "; write a moment such as 2026-01-31T12:00:00Z, or Unix nanoseconds");
        }
        return Math.max(0, ms);
    }

    /** A list of strings. */
    public List<String> texts(String name, List<String> whenAbsent) {
        Json.Arr list = as(name, Json.Arr.class, "a list of texts");
        if (list == null) {
            return whenAbsent;
        }
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < list.items().size(); i++) {
            Json item = list.items().get(i);
            if (item instanceof Json.Text text) {
                texts.add(text.value());
            } else {
                wrongKind(pathOf(name) + "[" + i + "]", item, "a text");
            }
        }
        return texts;
    }

    /** A list of counts; empty if absent. */
    public List<Integer> numbers(String name) {
        Json.Arr list = as(name, Json.Arr.class, "a list of numbers");
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; list != null && i < list.items().size(); i++) {
            Json item = list.items().get(i);
            if (item instanceof Json.Num number && number.digits().matches("[0-9]{1,9}")) {
                numbers.add(Integer.parseInt(number.digits(), 0, number.digits().length(), 10));
            } else {
                wrongKind(pathOf(name) + "[" + i + "]", item, "a number");
            }
        }
        return numbers;
    }

    /** An object whose values are strings. */
    public SortedMap<String, String> textMap(String name) {
        Json.Obj map = as(name, Json.Obj.class, "an object of texts");
        if (map == null) {
            return Collections.emptySortedMap();
        }
        TreeMap<String, String> texts = new TreeMap<>();
        map.fields().forEach((key, item) -> {
            if (item instanceof Json.Text text) {
                texts.put(key, text.value());
            } else if (problems.isForgiving() && (item instanceof Json.Num || item instanceof Json.Bool)) {
                texts.put(key, item instanceof Json.Num number ? number.digits() : item.kind());
            } else {
                wrongKind(pathOf(name) + "." + JsonText.printable(key), item, "a text");
            }
        });
        return Collections.unmodifiableSortedMap(texts);
    }

    /** An object; null if absent. Repeated calls return the same instance, which remembers the fields already read. */
    public @Nullable ObjectReader object(String name) {
        ObjectReader known = parts.get(name);
        if (known != null && has(name)) {
            return known;
        }
        Json.Obj part = as(name, Json.Obj.class, "an object");
        if (part == null) {
            return null;
        }
        ObjectReader fields = new ObjectReader(part, this, name, -1, problems);
        parts = parts.isEmpty() ? new TreeMap<>() : parts;
        parts.put(name, fields);
        return fields;
    }

    /** An object; an empty one if absent. */
    public ObjectReader part(String name) {
        ObjectReader part = object(name);
        return part == null ? new ObjectReader(new Json.Obj(Map.of(), object.place()), this, name, -1, problems) : part;
    }

    /** A list of objects; empty if absent. */
    public List<ObjectReader> objects(String name) {
        Json.Arr list = as(name, Json.Arr.class, "a list of objects");
        if (list == null) {
            return List.of();
        }
        List<ObjectReader> objects = new ArrayList<>();
        for (int i = 0; i < list.items().size(); i++) {
            if (list.items().get(i) instanceof Json.Obj obj) {
                objects.add(new ObjectReader(obj, this, name, i, problems));
            } else {
                wrongKind(pathOf(name) + "[" + i + "]", list.items().get(i), "an object");
            }
        }
        items = items.isEmpty() ? new ArrayList<>() : items;
        items.addAll(objects);
        return Collections.unmodifiableList(objects);
    }

    /** An object whose values are objects, ordered by name; empty if absent. */
    public SortedMap<String, ObjectReader> named(String name) {
        TreeMap<String, ObjectReader> objects = new TreeMap<>();
        Json.Obj map = as(name, Json.Obj.class, "an object of objects");
        if (map != null) {
            map.fields().forEach((key, item) -> {
                String at = pathOf(name) + "." + JsonText.printable(key);
                if (item instanceof Json.Obj obj) {
                    objects.put(key, new ObjectReader(obj, at + ".", problems));
                } else if (!(item instanceof Json.Null)) {
                    wrongKind(at, item, "an object");
                }
            });
        }
        return objects;
    }

    /** Marks fields as known and ignored. */
    void drop(String... names) {
        for (String name : names) {
            take(name);
        }
    }

    /** Records a problem with the field {@code name}. */
    public void problem(String name, String violation) {
        Json value = object.field(name);
        problems.add(pathOf(name), value == null ? object.place() : value.place(), violation);
    }

    /**
     * Records every unread, non-empty field as a problem, unless the reading is lenient. For objects whose unknown
     * fields cannot be kept.
     */
    void refuseRest() {
        SortedMap<String, Json> rest = rest();
        if (!problems.isForgiving()) {
            rest.forEach((name, value) -> {
                if (!value.isEmpty()) {
                    problem(name, "is not known here; remove it");
                }
            });
        }
    }

    /** All unread fields by name. A name that differs from a known one only in letter case is a problem. */
    SortedMap<String, Json> rest() {
        TreeMap<String, Json> rest = new TreeMap<>();
        FieldMap.forEachSet(object.fields(), (name, value) -> {
            if (!(value instanceof Json.Null) && !taken.contains(name)) {
                for (String known : taken) {
                    if (known.equalsIgnoreCase(name)) {
                        problem(name, "is not known; write it " + known);
                        break;
                    }
                }
                rest.put(name, value);
            }
        });
        return rest;
    }

    /** The paths of the fields that were never requested, here and in the objects that were. */
    List<String> unread() {
        List<String> unread = new ArrayList<>();
        object.fields().forEach((name, value) -> {
            if (!taken.contains(name) && !(value instanceof Json.Null)) {
                unread.add(pathOf(JsonText.printable(name)));
            }
        });
        parts.values().forEach(part -> unread.addAll(part.unread()));
        items.forEach(item -> unread.addAll(item.unread()));
        return unread;
    }

    /** The path of the field {@code name} in the document. */
    String pathOf(String name) {
        if (parent == null) {
            return step + name;
        }
        return parent.pathOf(step) + (position < 0 ? "." : "[" + position + "].") + name;
    }

    /** The raw value of {@code name}, marked as read; null if absent. */
    public @Nullable Json take(String name) {
        if ((marks & FieldMap.markOf(name)) == 0) {
            return null;
        }
        Json value = object.fields().get(name);
        String written = value == null ? object.otherSpelling(name) : name;
        value = written.equals(name) ? value : object.fields().get(written);
        if (value != null && !taken.contains(name)) {
            taken = taken.isEmpty() ? new ArrayList<>() : taken;
            taken.add(name);
            if (!written.equals(name)) {
                taken.add(written);
            }
        }
        return value instanceof Json.Null ? null : value;
    }

    private long number(String name, long whenAbsent, long least, long most) {
        return number(name, take(name), whenAbsent, least, most);
    }

    private long number(String name, @Nullable Json written, long whenAbsent, long least, long most) {
        Json.Num number = numeral(name, written, "a whole number");
        if (number == null) {
            return whenAbsent;
        }
        long plain = plainValue(number.digits());
        if (plain >= Math.max(0, least) && plain <= most) {
            return plain;
        }
        BigDecimal value = valueOf(number);
        String violation = null;
        // Checked before the number is expanded: 1e999999999 would exhaust the memory.
        boolean isHuge = value.precision() - value.scale() > LONG_DIGITS;
        if (!isHuge && value.scale() > 0 && value.stripTrailingZeros().scale() > 0) {
            violation = "a whole number";
        } else if (value.compareTo(BigDecimal.valueOf(least)) < 0) {
            violation = least + " or more";
        } else if (isHuge || value.compareTo(BigDecimal.valueOf(most)) > 0) {
            violation = "at most " + most;
        }
        if (violation == null) {
            return value.longValueExact();
        }
        problem(name, "is " + JsonText.printable(number.digits()) + "; it must be " + violation);
        return whenAbsent;
    }

    /** -1 unless the number has only digits, and too few to overflow. */
    private static long plainValue(String digits) {
        long value = digits.isEmpty() || digits.length() >= LONG_DIGITS ? -1 : 0;
        for (int i = 0; value >= 0 && i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            value = digit < 0 || digit > 9 ? -1 : 10 * value + digit;
        }
        return value;
    }

    /** A number; a quoted one is accepted. */
    private Json.@Nullable Num numeral(String name, @Nullable Json value, String wanted) {
        if (value == null || value instanceof Json.Num) {
            return (Json.Num) value;
        }
        NumberText quoted =
                value instanceof Json.Text text ? NumberText.of(text.value().strip()) : null;
        if (quoted == null || quoted.grouped() != null) {
            wrongKind(pathOf(name), value, wanted);
            return null;
        }
        return new Json.Num(quoted.value().toString(), value.place());
    }

    private static BigDecimal valueOf(Json.Num number) {
        try {
            return new BigDecimal(number.digits());
        } catch (NumberFormatException e) {
            return new BigDecimal(number.digits().startsWith("-") ? "-1e99" : "1e99"); // The exponent exceeds an int.
        }
    }

    /** The value of {@code name}; null if it is absent or of another type, which is recorded as a problem. */
    private <T extends Json> @Nullable T as(String name, Class<T> kind, String wanted) {
        Json value = take(name);
        if (value == null || kind.isInstance(value)) {
            return kind.cast(value);
        }
        wrongKind(pathOf(name), value, wanted);
        return null;
    }

    private void wrongKind(String at, Json value, String wanted) {
        problems.add(at, value.place(), "is " + shown(value) + "; it must be " + wanted);
    }

    private static String shown(Json value) {
        if (value instanceof Json.Text text) {
            return '"' + JsonText.printable(text.value()) + '"';
        }
        return value instanceof Json.Num number ? JsonText.printable(number.digits()) : value.kind();
    }
}
