package dev.steppe.agent.serving;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.DelegatingExchange;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.routing.Call;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Ends a stream or a WebSocket as soon as the rule of its route no longer admits the request: the token was deleted or
 * has expired, or a policy has changed. The rule is checked before each piece in either direction, and every second.
 * Any thread.
 */
final class StreamGuard extends DelegatingExchange {
    private static final long PERIOD_SECONDS = 1;

    private final Call call;
    private final TokenResolver tokens;
    private final ScheduledExecutorService executor;
    private volatile boolean hasEnded;
    private volatile boolean isRevoked;
    private volatile @Nullable Future<?> timer;

    StreamGuard(Exchange exchange, Call call, TokenResolver tokens, ScheduledExecutorService executor) {
        super(exchange);
        this.call = call;
        this.tokens = tokens;
        this.executor = executor;
        exchange.onClosed(this::stop);
    }

    @Override
    public void onClosed(Runnable closed) {
        super.onClosed(() -> {
            stop();
            closed.run();
        });
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        Stream stream = new GuardedStream(super.stream(contentType, headers));
        watch(stream::fail);
        return stream;
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        GuardedSocket guarded = new GuardedSocket(receiver);
        return super.socket(guarded).thenApply(socket -> {
            guarded.socket.complete(socket);
            watch(guarded::revoke);
            return guarded;
        });
    }

    private boolean isAllowed() {
        try {
            if (!isRevoked) {
                call.withCurrentRights().authorize(call.region().access().view());
            }
        } catch (RuntimeException refusal) {
            isRevoked = true;
            stop();
        }
        return !isRevoked;
    }

    private void watch(Runnable revoke) {
        timer = executor.scheduleWithFixedDelay(
                () -> {
                    tokens.refresh(call.caller().secret());
                    if (!isAllowed()) {
                        revoke.run();
                    }
                },
                PERIOD_SECONDS,
                PERIOD_SECONDS,
                TimeUnit.SECONDS);
        if (hasEnded) {
            stop();
        }
    }

    private void stop() {
        hasEnded = true;
        Future<?> running = timer;
        if (running != null) {
            running.cancel(false);
        }
    }

    private final class GuardedStream implements Stream {
        private final Stream stream;

        GuardedStream(Stream stream) {
            this.stream = stream;
        }

        private boolean passes() {
            boolean passes = isAllowed();
            if (!passes) {
                stream.fail();
            }
            return passes;
        }

        @Override
        public boolean write(Content piece) {
            return passes() && stream.write(piece);
        }

        @Override
        public CompletionStage<Void> send(Content piece) {
            return passes() ? stream.send(piece) : CompletableFuture.failedFuture(new ClosedChannelException());
        }

        @Override
        public void end() {
            stop();
            stream.end();
        }

        @Override
        public void fail() {
            stop();
            stream.fail();
        }
    }

    /** Both directions of a WebSocket. */
    private final class GuardedSocket implements Socket, SocketReceiver {
        private final SocketReceiver receiver;
        private final CompletableFuture<Socket> socket = new CompletableFuture<>();
        private final AtomicBoolean isClosed = new AtomicBoolean();

        GuardedSocket(SocketReceiver receiver) {
            this.receiver = receiver;
        }

        /** The command ends now, even if the client does not confirm the end of the connection. */
        void revoke() {
            close();
            onClosed();
        }

        private boolean passes() {
            boolean passes = isAllowed();
            if (!passes) {
                revoke();
            }
            return passes;
        }

        @Override
        public CompletionStage<Void> send(Content text) {
            return passes()
                    ? socket.thenCompose(open -> open.send(text))
                    : CompletableFuture.failedFuture(new ClosedChannelException());
        }

        @Override
        public void close() {
            CompletableFuture<Void> _ = socket.thenAccept(Socket::close);
        }

        @Override
        public CompletionStage<Void> onText(String text) {
            return passes() ? receiver.onText(text) : CompletableFuture.completedFuture(null);
        }

        @Override
        public void onClosed() {
            stop();
            if (isClosed.compareAndSet(false, true)) {
                receiver.onClosed();
            }
        }

        @Override
        public void onEnd() {
            receiver.onEnd();
        }
    }
}
