package dev.steppe.codec;

import dev.steppe.codec.AnyRecords.Change;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies of a record, each with one component at any depth set to an extreme value of its type. New components are
 * covered without a change here.
 */
public final class ExtremeRecords {
    private static final List<Integer> NUMBERS = List.of(Integer.MIN_VALUE, -1, Integer.MAX_VALUE);
    private static final List<Integer> ODD_NUMBERS = List.of(0, 1, 3, 70_000);
    private static final List<Long> LONG_NUMBERS = List.of(Long.MIN_VALUE, -1L, Long.MAX_VALUE);
    /** Strings with a meaning to some parser, or nearly so. */
    private static final List<String> TEXTS = List.of(
            "",
            " ",
            "*",
            "/",
            "a//b",
            "${",
            "${attr.",
            "${attr.}",
            "${attr.nobody}",
            "${device.attr.}",
            "${device.attr.",
            "${node.datacenter}",
            "(",
            "[z-a]",
            "(a*)*$",
            "Mars/Phobos",
            "+99:99",
            "* * * * *",
            "0 0 31 2 *",
            "99 * * * *",
            "~> ",
            ">= 1.2.3.4.5.6.7.8.9, < a",
            "-1",
            "99999999999999999999999999999999",
            "1e999999999 GiB",
            "distinct_property",
            "version",
            "semver",
            "regexp",
            "<",
            "set_contains",
            "\u0000",
            "\ud83d\ude00",
            "x".repeat(129));

    private final Random random;
    private final int drawnMax;

    /** Uses the limits of numbers, and at most {@code drawnMax} other numbers or strings, drawn from {@code random}. */
    public ExtremeRecords(Random random, int drawnMax) {
        this.random = random;
        this.drawnMax = drawnMax;
    }

    /** The copies of {@code value}, without those that the record refuses. */
    public <T extends Record> List<Change<T>> of(T value) {
        List<Change<T>> changes = new ArrayList<>();
        RecordComponent[] members = value.getClass().getRecordComponents();
        for (int i = 0; i < members.length; i++) {
            Object[] parts = AnyRecords.parts(value);
            for (Change<Object> part : changesOf(members[i].getAnnotatedType(), members[i].getType(), parts[i])) {
                Object[] changed = parts.clone();
                changed[i] = part.value();
                Object built = AnyRecords.build(value.getClass(), changed);
                if (built != null && !built.equals(value)) {
                    @SuppressWarnings("unchecked")
                    T copy = (T) built;
                    changes.add(new Change<>(members[i].getName() + part.member(), copy));
                }
            }
        }
        return changes;
    }

    private List<Change<Object>> changesOf(AnnotatedType declared, Class<?> type, @Nullable Object value) {
        List<Change<Object>> changes = new ArrayList<>();
        if (value != null && declared.isAnnotationPresent(Nullable.class)) {
            changes.add(new Change<>(" = null", null));
        }
        changes.addAll(changesOf(type, value));
        return changes;
    }

    private List<Change<Object>> changesOf(Class<?> type, @Nullable Object value) {
        List<Change<Object>> changes = new ArrayList<>();
        if (value instanceof Record nested) {
            of(nested).forEach(change -> changes.add(new Change<>("." + change.member(), change.value())));
        } else if (value instanceof List<?> rows) {
            changesOfRows(rows, changes);
        } else if (value instanceof SortedMap<?, ?> rows) {
            changesOfTable(rows, changes);
        } else if (value instanceof Opaque) {
            List.of("{", "}", "{}", "[1]", "\u0000").forEach(text -> changes.add(change(text, Opaque.of(text))));
        } else if (value instanceof PackedTaskStates) {
            List.of("", "\u0000{", "\u0001", "\u0001\u007f")
                    .forEach(text -> changes.add(
                            change(text, PackedTaskStates.wrap(Opaque.of(text).bytes()))));
        } else if (value instanceof NamedAmounts) {
            LONG_NUMBERS.forEach(number -> changes.add(change(number, NamedAmounts.of("mbit", number))));
        } else if (value instanceof Coordination own) {
            List.of(own.with(Dependency.SUCCESS, List.of("nobody")), own.with(MemberLoss.RESTART))
                    .forEach(other -> changes.add(change(other, other)));
        } else if (value instanceof CodedReason reason) {
            List.of(ReasonCode.NONE.reason(), ReasonCode.NODE_LOST.reason(), ReasonCode.GATED.with(reason))
                    .forEach(other -> changes.add(change(other.code(), other)));
            some(TEXTS).forEach(text -> changes.add(change(text, CodedReason.ofText(text))));
        } else if (value instanceof Fields fields) {
            for (int i = 0; i < fields.size(); i++) {
                changesOfField(fields, fields.fieldAt(i), changes);
            }
        } else if (value instanceof Optional<?> optional) {
            changesOf(Object.class, optional.orElseThrow())
                    .forEach(change -> changes.add(new Change<>(change.member(), Optional.of(change.value()))));
        } else if (value instanceof Boolean flag) {
            changes.add(change(!flag, !flag));
        } else if (value instanceof String) {
            some(TEXTS).forEach(text -> changes.add(change(text, text)));
        } else if (value instanceof Enum<?> word) {
            Arrays.stream(word.getDeclaringClass().getEnumConstants())
                    .forEach(constant -> changes.add(change(constant, constant)));
        } else if (value instanceof Integer) {
            NUMBERS.forEach(number -> changes.add(change(number, number)));
            some(ODD_NUMBERS).forEach(number -> changes.add(change(number, number)));
        } else if (value instanceof Long) {
            LONG_NUMBERS.forEach(number -> changes.add(change(number, number)));
            some(ODD_NUMBERS).forEach(number -> changes.add(change(number, number.longValue())));
        } else if (value != null) {
            throw new AssertionError("no odd values are known of " + type);
        }
        return changes;
    }

    @SuppressWarnings("unchecked") // A change has the type of the value.
    private <T> void changesOfField(Fields fields, Field<T> field, List<Change<Object>> changes) {
        for (Change<Object> change : changesOf(Object.class, fields.get(field))) {
            changes.add(new Change<>("#" + field.tag() + change.member(), fields.with(field, (T) change.value())));
        }
    }

    private void changesOfRows(List<?> rows, List<Change<Object>> changes) {
        changes.add(new Change<>(" = []", List.of()));
        if (rows.isEmpty()) {
            return;
        }
        Object first = rows.get(0);
        List<Object> twice = new ArrayList<>(rows);
        twice.add(first);
        changes.add(new Change<>(" twice", twice));
        for (Change<Object> change : changesOf(first.getClass(), first)) {
            List<Object> changed = new ArrayList<>(rows);
            changed.set(0, change.value());
            changes.add(new Change<>("[0]" + change.member(), changed));
        }
    }

    private void changesOfTable(SortedMap<?, ?> rows, List<Change<Object>> changes) {
        changes.add(new Change<>(" = {}", new TreeMap<>()));
        if (rows.isEmpty()) {
            return;
        }
        Map<Object, Object> all = new HashMap<>(rows);
        Object key = rows.firstKey();
        Object first = all.get(key);
        for (Change<Object> change : changesOf(first.getClass(), first)) {
            TreeMap<Object, Object> changed = new TreeMap<>(all);
            changed.put(key, change.value());
            changes.add(new Change<>("[" + key + "]" + change.member(), changed));
        }
        for (String text : some(TEXTS)) {
            TreeMap<Object, Object> changed = new TreeMap<>(all);
            changed.remove(key);
            changed.put(text, first);
            changes.add(new Change<>(" key " + text, changed));
        }
    }

    private <T> List<T> some(List<T> values) {
        List<T> drawn = new ArrayList<>(values);
        Collections.shuffle(drawn, random);
        return drawn.subList(0, Math.min(drawnMax, drawn.size()));
    }

    private static Change<Object> change(Object shown, Object value) {
        return new Change<>(" = " + shown, value);
    }
}
