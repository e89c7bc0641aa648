package dev.steppe.agent.routes;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends lines of a log to one reader. If it reads too slowly, lines are left out, and their number is sent instead.
 * Lines come from any thread; {@code executor} sends them.
 */
final class LogStream implements Runnable {
    private static final int WAITING_MAX = 2_048;
    private static final long PAUSE_MS = 100;
    /** Pauses after which something is sent in any case, as a sign of life. */
    private static final int PAUSES_MAX = 50;

    private final HttpServer.Stream stream;
    private final boolean isPlain;
    private final ScheduledExecutorService executor;
    /** Guarded by itself, as is the number of lines that found no place in it. */
    private final ArrayDeque<String> waiting = new ArrayDeque<>();

    private int omittedCount;
    /** Taken from {@code waiting}, and not sent yet. */
    private String piece = "";

    private int pauseCount;
    private volatile boolean isClosed;

    LogStream(HttpServer.Stream stream, boolean isPlain, ScheduledExecutorService executor) {
        this.stream = stream;
        this.isPlain = isPlain;
        this.executor = executor;
    }

    /** Sends at once what shows that the stream has begun. */
    void start() {
        stream.write(Content.of(isPlain ? "" : "{}"));
        again();
    }

    void add(String line) {
        synchronized (waiting) {
            if (waiting.size() < WAITING_MAX) {
                waiting.add(line);
            } else {
                omittedCount++;
            }
        }
    }

    void close() {
        isClosed = true;
    }

    @Override
    public void run() {
        if (isClosed) {
            return;
        }
        piece = piece.isEmpty() ? next() : piece;
        pauseCount++;
        if (!piece.isEmpty()) {
            if (stream.write(MonitorRoute.frame(piece, isPlain))) {
                pauseCount = 0;
                piece = "";
            }
        } else if (pauseCount % PAUSES_MAX == 0 && !isPlain) {
            stream.write(Content.of("{}"));
        }
        again();
    }

    private String next() {
        synchronized (waiting) {
            StringBuilder lines = new StringBuilder();
            waiting.forEach(line -> lines.append(line).append('\n'));
            waiting.clear();
            if (omittedCount > 0) {
                lines.append(omittedCount).append(" lines were left out, as they were read too slowly\n");
                omittedCount = 0;
            }
            return lines.toString();
        }
    }

    private void again() {
        try {
            var _ = executor.schedule(this, PAUSE_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            stream.end();
        }
    }
}
