package dev.steppe.codec;

import dev.steppe.base.ArraySortedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads values of one type, with the same fields in the same order. Every value takes at least one byte.
 * Stateless, any thread.
 */
public interface ValueCodec<T> {
    /** Writes {@code value}. */
    void put(T value, ValueWriter out);

    /** Reads the value at the position; refuses what {@link #put} does not write. */
    T take(WireReader in) throws MalformedBytes;

    /** Writes a value. */
    interface Putter<T> {
        /** See {@link ValueCodec#put}. */
        void put(T value, ValueWriter out);
    }

    /** Reads a value. */
    interface Taker<T> {
        /** See {@link ValueCodec#take}. */
        T take(WireReader in) throws MalformedBytes;
    }

    /** A codec of these two functions. */
    static <T> ValueCodec<T> of(Putter<T> putter, Taker<T> taker) {
        return new FunctionCodec<>(putter, taker);
    }

    /** A list: the number of values, then each value. */
    default ValueCodec<List<T>> rows() {
        return of(
                (rows, out) -> {
                    out.var(rows.size());
                    for (int i = 0; i < rows.size(); i++) {
                        put(rows.get(i), out);
                    }
                },
                in -> {
                    int count = in.count(1);
                    if (count <= 1) {
                        return count == 0 ? List.of() : List.of(take(in));
                    }
                    List<T> rows = new ArrayList<>(count);
                    for (int i = 0; i < count; i++) {
                        rows.add(take(in));
                    }
                    return rows;
                });
    }

    /** A map by name, in ascending order. */
    default ValueCodec<SortedMap<String, T>> byName() {
        return byName(WireReader::text);
    }

    /** A map by name whose names are read with {@code name}. */
    default ValueCodec<SortedMap<String, T>> byName(Taker<String> name) {
        return of(
                (rows, out) -> {
                    out.var(rows.size());
                    if (rows.isEmpty()) {
                        return;
                    }
                    for (Map.Entry<String, T> row : rows.entrySet()) {
                        out.text(row.getKey());
                        put(row.getValue(), out);
                    }
                },
                in -> {
                    int count = in.count(2);
                    if (count == 0) {
                        return Collections.emptySortedMap();
                    }
                    String[] names = new String[count];
                    Object[] values = new Object[count];
                    for (int i = 0; i < count; i++) {
                        names[i] = name.take(in);
                        if (i > 0 && names[i - 1].compareTo(names[i]) >= 0) {
                            throw new MalformedBytes("keys out of order before byte " + in.offset());
                        }
                        values[i] = take(in);
                    }
                    return ArraySortedMap.wrap(names, values);
                });
    }

    /** A codec for values that nearly always equal {@code defaultValue}, which then takes one byte. */
    default ValueCodec<T> unless(T defaultValue) {
        return new DefaultValueCodec<>(this, defaultValue);
    }

    /** Writes a value that may be absent. */
    default void putOptional(@Nullable T value, ValueWriter out) {
        out.flag(value != null);
        if (value != null) {
            put(value, out);
        }
    }

    /** Reads a value that may be absent. */
    default @Nullable T takeOptional(WireReader in) throws MalformedBytes {
        return in.flag() ? take(in) : null;
    }
}
