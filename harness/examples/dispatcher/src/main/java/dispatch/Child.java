package dispatch;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A program with a worker, which the trial can stop, kill, freeze and start again. It needs the command {@code kill}.
 */
final class Child {
    /** On a busy machine, a thread may still start a task after {@code kill} has returned. Far less than a lease. */
    private static final long STOPPING_MAX_MS = 1_000;

    private final String nodeId;
    private final Path directory;
    private final ProcessBuilder command;
    private final List<Life> lives = new CopyOnWriteArrayList<>();

    /** @param halts when the process was killed, or frozen beyond its lease; its tasks then hold no licence any more */
    record Life(Process process, Path output, List<Instant> halts) {}

    Child(String nodeId, Path directory, ProcessBuilder command) throws IOException {
        this.nodeId = nodeId;
        this.directory = directory;
        this.command = command.redirectError(ProcessBuilder.Redirect.appendTo(
                directory.resolve(nodeId + ".log").toFile()));
        start();
    }

    /** Runs a command to its end; throws with its output if it fails. */
    static void run(Path directory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " has failed: " + output);
        }
    }

    String nodeId() {
        return nodeId;
    }

    List<Life> lives() {
        return lives;
    }

    private Life life() {
        return lives.get(lives.size() - 1);
    }

    boolean isAlive() {
        return life().process().isAlive();
    }

    void start() throws IOException {
        Path output = directory.resolve(nodeId + "." + lives.size());
        lives.add(new Life(command.redirectOutput(output.toFile()).start(), output, new ArrayList<>()));
    }

    /** Sends SIGTERM, and waits until it has left. */
    void stop() throws IOException, InterruptedException {
        signal("-TERM");
        if (!life().process().waitFor(2, TimeUnit.MINUTES)) {
            throw new IllegalStateException(nodeId + " does not leave");
        }
    }

    void kill() {
        life().process().destroyForcibly().onExit().join();
        life().halts().add(Instant.now());
    }

    void freeze(long durationMs, boolean isBeyondLease) throws IOException, InterruptedException {
        signal("-STOP");
        long stoppingMs = Math.min(durationMs, STOPPING_MAX_MS);
        Thread.sleep(stoppingMs);
        if (isBeyondLease) {
            life().halts().add(Instant.now());
        }
        Thread.sleep(durationMs - stoppingMs);
        signal("-CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        run(directory, "kill", signal, Long.toString(life().process().pid()));
    }
}
