package dev.steppe.transport.tcp;

import dev.steppe.base.Entropy;
import dev.steppe.runtime.Carrier;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of one lane: one thread for all frames, plus one for TLS handshakes and one for name resolution, which
 * start when first needed. Shared by all transports of that lane in the process. Raft has loops of its own, which no
 * other lane uses. Close the transports first, then the loops.
 */
public final class TcpLoops implements Carrier, AutoCloseable {
    /** How often deadlines, heartbeats and back-offs are checked; they may be late by that much. */
    static final long TICK_MS = 20;

    /** How long tasks may follow each other before the loop reads its sockets. One task may take longer. */
    private static final long UNREAD_MAX_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final NanoClock clock;
    private final Entropy entropy;
    private final HaltSwitch haltSwitch;
    /** Halt switches of the servers that use this loop and would lose their links if it fails. */
    private final Set<HaltSwitch> servers = ConcurrentHashMap.newKeySet();

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final LoopBuffers buffers = new LoopBuffers();
    private boolean reading;
    private long postponedNs;
    private final SideThread handshakes;
    private final NewestFirst handshakeTasks;
    private final SideThread lookups;
    private final DiallerPlatform platform;
    private volatile @Nullable Thread thread;

    /**
     * What diallers need from the platform.
     *
     * @param resolver finds the addresses of a host
     * @param sockets opens an unconnected socket
     */
    record DiallerPlatform(Resolver resolver, ChannelFactory<? extends Channel> sockets) {
        private static final DiallerPlatform PLATFORM =
                new DiallerPlatform(InetAddress::getAllByName, NioSocketChannel::new);
    }

    /** Finds the addresses of a host, in the order in which they should be tried. */
    @FunctionalInterface
    interface Resolver {
        /** At least one address; may take seconds. */
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    /**
     * Starts the thread {@code steppe-NAME} when it is first needed.
     *
     * @param clock for deadlines; read on the loop
     * @param entropy for jitter and nonces; drawn on the loop only
     * @param haltSwitch triggered when a listener or a handler throws, as are those of {@link #stopsWith}
     * @throws IllegalStateException if the class path has an older Netty, see {@link NettyVersion}
     */
    public TcpLoops(String name, NanoClock clock, Entropy entropy, HaltSwitch haltSwitch) {
        this(onNetty(name), clock, entropy, haltSwitch, DiallerPlatform.PLATFORM);
    }

    /**
     * Checks the version of Netty, and returns {@code name}. Called before the first use of a class that an older Netty
     * lacks, because the JVM would report only the name of that class.
     */
    private static String onNetty(String name) {
        String refusal = NettyVersion.refusal();
        if (!refusal.isEmpty()) {
            throw new IllegalStateException(refusal);
        }
        NettyTraces.prepare();
        return name;
    }

    /** Loops whose diallers use {@code platform}. */
    TcpLoops(String name, NanoClock clock, Entropy entropy, HaltSwitch haltSwitch, DiallerPlatform platform) {
        this.platform = platform;
        this.clock = clock;
        this.entropy = entropy;
        this.haltSwitch = haltSwitch;
        NamedThreads threads = new NamedThreads(name, haltSwitch);
        handshakes = new SideThread(new NamedThreads(name + "-handshakes", haltSwitch));
        handshakeTasks = new NewestFirst(handshakes);
        lookups = new SideThread(new NamedThreads(name + "-lookups", haltSwitch));
        ThreadFactory withFastLocals = task -> {
            Thread made = threads.newThread(() -> FastThreadLocalThread.runWithFastThreadLocal(task));
            thread = made;
            return made;
        };
        group = new MultiThreadIoEventLoopGroup(1, withFastLocals, NioIoHandler.newFactory());
        loop = group.next();
    }

    MultiThreadIoEventLoopGroup group() {
        return group;
    }

    /**
     * Runs the key agreement and signatures of TLS. One thread: a flood of handshakes queues there and delays no frame.
     * The newest task runs first: in the order of arrival, every connection of a flood would wait until it is closed as
     * the oldest.
     */
    Executor handshakes() {
        return handshakeTasks;
    }

    /**
     * Resolves a host's name on a separate thread, since that may take seconds, and calls back on the loop: with all
     * its addresses, or with the failure. Called for each attempt, so that a peer may move.
     */
    void lookUp(String host, Consumer<List<InetAddress>> found, Consumer<Throwable> failed) {
        lookups.execute(() -> {
            try {
                List<InetAddress> addresses = List.of(platform.resolver().resolve(host));
                execute(() -> guard(() -> found.accept(addresses)));
            } catch (UnknownHostException e) {
                UnknownHostException plain = new UnknownHostException("unknown host " + host);
                execute(() -> guard(() -> failed.accept(plain)));
            }
        });
    }

    ChannelFactory<? extends Channel> sockets() {
        return platform.sockets();
    }

    long nowNs() {
        return clock.nanoTime();
    }

    Entropy entropy() {
        return entropy;
    }

    /** The buffers of the loop; on the loop only. */
    LoopBuffers buffers() {
        return buffers;
    }

    /** Whether the loop is processing bytes from a socket; frames offered meanwhile are sent together afterwards. */
    boolean isReading() {
        return reading;
    }

    void setReading(boolean isReading) {
        reading = isReading;
    }

    @Override
    public boolean isCarrying() {
        return loop.inEventLoop();
    }

    @Override
    public boolean execute(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false; // The loop is closed, and with it every channel that the task could concern.
        }
    }

    /**
     * Postpones {@code task} by scheduling it. Netty runs queued tasks for up to a second before it reads again, which
     * is an election time-out. It runs a scheduled task only after the next read.
     */
    @Override
    public boolean tryPostpone(Runnable task) {
        long nowNs = nowNs();
        if (Math.abs(nowNs - postponedNs) < UNREAD_MAX_NS) {
            return false;
        }
        postponedNs = nowNs;
        leave(loop.schedule(task, 0, TimeUnit.NANOSECONDS));
        return true;
    }

    @Override
    public void executeAndWait(Runnable task) {
        if (isCarrying()) {
            guard(task);
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        boolean accepted = execute(() -> {
            try {
                guard(task);
            } finally {
                done.countDown();
            }
        });
        if (accepted) {
            uninterruptibly(done::await);
        }
    }

    @Override
    public Runnable everyTick(Runnable task) {
        ScheduledFuture<?> ticking = scheduleEveryTick(task);
        return () -> ticking.cancel(false);
    }

    ScheduledFuture<?> scheduleEveryTick(Runnable task) {
        return loop.scheduleAtFixedRate(() -> guard(task), TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Runs {@code task} at once; whatever it throws triggers the halt switch, since Netty would only log it. */
    void guard(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            halt(e);
        }
    }

    void halt(Throwable cause) {
        String message = "the event loop of a lane failed: " + cause;
        haltSwitch.halt(HaltSwitch.BROKEN, message, cause);
        servers.forEach(server -> server.halt(HaltSwitch.BROKEN, message, cause));
    }

    /** Also triggers {@code server} when this loop fails, until the returned task is run. Any thread. */
    public Runnable stopsWith(HaltSwitch server) {
        servers.add(server);
        return () -> servers.remove(server);
    }

    /** Stops the thread and waits for its end; on the loop itself it only requests the stop. Idempotent. */
    @Override
    public void close() {
        leave(group.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS));
        Thread loopThread = thread;
        if (loopThread != null && !isCarrying()) {
            uninterruptibly(loopThread::join);
        }
        handshakes.requestEnd();
        lookups.requestEnd(); // This thread is not waited for: a name resolution may take long.
        if (!isCarrying()) {
            uninterruptibly(handshakes::awaitEnd);
            buffers.free();
        }
    }

    /** Ignores the result of a future: a failure ends the connection, which notifies its listener. */
    static void leave(Future<?> unattended) {
        if (unattended.isDone() && unattended.cause() instanceof Error error) {
            throw error;
        }
    }

    /**
     * Waits without being interrupted; an interrupt is kept for the caller, since the work on the loop cannot be undone
     * by it.
     */
    private static void uninterruptibly(Wait wait) {
        boolean interrupted = false;
        boolean done = false;
        while (!done) {
            try {
                wait.forIt();
                done = true;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * An additional thread, which starts with its first task. Tasks come from the loop; the stop from any thread, once.
     */
    private static final class SideThread implements Executor {
        private final NamedThreads threads;
        private volatile @Nullable DefaultEventExecutor executor;
        private volatile @Nullable Thread thread;

        SideThread(NamedThreads threads) {
            this.threads = threads;
        }

        @Override
        public void execute(Runnable task) {
            DefaultEventExecutor running = executor;
            if (running == null) {
                running = new DefaultEventExecutor(work -> {
                    Thread made = threads.newThread(work);
                    thread = made;
                    return made;
                });
                executor = running;
            }
            running.execute(task);
        }

        void requestEnd() {
            DefaultEventExecutor running = executor;
            if (running != null) {
                leave(running.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS));
            }
        }

        void awaitEnd() throws InterruptedException {
            Thread started = thread;
            if (started != null) {
                started.join();
            }
        }
    }

    /** Runs tasks on one thread, the newest first. Tasks come from any thread. */
    private static final class NewestFirst implements Executor {
        private final Executor thread;
        private final ConcurrentLinkedDeque<Runnable> waiting = new ConcurrentLinkedDeque<>();
        private final Runnable runNewest = this::runNewest;

        NewestFirst(Executor thread) {
            this.thread = thread;
        }

        @Override
        public void execute(Runnable task) {
            waiting.addFirst(task);
            thread.execute(runNewest);
        }

        private void runNewest() {
            Runnable newest = waiting.pollFirst();
            if (newest != null) {
                newest.run();
            }
        }
    }

    @FunctionalInterface
    private interface Wait {
        void forIt() throws InterruptedException;
    }
}
