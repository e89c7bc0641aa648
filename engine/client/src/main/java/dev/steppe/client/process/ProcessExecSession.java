package dev.steppe.client.process;

import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A command beside a task. Two threads deliver its output while it runs. */
final class ProcessExecSession implements ExecSession {
    private static final System.Logger LOG = System.getLogger(ProcessExecSession.class.getName());
    private static final int CHUNK_BYTES = 8_192;
    private static final String TERMINALS = "/dev/pts/";
    private static final int LOOKS_MAX = 1_000;
    private static final long LOOK_NS = 10_000_000;
    private static final long STTY_MAX_S = 5;

    private final Process process;
    private final String mark;
    private final CompletableFuture<Integer> exit;

    /** The device of the terminal; empty if there is none, null before the first resize. */
    private @Nullable String terminal;

    /** @param mark the value of {@link ProcessTree#MARK} in the environment of the process */
    ProcessExecSession(Process process, String mark, ExecOutput output) {
        this.mark = mark;
        this.process = process;
        CompletableFuture<Void> stdout = deliver(process.getInputStream(), false, output);
        CompletableFuture<Void> stderr = deliver(process.getErrorStream(), true, output);
        exit = CompletableFuture.allOf(stdout, stderr, process.onExit()).thenApply(ended -> process.exitValue());
    }

    private static CompletableFuture<Void> deliver(InputStream from, boolean isError, ExecOutput output) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable copy = () -> {
            byte[] chunk = new byte[CHUNK_BYTES];
            try (from) {
                for (int count = from.read(chunk); count >= 0; count = from.read(chunk)) {
                    output.accept(isError, Arrays.copyOf(chunk, count));
                }
                done.complete(null);
            } catch (IOException closed) {
                done.complete(null); // The command was killed.
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        };
        Thread thread = new Thread(copy, "steppe-exec");
        thread.setDaemon(true);
        thread.start();
        return done;
    }

    @Override
    public OutputStream input() {
        return process.getOutputStream();
    }

    @Override
    public CompletionStage<Integer> exit() {
        return exit.minimalCompletionStage();
    }

    @Override
    public synchronized void resize(int rows, int columns) {
        if (terminal == null) {
            terminal = awaitTerminal();
        }
        // The device of an ended command may belong to another one by now.
        if (terminal.isEmpty() || !process.isAlive()) {
            return;
        }
        try {
            String size = "rows " + rows + " columns " + columns;
            new ProcessBuilder(("stty -F " + terminal + " " + size).split(" ", -1))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor(STTY_MAX_S, TimeUnit.SECONDS);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "a terminal keeps its size", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The terminal is the input of a descendant of the process that made it, and that descendant may not run yet. */
    private String awaitTerminal() {
        for (int look = 0; look < LOOKS_MAX && process.isAlive(); look++) {
            Optional<String> found = process.descendants()
                    .map(ProcessExecSession::terminalOf)
                    .filter(name -> !name.isEmpty())
                    .findFirst();
            if (found.isPresent()) {
                return found.get();
            }
            LockSupport.parkNanos(LOOK_NS);
        }
        return "";
    }

    private static String terminalOf(ProcessHandle process) {
        try {
            // Not its name: an isolated task has terminals of its own, whose numbers the machine uses as well.
            Path input = Path.of("/proc", Long.toString(process.pid()), "fd", "0");
            Path name = Files.readSymbolicLink(input);
            return name.startsWith(TERMINALS) ? input.toString() : "";
        } catch (IOException gone) {
            return "";
        }
    }

    @Override
    public void kill() {
        // The number of a command that has ended may belong to another process by now.
        if (!exit.isDone()) {
            ProcessTree.kill(process.toHandle(), mark);
        }
        process.destroyForcibly();
    }
}
