package dev.steppe.runtime;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Passes byte messages from many threads to one, bounded in bytes; built on Agrona's ring buffer, off the heap.
 *
 * <p>Assumes one draining thread at a time. A sender that died between claim and commit would block the mailbox; the
 * death of a Steppe thread stops the process.
 *
 * <p>Guarantees: messages of one sender arrive whole and in order; the length of a record is stored with release and
 * read with acquire, so its bytes are visible; no lock and no allocation.
 *
 * <p>A message longer than {@link #messageMaxBytes()} is copied to the heap, and the ring carries its number, so it
 * keeps its position. A mailbox can therefore be sized for usual messages and still accept rare long ones.
 *
 * <p>A mailbox uses at most {@value #START_BYTES} bytes until it is full for the first time, or is offered a message
 * that needs its full size; then it grows to that size permanently.
 */
public final class ByteMailbox {
    /** Longest message, and the most bytes of long messages that may be queued at once. */
    public static final int LONG_MAX_BYTES = 1 << 25;

    /** The initial size, which is enough for a group that is idle, or nearly so. */
    private static final int START_BYTES = 1 << 18;

    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);
    /** Marks the type of a message whose bytes are on the heap. */
    private static final int LONG_FLAG = 1 << 30;

    private static final int LONG_MAX_COUNT = 64;

    private final GrowingRing ring;
    private final @Nullable WakeupSignal wakeupSignal;
    private final AtomicReferenceArray<@Nullable UnsafeBuffer> longMessages =
            new AtomicReferenceArray<>(LONG_MAX_COUNT);
    private final AtomicInteger longBytes = new AtomicInteger();
    private final ControlledMessageHandler opening = this::open;
    private final ControlledMessageHandler controlledOpening = this::openControlled;
    private @Nullable MessageHandler handler;
    private @Nullable ControlledMessageHandler controlledHandler;

    /**
     * A mailbox of {@code capacityBytes}, rounded up to a power of two, for messages of up to an eighth of it. At least
     * 4096 bytes. Every offer sends {@code signal}.
     */
    public ByteMailbox(int capacityBytes, @Nullable WakeupSignal signal) {
        this(START_BYTES, capacityBytes, signal);
    }

    /** As {@link #ByteMailbox(int, WakeupSignal)}, with {@code startBytes} until it is full for the first time. */
    ByteMailbox(int startBytes, int capacityBytes, @Nullable WakeupSignal signal) {
        this.wakeupSignal = signal;
        ring = new GrowingRing(startBytes, Math.max(4096, capacityBytes));
    }

    /**
     * Copies one message in; returns false, without effect, if it does not fit now. Any thread.
     *
     * @param typeId 1 or more, passed to the handler
     * @param length 0 to {@link #LONG_MAX_BYTES}; above {@link #messageMaxBytes()} the call allocates
     */
    public boolean offer(int typeId, DirectBuffer buffer, int offset, int length) {
        boolean isTaken = length <= ring.messageMaxBytes()
                ? ring.write(typeId, buffer, offset, length)
                : offerLong(typeId, buffer, offset, length);
        if (isTaken && wakeupSignal != null) {
            wakeupSignal.raise();
        }
        return isTaken;
    }

    /**
     * As {@link #offer(int, DirectBuffer, int, int)}, with two 64-bit integers before the bytes, little endian;
     * together at most {@link #messageMaxBytes()}.
     */
    public boolean offer(int typeId, long first, long second, DirectBuffer buffer, int offset, int length) {
        boolean isTaken = ring.write(typeId, first, second, buffer, offset, length);
        if (isTaken && wakeupSignal != null) {
            wakeupSignal.raise();
        }
        return isTaken;
    }

    private boolean offerLong(int typeId, DirectBuffer buffer, int offset, int length) {
        if (longBytes.addAndGet(length) > LONG_MAX_BYTES) {
            longBytes.addAndGet(-length);
            return false;
        }
        UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocate(length));
        copy.putBytes(0, buffer, offset, length);
        int number = 0;
        while (number < LONG_MAX_COUNT && !longMessages.compareAndSet(number, null, copy)) {
            number++;
        }
        if (number < LONG_MAX_COUNT && ring.write(typeId | LONG_FLAG, number, 0, NOTHING, 0, 0)) {
            return true;
        }
        if (number < LONG_MAX_COUNT) {
            longMessages.set(number, null);
        }
        longBytes.addAndGet(-length);
        return false;
    }

    /**
     * Whether a message of {@code length} bytes, more than {@link #messageMaxBytes()}, is sure to be accepted while the
     * ring has free space. Holds only for a single sender.
     */
    public boolean hasSpaceForLong(int length) {
        boolean hasPlace = false;
        for (int i = 0; i < LONG_MAX_COUNT && !hasPlace; i++) {
            hasPlace = longMessages.get(i) == null;
        }
        return hasPlace && length <= LONG_MAX_BYTES - longBytes.get();
    }

    /**
     * Grows the mailbox to its full size now; false if it has that size already, or if there is no memory for it. Then
     * a single sender can rely on {@link #presentMaxBytes()} and {@link #waitingBytes()}.
     */
    public boolean grow() {
        return ring.grow();
    }

    /**
     * Passes up to {@code limitCount} messages to {@code newHandler}; returns how many. Only the draining thread. The
     * handler's buffer is the ring itself, or the copy of a long message, and valid during the call only.
     */
    public int drain(MessageHandler newHandler, int limitCount) {
        handler = newHandler;
        return ring.read(opening, limitCount);
    }

    /**
     * As {@link #drain(MessageHandler, int)}, but {@code newHandler} decides after each message whether to continue:
     * {@code CONTINUE}, {@code BREAK}, or {@code ABORT}, which leaves the message in the queue. One call for many
     * messages costs much less than one call for each.
     */
    public int drainWhile(ControlledMessageHandler newHandler, int limitCount) {
        controlledHandler = newHandler;
        return ring.read(controlledOpening, limitCount);
    }

    private Action open(int typeId, MutableDirectBuffer buffer, int offset, int length) {
        MessageHandler present = Objects.requireNonNull(handler);
        if ((typeId & LONG_FLAG) == 0) {
            present.onMessage(typeId, buffer, offset, length);
            return Action.CONTINUE;
        }
        int number = buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN);
        UnsafeBuffer message = longMessage(number);
        forget(number, message);
        present.onMessage(typeId & ~LONG_FLAG, message, 0, message.capacity());
        return Action.CONTINUE;
    }

    private Action openControlled(int typeId, MutableDirectBuffer buffer, int offset, int length) {
        ControlledMessageHandler present = Objects.requireNonNull(controlledHandler);
        if ((typeId & LONG_FLAG) == 0) {
            return present.onMessage(typeId, buffer, offset, length);
        }
        int number = buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN);
        UnsafeBuffer message = longMessage(number);
        Action action = present.onMessage(typeId & ~LONG_FLAG, message, 0, message.capacity());
        if (action != Action.ABORT) {
            forget(number, message);
        }
        return action;
    }

    private UnsafeBuffer longMessage(int number) {
        return Objects.requireNonNull(longMessages.get(number), "a long message of the mailbox was read twice");
    }

    private void forget(int number, UnsafeBuffer message) {
        longMessages.set(number, null);
        longBytes.addAndGet(-message.capacity());
    }

    /** Queued bytes, headers included; exact only while no thread offers or drains. Any thread. */
    public int waitingBytes() {
        return ring.waitingBytes();
    }

    /** Longest message that the ring itself holds at its full size, in bytes. */
    public int messageMaxBytes() {
        return ring.messageMaxBytes();
    }

    /** Longest message that the ring holds at its present size, in bytes; an eighth of that size. */
    public int presentMaxBytes() {
        return ring.presentMessageMaxBytes();
    }
}
