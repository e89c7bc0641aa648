package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rotation meets a variable that cannot be decrypted. */
@Tag("system")
@Tag("extended")
final class DamagedVariableTest {
    private static final String KEYS = "/v1/operator/variables-key";
    private static final String HEALTH = "/v1/agent/health";

    @Test
    void theOthersAreEncryptedAgainAndTheOldKeyGoesOnlyByForce(@TempDir Path directory) throws Exception {
        FederationConfig config = FederationConfig.ofAgents(List.of("global"), 1, directory, ServerDefaults.work(1));
        try (Federation federation = Federation.start(config, ServerWorld.real(), (region, view) -> {})) {
            RegionServer server = federation.servers("global").get(0);
            VariableKeys keys = VariableKeys.own(directory.resolve(VariableKeys.FILE_NAME));
            RegionAccess access =
                    new ServerAccess("global", server, listener -> {}, List.of(), RegionAccess.Places.NONE, keys);
            try (ApiServer api = new ApiServer(List.of(access), System::currentTimeMillis)) {
                ApiClient client = new ApiClient(api.listen("global", 0));
                client.writeRepeatable("/v1/var/sound", "{\"Items\": {\"a\": \"b\"}}");
                Write moved = Write.put(
                        "variable/default/moved",
                        server.view().keyValue("variable/default/sound").value(),
                        0);
                server.request(id -> new GatewayMessage.Propose(id, new Command.WriteKeyValues(List.of(moved))))
                        .get();
                String oldKey = KEYS + "/key/" + keys.ids().get(0);

                client.write(KEYS + "/rotate", "");
                client.await(HEALTH, health -> health.toString().contains("damaged values"));
                JsonNode status = client.read(KEYS);
                assertEquals(List.of("active", "needed"), status.findValuesAsText("State"));
                assertEquals(List.of("1", "1"), status.findValuesAsText("Variables"));
                assertTrue(client.send("DELETE", oldKey, "").text().contains("is in use"));

                client.done("DELETE", oldKey + "?force=true", "");
                assertEquals("b", client.read("/v1/var/sound").at("/Items/a").asText());
                Eventually.equal(500, () -> client.get(HEALTH).status());
                client.send("DELETE", "/v1/var/moved", "");
                client.await(HEALTH, health -> !health.has("problems"));
            }
        }
    }
}
