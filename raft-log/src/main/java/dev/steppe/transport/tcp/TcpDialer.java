package dev.steppe.transport.tcp;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one link to one peer, at one of its possible addresses. The delay between attempts is drawn uniformly below a
 * limit that doubles up to the configured maximum, so that the diallers of a restarted server do not all return at
 * once. The addresses of a host are tried one after the other. Owned by the event loop.
 */
final class TcpDialer implements Transport.Dialling {
    private static final int DOUBLINGS_MAX_COUNT = 20;

    private final TcpTransport transport;
    private final List<String> addresses;
    private final PeerPolicy expected;
    private final LinkListener listener;
    private TcpConnection.Role role;
    private int addressOrdinal;
    private @Nullable TcpConnection connection;
    private int failedCount;
    private long nextAttemptNs;
    private boolean waiting = true;
    private boolean closed;
    /** By ordinal of the address: the failure last reported to the audit. */
    private final String[] audited;

    private boolean hasSucceeded;
    /**
     * The addresses of the host that were tried in this pass. A new pass begins once all were tried, or after a link
     * came up.
     */
    private final Set<InetAddress> triedAddresses = new HashSet<>();

    TcpDialer(TcpTransport transport, List<String> addresses, PeerPolicy expected, LinkListener listener) {
        this.transport = transport;
        this.addresses = List.copyOf(addresses);
        this.expected = expected;
        this.listener = listener;
        this.role = roleAt(0);
        this.audited = new String[addresses.size()];
        Arrays.fill(audited, "");
        this.nextAttemptNs = transport.loops().nowNs();
    }

    private TcpConnection.Role roleAt(int ordinal) {
        return new TcpConnection.Role(addresses.get(ordinal), expected, listener, this, null);
    }

    void onTick(long nowNs) {
        if (waiting && !closed && nowNs - nextAttemptNs >= 0) {
            waiting = false;
            lookUp();
        }
    }

    private void lookUp() {
        try {
            InetSocketAddress target = transport.checked(role.address());
            if (target.isUnresolved()) {
                transport
                        .loops()
                        .lookUp(
                                target.getHostString(),
                                found -> attempt(new InetSocketAddress(next(found), target.getPort())),
                                this::nowhere);
            } else {
                attempt(target);
            }
        } catch (OperatingFault fault) {
            nowhere(fault);
        }
    }

    /**
     * The first address that was not tried yet. Remembered by address and not by position, because many name servers
     * change the order with every response.
     */
    private InetAddress next(List<InetAddress> found) {
        if (triedAddresses.containsAll(found)) {
            found.forEach(triedAddresses::remove); // The addresses of the peer's other hosts remain marked as tried.
        }
        InetAddress next = found.stream()
                .filter(address -> !triedAddresses.contains(address))
                .findFirst()
                .orElseThrow();
        triedAddresses.add(next);
        return next;
    }

    /** The address cannot be reached: reported to the audit at the first failure, and when the reason changes. */
    private void nowhere(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (!closed && !message.equals(audited[addressOrdinal])) {
            audited[addressOrdinal] = message;
            transport.audit(LinkAudit.Cause.ADDRESS, role.address(), message, "");
        }
        unreachable(cause);
    }

    private void attempt(InetSocketAddress resolved) {
        if (closed) {
            return;
        }
        TcpLoops loops = transport.loops();
        // An address that drops packets must not delay the next one for long.
        long connectMaxNs = transport.config().times().handshakeMaxNs() / addresses.size();
        int connectMaxMs = (int) TimeUnit.NANOSECONDS.toMillis(connectMaxNs) + 1;
        new Bootstrap()
                .group(loops.group())
                .channelFactory(loops.sockets())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, loops.buffers().allocator())
                .option(ChannelOption.RECVBUF_ALLOCATOR, loops.buffers())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMaxMs)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, TcpTransport.WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        loops.guard(() -> connection = transport.addConnection(channel, role));
                    }
                })
                .connect(resolved)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        onLoop(() -> unreachable(done.cause()));
                    }
                });
    }

    /**
     * Runs {@code task} on the event loop, because Netty uses another thread to report a socket that could not be
     * opened.
     */
    private void onLoop(Runnable task) {
        TcpLoops loops = transport.loops();
        if (loops.isCarrying()) {
            loops.guard(task);
        } else {
            loops.execute(() -> loops.guard(task));
        }
    }

    private void unreachable(Throwable cause) {
        String address = role.address();
        String message = "cannot connect to " + address + ": " + reason(cause);
        if (connection != null) {
            connection.end(LinkDown.Cause.FAULT, message);
        } else if (!waiting && !closed) {
            ended();
            listener.onUnreachable(address, message);
        }
    }

    private static @Nullable String reason(Throwable cause) {
        if (!(cause instanceof ChannelException)) {
            return cause.getMessage();
        }
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return "this process cannot open another socket (" + root.getMessage()
                + "); if it has too many open files, raise" + " its limit (ulimit -n)";
    }

    /** The connection has become a link. */
    void succeeded() {
        hasSucceeded = true;
        triedAddresses.clear();
        failedCount = 0;
        Arrays.fill(audited, "");
    }

    /** The connection or the attempt has ended; schedules the next one. */
    void ended() {
        connection = null;
        if (!hasSucceeded && addresses.size() > 1) {
            addressOrdinal = (addressOrdinal + 1) % addresses.size();
            role = roleAt(addressOrdinal);
        }
        hasSucceeded = false;
        long boundNs = Math.min(
                transport.config().times().redialMaxNs(),
                transport.config().times().redialMinNs() << Math.min(failedCount, DOUBLINGS_MAX_COUNT));
        failedCount++;
        nextAttemptNs = transport.loops().nowNs() + transport.loops().entropy().nextBelow(boundNs);
        waiting = true;
    }

    @Override
    public void close() {
        transport.loops().executeAndWait(this::closeOnLoop);
    }

    void closeOnLoop() {
        closed = true;
        transport.forget(this);
        if (connection != null) {
            connection.endHere();
        }
    }
}
