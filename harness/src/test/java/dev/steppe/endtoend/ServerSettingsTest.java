package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The planners and the rollout watcher of an agent in a process of its own. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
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
        Path file = Files.writeString(
                directory.resolve("agent.hcl"), """
                data_dir = "%s"
                ports { http = %d }
                server {
                  enabled         = true
                  members         = { "1" = "127.0.0.1:%d" }
                  num_schedulers  = 3
                  rollout_watcher = "freeze"
                  rollout_watcher_config { reason = "no release before Monday" }
                }
                """.formatted(directory.resolve("data"), first, first + 1));
        try (RunningAgent agent = RunningAgent.start(file, List.of(plugin)).ready()) {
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
