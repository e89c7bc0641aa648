package dev.steppe.child;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
final class ChildServerTest {
    private final List<String> heard = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private ChildServer start(String script) throws IOException {
        return ChildServer.start(
                "server 1",
                new ProcessBuilder("sh", "-c", script),
                directory.resolve("log"),
                line -> line.startsWith("ack ") && heard.add(line));
    }

    @Test
    void reportsCodeAndOutputOfAServerThatEndsBeforeItIsReady() throws IOException {
        try (ChildServer server = start("echo no disk >&2; echo starting; exit 7")) {
            IOException fault = assertThrows(IOException.class, () -> server.awaitReady("ready"));

            assertEquals("server 1 ended with code 7:\nno disk\nstarting", fault.getMessage());
            assertTrue(server.hasEndedByItself());
        }
    }

    @Test
    void listenerHasAllOutputOnceTheServerIsKilled() throws IOException {
        try (ChildServer server = start("read -r word; echo ack $word; echo ready 80; read -r word")) {
            server.send("first");
            assertEquals("ready 80", server.awaitReady("ready"));
            server.kill();

            assertEquals(List.of("ack first"), heard);
            assertFalse(server.hasEndedByItself());
        }
    }

    @Test
    void stoppedServerCanStillPrint() throws Exception {
        String traps = "trap 'echo reloaded' HUP; trap 'echo ack last; exit 3' TERM; ";
        try (ChildServer server = start(traps + "echo ready; while :; do sleep 0.05; done")) {
            server.awaitReady("ready");
            server.signal("HUP");
            server.awaitReady("reloaded");

            assertEquals(3, server.stop());
            assertEquals(List.of("ack last"), heard);
        }
    }
}
