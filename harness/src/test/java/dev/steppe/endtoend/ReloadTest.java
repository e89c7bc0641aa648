package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** SIGHUP to an agent in a process of its own. */
@Tag("campaign")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReloadTest {
    @TempDir
    private Path directory;

    private int port;

    @Test
    void readsTheLogLevelAgainAndGoesOn() throws Exception {
        port = LocalAgents.firstOf(3);
        Path file = configure("error", "one");
        try (RunningAgent agent = RunningAgent.start(file).ready()) {
            assertFalse(log().contains(" agent: "), "nothing is an error");
            configure("info", "one");
            agent.hangUp();
            awaitLine("[INFO]  agent: the certificates and the log level were read again");
            configure("info", "two");
            agent.hangUp();
            awaitLine("other settings have changed, and need a restart of the agent");
            Files.writeString(file, "log_level = \"loud\"");
            agent.hangUp();
            awaitLine("log_level must be trace, debug, info, warn or error");
            assertEquals(200, agent.api().get("/v1/regions").status());
            agent.stop();
        }
    }

    private Path configure(String level, String name) throws IOException {
        return Files.writeString(
                directory.resolve("agent.hcl"), """
                data_dir = "%s"
                name = "%s"
                log_level = "%s"
                ports { http = %d }
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                """.formatted(directory.resolve("data"), name, level, port, port + 1));
    }

    /** What the agent has written to standard error. */
    private String log() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> logs =
                    files.filter(one -> one.toString().endsWith(".err")).toList();
            assertEquals(1, logs.size());
            return Files.readString(logs.get(0));
        }
    }

    private void awaitLine(String text) {
        Eventually.value(this::log, written -> written.contains(text));
    }
}
