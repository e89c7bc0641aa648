package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator goes on without west, whose agent has ended. */
@Tag("system")
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DeferredRegionTest {
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String JOB = """
            {'DeferredRegions': [%s], 'Job': {'ID': '%s', 'Meta': {'release': '%s'},
              'Multiregion': {'Strategy': {'MaxParallel': 1}, 'Regions': [{'Name': 'east'}, {'Name': 'west'}]},
              'TaskGroups': [{'Name': 'app', 'Update': {'MinHealthyTime': '100ms'},
                'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 16},
                  'Config': {'command': 'sleep', 'args': ['600']}}]}]}}
            """;
    private static final String DEPLOYERS =
            "{'Name': 'deployers', 'Rules': 'namespace \\'default\\' { policy = \\'write\\' }'}";

    @TempDir
    private Path directory;

    private LocalAgents agents;
    private FederationFixture federation;
    private ApiClient east;
    private ApiClient west;

    @BeforeEach
    void reservePorts() throws Exception {
        agents = new LocalAgents(directory);
        federation = new FederationFixture("east", "west");
        east = federation.api("east");
        west = federation.api("west");
    }

    @AfterEach
    void stopAgents() {
        agents.close();
        TaskProcesses.kill(directory);
        assertEquals(List.of(), agents.halts());
    }

    @Test
    void aRetryThatDefersTheLostRegionEndsWithSuccess() throws Exception {
        // West has no node at first, so the rollout waits there.
        federation.start(agents, "east", FederationFixture.CLIENT);
        AgentProcess lost = federation.start(agents, "west", "");
        federation.awaitLinks();
        send(east, "", "PUT", "/v1/jobs", JOB.formatted("", "shop", "1"));
        federation.awaitRows("east", "shop", "east blocked v0 1/1", "west running nothing 0/1");
        assertEquals(
                0, send(east, "", "GET", "/v1/jobs/attention", "").path("Jobs").size());
        agents.end(lost);
        awaitAttention(
                "",
                "Version 0 waits for west, which cannot be reached: restore the connection, retry with --defer west, or abort.");

        String printed = federation
                .steppe("east", "rollout retry --defer west shop")
                .endedWith(0)
                .out();
        assertTrue(printed.contains("region west is deferred"), printed);
        assertTrue(printed.contains("job shop, version 1: successful"), printed);

        federation.start(agents, "west", FederationFixture.CLIENT);
        federation.awaitRows("west", "shop", "east successful v1 1/1", "west successful v1 1/1");
    }

    @Test
    void aRetryInARegionThatNeverStartedTheVersionGoesToTheFirstRegion() throws Exception {
        // East has no node, so the rollout stays there.
        federation.start(agents, "east", "");
        federation.start(agents, "west", "");
        federation.awaitLinks();
        send(east, "", "PUT", "/v1/jobs", JOB.formatted("", "shop", "1"));
        federation.awaitRows("west", "shop", "east running nothing 0/1", "west pending nothing 0/0");
        federation.steppe("west", "rollout abort shop").endedWith(0);

        ApiClient.Reply lacking = west.send("PUT", "/v1/rollout/shop/retry", "{\"DeferredRegions\": [\"east\"]}");
        assertTrue(lacking.text().contains("is not kept in region west"), lacking.text());
        send(west, "", "PUT", "/v1/rollout/shop/retry", "{}");

        Eventually.equal(List.of("running", "pending"), () -> statuses("shop"));
    }

    @Test
    void aRegionWithAclsCatchesUpOnlyWhileTheTokenOfTheSubmissionIsValid() throws Exception {
        startWithAcls("east");
        AgentProcess lost = startWithAcls("west");
        send(east, "", "PUT", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}");
        send(east, ROOT, "PUT", "/v1/acl/policy/deployers", DEPLOYERS);
        JsonNode revoked = newToken();
        Eventually.passes(() -> submit(revoked, "", "revoked", "1"));
        submit(revoked, "", "valid", "1");
        awaitRelease("revoked", "1");
        awaitRelease("valid", "1");

        agents.end(lost);
        submit(revoked, "'west'", "revoked", "2");
        submit(newToken(), "'west'", "valid", "2"); // West has yet to learn of this token.
        for (String job : List.of("revoked", "valid")) {
            Eventually.equal(List.of("successful", "deferred"), () -> statuses(job));
        }
        String path = "/v1/acl/token/" + revoked.path("AccessorID").asText();
        assertEquals(500, east.send("DELETE", path, "", "X-Nomad-Token", ROOT).status(), "west does not confirm it");

        startWithAcls("west");
        awaitRelease("valid", "2");
        assertEquals(List.of("successful", "deferred"), statuses("revoked"));
        awaitRelease("revoked", "1");
        awaitAttention(
                ROOT,
                "Version 1 waits for an operator, as another version serves in west: submit the version that all regions are to run.");

        ApiClient.Reply stale = west.send("PUT", "/v1/rollout/revoked/retry", "{}", "X-Nomad-Token", ROOT);
        assertTrue(stale.text().contains("nothing was changed: retry in region east"), stale.text());

        send(east, ROOT, "PUT", "/v1/rollout/revoked/retry", "{}");
        awaitRelease("revoked", "2");
    }

    private AgentProcess startWithAcls(String region) throws Exception {
        String server = federation.server(region, "authoritative_region = \"east\"");
        AgentProcess agent = agents.start(
                region, federation.httpPort(region), server + FederationFixture.CLIENT + "acl { enabled = true }");
        LocalAgents.ready(agent);
        return agent;
    }

    private JsonNode newToken() throws Exception {
        return send(
                east, ROOT, "PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['deployers'], 'Global': true}");
    }

    private void submit(JsonNode token, String deferred, String job, String release) throws Exception {
        send(east, token.path("SecretID").asText(), "PUT", "/v1/jobs", JOB.formatted(deferred, job, release));
    }

    private List<String> statuses(String job) throws Exception {
        return send(east, ROOT, "GET", "/v1/rollout/" + job, "")
                .path("Regions")
                .valueStream()
                .map(part -> part.path("Status").asText())
                .toList();
    }

    private void awaitAttention(String secret, String reason) {
        Eventually.equal(
                reason,
                () -> send(east, secret, "GET", "/v1/jobs/attention", "")
                        .at("/Jobs/0/Reason")
                        .asText());
    }

    /** Waits until the rollout has succeeded in west with this release. */
    private void awaitRelease(String job, String release) {
        Eventually.passes(() -> {
            JsonNode stored = send(west, ROOT, "GET", "/v1/job/" + job, "");
            assertEquals(release + " true", stored.at("/Meta/release").asText() + " " + stored.path("Stable"));
        });
    }

    private static JsonNode send(ApiClient api, String secret, String method, String path, String body)
            throws Exception {
        ApiClient.Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(200, reply.status(), method + " " + path + ": " + reply.text());
        return reply.json();
    }
}
