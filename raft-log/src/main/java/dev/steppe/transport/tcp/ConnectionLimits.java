package dev.steppe.transport.tcp;

import dev.steppe.base.Invariant;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.collections.MutableInteger;
import org.agrona.collections.Object2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits accepted connections: per remote address, the number of links, and the number of unfinished handshakes. Only
 * the address is known when a connection arrives, and an address with too many gets no more. Unfinished handshakes have
 * a limit of their own, and the oldest is closed for a new one: silent connections cannot lock out others, however many
 * addresses they use, because a proper handshake is finished long before it becomes the oldest. Owned by the event
 * loop.
 */
final class ConnectionLimits {
    private final TcpConfig.Bounds bounds;
    private final Object2ObjectHashMap<InetAddress, MutableInteger> byAddress = new Object2ObjectHashMap<>();
    /** The unfinished handshakes, in the order of arrival. */
    private final Set<TcpConnection> handshakes = new LinkedHashSet<>();

    private int linkCount;

    ConnectionLimits(TcpConfig.Bounds bounds) {
        this.bounds = bounds;
    }

    /** Counts one more connection from {@code address}; returns false, without effect, if it has too many. */
    boolean enter(InetAddress address) {
        MutableInteger ofAddress = byAddress.get(address);
        if (ofAddress != null && ofAddress.get() >= bounds.acceptedPerAddressMaxCount()) {
            return false;
        }
        byAddress.computeIfAbsent(address, first -> new MutableInteger()).increment();
        return true;
    }

    /** Begins the handshake of a counted connection; returns the connection that must be closed for it, if any. */
    @Nullable
    TcpConnection begin(TcpConnection connection) {
        handshakes.add(connection);
        return handshakes.size() > bounds.handshakeMaxCount()
                ? handshakes.iterator().next()
                : null;
    }

    /** Whether one more connection may become a link. */
    boolean hasSpaceForLink() {
        return linkCount < bounds.acceptedMaxCount();
    }

    /** A counted connection has become a link. */
    void up(TcpConnection connection) {
        handshakes.remove(connection);
        linkCount++;
    }

    /** One of the connections from {@code address} has ended. */
    void leave(TcpConnection connection, InetAddress address, boolean wasUp) {
        MutableInteger ofAddress = byAddress.get(address);
        if (ofAddress == null) {
            throw Invariant.broken(
                    "a connection was released that was never counted, from address", address.toString());
        }
        handshakes.remove(connection);
        if (wasUp) {
            linkCount--;
        }
        if (ofAddress.decrementAndGet() == 0) {
            byAddress.remove(address);
        }
    }
}
