package dev.steppe.remote;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.transport.tls.TlsMaterial;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of an embedded engine. One event loop serves all connections, and TLS handshakes have a thread of
 * their own. It is built on Netty, which the links between members need anyway: the JDK's server gives a thread to each
 * slow sender, and its deadlines and {@code TCP_NODELAY} are properties of the whole JVM. Thread-safe.
 */
public final class WorkerListener implements WorkerServer {
    private static final int BUDGETS_IN_HEAP = 16;
    private static final long CLOSE_WAIT_SECONDS = 10;

    private final EventLoopGroup loop;
    private final ExecutorService handshakes;
    private final String address;

    /** The engine behind a listener. No method blocks. */
    public interface Backend {
        /** Whether this member's newest view lets the holder of the secret speak for some node. */
        boolean admits(String secret);

        /**
         * Checks a secret again that was not admitted. Fails with a {@link SecurityException} if the secret is also
         * denied in a view with all committed entries. Otherwise completes with the reason to call again.
         */
        CompletableFuture<String> confirmDenial(String secret);

        /** Serves a call; fails with a {@link SecurityException} if the secret is not for its node. */
        CompletableFuture<SessionResponse> exchange(String secret, SessionRequest request);
    }

    /** Listens at once. Without credentials, the address must be one of loopback. */
    public WorkerListener(String address, @Nullable TlsCredentials credentials, Backend backend) throws OperatingFault {
        Address wanted = Address.parse(address);
        if (credentials == null && !wanted.isLoopback()) {
            throw new OperatingFault("workers are to be served at " + address
                    + ", and connections beyond this machine need TLS: give serveWorkers credentials");
        } else if (credentials != null && credentials.current().ownName().role() != PeerRole.SERVER) {
            throw new OperatingFault("the certificate names "
                    + credentials.current().ownName().uri() + ", and workers accept only that of a server");
        }
        ThreadFactory threads = new NamedThreads("workers", HaltSwitch.log());
        loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
        handshakes = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(ListenerBudget.STRANGERS_MAX),
                new NamedThreads("workers-handshakes", HaltSwitch.log()));
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new Initializer(credentials, backend, handshakes))
                .bind(new InetSocketAddress(wanted.host(), wanted.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new OperatingFault("workers cannot be served at " + address + ": " + bound.cause(), bound.cause());
        }
        this.address =
                wanted.host() + ":" + ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        handshakes.shutdownNow();
    }

    /** Prepares each new connection. Owned by the event loop. */
    private static final class Initializer extends ChannelInitializer<Channel> {
        private final @Nullable TlsCredentials credentials;
        private final Backend backend;
        private final Executor handshakes;
        private final ListenerBudget budget =
                new ListenerBudget(Runtime.getRuntime().maxMemory() / BUDGETS_IN_HEAP);

        Initializer(@Nullable TlsCredentials credentials, Backend backend, Executor handshakes) {
            this.credentials = credentials;
            this.backend = backend;
            this.handshakes = handshakes;
        }

        @Override
        protected void initChannel(Channel channel) {
            BooleanSupplier isOutdated = credentials == null ? () -> false : secure(channel, credentials);
            channel.pipeline().addLast(new CallConnection(channel, backend, budget, isOutdated));
        }

        /** Adds TLS with the newest material; the result tells whether that has been replaced since. */
        private BooleanSupplier secure(Channel channel, TlsCredentials newest) {
            TlsMaterial material = newest.current();
            channel.pipeline().addLast(new SslHandler(material.serverEngine(), handshakes));
            return () -> !material.equals(newest.current());
        }
    }
}
