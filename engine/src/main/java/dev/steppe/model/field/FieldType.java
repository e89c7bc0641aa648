package dev.steppe.model.field;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The codec of a field's values, which must be immutable and compared by content. Equal values have equal bytes.
 * Stateless, any thread.
 */
public final class FieldType<T> {
    /** A boolean. */
    public static final FieldType<Boolean> FLAG = of((value, out) -> out.var(value ? 1 : 0), FieldType::takeFlag);

    /** A number of 32 bits. */
    public static final FieldType<Integer> NUMBER = of((value, out) -> out.var(value), Input::number);

    /** A number of 64 bits. */
    public static final FieldType<Long> LONG = of((value, out) -> out.var(value), Input::var);

    /** A string. */
    public static final FieldType<String> TEXT = of((value, out) -> out.text(value), Input::text);

    /** A list of strings. */
    public static final FieldType<List<String>> TEXTS = TEXT.list();

    /** Receives the parts of a value, to write, hash or measure them. */
    public interface Output {
        /** A number; small ones take few bytes. */
        Output var(long value);

        /** A string. */
        Output text(String value);

        /** Opaque bytes, which the output neither changes nor keeps. */
        Output bytes(byte[] value);
    }

    /** Reads the parts of a value. Each method throws an IllegalArgumentException if the bytes are malformed. */
    public interface Input {
        /** The next number. */
        long var();

        /** The next number, which must have at most 32 bits. */
        int number();

        /** The next number, which counts items of at least one byte that follow. */
        int count();

        /** The next string. */
        String text();

        /** The next opaque bytes, in a new array. */
        byte[] bytes();
    }

    private final BiConsumer<T, Output> writer;
    private final Function<Input, T> reader;

    private FieldType(BiConsumer<T, Output> writer, Function<Input, T> reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /**
     * A type of these two functions. The reader throws an IllegalArgumentException for what the writer never writes.
     */
    public static <T> FieldType<T> of(BiConsumer<T, Output> writer, Function<Input, T> reader) {
        return new FieldType<>(writer, reader);
    }

    /** One of these values, stored as its position. The list may only grow at its end. */
    public static <T> FieldType<T> oneOf(List<T> values) {
        return NUMBER.map(
                code -> {
                    if (code < 0 || code >= values.size()) {
                        throw new IllegalArgumentException("no value has the code " + code);
                    }
                    return values.get(code);
                },
                values::indexOf);
    }

    /** The type of values that are stored as values of this type. */
    public <U> FieldType<U> map(Function<T, U> fromStored, Function<U, T> toStored) {
        return of((value, out) -> put(toStored.apply(value), out), in -> fromStored.apply(take(in)));
    }

    /** A list of such values. */
    public FieldType<List<T>> list() {
        return of(
                (values, out) -> {
                    out.var(values.size());
                    for (int i = 0; i < values.size(); i++) {
                        put(values.get(i), out);
                    }
                },
                in -> {
                    int count = in.count();
                    List<T> values = new ArrayList<>(count);
                    for (int i = 0; i < count; i++) {
                        values.add(take(in));
                    }
                    return List.copyOf(values);
                });
    }

    /** Writes {@code value}. */
    public void put(T value, Output out) {
        writer.accept(value, out);
    }

    /** Reads a value; throws an IllegalArgumentException if the bytes are malformed. */
    public T take(Input in) {
        return reader.apply(in);
    }

    private static boolean takeFlag(Input in) {
        long value = in.var();
        if (value != 0 && value != 1) {
            throw new IllegalArgumentException("a flag is " + value + " instead of 0 or 1");
        }
        return value == 1;
    }
}
