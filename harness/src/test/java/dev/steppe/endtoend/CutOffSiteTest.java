package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A site behind a proxy can be watched with the proxy's tokens. */
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CutOffSiteTest {
    private static final String ROOT = AclRegion.ROOT;
    private static final String ACL = "acl { enabled = true }\n";

    @TempDir
    private Path directory;

    @AfterEach
    void endTasks() {
        TaskProcesses.kill(directory);
    }

    private static Reply send(ApiClient agent, String secret, String method, String path, String body)
            throws Exception {
        return agent.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
    }

    private static int status(ApiClient agent, String secret, String path) throws Exception {
        return send(agent, secret, "GET", path, "").status();
    }

    private static JsonNode token(ApiClient centre) throws Exception {
        return send(centre, ROOT, "PUT", "/v1/acl/token", "{'Type': 'management'}")
                .json();
    }

    private static void delete(ApiClient centre, JsonNode token) throws Exception {
        assertEquals(
                200,
                send(
                                centre,
                                ROOT,
                                "DELETE",
                                "/v1/acl/token/" + token.path("AccessorID").asText(),
                                "")
                        .status());
    }

    private static String secret(JsonNode token) {
        return token.path("SecretID").asText();
    }

    @Test
    void showsLogsFilesStatsAndMetricsToTokensThatTheClientHasNeverSeen() throws Exception {
        try (WideArea network = new WideArea(Duration.ofMillis(2));
                LocalAgents agents = new LocalAgents(directory)) {
            int proxyPort = LocalAgents.firstOf(2);
            String ofCentre =
                    network.publish("127.0.0.1", LocalAgents.firstOf(2)).address();
            String ofProxy = network.publish("127.0.0.1", proxyPort).address();
            ApiClient centre = LocalAgents.ready(agents.start("centre", ACL + """
                    server {
                      enabled = true
                      members = { "1" = "%s" }
                    }
                    """.formatted(ofCentre)));
            Eventually.equal(
                    200,
                    () -> send(centre, "", "PUT", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}")
                            .status());
            AgentProcess proxyAgent = agents.start("proxy", ACL + """
                    server {
                      enabled           = true
                      id                = 2
                      non_voting_server = true
                      members           = { "1" = "%s", "2" = "%s" }
                    }
                    """.formatted(ofCentre, ofProxy));
            ApiClient proxy = LocalAgents.ready(proxyAgent);
            String client = ACL + """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(proxyPort);
            int farmPort = LocalAgents.firstOf(2);
            AgentProcess farmAgent = agents.start("farm", farmPort, client);
            ApiClient farm = LocalAgents.ready(farmAgent);
            send(centre, ROOT, "PUT", "/v1/jobs", AclRegion.job("default", "pump"));
            String id = Eventually.value(
                            () -> send(proxy, ROOT, "GET", "/v1/job/pump/allocations", "")
                                    .json()
                                    .path(0),
                            row -> row.path("ClientStatus").asText().equals("running"))
                    .path("ID")
                    .asText();

            JsonNode deleted = token(centre);
            assertEquals(200, status(farm, secret(deleted), "/v1/client/stats"));
            delete(centre, deleted);
            assertEquals(403, status(farm, secret(deleted), "/v1/client/stats"));
            JsonNode unused = token(centre);
            assertEquals(200, status(proxy, secret(unused), "/v1/jobs"));

            network.cut();
            assertIsWatched(List.of(farm, proxy), secret(unused), id);
            agents.end(farmAgent);
            agents.start("farm", farmPort, client);
            Eventually.equal(200, () -> status(farm, ROOT, "/v1/client/fs/ls/" + id));
            assertIsWatched(List.of(farm), secret(unused), id);
            assertEquals(403, status(farm, secret(deleted), "/v1/client/stats"));
            List<String> logs = List.of(
                    "alloc",
                    "logs",
                    "--stale",
                    "--address=" + proxyAgent.address(),
                    "--token=" + ROOT,
                    id.substring(0, 8));
            assertEquals("started\n", CommandRun.of(logs).endedWith(0).out());

            delete(centre, unused);
            network.restore();
            Eventually.equal(403, () -> status(farm, secret(unused), "/v1/client/stats"));
        }
    }

    private static void assertIsWatched(List<ApiClient> agents, String secret, String id) throws Exception {
        for (ApiClient agent : agents) {
            for (String path : List.of(
                    "/v1/client/fs/logs/" + id + "?task=t&type=stdout&plain=true",
                    "/v1/client/fs/ls/" + id,
                    "/v1/client/allocation/" + id + "/stats",
                    "/v1/metrics")) {
                assertEquals(200, status(agent, secret, path), path);
            }
        }
    }
}
