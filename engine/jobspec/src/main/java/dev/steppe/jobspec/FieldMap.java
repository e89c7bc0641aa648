package dev.steppe.jobspec;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a small JSON object in document order, in one array. Nomad's tools send about a hundred fields for the
 * simplest job, most of them null; none costs an object here. Filled by the parser, and not changed afterwards.
 */
final class FieldMap extends AbstractMap<String, Json> {
    /** Bounds the linear search, above the size of every block of a job. */
    static final int FIELDS_MAX = 64;

    /** Names and values in turn. */
    private Object[] slots = new Object[8];

    private int slotCount;

    /** The {@link #markOf marks} of all names, and of those whose value is not null. */
    private long nameMarks;

    private long valueMarks;

    /** One bit, which is equal for names that differ only in letter case. */
    static long markOf(String name) {
        int initial = name.isEmpty() ? 0 : name.codePointAt(0);
        int folded = initial < 0x80 ? initial | 0x20 : Character.toLowerCase(Character.toUpperCase(initial));
        return 1L << (folded + 7 * name.length());
    }

    /** The marks of the fields whose value is not null. */
    static long valueMarksOf(Map<String, Json> fields) {
        if (fields instanceof FieldMap parsed) {
            return parsed.valueMarks;
        }
        long marks = 0;
        for (Entry<String, Json> field : fields.entrySet()) {
            marks |= field.getValue() instanceof Json.Null ? 0 : markOf(field.getKey());
        }
        return marks;
    }

    /** The sum of {@code measure} over the values. */
    static int sum(Map<String, Json> fields, ToIntFunction<Json> measure) {
        if (!(fields instanceof FieldMap parsed)) {
            return fields.values().stream().mapToInt(measure).sum();
        }
        int sum = 0;
        for (int slot = 1; slot < parsed.slotCount; slot += 2) {
            sum += measure.applyAsInt((Json) parsed.slots[slot]);
        }
        return sum;
    }

    /** Appends the field, unless the name has a value already, which is then returned. */
    @Override
    public @Nullable Json putIfAbsent(String name, Json value) {
        long mark = markOf(name);
        Json present = (nameMarks & mark) == 0 ? null : get(name);
        if (present == null) {
            slots = slotCount < slots.length ? slots : Arrays.copyOf(slots, 4 * slotCount);
            slots[slotCount++] = name;
            slots[slotCount++] = value;
            nameMarks |= mark;
            valueMarks |= value instanceof Json.Null ? 0 : mark;
        }
        return present;
    }

    @Override
    public @Nullable Json get(Object name) {
        int hash = name.hashCode();
        for (int slot = 0; slot < slotCount; slot += 2) {
            if (nameAt(slot).hashCode() == hash && nameAt(slot).equals(name)) {
                return (Json) slots[slot + 1];
            }
        }
        return null;
    }

    /** The first name that equals {@code name} in any letter case; {@code name} itself if none does. */
    String spellingOf(String name) {
        for (int slot = 0; slot < slotCount; slot += 2) {
            if (nameAt(slot).equalsIgnoreCase(name)) {
                return nameAt(slot);
            }
        }
        return name;
    }

    private String nameAt(int slot) {
        return (String) slots[slot];
    }

    @Override
    public boolean containsKey(Object name) {
        return get(name) != null;
    }

    @Override
    public int size() {
        return slotCount / 2;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super Json> action) {
        for (int slot = 0; slot < slotCount; slot += 2) {
            action.accept(nameAt(slot), (Json) slots[slot + 1]);
        }
    }

    @Override
    public Set<Entry<String, Json>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return FieldMap.this.size();
            }

            @Override
            public Iterator<Entry<String, Json>> iterator() {
                return new Entries();
            }
        };
    }

    private final class Entries implements Iterator<Entry<String, Json>> {
        private int slot;

        @Override
        public boolean hasNext() {
            return slot < slotCount;
        }

        @Override
        public Entry<String, Json> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            slot += 2;
            return Map.entry(nameAt(slot - 2), (Json) slots[slot - 1]);
        }
    }
}
