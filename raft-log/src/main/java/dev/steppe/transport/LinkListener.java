package dev.steppe.transport;

import org.agrona.DirectBuffer;

/**
 * Receives the events of links. Calls come one after another from the transport's only thread (the event loop over TCP,
 * the driving thread in memory), and never after {@link Transport#close()} has returned to another thread. A call must
 * not block: it copies the bytes to a mailbox and returns. An exception stops every server that the thread works for.
 */
public interface LinkListener {
    /** A link is up; the peer is identified and accepted. */
    void onUp(Link link);

    /**
     * Receives one whole frame; {@code buffer} is read only and valid during the call only. Returns false, without
     * effect, if the frame cannot be accepted now: over TCP the link then stops reading and offers the same frame again
     * within some milliseconds, so that the sender meets back-pressure; in memory the frame is lost. An invalid frame
     * must be accepted, discarded and counted.
     */
    boolean onFrame(Link link, DirectBuffer buffer, int offset, int length);

    /**
     * The peer's build does not support a message that was offered to this link, and has discarded it. {@code buffer}
     * contains its beginning, 1 to 64 bytes; read only and valid during the call only.
     */
    default void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
        // A listener that waits for no replies can ignore this.
    }

    /** The link has ended; exactly once for each {@link #onUp}, and no further calls follow for this link. */
    void onDown(Link link, LinkDown reason);

    /**
     * A connection ended before it became a link: refused by either side, not reachable, too late or of another
     * protocol. A dialled address is tried again afterwards.
     *
     * @param address the remote address, as far as it is known
     * @param message the reason, for people
     */
    void onRefused(String address, String message);

    /**
     * Like {@link #onRefused}, which it calls by default, when no server answered at a dialled address or the address
     * cannot be reached. A transport that does not distinguish the two calls {@link #onRefused}.
     */
    default void onUnreachable(String address, String message) {
        onRefused(address, message);
    }
}
