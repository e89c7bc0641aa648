package dev.steppe.transport;

import dev.steppe.base.Internal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * What a party announces about its end of a link, beside its identity. In a greeting, little-endian: longest frame i32,
 * length of the address u16, address in ASCII, and optionally the length of the build u8 and the build in ASCII. Older
 * builds announce less, and ignore the rest.
 *
 * @param address where others reach the party, {@code host:port}, at most {@value #ADDRESS_MAX_COUNT} printable ASCII
 *     characters; empty if unknown
 * @param frameMaxBytes longest frame that it accepts, 1 or more; 0 if unknown
 * @param build names its program, at most {@value #BUILD_MAX_COUNT} printable ASCII characters; empty if unknown
 */
@Internal
public record Endpoint(String address, int frameMaxBytes, String build) {
    /** Announces nothing. */
    public static final Endpoint SILENT = new Endpoint("", 0);

    /** Longest address: a DNS name, a colon and a port fit. */
    static final int ADDRESS_MAX_COUNT = 300;

    private static final int BUILD_MAX_COUNT = 64;
    private static final int LENGTH_OFFSET = 4;
    private static final int HEAD_BYTES = 6;

    /** Rejects values that cannot be encoded. */
    public Endpoint {
        if (!isAddress(address) || frameMaxBytes < 0) {
            throw new IllegalArgumentException("an address has at most " + ADDRESS_MAX_COUNT
                    + " printable characters, and a frame 0 bytes or more: " + address + ", " + frameMaxBytes);
        }
        if (!isBuild(build)) {
            throw new IllegalArgumentException(
                    "a build has at most " + BUILD_MAX_COUNT + " printable characters: " + build);
        }
    }

    /** Creates an endpoint that announces no build. */
    public Endpoint(String address, int frameMaxBytes) {
        this(address, frameMaxBytes, "");
    }

    private static boolean isBuild(String build) {
        return build.length() <= BUILD_MAX_COUNT && isAddress(build);
    }

    private static boolean isAddress(String address) {
        return address.length() <= ADDRESS_MAX_COUNT && address.chars().allMatch(c -> c > ' ' && c < 127);
    }

    byte[] encode() {
        if (equals(SILENT)) {
            return new byte[0];
        }
        int lengthBytes = HEAD_BYTES + address.length() + (build.isEmpty() ? 0 : 1 + build.length());
        ByteBuffer out = ByteBuffer.allocate(lengthBytes).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(frameMaxBytes).putShort((short) address.length());
        out.put(address.getBytes(StandardCharsets.US_ASCII));
        if (!build.isEmpty()) {
            out.put((byte) build.length()).put(build.getBytes(StandardCharsets.US_ASCII));
        }
        return out.array();
    }

    /** Whether {@link #decode} can decode the bytes; none at all are valid too. */
    static boolean isWhole(DirectBuffer buffer, int offset, int length) {
        if (length == 0) {
            return true;
        }
        return length >= HEAD_BYTES
                && buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) >= 0
                && lengthAt(buffer, offset) <= length - HEAD_BYTES
                && isAddress(addressAt(buffer, offset));
    }

    static Endpoint decode(DirectBuffer buffer, int offset, int length) {
        if (length == 0) {
            return SILENT;
        }
        int usedBytes = HEAD_BYTES + lengthAt(buffer, offset);
        return new Endpoint(
                addressAt(buffer, offset),
                buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN),
                buildAt(buffer, offset + usedBytes, length - usedBytes));
    }

    /**
     * Decodes the name of the build; empty if the bytes contain no valid name. The name is only displayed, so an
     * invalid one is no reason to refuse a link.
     */
    private static String buildAt(DirectBuffer buffer, int offset, int length) {
        int count = length == 0 ? 0 : Byte.toUnsignedInt(buffer.getByte(offset));
        if (count >= length) {
            return "";
        }
        byte[] bytes = new byte[count];
        buffer.getBytes(offset + 1, bytes);
        String build = new String(bytes, StandardCharsets.US_ASCII);
        return isBuild(build) ? build : "";
    }

    private static int lengthAt(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset + LENGTH_OFFSET, ByteOrder.LITTLE_ENDIAN));
    }

    private static String addressAt(DirectBuffer buffer, int offset) {
        byte[] bytes = new byte[lengthAt(buffer, offset)];
        buffer.getBytes(offset + HEAD_BYTES, bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
