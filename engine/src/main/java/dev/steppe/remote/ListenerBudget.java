package dev.steppe.remote;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/** Bounds the connections of a listener, and the bytes of their messages. Owned by its event loop. */
final class ListenerBudget {
    static final int CONNECTIONS_MAX = 20_000;
    /** The limit on connections that have shown no valid token yet. */
    static final int STRANGERS_MAX = 1_024;
    /** Messages up to this size have a budget of their own, so that large ones cannot keep leases from renewal. */
    static final int SMALL_MAX_BYTES = 64 << 10;

    private final long maxBytes;
    private final Set<Channel> strangers = new LinkedHashSet<>();
    private int connectionCount;
    private long smallBytes;
    private long largeBytes;

    /** Small messages may take {@code maxBytes} together, and so may large ones. */
    ListenerBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Counts a new connection, and closes one if there are too many: the oldest stranger, which may be the new one. */
    void onOpen(Channel channel) {
        connectionCount++;
        strangers.add(channel);
        if (strangers.size() > STRANGERS_MAX || connectionCount > CONNECTIONS_MAX) {
            Channel oldest = strangers.iterator().next();
            strangers.remove(oldest);
            var _ = oldest.close();
        }
    }

    void onAdmitted(Channel channel) {
        strangers.remove(channel);
    }

    void onClosed(Channel channel) {
        connectionCount--;
        strangers.remove(channel);
    }

    /** Whether there is room for a message, which then counts until {@link #release}. One message always has room. */
    boolean tryTake(int bytes) {
        long takenBytes = bytes <= SMALL_MAX_BYTES ? smallBytes : largeBytes;
        if (takenBytes > 0 && takenBytes + bytes > maxBytes) {
            return false;
        }
        add(bytes, bytes);
        return true;
    }

    void release(int bytes) {
        add(bytes, -bytes);
    }

    private void add(int messageBytes, int changeBytes) {
        if (messageBytes <= SMALL_MAX_BYTES) {
            smallBytes += changeBytes;
        } else {
            largeBytes += changeBytes;
        }
    }
}
