package dev.steppe.model.field;

import dev.steppe.base.Invariant;
import dev.steppe.base.Required;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The optional fields of one record that differ from their defaults, in the order of their tags. Immutable, and
 * compared by content. Reading allocates nothing.
 */
public final class Fields {
    /** Every field has its default. */
    public static final Fields NONE = new Fields(new Object[0]);

    /** Each field, followed by its value. */
    private final Object[] pairs;

    private Fields(Object[] pairs) {
        this.pairs = pairs;
    }

    /** The value of the field, or its default. */
    @SuppressWarnings("unchecked") // Only "with" stores values, each with a field of its type.
    public <T> T get(Field<T> field) {
        for (int i = 0; i < pairs.length; i += 2) {
            if (pairs[i] == field) {
                return (T) pairs[i + 1];
            }
        }
        return field.defaultValue();
    }

    /** Whether the field differs from its default. */
    public boolean has(Field<?> field) {
        int position = positionOf(field);
        return position < size() && fieldAt(position) == field;
    }

    /** These fields with another value of {@code field}; its default removes it. */
    public <T> Fields with(Field<T> field, T value) {
        if (get(field).equals(Required.value("the value of a field", value))) {
            return this;
        }
        if (!isEmpty() && fieldAt(0).set() != field.set()) {
            throw Invariant.broken(
                    field + " was set on the fields of another record",
                    fieldAt(0).set().toString());
        }
        int from = 2 * positionOf(field);
        int to = has(field) ? from + 2 : from;
        int added = value.equals(field.defaultValue()) ? 0 : 2;
        Object[] changed = Arrays.copyOf(pairs, pairs.length - (to - from) + added);
        System.arraycopy(pairs, to, changed, from + added, pairs.length - to);
        if (added > 0) {
            changed[from] = field;
            changed[from + 1] = value;
        }
        return changed.length == 0 ? NONE : new Fields(changed);
    }

    /** These fields with the default of {@code field}. */
    public <T> Fields without(Field<T> field) {
        return with(field, field.defaultValue());
    }

    /** Only the fields that pass {@code test}. */
    public Fields only(Predicate<Field<?>> test) {
        Fields kept = this;
        for (int i = 0; i < size(); i++) {
            kept = test.test(fieldAt(i)) ? kept : kept.without(fieldAt(i));
        }
        return kept;
    }

    /** The first field that a region at {@code level} does not accept; null if it accepts all. */
    public @Nullable Field<?> firstAbove(int level) {
        for (int i = 0; i < size(); i++) {
            if (fieldAt(i).level() > level) {
                return fieldAt(i);
            }
        }
        return null;
    }

    public boolean isEmpty() {
        return pairs.length == 0;
    }

    /** How many fields differ from their defaults. */
    public int size() {
        return pairs.length / 2;
    }

    /** The field at this position, from 0. */
    public Field<?> fieldAt(int position) {
        return (Field<?>) pairs[2 * position];
    }

    /** Writes the value at this position, without its tag. */
    public void putValueAt(int position, FieldType.Output out) {
        put(fieldAt(position), out);
    }

    private <T> void put(Field<T> field, FieldType.Output out) {
        field.type().put(get(field), out);
    }

    /** An estimate of the heap that these fields retain; 0 if there are none. */
    public long heapBytes() {
        if (isEmpty()) {
            return 0;
        }
        HeapEstimate estimate = new HeapEstimate();
        for (int i = 0; i < size(); i++) {
            putValueAt(i, estimate);
        }
        return 32 + 8L * size() + estimate.bytes;
    }

    /** Counts a box for each number, and an object with an array for each string or run of bytes. */
    private static final class HeapEstimate implements FieldType.Output {
        private long bytes;

        @Override
        public HeapEstimate var(long value) {
            bytes += 24;
            return this;
        }

        @Override
        public HeapEstimate text(String value) {
            boolean isLatin = true;
            for (int i = 0; isLatin && i < value.length(); i++) {
                isLatin = value.charAt(i) <= 0xff;
            }
            bytes += 48 + (isLatin ? 1L : 2L) * value.length();
            return this;
        }

        @Override
        public HeapEstimate bytes(byte[] value) {
            bytes += 40L + value.length;
            return this;
        }
    }

    /** The position that {@code field} has, or would get. */
    private int positionOf(Field<?> field) {
        int position = 0;
        while (position < size() && fieldAt(position).tag() < field.tag()) {
            position++;
        }
        return position;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Fields that && Arrays.equals(pairs, that.pairs));
    }

    @Override
    public int hashCode() {
        int hash = 0;
        for (int i = 0; i < size(); i++) {
            hash = 31 * hash + fieldAt(i).tag(); // The hash of an enum's value would differ from JVM to JVM.
        }
        return hash;
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ", "{", "}");
        for (int i = 0; i < size(); i++) {
            text.add(fieldAt(i).tag() + "=" + pairs[2 * i + 1]);
        }
        return text.toString();
    }
}
