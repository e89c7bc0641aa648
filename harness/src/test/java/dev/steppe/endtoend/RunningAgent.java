package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.agent.dev.ApiClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** An agent of an {@link AgentFixture}. */
final class RunningAgent {
    private final Process process;
    private final BufferedReader output;
    private final Path errors;
    private String address = "";

    /** Starts the process, with its standard error in {@code errors}. */
    RunningAgent(ProcessBuilder builder, Path errors) throws IOException {
        this.errors = errors;
        process = builder.redirectError(errors.toFile()).start();
        output = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Waits until it takes requests. */
    RunningAgent ready() throws IOException {
        if (!address.isEmpty()) {
            return this;
        }
        String line = output.readLine();
        if (line == null) {
            int exitCode = process.onExit().join().exitValue();
            fail("the agent ended with " + exitCode + " before it was ready:\n" + log());
        }
        assertTrue(line.startsWith("steppe agent ready region="), line);
        address = line.substring(line.lastIndexOf('=') + 1);
        return this;
    }

    /** Once it is {@link #ready}. */
    ApiClient api() {
        return new ApiClient(address);
    }

    String address() {
        return address;
    }

    /** What the agent has written to standard error. */
    String log() throws IOException {
        return Files.readString(errors);
    }

    /** The memory that the process has now. */
    long residentBytes() throws IOException {
        String pages = Files.readString(Path.of("/proc", Long.toString(process.pid()), "statm"))
                .split(" ", -1)[1];
        return Long.parseLong(pages) * 4_096;
    }

    /** As by {@code kill -9}. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Makes it read its configuration again. */
    void hangUp() throws IOException, InterruptedException {
        signal("HUP");
    }

    /** Sends a signal, such as {@code STOP}. */
    void signal(String name) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor());
    }

    /** As a service manager does it. */
    void stop() throws InterruptedException {
        process.destroy();
        assertEquals(0, process.waitFor());
    }
}
