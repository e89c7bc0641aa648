package dev.steppe.applier.explore;

import dev.steppe.applier.ApplierOutput;
import dev.steppe.leader.broker.BrokerOutput;
import dev.steppe.planner.Planner;
import dev.steppe.state.StateView;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The whole state of a component as one list: components with equal lists behave equally from then on. Values are
 * compared themselves, never by a hash; views by index and state hash. Only fields that affect no output are left out.
 */
final class StateFields {
    /** Receivers of output, and caches. */
    private static final List<Class<?>> LEFT_OUT = List.of(ApplierOutput.class, BrokerOutput.class, Planner.class);

    /** Fields of the queue: its receiver, its counter, and what it derives from its waiters and its view. */
    private static final Set<String> DERIVED =
            Set.of("wake", "visitedBefore", "published", "index", "reader", "needs", "lane", "shape", "snapshot");

    private static final Map<Class<?>, List<Field>> FIELDS = new HashMap<>();

    private final List<Object> parts = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> seen = new IdentityHashMap<>();

    private StateFields() {}

    static List<Object> of(Object machine) {
        StateFields stateFields = new StateFields();
        stateFields.write(machine);
        return stateFields.parts;
    }

    private void write(@Nullable Object value) {
        if (value == null) {
            parts.add("null");
        } else if (value instanceof StateView view) {
            parts.add(view.index());
            parts.add(view.stateHash());
        } else if (value instanceof BitSet bits) {
            parts.add(bits.clone());
        } else if (value instanceof Map<?, ?> map) {
            parts.add(map.size());
            new TreeMap<>(map).forEach((key, element) -> {
                parts.add(key);
                write(element);
            });
        } else if (value instanceof Collection<?> many) {
            parts.add(many.size());
            many.forEach(this::write);
        } else if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            parts.add(length);
            for (int i = 0; i < length; i++) {
                write(Array.get(value, i));
            }
        } else if (isValue(value)) {
            parts.add(value);
        } else if (LEFT_OUT.stream().noneMatch(type -> type.isInstance(value))) {
            writeFields(value);
        }
    }

    private static boolean isValue(Object value) {
        // Records of the queue may hold its mutable parts, which are equal only to themselves.
        return (value instanceof Record && !isOfQueue(value.getClass()))
                || value instanceof Enum<?>
                || value instanceof String
                || value instanceof Number
                || value instanceof Boolean;
    }

    private static boolean isOfQueue(Class<?> type) {
        return type.getPackageName().endsWith(".queue");
    }

    private void writeFields(Object machine) {
        Integer before = machine instanceof Record ? null : seen.putIfAbsent(machine, seen.size());
        if (before != null) {
            parts.add(before);
            return;
        }
        for (Field field : FIELDS.computeIfAbsent(machine.getClass(), StateFields::fieldsOf)) {
            try {
                write(field.get(machine));
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }

    private static List<Field> fieldsOf(Class<?> type) {
        if (!type.getName().startsWith("dev.steppe.")) {
            throw new IllegalStateException(type + " is new: decide how a search should compare it");
        }
        List<Field> fields = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            boolean isDerived = isOfQueue(type) && DERIVED.contains(field.getName());
            if (!Modifier.isStatic(field.getModifiers()) && !isDerived) {
                field.setAccessible(true);
                fields.add(field);
            }
        }
        return fields;
    }
}
