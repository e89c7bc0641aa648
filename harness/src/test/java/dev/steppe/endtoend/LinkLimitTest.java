package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More machines than the configuration of a server allows. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class LinkLimitTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"rpc_max_conns", "rpc_max_conns_per_client"})
    void refusesAMachineBeyondTheLimitWhileTheOthersGoOn(String limit) throws Exception {
        List<String> log = new CopyOnWriteArrayList<>();
        Runnable end = AgentLog.follow(System.Logger.Level.WARNING, line -> log.add(line.text()));
        int port = LocalAgents.firstOf(2);
        try (LocalAgents agents = new LocalAgents(directory)) {
            ApiClient api = LocalAgents.ready(agents.start("server", """
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%d" }
                    }
                    limits { %s = 1 }
                    """.formatted(port, limit)));
            String client = """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    """.formatted(port);
            AgentProcess first = agents.start("first", client);
            LocalAgents.ready(first);
            AgentProcess second = agents.start("second", client);
            Eventually.value(() -> log, lines -> !refusalsIn(lines).isEmpty());
            assertFalse(second.isReady());
            assertEquals(List.of("first"), api.read("/v1/nodes").findValuesAsText("Name"));
            agents.end(first);
            LocalAgents.ready(second);
            assertEquals(1, refusalsIn(log).size(), log.toString());
            assertEquals(List.of(), agents.halts());
        } finally {
            end.run();
        }
    }

    /** The lines that name the settings. */
    private static List<String> refusalsIn(List<String> log) {
        return log.stream()
                .filter(line -> line.contains("limits.rpc_max_conns"))
                .toList();
    }
}
