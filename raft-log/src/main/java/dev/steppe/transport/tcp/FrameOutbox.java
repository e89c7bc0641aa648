package dev.steppe.transport.tcp;

import dev.steppe.base.Invariant;
import dev.steppe.transport.FrameLayout;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jctools.queues.atomic.SpmcAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing frames of one link: filled by any thread, drained by the event loop.
 *
 * <p>Assumes one draining thread. Guarantees: frames of one sender leave in order; bounded in frames and in bytes, but
 * one frame always fits into an empty outbox; no lock; no allocation while there are free slots, which are reused after
 * draining, up to a limit of kept bytes.
 *
 * <p>Access modes: a slot is written plainly by the sender that took it, and passes to the loop and back through the
 * two queues (release on offer, acquire on poll). The three counts are fetch-and-add: capacity is acquired before a
 * frame is added and released after it was removed, so the queue itself is never full. {@code woken} is set by a sender
 * before it wakes the loop, and cleared by the loop before it polls, so that a frame offered after the last poll always
 * wakes the loop again.
 */
final class FrameOutbox {
    private static final int SPARE_MAX_BYTES = 4 << 20;
    private static final int SLOT_MIN_BYTES = 512;

    private final MpscAtomicArrayQueue<Slot> waiting;
    private final SpmcAtomicArrayQueue<Slot> spare;
    private final AtomicLong waitingCount = new AtomicLong();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong spareBytes = new AtomicLong();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final CRC32C loopCrc = new CRC32C();
    private final int inFlightMaxBytes;
    /** Full batches gathered by the loop, which are written to the channel once their last frame is complete. */
    private final ArrayDeque<ByteBuf> full = new ArrayDeque<>();

    private @Nullable ByteBuf last;
    private @Nullable Slot moving;
    private int movedBytes;

    private static final class Slot {
        private final CRC32C crc = new CRC32C();
        private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
        private byte[] bytes = new byte[0];
        private int totalBytes;

        void fill(byte kind, DirectBuffer buffer, int offset, int length) {
            totalBytes = FrameLayout.HEADER_BYTES + length;
            if (bytes.length < totalBytes) {
                int grownBytes = Math.max(SLOT_MIN_BYTES, BitUtil.findNextPositivePowerOfTwo(totalBytes));
                bytes = new byte[grownBytes];
                view.wrap(bytes);
            }
            buffer.getBytes(offset, view, FrameLayout.HEADER_BYTES, length);
            view.putInt(FrameLayout.LENGTH_OFFSET, length, ByteOrder.LITTLE_ENDIAN);
            view.putInt(FrameLayout.KIND_OFFSET, kind, ByteOrder.LITTLE_ENDIAN);
            crc.reset();
            crc.update(bytes, FrameLayout.LENGTH_OFFSET, totalBytes - FrameLayout.LENGTH_OFFSET);
            view.putInt(FrameLayout.CRC_OFFSET, (int) crc.getValue(), ByteOrder.LITTLE_ENDIAN);
        }
    }

    FrameOutbox(TcpConfig.Bounds bounds) {
        waiting = new MpscAtomicArrayQueue<>(bounds.inFlightMaxCount());
        spare = new SpmcAtomicArrayQueue<>(waiting.capacity());
        inFlightMaxBytes = bounds.inFlightMaxBytes();
    }

    /**
     * Appends one frame to the batch, continuing in the next batch if it is full. Called on the event loop, when
     * nothing waits in the queue.
     */
    void gather(DirectBuffer buffer, int offset, int length, LoopBuffers buffers) {
        ByteBuf head = spaceFor(FrameLayout.HEADER_BYTES, buffers);
        int headIndex = head.writerIndex();
        head.writeIntLE(0).writeIntLE(length).writeIntLE(FrameLayout.DATA);
        loopCrc.reset();
        int copiedBytes = copy(head, headIndex + FrameLayout.LENGTH_OFFSET, buffer, offset, length);
        while (copiedBytes < length) {
            copiedBytes += copy(spaceFor(1, buffers), 0, buffer, offset + copiedBytes, length - copiedBytes);
        }
        head.setIntLE(headIndex + FrameLayout.CRC_OFFSET, (int) loopCrc.getValue());
    }

    /**
     * Copies as much as fits, and computes the checksum of everything from {@code sumIndex} on; returns the number of
     * copied bytes.
     */
    private int copy(ByteBuf out, int sumIndex, DirectBuffer buffer, int offset, int mostBytes) {
        int index = out.writerIndex();
        int bytes = Math.min(out.writableBytes(), mostBytes);
        buffer.getBytes(offset, out.internalNioBuffer(index, bytes), bytes);
        out.writerIndex(index + bytes);
        loopCrc.update(out.internalNioBuffer(sumIndex, index + bytes - sumIndex));
        return bytes;
    }

    private ByteBuf spaceFor(int leastBytes, LoopBuffers buffers) {
        ByteBuf present = last;
        if (present != null && present.writableBytes() >= leastBytes) {
            return present;
        }
        if (present != null) {
            full.add(present);
        }
        ByteBuf fresh = buffers.takeBatch();
        last = fresh;
        return fresh;
    }

    /**
     * Whether no frame is queued or partly written, so that a control frame may be sent in between. Event loop only.
     */
    boolean isIdle() {
        return isEmpty() && !hasGathered();
    }

    /** Whether frames were gathered that are not written to the channel yet. Event loop only. */
    boolean hasGathered() {
        return last != null;
    }

    /** Writes the full batches to the channel, not the one with space for another frame; false if there is none. */
    boolean writeFull(Channel channel) {
        boolean isAny = !full.isEmpty();
        // Each batch is removed before it is written: a failing write may end the link, which drops everything that is
        // still here.
        for (ByteBuf batch = full.poll(); batch != null; batch = full.poll()) {
            TcpLoops.leave(channel.write(batch, channel.voidPromise()));
        }
        return isAny;
    }

    /** Writes everything gathered to the channel. */
    void writeGathered(Channel channel) {
        writeFull(channel);
        ByteBuf rest = last;
        last = null;
        if (rest != null) {
            TcpLoops.leave(channel.write(rest, channel.voidPromise()));
        }
    }

    /** Drops everything gathered: the link has ended. */
    void dropGathered() {
        full.forEach(ByteBuf::release);
        full.clear();
        if (last != null) {
            last.release();
            last = null;
        }
    }

    /** Copies one frame in; returns false, without effect, if a limit is reached. Any thread. */
    boolean put(byte kind, DirectBuffer buffer, int offset, int length) {
        int totalBytes = FrameLayout.HEADER_BYTES + length;
        if (!takeSpace(totalBytes)) {
            return false;
        }
        Slot slot = takeSlot();
        slot.fill(kind, buffer, offset, length);
        if (!waiting.offer(slot)) {
            throw Invariant.broken("the outbox is full although capacity was acquired: waiting", waiting.size());
        }
        return true;
    }

    private boolean takeSpace(int totalBytes) {
        if (waitingCount.getAndIncrement() >= waiting.capacity()) {
            waitingCount.getAndDecrement();
            return false;
        }
        long beforeBytes = waitingBytes.getAndAdd(totalBytes);
        if (beforeBytes > 0 && beforeBytes + totalBytes > inFlightMaxBytes) {
            waitingBytes.getAndAdd(-totalBytes);
            waitingCount.getAndDecrement();
            return false;
        }
        return true;
    }

    private Slot takeSlot() {
        @Nullable Slot slot = spare.poll();
        if (slot == null) {
            return new Slot();
        }
        spareBytes.getAndAdd(-slot.bytes.length);
        return slot;
    }

    /** Whether the caller must wake the loop. Any thread. */
    boolean claimWake() {
        return !woken.get() && woken.compareAndSet(false, true);
    }

    /** The loop has woken; called before {@link #gatherWaiting}. */
    void wakeTaken() {
        woken.set(false);
    }

    /** Whether nothing waits, not even the rest of a frame. Event loop only. */
    boolean isEmpty() {
        return moving == null && waiting.isEmpty();
    }

    /** Moves waiting frames into the batch, until it is full or nothing waits. Event loop only. */
    void gatherWaiting(LoopBuffers buffers) {
        ByteBuf batch = spaceFor(1, buffers);
        while (batch.isWritable()) {
            Slot slot = moving == null ? waiting.poll() : moving;
            if (slot == null) {
                return;
            }
            int bytes = Math.min(batch.writableBytes(), slot.totalBytes - movedBytes);
            batch.writeBytes(slot.bytes, movedBytes, bytes);
            movedBytes += bytes;
            moving = slot;
            if (movedBytes == slot.totalBytes) {
                moving = null;
                movedBytes = 0;
                waitingBytes.getAndAdd(-slot.totalBytes);
                waitingCount.getAndDecrement();
                giveBack(slot);
            }
        }
    }

    /** Keeps the slot for reuse, unless enough bytes are kept already; then it becomes garbage. */
    private void giveBack(Slot slot) {
        int slotBytes = slot.bytes.length;
        if (spareBytes.get() + slotBytes <= SPARE_MAX_BYTES && spare.offer(slot)) {
            spareBytes.getAndAdd(slotBytes);
        }
    }
}
