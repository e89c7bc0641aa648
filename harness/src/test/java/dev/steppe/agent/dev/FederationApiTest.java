package dev.steppe.agent.dev;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Tag("extended")
final class FederationApiTest {
    @Test
    void hasTheMetricsOfWhicheverServerLeads(@TempDir Path directory) throws Exception {
        FederationConfig config = new FederationConfig(
                List.of("east", "west"),
                3,
                directory,
                RaftConfig.Timing.DEFAULT,
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 1, 20_000),
                new TreeMap<>());
        ServerWorld world = ServerWorld.real();
        try (Federation federation = Federation.start(config, world, (region, view) -> {});
                FederationApi server = new FederationApi(federation, config, world, 0)) {
            ApiClient api = new ApiClient(server.address());
            JsonNode peers = api.await(
                    "/v1/operator/raft/configuration?region=west",
                    group -> group.path("Servers").size() == 3);
            for (JsonNode peer : peers.path("Servers")) {
                String transfer = "/v1/operator/raft/transfer-leadership?region=west&id="
                        + peer.path("ID").asText();
                Eventually.equal(200, () -> api.send("PUT", transfer, "").status());
                Eventually.equal(
                        List.of("1.0"),
                        () -> api.get("/v1/metrics?region=west&format=prometheus&scope=process&server_id=leader")
                                .text()
                                .lines()
                                .filter(line -> line.startsWith("steppe_raft_leader{region=\"west\"} "))
                                .map(line -> line.substring(line.indexOf(' ') + 1))
                                .toList());
            }
        }
    }
}
