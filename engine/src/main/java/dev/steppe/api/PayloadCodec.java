package dev.steppe.api;

import dev.steppe.base.Required;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Turns the input or the result of a task into bytes and back. Only bytes are stored, so the codec alone decides which
 * classes are used. It must be thread-safe. With a Jackson mapper of yours:
 *
 * <pre>{@code
 * PayloadCodec<Frame> frames = PayloadCodec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, Frame.class));
 * }</pre>
 */
public interface PayloadCodec<T extends @Nullable Object> {
    /** The longest input, and the longest result: 48 KiB. Store larger data elsewhere, and pass its address. */
    int MAX_BYTES = 48 << 10;

    /** UTF-8. Other bytes do not decode. */
    PayloadCodec<String> TEXT = of(
            text -> TaskId.utf8("text", text),
            bytes -> StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());

    /** The bytes as they are. */
    PayloadCodec<byte[]> BYTES = of(bytes -> Required.value("bytes", bytes), bytes -> bytes);

    /** No input, or no result. Its only value is null. */
    @SuppressWarnings("NullAway") // It does not read the type argument, which allows null.
    PayloadCodec<@Nullable Void> NONE = PayloadCodec.<@Nullable Void>of(nothing -> new byte[0], bytes -> null);

    /** One direction of a codec. */
    @FunctionalInterface
    interface Conversion<A extends @Nullable Object, B extends @Nullable Object> {
        /** Converts the value, or throws. */
        B apply(A value) throws Exception;
    }

    /** The bytes of the value. */
    byte[] encode(T value) throws Exception;

    /** The value of the bytes, which the codec may keep. */
    T decode(byte[] bytes) throws Exception;

    /** A codec of these two functions. */
    static <T extends @Nullable Object> PayloadCodec<T> of(
            Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        Required.value("encoder", encoder);
        Required.value("decoder", decoder);
        return new PayloadCodec<T>() {
            @Override
            public byte[] encode(T value) throws Exception {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) throws Exception {
                return decoder.apply(bytes);
            }
        };
    }
}
