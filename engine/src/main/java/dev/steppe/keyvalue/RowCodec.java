package dev.steppe.keyvalue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import java.util.function.Function;

/**
 * Maps the values of a table to stored bytes. Every server must be able to read what is written, so a new version is
 * written only from the {@linkplain ApplyRule level} on that introduces it.
 *
 * @param <V> what a row holds
 */
public final class RowCodec<V> {
    /** Text in UTF-8. */
    public static final RowCodec<String> TEXT = new RowCodec<>(Opaque::of, Opaque::text);

    /** Bytes whose format and version belong to their writer. */
    public static final RowCodec<Opaque> BYTES = new RowCodec<>(bytes -> bytes, bytes -> bytes);

    /** The name of the field with the version, which is absent at version 1. */
    private static final String VERSION = "$version";

    private final Function<V, Opaque> encoder;
    private final Function<Opaque, V> decoder;

    private RowCodec(Function<V, Opaque> encoder, Function<Opaque, V> decoder) {
        this.encoder = encoder;
        this.decoder = decoder;
    }

    /**
     * A JSON object. Unknown fields are ignored, so an optional field needs no new version.
     *
     * @param version the version that is written; later versions are unreadable, and {@code reader} must accept earlier
     *     ones
     */
    public static <V> RowCodec<V> json(int version, Function<V, JsonFields> writer, Function<JsonFields, V> reader) {
        return new RowCodec<>(
                value -> {
                    JsonFields fields = writer.apply(value);
                    return (version == 1 ? fields : fields.put(VERSION, version)).bytes();
                },
                bytes -> {
                    JsonFields fields = JsonFields.parse(bytes.text());
                    long stored = fields.isNumber(VERSION) ? fields.number(VERSION) : 1;
                    if (stored > version) {
                        throw new IllegalArgumentException("it has version " + stored
                                + ", and this build knows versions up to " + version + "; start a newer build");
                    }
                    return reader.apply(fields);
                });
    }

    /** A format of the table's own; {@code decoder} refuses bytes as {@link #decode} does. */
    public static <V> RowCodec<V> binary(Function<V, Opaque> encoder, Function<Opaque, V> decoder) {
        return new RowCodec<>(encoder, decoder);
    }

    /**
     * This codec with a cache, for immutable values that plans or submissions read: equal bytes are mostly decoded only
     * once.
     */
    public RowCodec<V> remembering() {
        return new RowCodec<>(encoder, new CachingDecoder<>(decoder));
    }

    /** The bytes to store. */
    public Opaque encode(V value) {
        return encoder.apply(value);
    }

    /** Decodes a value. Throws {@link IllegalArgumentException} with the reason if the bytes are not a valid value. */
    public V decode(Opaque bytes) {
        return decoder.apply(bytes);
    }
}
