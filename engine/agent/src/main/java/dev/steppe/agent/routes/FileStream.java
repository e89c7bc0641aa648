package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.LogFrame;
import dev.steppe.client.TaskLog;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a file that grows, as a sequence of JSON objects or as it is, and goes on with what is added if the reader
 * follows. Runs on {@code executor}, and reads a piece only when the one before it was sent, so that a slow reader
 * holds no thread and one piece at most.
 */
final class FileStream implements Runnable {
    private static final String LOGS = "alloc/logs/";
    private static final int PIECE_MAX_BYTES = 64 << 10;
    private static final long FOLLOW_MS = 200;
    /** Pauses after which an empty object shows that the connection is alive. */
    private static final int PAUSES_MAX = 25;

    /** What is read of a file. */
    @FunctionalInterface
    interface Source {
        /** At most {@code maxCount} bytes from {@code offset} on; none at the end. */
        byte[] read(long offset, int maxCount) throws IOException;
    }

    /**
     * What is sent at once.
     *
     * @param fileEndOffset after its last byte, in the file {@code path}
     * @param nextOffset where reading goes on
     */
    @SuppressWarnings("ArrayRecordComponent") // Handed over, never compared.
    private record Piece(String path, byte[] bytes, long fileEndOffset, long nextOffset) {}

    private interface Reader {
        Piece read(long offset, int maxCount) throws IOException;
    }

    private final String path;
    private final Reader reader;
    private final boolean isFollowed;
    private final HttpServer.Exchange exchange;
    private final ScheduledExecutorService executor;
    private HttpServer.@Nullable Stream stream;
    private boolean isPlain;
    private long offset;
    private long endOffset = Long.MAX_VALUE;
    private BooleanSupplier isComplete = () -> false;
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
        this(path, readerOf(path, source), startOffset, isFollowed, exchange, executor);
    }

    /** Sends the rotated files of a log, one after the other. A reader that falls behind skips what was deleted. */
    FileStream(
            TaskLog log,
            long startOffset,
            boolean isFollowed,
            HttpServer.Exchange exchange,
            ScheduledExecutorService executor) {
        this(LOGS + log.file().getFileName(), readerOf(log), startOffset, isFollowed, exchange, executor);
    }

    private FileStream(
            String path,
            Reader reader,
            long startOffset,
            boolean isFollowed,
            HttpServer.Exchange exchange,
            ScheduledExecutorService executor) {
        this.path = path;
        this.reader = reader;
        this.offset = startOffset;
        this.isFollowed = isFollowed;
        this.exchange = exchange;
        this.executor = executor;
        exchange.onClosed(() -> isClosed = true);
    }

    private static Reader readerOf(String path, Source source) {
        return (from, maxCount) -> {
            byte[] bytes = source.read(from, maxCount);
            return new Piece(path, bytes, from + bytes.length, from + bytes.length);
        };
    }

    private static Reader readerOf(TaskLog log) {
        return (from, maxCount) -> {
            TaskLog.Chunk chunk = log.next(from, maxCount);
            byte[] bytes = chunk.bytes();
            return new Piece(
                    LOGS + chunk.fileName(), bytes, chunk.fileOffset() + bytes.length, chunk.offset() + bytes.length);
        };
    }

    /** Stops following at the end of the file once nothing is added to it any more. Before the first run. */
    FileStream until(BooleanSupplier newIsComplete) {
        isComplete = newIsComplete;
        return this;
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
            boolean mayGrow =
                    isFollowed && !isComplete.getAsBoolean(); // Before the read, or the last bytes are missed.
            send(reader.read(offset, (int) Math.max(0, Math.min(PIECE_MAX_BYTES, endOffset - offset))), mayGrow);
        } catch (IOException e) {
            if (stream == null) {
                exchange.respond(Response.text(NOT_FOUND, FileRoutes.unreadable(path, e)));
            } else if (isFollowed) {
                stream.end(); // The allocation was collected.
            } else {
                stream.fail();
            }
        }
    }

    private void send(Piece piece, boolean mayGrow) {
        if (stream == null) {
            stream = exchange.stream(isPlain ? "application/octet-stream" : "application/json");
        }
        offset = piece.nextOffset;
        if (piece.bytes.length > 0) {
            stream.send(isPlain ? Content.of(piece.bytes) : frame(piece)).thenRunAsync(this, executor);
        } else if (mayGrow) {
            pauseCount++;
            if (pauseCount % PAUSES_MAX == 0 && !isPlain) {
                stream.write(Content.of("{}"));
            }
            var _ = executor.schedule(this, FOLLOW_MS, TimeUnit.MILLISECONDS);
        } else {
            stream.end();
        }
    }

    private static Content frame(Piece piece) {
        return Content.of(ApiJson.tree(LogFrame.of(piece.bytes, piece.path, piece.fileEndOffset))
                .toString());
    }
}
