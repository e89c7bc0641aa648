package dev.steppe.runtime;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * An off-heap byte ring from many threads to one. It starts small and is permanently replaced by a large ring when it
 * is full for the first time, so that a rarely used mailbox takes little memory.
 *
 * <p>Guarantees: messages of one sender arrive whole and in order. No lock and no allocation except when the ring
 * grows. A sender may have chosen the small ring just before the large one replaced it. So the reader reads the large
 * ring only after it has closed the small one, which succeeds only while that is empty: it claims the whole capacity,
 * so that every later write to the small ring fails and goes to the large one.
 */
final class GrowingRing {
    private final ManyToOneRingBuffer small;
    private final int fullBytes;
    private volatile @Nullable ManyToOneRingBuffer large;
    /** Whether the ring has its final size, so that no larger ring follows. */
    private volatile boolean isFullSize;
    /** Whether the small ring rejects all writes. Set by the reader. */
    private volatile boolean isSmallClosed;

    /** Both sizes are rounded up to powers of two. */
    GrowingRing(int startBytes, int capacityBytes) {
        fullBytes = BitUtil.findNextPositivePowerOfTwo(capacityBytes);
        int smallBytes = Math.min(BitUtil.findNextPositivePowerOfTwo(startBytes), fullBytes);
        small = ringOf(smallBytes);
        isFullSize = smallBytes == fullBytes;
    }

    private static ManyToOneRingBuffer ringOf(int byteCount) {
        return new ManyToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(byteCount + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    /** Writes one message; returns false, without effect, if it does not fit now. Any thread. */
    boolean write(int typeId, DirectBuffer buffer, int offset, int length) {
        return write(present(), typeId, buffer, offset, length);
    }

    /** The ring to write to. */
    ManyToOneRingBuffer present() {
        ManyToOneRingBuffer grown = large;
        return grown == null ? small : grown;
    }

    /** As {@link #write(int, DirectBuffer, int, int)}, for a sender that has already chosen the ring {@code chosen}. */
    boolean write(ManyToOneRingBuffer chosen, int typeId, DirectBuffer buffer, int offset, int length) {
        if (length <= chosen.maxMsgLength() && chosen.write(typeId, buffer, offset, length)) {
            return true;
        }
        ManyToOneRingBuffer grown = chosen == small ? grownRing() : null;
        return grown != null && length <= grown.maxMsgLength() && grown.write(typeId, buffer, offset, length);
    }

    /** As {@link #write(int, DirectBuffer, int, int)}, with two 64-bit integers before the bytes, little endian. */
    boolean write(int typeId, long first, long second, DirectBuffer buffer, int offset, int length) {
        ManyToOneRingBuffer chosen = present();
        if (put(chosen, typeId, first, second, buffer, offset, length)) {
            return true;
        }
        ManyToOneRingBuffer grown = chosen == small ? grownRing() : null;
        return grown != null && put(grown, typeId, first, second, buffer, offset, length);
    }

    private static boolean put(
            ManyToOneRingBuffer ring,
            int typeId,
            long first,
            long second,
            DirectBuffer buffer,
            int offset,
            int length) {
        int messageBytes = 2 * Long.BYTES + length;
        int index = messageBytes <= ring.maxMsgLength() ? ring.tryClaim(typeId, messageBytes) : 0;
        if (index <= 0) {
            return false;
        }
        AtomicBuffer target = ring.buffer();
        target.putLong(index, first, ByteOrder.LITTLE_ENDIAN);
        target.putLong(index + Long.BYTES, second, ByteOrder.LITTLE_ENDIAN);
        target.putBytes(index + 2 * Long.BYTES, buffer, offset, length);
        ring.commit(index);
        return true;
    }

    /** Grows to the full size now; false if there is nothing to grow to. Any thread. */
    boolean grow() {
        return large == null && grownRing() != null;
    }

    private @Nullable ManyToOneRingBuffer grownRing() {
        return isFullSize ? large : makeLarge();
    }

    private synchronized @Nullable ManyToOneRingBuffer makeLarge() {
        if (!isFullSize) {
            try {
                large = ringOf(fullBytes);
            } catch (OutOfMemoryError denied) {
                // The small ring remains in use: slower, and full sooner.
                System.getLogger("dev.steppe")
                        .log(
                                System.Logger.Level.WARNING,
                                "a queue of the log stays at " + small.capacity()
                                        + " bytes, because there is no memory for "
                                        + fullBytes + " (" + denied.getMessage()
                                        + "); raise -XX:MaxDirectMemorySize or lower the limits");
            }
            isFullSize = true;
        }
        return large;
    }

    /** Longest message that fits, now or once the ring has grown. Any thread. */
    int messageMaxBytes() {
        return isFullSize ? presentMessageMaxBytes() : fullBytes / 8;
    }

    /** Longest message that fits without growth: an eighth of the present ring. Any thread. */
    int presentMessageMaxBytes() {
        ManyToOneRingBuffer grown = large;
        return grown == null ? small.maxMsgLength() : grown.maxMsgLength();
    }

    /** Queued bytes, headers included; exact only while no thread writes or reads. Any thread. */
    int waitingBytes() {
        ManyToOneRingBuffer grown = large;
        return (isSmallClosed ? 0 : small.size()) + (grown == null ? 0 : grown.size());
    }

    /**
     * Passes up to {@code limitCount} messages to {@code reader}, which decides after each whether to continue; returns
     * how many. Only the reading thread.
     */
    int read(ControlledMessageHandler reader, int limitCount) {
        if (!isSmallClosed) {
            int readCount = read(small, reader, limitCount);
            if (readCount > 0 || large == null || !closeSmall()) {
                return readCount;
            }
        }
        return read(present(), reader, limitCount);
    }

    private static int read(ManyToOneRingBuffer ring, ControlledMessageHandler reader, int limitCount) {
        // Most polls find nothing, and agents that share a thread wait for each poll.
        if (ring.producerPosition() == ring.consumerPosition()) {
            return 0;
        }
        // A read that meets the padding before the wrap consumes only the padding and returns 0, although messages
        // follow.
        int readCount = ring.controlledRead(reader, limitCount);
        return readCount == 0 && ring.size() > 0 ? ring.controlledRead(reader, limitCount) : readCount;
    }

    /** Makes every later write to the small ring fail; false, without effect, while it contains a message. */
    private boolean closeSmall() {
        long emptyPosition = small.consumerPosition();
        isSmallClosed = small.buffer()
                .compareAndSetLong(
                        small.capacity() + RingBufferDescriptor.TAIL_POSITION_OFFSET,
                        emptyPosition,
                        emptyPosition + small.capacity());
        return isSmallClosed;
    }
}
