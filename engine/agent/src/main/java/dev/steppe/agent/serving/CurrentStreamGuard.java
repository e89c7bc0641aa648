package dev.steppe.agent.serving;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.DelegatingExchange;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.state.ReadBarrier;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Ends an event stream with the reason once its server is no longer current: the subscriber would take the silence for
 * a region without changes. Any thread.
 */
final class CurrentStreamGuard extends DelegatingExchange {
    private final ReadBarrier barrier;
    private final ScheduledExecutorService executor;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    CurrentStreamGuard(Exchange exchange, ReadBarrier barrier, ScheduledExecutorService executor) {
        super(exchange);
        this.barrier = barrier;
        this.executor = executor;
        exchange.onClosed(() -> closed.complete(null));
    }

    @Override
    public void onClosed(Runnable action) {
        var _ = closed.thenRun(action);
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        GuardedStream stream = new GuardedStream(super.stream(contentType, headers));
        Future<?> timer = executor.scheduleWithFixedDelay(stream::check, 1, 1, TimeUnit.SECONDS);
        onClosed(() -> timer.cancel(false));
        return stream;
    }

    /** Nothing follows the reason. It waits for the end of a line that is sent in several pieces. */
    private final class GuardedStream implements Stream {
        private final Stream stream;
        private boolean isWithinLine;

        GuardedStream(Stream stream) {
            this.stream = stream;
        }

        synchronized void check() {
            if (!isWithinLine && !barrier.isCurrent()) {
                send(Content.of("{\"Err\":\"No cluster leader: this server is no longer current;"
                        + " resume the stream at another server, or later\"}\n"));
                end();
            }
        }

        @Override
        public synchronized boolean write(Content piece) {
            return !closed.isDone() && stream.write(piece);
        }

        @Override
        public synchronized CompletionStage<Void> send(Content piece) {
            byte[] bytes = piece.bytes();
            isWithinLine = bytes[bytes.length - 1] != '\n';
            return closed.isDone() ? CompletableFuture.failedStage(new ClosedChannelException()) : stream.send(piece);
        }

        @Override
        public synchronized void end() {
            if (closed.complete(null)) {
                stream.end();
            }
        }

        @Override
        public void fail() {
            closed.complete(null);
            stream.fail();
        }
    }
}
