package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job of two regions with ACLs, each with an agent of its own. Both are bootstrapped with the same secret. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class FederatedJobTest {
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String JOB = """
            {'Job': {'ID': 'shop', 'Type': 'service', 'Meta': {'steppe_strategy_bake': '1m'},
              'Multiregion': {'Regions': [{'Name': 'east'}, {'Name': 'west'}]},
              'TaskGroups': [{'Name': 'app', 'Count': 1,
                'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Config': {'command': 'true'}}]}]}}
            """;

    @TempDir
    private Path directory;

    private int firstPort;

    private AgentProcess start(LocalAgents agents, String region, String settings) throws Exception {
        boolean isEast = region.equals("east");
        int port = firstPort + (isEast ? 0 : 4);
        int otherPort = firstPort + (isEast ? 4 : 0);
        return agents.start(region, port + 2, """
                region = "%s"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                  rollout_watcher_config { %s }
                }
                other_region "%s" {
                  members = { "1" = "127.0.0.1:%d" }
                  http = "127.0.0.1:%d"
                }
                acl { enabled = true }
                """.formatted(
                        region, port, settings, isEast ? "west" : "east", otherPort, otherPort + 2));
    }

    private static ApiClient.Reply send(ApiClient api, String secret, String method, String path, String body)
            throws Exception {
        return api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
    }

    private static JsonNode done(ApiClient api, String method, String path, String body) throws Exception {
        ApiClient.Reply reply = send(api, ROOT, method, path, body);
        assertEquals(200, reply.status(), path + ": " + reply.text());
        return new ObjectMapper().readTree(reply.text());
    }

    private static String token(ApiClient api, boolean isGlobal) throws Exception {
        return done(api, "PUT", "/v1/acl/token", "{'Type':'management','Global':" + isGlobal + "}")
                .path("SecretID")
                .asText();
    }

    private static String outcome(ApiClient.Reply reply) {
        return reply.status() + " " + reply.text().strip();
    }

    /**
     * A multi-region job needs a global token that each of its regions accepts. A local token is refused by the region
     * that receives the job, even while the other region is not there to be asked.
     */
    @Test
    void needsAGlobalTokenHasOneStrategyAndIsStoppedInARegionThatReturns() throws Exception {
        firstPort = LocalAgents.firstOf(8);
        String bootstrap = "{'BootstrapSecret':'" + ROOT + "'}";
        String needsGlobal = "403 Permission denied: a job of several regions needs a global token";
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess first = start(agents, "east", "strategy_on_stall = \"fail\"");
            ApiClient east = LocalAgents.ready(first);
            done(east, "PUT", "/v1/acl/bootstrap", bootstrap);
            String local = token(east, false);
            assertEquals(needsGlobal, outcome(send(east, local, "PUT", "/v1/jobs", JOB)));

            AgentProcess second = start(agents, "west", "strategy_on_stall = \"hold\"");
            ApiClient west = LocalAgents.ready(second);
            String ofEast = token(east, true);
            Eventually.equal(
                    "403 Permission denied in region west: the region awaits its first copy of the authoritative"
                            + " region, or the bootstrap of its ACLs",
                    () -> outcome(send(east, ofEast, "PUT", "/v1/jobs", JOB)));

            done(west, "PUT", "/v1/acl/bootstrap", bootstrap);
            done(east, "PUT", "/v1/jobs", JOB);
            JsonNode strategy = done(west, "GET", "/v1/job/shop", "").at("/Multiregion/Strategy");
            assertEquals("fail", strategy.path("OnStall").asText());
            assertEquals(60_000_000_000L, strategy.path("Bake").asLong());
            assertEquals(
                    "None",
                    done(east, "PUT", "/v1/job/shop/plan", JOB).at("/Diff/Type").asText());
            for (String path : List.of("/v1/validate/job", "/v1/job/shop/plan", "/v1/jobs")) {
                String text = send(east, ROOT, "PUT", path, JOB.replace("'1m'", "'long'"))
                        .text();
                assertTrue(text.contains("Meta sets an invalid strategy: steppe_strategy_bake is"), path + ": " + text);
            }
            String deployment =
                    done(east, "GET", "/v1/job/shop/deployment", "").path("ID").asText();
            for (String path : List.of("/v1/deployment/fail/" + deployment, "/v1/rollout/shop/abort")) {
                assertEquals(needsGlobal, outcome(send(east, local, "PUT", path, "{}")));
            }
            assertEquals(needsGlobal, outcome(send(east, local, "DELETE", "/v1/job/shop?global=true", "")));
            assertEquals(
                    "",
                    done(east, "PUT", "/v1/rollout/shop/hold", "{}")
                            .path("Problem")
                            .asText());

            agents.end(second);
            JsonNode stop = done(east, "DELETE", "/v1/job/shop?global=true&purge=true", "");
            assertTrue(stop.path("Warnings").asText().startsWith("region west has not confirmed"), stop.toString());
            assertEquals(
                    "west", done(east, "GET", "/v1/stops", "").at("/0/Region").asText());
            done(east, "DELETE", "/v1/job/shop?global=true", ""); // The purge stays pending.
            agents.end(first);
            LocalAgents.ready(start(agents, "west", ""));
            LocalAgents.ready(start(agents, "east", ""));
            Eventually.equal(
                    404, () -> send(west, ROOT, "GET", "/v1/job/shop", "").status());
            Eventually.equal("200 []", () -> outcome(send(east, ROOT, "GET", "/v1/stops", "")));
            assertEquals(List.of(), agents.halts());
        }
    }
}
