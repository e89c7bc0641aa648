package dev.steppe.transport;

import dev.steppe.base.Internal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits the byte stream of one connection into frames and checks them: length and kind before any memory is allocated
 * for the frame, then the checksum, before anything is decoded. A frame that is complete in the received bytes is
 * passed on in place; only a frame that continues in later bytes is copied, into a buffer that grows with the received
 * bytes, never with the announced length.
 *
 * <p>Owned by one thread. After a bad frame, or once the sink is closed, all further bytes are discarded.
 */
@Internal
public final class FrameDecoder {
    /** Largest buffer for partial frames that is kept for reuse. */
    private static final int KEPT_MAX_BYTES = 256 << 10;

    private static final int LEAST_BYTES = 256;
    private static final byte[] NOTHING = {};

    /** Result of {@link #measure} for an incomplete frame; the length of a frame is always greater. */
    private static final int SHORT = 0;

    private static final int BAD = -1;

    private final FrameSink sink;
    private final CRC32C crc = new CRC32C();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private ByteBuffer kept = ByteBuffer.wrap(NOTHING);
    private int keptStart;
    private int keptEnd;
    private boolean paused;
    private boolean isClosed;

    /** A decoder at the beginning of a stream. */
    public FrameDecoder(FrameSink sink) {
        this.sink = sink;
    }

    /** Whether the sink could not accept the next frame; {@link #resume} offers it again. */
    public boolean isPaused() {
        return paused;
    }

    /** Bytes that wait for the rest of their frame, or for the sink. */
    int keptBytes() {
        return keptEnd - keptStart;
    }

    /**
     * Consumes everything between position and limit of {@code in}, and passes every complete frame to the sink.
     * Position and limit are undefined afterwards. While paused the bytes are only buffered: the caller should stop
     * reading.
     */
    public void take(ByteBuffer in) {
        int next = in.position();
        int end = in.limit();
        if (!isClosed && paused) {
            keep(in, next, end);
            return;
        }
        while (!isClosed && !paused && keptEnd > keptStart && next < end) {
            next = completeKept(in, next, end);
        }
        if (!isClosed && !paused && next < end) {
            next = deliver(in, next, end);
        }
        if (!isClosed && next < end) {
            keep(in, next, end);
        }
    }

    /** Offers the frame again that the sink could not accept, and those after it. */
    public void resume() {
        if (isClosed || !paused) {
            return;
        }
        paused = false;
        keptStart = deliver(kept, keptStart, keptEnd);
        trim();
    }

    /** Completes the buffered partial frame from {@code in}, and passes it on when it is whole. */
    private int completeKept(ByteBuffer in, int from, int end) {
        int neededBytes = FrameLayout.HEADER_BYTES;
        if (keptBytes() >= neededBytes) {
            neededBytes = FrameLayout.HEADER_BYTES + lengthAt(kept, keptStart);
        }
        int movedBytes = Math.min(neededBytes - keptBytes(), end - from);
        keep(in, from, from + movedBytes);
        keptStart = deliver(kept, keptStart, keptEnd);
        trim();
        return from + movedBytes;
    }

    /** Passes the complete frames from {@code from} on to the sink; returns where the first incomplete one begins. */
    private int deliver(ByteBuffer bytes, int from, int end) {
        int next = from;
        while (next < end && !isClosed && !paused) {
            int totalBytes = measure(bytes, next, end);
            if (totalBytes <= SHORT) {
                break;
            }
            byte kind = bytes.get(next + FrameLayout.KIND_OFFSET);
            view.wrap(bytes, next, totalBytes);
            FrameSink.Verdict verdict =
                    sink.onFrame(kind, view, FrameLayout.HEADER_BYTES, totalBytes - FrameLayout.HEADER_BYTES);
            isClosed |= verdict == FrameSink.Verdict.CLOSED;
            paused = verdict == FrameSink.Verdict.BACK_PRESSURED;
            next += paused ? 0 : totalBytes;
        }
        return next;
    }

    /** Length of the complete frame at {@code start} if its checksum is correct, {@link #SHORT} or {@link #BAD}. */
    private int measure(ByteBuffer bytes, int start, int end) {
        if (end - start < FrameLayout.HEADER_BYTES) {
            return SHORT;
        }
        int bodyBytes = lengthAt(bytes, start);
        int bodyMaxBytes = sink.bodyMaxBytes();
        if (bodyBytes < 0 || bodyBytes > bodyMaxBytes) {
            return bad("a frame claims " + bodyBytes + " bytes, and 0 to " + bodyMaxBytes + " are allowed.");
        }
        int kindWord = intAt(bytes, start + FrameLayout.KIND_OFFSET);
        if (!FrameLayout.isKind(kindWord)) {
            return bad("a frame is of no known kind: " + Integer.toHexString(kindWord) + ".");
        }
        int totalBytes = FrameLayout.HEADER_BYTES + bodyBytes;
        if (end - start < totalBytes) {
            return SHORT;
        }
        crc.reset();
        bytes.limit(start + totalBytes).position(start + FrameLayout.LENGTH_OFFSET);
        crc.update(bytes);
        bytes.limit(bytes.capacity());
        if ((int) crc.getValue() != intAt(bytes, start + FrameLayout.CRC_OFFSET)) {
            return bad("a frame's checksum is wrong.");
        }
        return totalBytes;
    }

    private int bad(String message) {
        isClosed = true;
        sink.onBadFrame(message);
        return BAD;
    }

    private void keep(ByteBuffer in, int from, int end) {
        makeSpace(end - from);
        kept.put(keptEnd, in, from, end - from);
        keptEnd += end - from;
    }

    private void makeSpace(int moreBytes) {
        if (kept.capacity() - keptEnd >= moreBytes) {
            return;
        }
        int neededBytes = keptBytes() + moreBytes;
        ByteBuffer target = neededBytes <= kept.capacity()
                ? kept
                : ByteBuffer.allocate(Math.max(LEAST_BYTES, BitUtil.findNextPositivePowerOfTwo(neededBytes)));
        System.arraycopy(kept.array(), keptStart, target.array(), 0, keptBytes());
        keptEnd = keptBytes();
        keptStart = 0;
        kept = target;
    }

    /** Discards the bytes that were passed on, and a buffer larger than usual. */
    private void trim() {
        if (isClosed || keptStart == keptEnd) {
            keptStart = 0;
            keptEnd = 0;
            kept = isClosed || kept.capacity() > KEPT_MAX_BYTES ? ByteBuffer.wrap(NOTHING) : kept;
        }
    }

    private static int lengthAt(ByteBuffer bytes, int start) {
        return intAt(bytes, start + FrameLayout.LENGTH_OFFSET);
    }

    private static int intAt(ByteBuffer bytes, int offset) {
        int value = bytes.getInt(offset);
        return bytes.order() == ByteOrder.LITTLE_ENDIAN ? value : Integer.reverseBytes(value);
    }
}
