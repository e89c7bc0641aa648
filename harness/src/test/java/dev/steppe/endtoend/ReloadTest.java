package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** SIGHUP to an agent in a process of its own. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ReloadTest {
    @TempDir
    private Path directory;

    @Test
    void readsTheLogLevelAgainAndGoesOn() throws Exception {
        int port = LocalAgents.firstOf(3);
        String server = """
                ports { http = %d }
                server {
                  enabled = true
                  members = { "1" = "HOST:%d" }
                }
                """.formatted(port, port + 1);
        try (AgentFixture agents = AgentFixture.ofClasses(directory)) {
            RunningAgent agent =
                    agents.start("agent", server + "log_level = \"error\"").ready();
            assertFalse(agent.log().contains(" agent: "), "nothing is an error");
            agents.configure("agent", server + "log_level = \"info\"");
            reload(agent, "[INFO]  agent: the certificates and the log level were read again");
            Path file = agents.configure("agent", server + "log_level = \"info\"\ndatacenter = \"other\"");
            reload(agent, "other settings have changed, and need a restart of the agent");
            Files.writeString(file, "log_level = \"loud\"");
            reload(agent, "log_level must be trace, debug, info, warn or error");
            assertEquals(200, agent.api().get("/v1/regions").status());
            agent.stop();
        }
    }

    private static void reload(RunningAgent agent, String expectedLine) throws IOException, InterruptedException {
        agent.hangUp();
        Eventually.value(agent::log, written -> written.contains(expectedLine));
    }
}
