package dev.steppe.benchmarks.api;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one view of the web page, at the pace of the page's {@code reads.js} and {@code events.js}. A
 * browser would take the processors from the server that is measured. Unlike the page, it repeats all of its reads
 * after any event. Has a thread for each request; opened and closed by one thread.
 */
final class OpenPage implements AutoCloseable {
    private static final long PAUSE_MIN_MS = 1_000;
    private static final long PAUSE_MAX_MS = 30_000;
    private static final long BYTES_PER_PAUSE_MS = 50;
    private static final long PAUSE_PER_DURATION = 20;
    private static final long FLOOD_BYTES = 64_000;
    private static final long REST_MS = 10_000;
    /** With the framing of its chunk. */
    private static final int HEARTBEAT_BYTES = 8;

    private static final int STREAM_READ_BYTES = 16 << 10;

    private final AgentClient agent;
    private final Traffic traffic;
    private final List<Semaphore> outdated = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Exception fault;

    /** What pages have received. Thread-safe. */
    record Traffic(LongAdder requestCount, LongAdder bytes) {}

    private interface Work {
        void run() throws IOException, InterruptedException, OperatingFault;
    }

    /** {@code view} is one of {@link #views}. */
    OpenPage(AgentClient agent, String view, Traffic traffic) {
        this.agent = agent;
        this.traffic = traffic;
        view.lines()
                .skip(1)
                .map(line -> line.strip().split(" +", 2))
                .forEach(words -> start(() -> {
                    switch (words[0]) {
                        case "stream" -> follow(words[1]);
                        case "event" -> repeat(words[1], Long.MAX_VALUE, /* hasEvents= */ true);
                        default -> repeat(words[1], Long.parseLong(words[0].replace("+", "")), words[0].endsWith("+"));
                    }
                }));
    }

    /** The paragraphs of {@code pages.txt}. */
    static List<String> views() {
        try (InputStream in = Objects.requireNonNull(OpenPage.class.getResourceAsStream("pages.txt"))) {
            return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n", -1))
                    .filter(paragraph -> !paragraph.startsWith("#"))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | OperatingFault failed) {
                        fault = isOpen() ? failed : fault;
                    } catch (InterruptedException interrupted) {
                        Thread.currentThread().interrupt();
                    }
                },
                "page");
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private boolean isOpen() {
        return closed.getCount() > 0;
    }

    private void repeat(String path, long everyMs, boolean hasEvents)
            throws IOException, InterruptedException, OperatingFault {
        Semaphore isOutdated = new Semaphore(0);
        if (hasEvents) {
            outdated.add(isOutdated);
        }
        long previousMs = 0;
        while (isOpen()) {
            isOutdated.drainPermits();
            long startNs = System.nanoTime();
            long bytes = read(path);
            long durationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            long typicalMs = hasEvents ? Math.min(durationMs, previousMs) : 0;
            previousMs = durationMs;
            long pauseMs = Math.max(PAUSE_MIN_MS, Math.max(bytes / BYTES_PER_PAUSE_MS, typicalMs * PAUSE_PER_DURATION));
            pauseMs = Math.min(pauseMs, PAUSE_MAX_MS);
            if (!closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
                var _ = isOutdated.tryAcquire(everyMs - pauseMs, TimeUnit.MILLISECONDS);
            }
        }
    }

    private long read(String path) throws IOException, InterruptedException, OperatingFault {
        try (InputStream in = agent.open(path)) {
            long bytes = in.transferTo(OutputStream.nullOutputStream());
            traffic.requestCount().increment();
            traffic.bytes().add(bytes);
            return bytes;
        }
    }

    /** An interrupt closes the connection. */
    private void follow(String path) throws IOException, InterruptedException {
        ByteBuffer buffer = ByteBuffer.allocate(STREAM_READ_BYTES);
        do {
            try (LoadConnection stream = new LoadConnection(URI.create(agent.address()))) {
                stream.sendGet(path);
                traffic.requestCount().increment();
                readUntilFlooded(stream, buffer, path);
            }
        } while (!closed.await(REST_MS, TimeUnit.MILLISECONDS));
    }

    private void readUntilFlooded(LoadConnection stream, ByteBuffer buffer, String path) throws IOException {
        long sinceNs = System.nanoTime();
        long recentBytes = 0;
        while (recentBytes <= FLOOD_BYTES && isOpen()) {
            if (stream.receive(buffer)) {
                throw new IOException("the stream " + path + " has ended");
            }
            int length = buffer.limit();
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs) > REST_MS) {
                sinceNs = System.nanoTime();
                recentBytes = 0;
            }
            recentBytes += length;
            traffic.bytes().add(length);
            if (length > HEARTBEAT_BYTES) {
                outdated.forEach(Semaphore::release);
            }
        }
    }

    /** Fails if a request has. */
    @Override
    public void close() throws IOException {
        closed.countDown();
        threads.forEach(Thread::interrupt);
        if (fault != null) {
            throw new IOException("a request of a page has failed", fault);
        }
    }
}
