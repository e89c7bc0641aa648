package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.child.ChildServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An agent of an {@link AgentFixture}. */
final class RunningAgent {
    private final ChildServer child;
    private String address = "";

    RunningAgent(ChildServer child) {
        this.child = child;
    }

    /** Waits until it takes requests. */
    RunningAgent ready() throws IOException {
        String line = child.awaitReady(""); // An agent prints nothing before this line.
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
        return child.log();
    }

    /** The memory that the process has now. */
    long residentBytes() throws IOException {
        String pages = Files.readString(Path.of("/proc", Long.toString(child.pid()), "statm"))
                .split(" ", -1)[1];
        return Long.parseLong(pages) * 4_096;
    }

    /** As by {@code kill -9}. */
    void kill() {
        child.kill();
    }

    /** Makes it read its configuration again. */
    void hangUp() throws IOException, InterruptedException {
        signal("HUP");
    }

    /** Sends a signal, such as {@code STOP}. */
    void signal(String name) throws IOException, InterruptedException {
        child.signal(name);
    }

    /** As a service manager does it. */
    void stop() throws InterruptedException {
        assertEquals(0, child.stop(), child::output);
    }
}
