package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.server.ServerWorld;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server applies entries while its API is being set up, and a quiet region may never apply another. */
final class LateSubscriptionTest {
    @Test
    void theApiShowsAViewThatItWasNeverPassed(@TempDir Path directory) throws Exception {
        FederationConfig config = FederationConfig.ofAgents(List.of("global"), 1, directory, ServerDefaults.work(1));
        try (Federation federation = Federation.start(config, ServerWorld.real(), (region, view) -> {})) {
            RegionAccess deaf = new ServerAccess(
                    "global",
                    federation.servers("global").get(0),
                    listener -> {},
                    List.of(),
                    RegionAccess.Places.NONE,
                    VariableKeys.own(directory.resolve(VariableKeys.FILE_NAME)));
            try (ApiServer api = new ApiServer(List.of(deaf), System::currentTimeMillis)) {
                ApiClient client = new ApiClient(api.listen("global", 0));
                assertEquals(200, client.get("/v1/jobs").status());
                client.write("/v1/namespace", "{\"Name\": \"shop\"}");
                assertEquals(200, client.get("/v1/namespace/shop").status());
            }
        }
    }
}
