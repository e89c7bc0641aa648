package dev.steppe.child;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A server in a child process, with its output. Thread-safe. A wait fails as soon as the process has ended, with its
 * exit code and its output. Closing kills the process, but not its descendants.
 */
public final class ChildServer implements AutoCloseable {
    private static final long POLL_MS = 20;
    private static final long READY_TIMEOUT_S = 180;

    /** The wait for the last output of an ended process, whose descendants may hold its pipe open. */
    private static final long DRAIN_TIMEOUT_S = 5;

    /** Kills a server when its input ends, which the kernel sees to when this JVM is gone. */
    private static final String GUARD = "trap '' INT TERM HUP; read -r line; kill -9 \"$0\"";

    private final String name;
    private final Process process;
    private final Path log;
    private final List<String> printed = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> outputEnded = new CompletableFuture<>();
    private volatile @Nullable Process guard;
    private volatile boolean isEndIntended;

    private ChildServer(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
    }

    /**
     * Starts a server with all its output in the file {@code log}; returns at once.
     *
     * @param name the subject of messages, such as {@code server 3}
     */
    public static ChildServer start(String name, ProcessBuilder program, Path log) throws IOException {
        program.redirectErrorStream(true).redirectOutput(log.toFile());
        ChildServer server = new ChildServer(name, program.start(), log);
        server.outputEnded.complete(true);
        return server;
    }

    /**
     * Starts a server with its standard error in the file {@code log}; returns at once. A thread offers each line of
     * its standard output to {@code listener}, and keeps the lines for which that returns false.
     */
    public static ChildServer start(String name, ProcessBuilder program, Path log, Predicate<String> listener)
            throws IOException {
        ChildServer server =
                new ChildServer(name, program.redirectError(log.toFile()).start(), log);
        Thread reader = new Thread(() -> server.read(listener), "output of " + name);
        reader.setDaemon(true);
        reader.start();
        return server;
    }

    private void read(Predicate<String> listener) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!listener.test(line)) {
                    printed.add(line);
                }
            }
        } catch (IOException broken) {
            printed.add("its pipe broke: " + broken);
        } finally {
            outputEnded.complete(true);
        }
    }

    /** Makes the server end with this JVM, even if that is killed. Needs {@code sh}. */
    public void endWithThisJvm() throws IOException {
        guard = new ProcessBuilder("sh", "-c", GUARD, Long.toString(process.pid())).start();
    }

    /** Waits for a kept line of the standard output that begins with {@code prefix}, and returns the first. */
    public String awaitReady(String prefix) throws IOException {
        return awaitReady(
                () -> printed.stream().filter(line -> line.startsWith(prefix)).findFirst());
    }

    /**
     * Waits until {@code probe} has a value, and returns it.
     *
     * @throws IOException if the server has ended, or is not ready within three minutes
     */
    public <T> T awaitReady(Supplier<Optional<T>> probe) throws IOException {
        long startNs = System.nanoTime();
        Optional<T> value = probe.get();
        while (value.isEmpty()) {
            checkRunning();
            if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(READY_TIMEOUT_S)) {
                throw new IOException(name + " is not ready after " + READY_TIMEOUT_S + " s:\n" + output());
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException interrupt) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException(name + " is not ready yet:\n" + output());
            }
            value = probe.get();
        }
        return value.get();
    }

    /** Fails if the server has ended, with its exit code and its output. */
    public void checkRunning() throws IOException {
        if (!process.isAlive()) {
            awaitEndOfOutput();
            throw new IOException(describeEnd() + ":\n" + output());
        }
    }

    /** Whether the server has ended without {@link #stop} or {@link #kill}. */
    public boolean hasEndedByItself() {
        return !process.isAlive() && !isEndIntended;
    }

    /** Such as {@code server 3 ended with code 7}. Only for a server that has ended. */
    public String describeEnd() {
        return name + " ended with code " + process.exitValue();
    }

    /** Runs {@code action} once the listener has had the last line. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for the action.
    public void atEndOfOutput(Runnable action) {
        outputEnded.thenRun(action);
    }

    /** Writes a line to the standard input. */
    public synchronized void send(String line) throws IOException {
        Writer input = process.outputWriter(StandardCharsets.UTF_8);
        input.write(line + "\n");
        input.flush();
    }

    /** The content of the log file. */
    public String log() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** The log and the kept lines, for a report. */
    public String output() {
        String kept = String.join("\n", printed);
        try {
            return log() + kept;
        } catch (IOException unreadable) {
            return "its log is lost: " + unreadable + "\n" + kept;
        }
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public long pid() {
        return process.pid();
    }

    /** Processor time of all threads so far; 0 once the server has ended. */
    public long processorNs() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    /** Sends a signal, such as {@code STOP}. */
    public void signal(String signal) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid())).start();
        if (kill.waitFor() != 0) {
            checkRunning();
            throw new IOException("cannot send " + signal + " to " + name);
        }
    }

    /** Sends SIGTERM, as a service manager does, and returns the exit code. */
    public int stop() throws InterruptedException {
        prepareEnd();
        handle().destroy(); // Unlike the method of Process, this leaves the pipes open for the last output.
        int exitCode = process.waitFor();
        awaitEndOfOutput();
        return exitCode;
    }

    /** Sends SIGKILL, and waits until the listener has had all earlier output. */
    public void kill() {
        prepareEnd();
        handle().destroyForcibly();
        process.onExit().join();
        awaitEndOfOutput();
    }

    /** The guard ends first, since it must not signal an id that another process has got since. */
    private void prepareEnd() {
        isEndIntended = true;
        Process running = guard;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    private void awaitEndOfOutput() {
        outputEnded
                .copy()
                .completeOnTimeout(false, DRAIN_TIMEOUT_S, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        kill();
    }
}
