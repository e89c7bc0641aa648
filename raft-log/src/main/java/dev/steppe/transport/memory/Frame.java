package dev.steppe.transport.memory;

import java.util.ArrayDeque;
import java.util.Comparator;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** One frame under way; taken from and returned to a pool, so that a warm network allocates nothing. */
final class Frame {
    /** Orders frames by time of arrival, then in the order of sending. */
    static final Comparator<Frame> ORDER = Frame::compare;

    final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    int lengthBytes;
    /** When it may arrive; 0 on a network without time. */
    long arrivalNs;
    /** Position in the order of sending on its link. */
    long sequence;

    boolean duplicated;
    /** Whether this is not a message, but the beginning of one that the sender of this frame does not support. */
    boolean isUnsupported;

    private Frame() {}

    private static int compare(Frame left, Frame right) {
        int order = Long.compare(left.arrivalNs, right.arrivalNs);
        return order != 0 ? order : Long.compare(left.sequence, right.sequence);
    }

    /** The unused frames of one network. */
    static final class Pool {
        private final ArrayDeque<Frame> idle = new ArrayDeque<>();

        Frame take(DirectBuffer buffer, int offset, int length) {
            @Nullable Frame pooled = idle.pollLast();
            Frame frame = pooled == null ? new Frame() : pooled;
            frame.bytes.putBytes(0, buffer, offset, length);
            frame.lengthBytes = length;
            frame.arrivalNs = 0;
            frame.duplicated = false;
            frame.isUnsupported = false;
            return frame;
        }

        void giveBack(Frame frame) {
            idle.addLast(frame);
        }
    }
}
