package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The planners and the rollout watcher of an agent in a process of its own. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ServerSettingsTest {
    private static final String JOB = """
            {"Job": {"ID": "web", "Multiregion": {"Regions": [{"Name": "global"}]}, "TaskGroups": [{"Name": "app",
              "Tasks": [{"Name": "main", "Driver": "exec", "Config": {"command": "true"}}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void runsTheConfiguredPlannersAndAWatcherOfTheOperator() throws Exception {
        Path plugin = directory.resolve("plugin");
        Files.writeString(
                Files.createDirectories(plugin.resolve("META-INF/services"))
                        .resolve(RolloutWatcherProvider.class.getName()),
                FreezeWatcherProvider.class.getName());
        int first = LocalAgents.firstOf(3);
        String config = """
                ports { http = %d }
                server {
                  enabled         = true
                  members         = { "1" = "HOST:%d" }
                  num_schedulers  = 3
                  rollout_watcher = "freeze"
                  rollout_watcher_config { reason = "no release before Monday" }
                }
                """.formatted(first, first + 1);
        try (AgentFixture agents = AgentFixture.ofClasses(directory, plugin)) {
            RunningAgent agent = agents.start("agent", config).ready();
            ApiClient api = agent.api();
            assertEquals(
                    3,
                    api.read("/v1/agent/self")
                            .at("/config/Server/NumSchedulers")
                            .asInt());
            assertEquals(
                    3,
                    api.read("/v1/agent/schedulers/config")
                            .path("num_schedulers")
                            .asInt());
            ApiClient.Reply refused = api.send("PUT", "/v1/jobs", JOB);
            assertTrue(refused.text().contains("no release before Monday"), refused.text());
            agent.stop();
        }
    }
}
