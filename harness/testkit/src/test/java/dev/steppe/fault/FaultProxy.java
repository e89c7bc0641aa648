package dev.steppe.fault;

import dev.steppe.runtime.SystemClocks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy on loopback that injects network faults: it delays, throttles, drops and corrupts data, and breaks
 * connections after a given number of bytes. For tests with real processes and sockets. One thread serves all
 * connections; the methods are thread-safe and have taken effect when they return.
 *
 * <p>Each connection gets {@link Impairments} when it is accepted. {@link #heal} removes those of open connections as
 * well, but dropped bytes stay lost.
 */
public final class FaultProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final int HELD_MAX_BYTES = 256 << 10;
    private static final long IDLE_MS = 50;

    private final Selector selector = Selector.open();
    private final ServerSocketChannel listening = ServerSocketChannel.open();
    private final List<Relay> relays = new ArrayList<>();
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicLong acceptedCount = new AtomicLong();
    private final AtomicLong swallowedBytes = new AtomicLong();
    private final AtomicLong flippedBitCount = new AtomicLong();
    private final AtomicLong upstreamBytes = new AtomicLong();
    private final AtomicLong downstreamBytes = new AtomicLong();
    private final NanoClock clock;
    private final ByteBuffer scratch = ByteBuffer.allocate(CHUNK_BYTES);
    private IntFunction<Impairments> plan = ordinal -> Impairments.NONE;
    private InetSocketAddress target;
    private volatile boolean closed;

    /** What happens to a direction after {@link Impairment#endAfterBytes}. */
    public enum End {
        /** Further data in this direction is dropped, and the connection stays open. */
        BLACK_HOLE,
        /**
         * This direction is not read until the impairment is removed: no data is lost, and the sender's buffers fill
         * up.
         */
        CLOG,
        /** Both connections are reset. */
        RESET,
        /** Both connections are closed normally. */
        CLOSE
    }

    /**
     * The faults in one direction of a connection.
     *
     * @param delayNs delay of each byte
     * @param bytesPerSecond maximum throughput; 0 for no limit
     * @param flipEveryBytes flips one bit in as many bytes; 0 for none
     * @param endAfterBytes number of bytes after which {@code end} happens; -1 for never
     * @param end what happens then
     */
    public record Impairment(long delayNs, long bytesPerSecond, long flipEveryBytes, long endAfterBytes, End end) {
        /** Data passes unchanged. */
        public static final Impairment NONE = new Impairment(0, 0, 0, -1, End.CLOSE);

        /** Passes {@code bytes} bytes; then {@code end} happens. */
        public static Impairment endAfter(long bytes, End end) {
            return new Impairment(0, 0, 0, bytes, end);
        }

        /** Delays each byte by {@code delayNs}. */
        public static Impairment delay(long delayNs) {
            return new Impairment(delayNs, 0, 0, -1, End.CLOSE);
        }
    }

    /** The faults of one connection: {@code upstream} towards the target, {@code downstream} back to the client. */
    public record Impairments(Impairment upstream, Impairment downstream) {
        /** Data passes unchanged in both directions. */
        static final Impairments NONE = new Impairments(Impairment.NONE, Impairment.NONE);
    }

    /**
     * Starts a proxy for {@code target}.
     *
     * @param target {@code host:port} with a literal host
     */
    public FaultProxy(String target) throws IOException {
        this(target, SystemClocks.nano());
    }

    /** As above, with a clock for delays and throughput. */
    FaultProxy(String target, NanoClock clock) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target, clock);
    }

    /** Starts a proxy that listens at the loopback address {@code own}, {@code host:port}. */
    public FaultProxy(String own, String target) throws IOException {
        this(parse(own), target, SystemClocks.nano());
    }

    private FaultProxy(InetSocketAddress own, String target, NanoClock clock) throws IOException {
        this.clock = clock;
        this.target = parse(target);
        listening.bind(own, 1_024);
        listening.configureBlocking(false);
        listening.register(selector, SelectionKey.OP_ACCEPT);
        Thread thread = new Thread(this::run, "fault-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** The address to connect to instead of the target. */
    public String address() throws IOException {
        InetSocketAddress own = (InetSocketAddress) listening.getLocalAddress();
        return own.getAddress().getHostAddress() + ":" + own.getPort();
    }

    /** Connections accepted so far. */
    public long acceptedCount() {
        return acceptedCount.get();
    }

    /** Bytes dropped so far, over all connections. */
    public long swallowedBytes() {
        return swallowedBytes.get();
    }

    /** Bits flipped so far, over all connections. */
    public long flippedBitCount() {
        return flippedBitCount.get();
    }

    /** Sets the impairments of all open and future connections; byte counts start again. */
    public void impose(Impairments impairments) {
        runOnThread(() -> {
            plan = ordinal -> impairments;
            relays.forEach(relay -> relay.impose(relay.isUpstream ? impairments.upstream() : impairments.downstream()));
        });
    }

    /** Sets the impairments of future connections by their number, which starts from 0 with this call. */
    void plan(IntFunction<Impairments> impairments) {
        runOnThread(() -> {
            int first = (int) acceptedCount.get();
            plan = ordinal -> impairments.apply(ordinal - first);
        });
    }

    /** Sets the target of future connections. */
    public void retarget(String other) {
        InetSocketAddress parsed = parse(other);
        runOnThread(() -> target = parsed);
    }

    /** Removes the impairments of all open and future connections. */
    public void heal() {
        runOnThread(() -> {
            plan = ordinal -> Impairments.NONE;
            relays.forEach(relay -> relay.impose(Impairment.NONE));
        });
    }

    /** Connections that are open now. */
    public long openCount() {
        AtomicLong count = new AtomicLong();
        runOnThread(() -> count.set(relays.size() / 2));
        return count.get();
    }

    /** Bytes that were read and not yet written. */
    long heldBytes() {
        AtomicLong sum = new AtomicLong();
        runOnThread(() -> relays.forEach(relay -> sum.addAndGet(relay.heldBytes)));
        return sum.get();
    }

    /** Bytes received from clients so far, over all connections. */
    long upstreamBytes() {
        return upstreamBytes.get();
    }

    /** Bytes received from the target so far, over all connections. */
    long downstreamBytes() {
        return downstreamBytes.get();
    }

    /** Ends every open connection. */
    public void cutAll(End end) {
        runOnThread(() -> List.copyOf(relays).forEach(relay -> relay.end(end)));
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }

    /** Runs {@code task} on the proxy's thread and waits for it. */
    private void runOnThread(Runnable task) {
        CountDownLatch done = new CountDownLatch(1);
        tasks.add(() -> {
            task.run();
            done.countDown();
        });
        selector.wakeup();
        try {
            while (!closed && !done.await(IDLE_MS, TimeUnit.MILLISECONDS)) {
                selector.wakeup();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // The task runs nevertheless.
        }
    }

    private void run() {
        try (selector;
                listening) {
            while (!closed) {
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
                selector.select(waitMs());
                for (SelectionKey key : selector.selectedKeys()) {
                    serve(key);
                }
                selector.selectedKeys().clear();
                List.copyOf(relays).forEach(relay -> relay.flush(clock.nanoTime()));
            }
            List.copyOf(relays).forEach(relay -> relay.end(End.CLOSE));
        } catch (IOException e) {
            throw new UncheckedIOException("the proxy before " + target + " failed", e);
        }
    }

    private long waitMs() {
        long nowNs = clock.nanoTime();
        long untilNs = TimeUnit.MILLISECONDS.toNanos(IDLE_MS);
        for (Relay relay : relays) {
            untilNs = Math.min(untilNs, Math.max(1, relay.dueNs(nowNs) - nowNs));
        }
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(untilNs));
    }

    private void serve(SelectionKey key) throws IOException {
        if (!key.isValid()) {
            return;
        }
        if (key.isAcceptable()) {
            accept();
        } else if (key.attachment() instanceof Relay relay) {
            relay.onReady(key);
        }
    }

    private void accept() throws IOException {
        SocketChannel client = listening.accept();
        if (client == null) {
            return;
        }
        Impairments impairments = plan.apply((int) acceptedCount.getAndIncrement());
        try {
            // Connecting on loopback succeeds or fails immediately.
            SocketChannel server = SocketChannel.open(target);
            Relay upstream = new Relay(client, server, true, impairments.upstream());
            Relay downstream = new Relay(server, client, false, impairments.downstream());
            upstream.join(downstream);
            downstream.join(upstream);
        } catch (IOException unreachable) {
            client.close(); // The target is unreachable: the client sees its connection end.
        }
    }

    private static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    /** One direction of one connection. Owned by the proxy's thread. */
    private final class Relay {
        private final SocketChannel source;
        private final SocketChannel sink;
        private final boolean isUpstream;
        private final ArrayDeque<Chunk> held = new ArrayDeque<>();
        private Impairment impairment;
        private @Nullable Relay other;
        private int heldBytes;
        /** Since the impairment was set. */
        private long readBytes;

        private long nextFlushNs = clock.nanoTime();
        private boolean sourceDone;
        private boolean ended;

        private record Chunk(ByteBuffer bytes, long dueNs) {}

        Relay(SocketChannel source, SocketChannel sink, boolean isUpstream, Impairment impairment) throws IOException {
            this.source = source;
            this.sink = sink;
            this.isUpstream = isUpstream;
            this.impairment = impairment;
            source.configureBlocking(false);
            source.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }

        /** Whether the source must not be read now. */
        private boolean isBlocked() {
            boolean isClogged = impairment.end == End.CLOG
                    && impairment.endAfterBytes >= 0
                    && readBytes >= impairment.endAfterBytes;
            return isClogged || heldBytes >= HELD_MAX_BYTES;
        }

        void join(Relay opposite) throws ClosedChannelException {
            other = opposite;
            source.register(selector, SelectionKey.OP_READ, this);
            relays.add(this);
            endIfDue();
        }

        void impose(Impairment next) {
            impairment = next;
            readBytes = 0;
            nextFlushNs = clock.nanoTime();
        }

        void onReady(SelectionKey key) {
            try {
                if (isBlocked()) {
                    key.interestOps(0);
                    return;
                }
                scratch.clear();
                if (impairment.end == End.CLOG && impairment.endAfterBytes >= 0) {
                    scratch.limit((int) Math.min(CHUNK_BYTES, impairment.endAfterBytes - readBytes));
                }
                int length = source.read(scratch);
                if (length < 0) {
                    sourceDone = true;
                    key.cancel();
                } else if (length > 0) {
                    take(scratch.flip());
                }
            } catch (IOException reset) {
                end(End.RESET); // One side was reset, so the other is as well.
            }
        }

        private void take(ByteBuffer in) {
            long restBytes =
                    impairment.endAfterBytes < 0 ? Long.MAX_VALUE : Math.max(0, impairment.endAfterBytes - readBytes);
            int takenBytes = (int) Math.min(in.remaining(), restBytes);
            swallowedBytes.addAndGet(in.remaining() - takenBytes);
            byte[] copy = new byte[takenBytes];
            in.get(copy);
            flip(copy);
            readBytes += takenBytes;
            (isUpstream ? upstreamBytes : downstreamBytes).addAndGet(takenBytes);
            if (takenBytes > 0) {
                held.add(new Chunk(ByteBuffer.wrap(copy), clock.nanoTime() + impairment.delayNs));
                heldBytes += takenBytes;
            }
        }

        private void flip(byte[] bytes) {
            if (impairment.flipEveryBytes > 0) {
                long first = impairment.flipEveryBytes - 1 - readBytes % impairment.flipEveryBytes;
                for (long at = first; at < bytes.length; at += impairment.flipEveryBytes) {
                    bytes[(int) at] ^= (byte) (1 << (readBytes + at) / impairment.flipEveryBytes % Byte.SIZE);
                    flippedBitCount.incrementAndGet();
                }
            }
        }

        /** When data may be written; an hour from now if there is none. */
        long dueNs(long nowNs) {
            Chunk next = held.peek();
            return next == null ? nowNs + TimeUnit.HOURS.toNanos(1) : Math.max(next.dueNs, nextFlushNs);
        }

        void flush(long nowNs) {
            try {
                Chunk next = held.peek();
                while (next != null && next.dueNs <= nowNs && nextFlushNs <= nowNs && !ended) {
                    int length = write(next.bytes);
                    heldBytes -= length;
                    if (impairment.bytesPerSecond > 0) {
                        nextFlushNs = nowNs + TimeUnit.SECONDS.toNanos(length) / impairment.bytesPerSecond;
                    }
                    if (next.bytes.hasRemaining()) {
                        break; // The sink's buffer is full, or the throughput is limited.
                    }
                    held.poll();
                    next = held.peek();
                }
                listenAgain();
                endIfDue();
            } catch (IOException reset) {
                end(End.RESET); // One side was reset, so the other is as well.
            }
        }

        /** Writes at most the bytes of ten milliseconds. */
        private int write(ByteBuffer bytes) throws IOException {
            if (impairment.bytesPerSecond == 0) {
                return sink.write(bytes);
            }
            int limit = bytes.limit();
            bytes.limit((int) Math.min(limit, bytes.position() + Math.max(1, impairment.bytesPerSecond / 100)));
            int length = sink.write(bytes);
            bytes.limit(limit);
            return length;
        }

        private void listenAgain() {
            @Nullable SelectionKey key = source.keyFor(selector);
            if (key != null && key.isValid() && !isBlocked()) {
                key.interestOps(SelectionKey.OP_READ);
            }
        }

        private void endIfDue() {
            if (held.isEmpty() && impairment.endAfterBytes >= 0 && readBytes >= impairment.endAfterBytes) {
                if (impairment.end == End.RESET || impairment.end == End.CLOSE) {
                    end(impairment.end);
                }
            } else if (held.isEmpty() && sourceDone) {
                end(End.CLOSE);
            }
        }

        void end(End how) {
            if (ended || other == null) {
                return;
            }
            ended = true;
            other.ended = true;
            relays.remove(this);
            relays.remove(other);
            for (SocketChannel side : List.of(source, sink)) {
                try {
                    if (how == End.RESET) {
                        side.setOption(StandardSocketOptions.SO_LINGER, 0);
                    }
                    side.close();
                } catch (IOException gone) {
                    sourceDone = true; // Its own side had closed it.
                }
            }
        }
    }
}
