package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a file that grows, as a sequence of JSON objects or as it is, and goes on with what is added if the reader
 * follows. Runs on {@code executor}, and reads a piece only when the one before it was sent, so that a slow reader
 * holds no thread and one piece at most.
 */
final class FileStream implements Runnable {
    private static final int NOT_FOUND = 404;
    private static final int PIECE_MAX_BYTES = 32 << 10;
    private static final long FOLLOW_MS = 200;
    /** Pauses after which an empty object shows that the connection is alive. */
    private static final int PAUSES_MAX = 25;

    /** What is read of a file. */
    @FunctionalInterface
    interface Source {
        /** At most {@code maxCount} bytes from {@code offset} on; none at the end. */
        byte[] read(long offset, int maxCount) throws IOException;
    }

    private final String path;
    private final Source source;
    private final boolean isFollowed;
    private final HttpServer.Exchange exchange;
    private final ScheduledExecutorService executor;
    private HttpServer.@Nullable Stream stream;
    private boolean isPlain;
    private long offset;
    private long endOffset = Long.MAX_VALUE;
    private int pauseCount;
    private volatile boolean isClosed;

    /** {@code path} as the reader knows the file. */
    FileStream(
            String path,
            Source source,
            long startOffset,
            boolean isFollowed,
            HttpServer.Exchange exchange,
            ScheduledExecutorService executor) {
        this.path = path;
        this.source = source;
        this.offset = startOffset;
        this.isFollowed = isFollowed;
        this.exchange = exchange;
        this.executor = executor;
        exchange.onClosed(() -> isClosed = true);
    }

    /** Whether the bytes are sent as they are, without JSON around them. Before the first run. */
    FileStream plain(boolean newIsPlain) {
        isPlain = newIsPlain;
        return this;
    }

    /** Sends no byte from {@code newEndOffset} on. Before the first run. */
    FileStream before(long newEndOffset) {
        endOffset = newEndOffset;
        return this;
    }

    @Override
    public void run() {
        if (isClosed) {
            return;
        }
        try {
            send(source.read(offset, (int) Math.max(0, Math.min(PIECE_MAX_BYTES, endOffset - offset))));
        } catch (IOException e) {
            if (stream == null) {
                exchange.answer(Answers.text(NOT_FOUND, FileRoutes.unreadable(path, e)));
            } else if (isFollowed) {
                stream.end(); // The allocation was collected.
            } else {
                stream.fail();
            }
        }
    }

    private void send(byte[] piece) {
        if (stream == null) {
            stream = exchange.stream(isPlain ? "application/octet-stream" : "application/json");
        }
        if (piece.length > 0) {
            offset += piece.length;
            stream.send(isPlain ? Content.of(piece) : frame(piece)).thenRunAsync(this, executor);
        } else if (isFollowed) {
            pauseCount++;
            if (pauseCount % PAUSES_MAX == 0 && !isPlain) {
                stream.write(Content.of("{}"));
            }
            ScheduledFuture<?> unused = executor.schedule(this, FOLLOW_MS, TimeUnit.MILLISECONDS);
        } else {
            stream.end();
        }
    }

    private Content frame(byte[] piece) {
        ObjectNode frame = JsonNodeFactory.instance.objectNode();
        frame.put("Data", piece);
        frame.put("File", path);
        frame.put("Offset", offset);
        return Content.of(frame.toString());
    }
}
