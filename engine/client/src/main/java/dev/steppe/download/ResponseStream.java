package dev.steppe.download;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The body of an HTTP response. The server waits while the reader is behind, and a body that is cut short fails rather
 * than ends. An interrupt ends every wait. Owned by one thread, which is no event loop.
 */
public final class ResponseStream extends InputStream {
    private static final int PIECES_AHEAD = 16;
    private static final int EXCERPT_MAX_BYTES = 400;

    private final Future<HttpClientRequest> request;
    private final long silenceMaxMs;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private @Nullable HttpClientResponse response;
    private Buffer piece = Buffer.buffer(0);
    private int offset;
    private boolean hasEnded;

    /** What the event loop passes to the reader. */
    private sealed interface Event {}

    private record Head(HttpClientResponse response) implements Event {}

    private record Piece(Buffer bytes) implements Event {}

    private record End() implements Event {}

    private record Fault(Throwable cause) implements Event {}

    private ResponseStream(Future<HttpClientRequest> request, long silenceMaxMs) {
        this.request = request;
        this.silenceMaxMs = silenceMaxMs;
    }

    /**
     * Sends a request without a body, and waits for the head of its response.
     *
     * @param silenceMaxMs how long the server may send nothing
     */
    public static ResponseStream send(Future<HttpClientRequest> request, long silenceMaxMs) throws IOException {
        ResponseStream stream = new ResponseStream(request, silenceMaxMs);
        // The event loop itself sets the listener. This thread might be too late, and Vert.x drops an unheard body.
        request.compose(open -> open.send().onSuccess(stream::listen)).onFailure(stream::fail);
        try {
            stream.await();
            return stream;
        } catch (IOException e) {
            stream.close();
            throw e;
        }
    }

    private void listen(HttpClientResponse head) {
        head.pause();
        events.add(new Head(head));
        head.handler(bytes -> events.add(new Piece(bytes)));
        head.endHandler(end -> events.add(new End()));
        head.exceptionHandler(this::fail);
        head.fetch(PIECES_AHEAD);
    }

    private void fail(Throwable cause) {
        events.add(new Fault(cause));
    }

    private void await() throws IOException {
        Event event;
        try {
            event = events.poll(silenceMaxMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was cancelled");
        }
        switch (event) {
            case null ->
                throw new SocketTimeoutException("the server has sent nothing for " + silenceMaxMs / 1_000 + " s");
            case Head head -> response = head.response();
            case Piece next -> {
                piece = next.bytes();
                offset = 0;
                head().fetch(1);
            }
            case Fault fault -> {
                Throwable cause = fault.cause();
                while (cause.getCause() != null) {
                    cause = cause.getCause(); // Only the innermost one says what is wrong with a certificate.
                }
                throw new IOException(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), fault.cause());
            }
            default -> hasEnded = true;
        }
    }

    private HttpClientResponse head() {
        return Objects.requireNonNull(response);
    }

    /** Such as 200. */
    public int status() {
        return head().statusCode();
    }

    /** Null if the response has no such header. */
    public @Nullable String header(String name) {
        return head().getHeader(name);
    }

    /** The beginning of the body, for the message about a refusal. */
    public String excerpt() throws IOException {
        return new String(readNBytes(EXCERPT_MAX_BYTES), StandardCharsets.UTF_8).strip();
    }

    private boolean hasMore() throws IOException {
        while (offset == piece.length() && !hasEnded) {
            await();
        }
        return offset < piece.length();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? piece.getUnsignedByte(offset++) : -1;
    }

    @Override
    public int read(byte[] target, int targetOffset, int maxCount) throws IOException {
        if (maxCount == 0) {
            return 0;
        } else if (!hasMore()) {
            return -1;
        }
        int count = Math.min(maxCount, piece.length() - offset);
        piece.getBytes(offset, offset + count, target, targetOffset);
        offset += count;
        return count;
    }

    /** Ends the connection, unless the whole body was read. */
    @Override
    public void close() {
        if (!hasEnded) {
            request.onSuccess(sent -> sent.connection().close());
        }
    }
}
