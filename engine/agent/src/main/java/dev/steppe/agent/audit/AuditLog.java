package dev.steppe.agent.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.config.AuditConfig;
import dev.steppe.agent.log.Repetition;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Jackson;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The queue of an agent's audit lines, and the thread that writes them in batches. Lines that are lost to a fault or a
 * full queue are counted, and the next batch begins with the count. Thread-safe; no method but {@code close} blocks.
 */
public final class AuditLog implements AutoCloseable {
    private static final long CLOSE_WAIT_SECONDS = 10;
    private static final long THREAD_IDLE_SECONDS = 10;

    /** For the first lines of requests without a valid token. By default, they need weeks to fill all files. */
    private static final long UNIDENTIFIED_BYTES_PER_HOUR = 512 << 10;

    /** With only ASCII in the file, no text of a user ends a line, or steers a terminal. */
    private static final ObjectWriter JSON = Jackson.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    /** When a line is written. Lines give way in this order as the queue fills. */
    enum Stage {
        /** A read was refused; anybody can cause many of these. */
        DENIED("denied", 1_024),
        /** Before a request has any effect. */
        RECEIVED("received", 4_096),
        /** Its response begins. */
        COMPLETED("completed", 16_384);

        private final String word;
        private final int queuedMax;

        Stage(String word, int queuedMax) {
            this.word = word;
            this.queuedMax = queuedMax;
        }
    }

    private record Entry(ObjectNode line, CompletableFuture<Boolean> isWritten) {}

    private final AuditConfig config;
    private final AuditFile file;
    private final LongSupplier wallClock;
    private final ExecutorService writer;
    private final BlockingQueue<Entry> queue = new LinkedBlockingQueue<>();
    private final AtomicLong lostCount = new AtomicLong();
    private final Repetition losses = new Repetition(System::nanoTime);
    private final ByteBudget unidentified;

    /** Whether the last batch could not be written. */
    private volatile boolean isFailing;

    AuditLog(AuditConfig config, LongSupplier wallClock, ExecutorService writer) {
        this.config = config;
        this.wallClock = wallClock;
        this.writer = writer;
        file = new AuditFile(config);
        unidentified = new ByteBudget(UNIDENTIFIED_BYTES_PER_HOUR, TimeUnit.HOURS.toMillis(1), wallClock);
    }

    /** Fails if the file cannot be written. {@code wallClock} in Unix milliseconds. */
    public static AuditLog open(AuditConfig config, LongSupplier wallClock) throws OperatingFault {
        try {
            new AuditFile(config).append(List.of());
        } catch (IOException fault) {
            throw new OperatingFault(unwritable(config, fault.toString()) + ": name another path in audit.sink", fault);
        }
        // The thread cannot be interrupted, so it ends by being idle.
        return new AuditLog(
                config,
                wallClock,
                new ThreadPoolExecutor(
                        0,
                        1,
                        THREAD_IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        new NamedThreads("audit", HaltSwitch.log())));
    }

    private static String unwritable(AuditConfig config, String reason) {
        return "the audit log " + config.file() + " cannot be written (" + reason + ")";
    }

    boolean isEnforced() {
        return config.isEnforced();
    }

    /**
     * Whether a line of a caller without a valid token is to be appended; otherwise it counts as lost. While the file
     * cannot be written no line is left out, since its failure is what refuses the request.
     */
    boolean hasBudgetFor(ObjectNode fields) {
        boolean hasBudget = isFailing || unidentified.trySpend(bytes(fields).length);
        if (!hasBudget) {
            lostCount.incrementAndGet();
        }
        return hasBudget;
    }

    /** Enqueues a line with {@code fields}. The result is whether it has reached the disk. */
    CompletableFuture<Boolean> append(Stage stage, ObjectNode fields) {
        Entry entry = new Entry(line(stage.word).setAll(fields), new CompletableFuture<>());
        if (queue.size() >= stage.queuedMax) {
            lose(List.of(entry), "too many lines wait");
            return entry.isWritten;
        }
        queue.add(entry);
        try {
            writer.execute(this::writeQueued);
        } catch (RejectedExecutionException closed) {
            entry.isWritten.complete(false);
        }
        return entry.isWritten;
    }

    private ObjectNode line(String stage) {
        return Jackson.MAPPER
                .createObjectNode()
                .put("time", Instant.ofEpochMilli(wallClock.getAsLong()).toString())
                .put("stage", stage);
    }

    private void writeQueued() {
        List<Entry> batch = new ArrayList<>();
        if (queue.drainTo(batch) == 0) {
            return;
        }
        long lostBefore = lostCount.get();
        try {
            List<byte[]> lines = new ArrayList<>();
            if (lostBefore > 0) {
                lines.add(bytes(line("lost").put("count", lostBefore)));
            }
            for (Entry entry : batch) {
                lines.add(bytes(entry.line));
            }
            file.append(lines);
        } catch (IOException fault) {
            isFailing = true;
            lose(batch, fault.toString());
            return;
        }
        isFailing = false;
        lostCount.addAndGet(-lostBefore);
        batch.forEach(entry -> entry.isWritten.complete(true));
    }

    private static byte[] bytes(ObjectNode line) {
        try {
            return (JSON.writeValueAsString(line) + "\n").getBytes(StandardCharsets.US_ASCII);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("a tree of texts and numbers cannot be written as JSON", impossible);
        }
    }

    private void lose(List<Entry> entries, String reason) {
        lostCount.addAndGet(entries.size());
        if (losses.begins()) {
            System.getLogger("dev.steppe").log(System.Logger.Level.ERROR, "{0}", unwritable(config, reason));
        }
        entries.forEach(entry -> entry.isWritten.complete(false));
    }

    /** Writes the lines that wait. */
    @Override
    public void close() {
        if (writer.isShutdown()) {
            return;
        }
        Future<?> lastBatch = writer.submit(this::writeQueued);
        writer.shutdown();
        try {
            lastBatch.get(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException fault) {
            lose(List.copyOf(queue), fault.toString());
        }
    }
}
