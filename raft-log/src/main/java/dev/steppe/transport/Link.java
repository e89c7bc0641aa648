package dev.steppe.transport;

import org.agrona.DirectBuffer;

/**
 * One end of an open connection to one peer. Frames arrive in the order in which one thread offered them. A link is
 * never reopened: after its end a new one is created, in another {@link LinkListener#onUp}.
 */
public interface Link {
    /**
     * Offers {@code length} bytes from {@code offset} of {@code buffer} as one frame. The bytes are copied before the
     * call returns. Never blocks and takes no lock; allocates nothing once warm. A frame has 1 to
     * {@link #frameMaxBytes()} bytes; any other length is a broken invariant. Any thread, unless the transport
     * restricts it. The frame may be held back to be sent together with others, at most until {@link #flush} or until
     * the transport's thread has finished its current task.
     */
    OfferVerdict offer(DirectBuffer buffer, int offset, int length);

    /**
     * Sends at once what this thread offered: called before the thread does something else, such as waiting for a disk.
     * Any thread; does nothing if no frame is held back.
     */
    default void flush() {
        // Nothing is held back by default.
    }

    /** The identity of the peer; known before the first frame. Any thread. */
    PeerIdentity peer();

    /**
     * Highest message version that both ends support; known before the first frame. 0, the default, for a peer whose
     * build announces nothing. Any thread.
     */
    default int peerVersion() {
        return 0;
    }

    /**
     * Highest level of replicated state that the peer's build announced when this link came up; 0, the default, if it
     * announced none. Any thread.
     */
    default int peerLevel() {
        return 0;
    }

    /** The name of the peer's program; empty, the default, if it announces none. Any thread. */
    default String peerBuild() {
        return "";
    }

    /**
     * Where this side reached the peer, {@code host:port}; empty, the default, if the peer dialled, or if the transport
     * does not record it. Any thread.
     */
    default String dialledAddress() {
        return "";
    }

    /**
     * The address that the peer announces as its own, {@code host:port}; empty, the default, if it announces none. It
     * may be wrong, and may lead to another server. Any thread.
     */
    default String peerAddress() {
        return "";
    }

    /**
     * Tells the peer that this side does not support the kind of message that it sent, so that a waiting request gets a
     * reply ({@link LinkListener#onUnsupported}). Never blocks; may be lost like any frame. Any thread.
     *
     * @param buffer contains the message from {@code offset} on; copied before the call returns
     * @return whether the peer's build understands such a reply; if not, as by default, nothing was sent
     */
    default boolean answerUnsupported(DirectBuffer buffer, int offset, int length) {
        return false;
    }

    /**
     * Longest frame that this link accepts, in bytes: within the limit of this side's transport and, if the peer's
     * build announces one, that of the peer's.
     */
    int frameMaxBytes();

    /**
     * Closes the link; frames that were offered but have not left may be lost. Idempotent, does not wait. Any thread.
     */
    void close();
}
