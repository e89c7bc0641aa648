package dev.steppe.transport;

import dev.steppe.base.Internal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Layout of a frame, little-endian, format version 0.
 *
 * <pre>
 *   0  4  CRC32C of everything from byte 4 to the end of the body
 *   4  4  body length in bytes, 0 to the current limit
 *   8  1  kind
 *   9  3  zero
 *  12  …  body
 * </pre>
 *
 * The checksum covers the length, so that a corrupted length is detected as well.
 */
@Internal
public final class FrameLayout {
    /** Offset of the checksum. */
    public static final int CRC_OFFSET = 0;
    /** Offset of the body length, where the bytes covered by the checksum begin. */
    public static final int LENGTH_OFFSET = 4;
    /** Offset of the kind, followed by three zeros. */
    public static final int KIND_OFFSET = 8;
    /** Length of a header; the body follows. */
    public static final int HEADER_BYTES = 12;

    /** First message of the dialler: its identity. */
    public static final byte HELLO = 1;
    /** Reply of the acceptor: its identity, and the dialler's nonce. */
    public static final byte WELCOME = 2;
    /** Confirmation by the dialler: the acceptor's nonce. The link is up. */
    public static final byte READY = 3;
    /** The reason why the handshake ends; the body is a message in UTF-8. */
    public static final byte REFUSED = 4;
    /** One frame of the user. */
    public static final byte DATA = 5;
    /** Keeps an idle link alive; no body. */
    public static final byte HEARTBEAT = 6;

    /**
     * The first bytes of a DATA frame whose message the sender of this frame does not support. Only for peers of
     * version 1 or higher.
     */
    public static final byte UNSUPPORTED = 7;

    /** A frame with the sender's renewed certificate. Only on links whose TLS handshake has agreed on it. */
    public static final byte RENEWAL = 8;

    /** Longest body of an UNSUPPORTED frame. */
    public static final int UNSUPPORTED_MAX_BYTES = 64;

    /** Longest frame, header included, before the link is up ({@code SECURITY.md#threat-model}). */
    public static final int BEFORE_UP_MAX_BYTES = 16 << 10;

    private FrameLayout() {}

    static boolean isKind(int kindWord) {
        return kindWord >= HELLO && kindWord <= RENEWAL;
    }

    /** Builds one whole frame. For the few frames of a handshake; frames of the user are built in place. */
    public static byte[] frame(byte kind, byte[] body) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + body.length).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(LENGTH_OFFSET, body.length).putInt(KIND_OFFSET, kind).put(HEADER_BYTES, body);
        CRC32C crc = new CRC32C();
        crc.update(out.array(), LENGTH_OFFSET, out.capacity() - LENGTH_OFFSET);
        return out.putInt(CRC_OFFSET, (int) crc.getValue()).array();
    }
}
