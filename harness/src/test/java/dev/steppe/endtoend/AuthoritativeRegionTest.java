package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two regions with an agent each, of which east is authoritative. */
@Tag("campaign")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AuthoritativeRegionTest {
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String AUTHORITY = "authoritative_region = \"east\"";
    private static final String ACLS = "acl { enabled = true }";
    private static final String READER = "{'Type':'client','Policies':['readers'],'Global':true}";
    private static final String READERS = "{'Name':'readers','Rules':'namespace \\'*\\' { policy = \\'read\\' }'}";
    private static final String JOB = """
            {'Job': {'ID': 'shop', 'Namespace': 'shop', 'NodePool': 'gpu', 'Type': 'service',
              'TaskGroups': [{'Name': 'app', 'Tasks': [{'Name': 'main', 'Driver': 'raw_exec',
                'Config': {'command': 'true'}}]}]}}
            """;

    @TempDir
    private Path directory;

    private LocalAgents agents;
    private int firstPort;
    private ApiClient east;
    private ApiClient west;

    private record Token(String accessor, String secret) {
        String path() {
            return "/v1/acl/token/" + accessor;
        }
    }

    @BeforeEach
    void reservePorts() throws Exception {
        agents = new LocalAgents(directory);
        firstPort = LocalAgents.firstOf(8);
        east = new ApiClient("http://127.0.0.1:" + (firstPort + 2));
        west = new ApiClient("http://127.0.0.1:" + (firstPort + 6));
    }

    @AfterEach
    void stopAgents() {
        agents.close();
        assertEquals(List.of(), agents.halts());
    }

    /** Isolated regions have separate policies and tokens: neither accepts a token of the other, even a global one. */
    @Test
    void keepsTokensApartWithoutAnAuthoritativeRegion() throws Exception {
        start("east", "", ACLS);
        start("west", "", ACLS);
        String ofEast = token(east, "", "/v1/acl/bootstrap", "").secret();
        String ofWest = token(west, "", "/v1/acl/bootstrap", "").secret();
        send(200, east, ofEast, "PUT", "/v1/acl/policy/readers", READERS);

        send(200, east, ofEast, "GET", "/v1/jobs", "");
        send(403, west, ofEast, "GET", "/v1/jobs", "");
        send(403, east, ofWest, "GET", "/v1/jobs", "");
        send(404, west, ofWest, "GET", "/v1/acl/policy/readers", "");
        assertEquals("disabled", state(west, ofWest));

        // Neither may a local token change the federation.
        String local =
                token(east, ofEast, "/v1/acl/token", "{'Type':'management'}").secret();
        for (String change : List.of("force-leave?node=west", "join?address=127.0.0.1:" + (firstPort + 5))) {
            assertTrue(send(403, east, local, "PUT", "/v1/agent/" + change, "").contains("needs a global token"));
        }
    }

    /**
     * Writes sent to any region are made in the authoritative one and replicate to the others. While it is away, the
     * copies work on, and a global token can be revoked.
     */
    @Test
    void replicatesWritesAndRevokesWithoutTheAuthoritativeRegion() throws Exception {
        AgentProcess follower = start("west", AUTHORITY, "");
        send(403, west, "", "GET", "/v1/jobs", ""); // Not even an acl block is needed to keep it closed.
        AgentProcess source = start("east", AUTHORITY, ACLS);
        bootstrap(east);
        awaitStatus(200, west, ROOT, "/v1/jobs");
        send(400, west, "", "PUT", "/v1/acl/bootstrap", "");

        send(200, west, ROOT, "PUT", "/v1/acl/policy/readers", READERS);
        send(200, east, ROOT, "GET", "/v1/acl/policy/readers", "");
        Token deleted = token(west, ROOT, "/v1/acl/token", READER);
        Token revoked = token(west, ROOT, "/v1/acl/token", READER);
        Token revokedHere = token(east, ROOT, "/v1/acl/token", READER);
        Token local = token(west, ROOT, "/v1/acl/token", "{'Type':'management'}");
        awaitStatus(200, west, revokedHere.secret(), "/v1/jobs");
        send(404, east, ROOT, "GET", local.path(), "");
        send(403, west, local.secret(), "PUT", "/v1/acl/policy/readers", READERS);
        send(200, east, ROOT, "DELETE", deleted.path(), "");
        awaitStatus(404, west, ROOT, deleted.path());

        agents.end(source);
        send(200, west, revoked.secret(), "GET", "/v1/jobs", "");
        assertTrue(send(200, west, ROOT, "DELETE", revoked.path(), "").contains("still valid elsewhere"));
        send(200, west, local.secret(), "DELETE", revokedHere.path(), "");
        agents.end(follower);
        start("west", AUTHORITY, "");
        send(403, west, revoked.secret(), "GET", "/v1/jobs", "");

        start("east", AUTHORITY, ACLS);
        awaitStatus(404, east, ROOT, revoked.path());
        Eventually.equal(
                "[\"" + revokedHere.accessor() + "\"]",
                () -> replication(west, ROOT).path("PendingRevocations").toString());
        send(200, east, revokedHere.secret(), "GET", "/v1/jobs", "");
        send(404, west, ROOT, "GET", revokedHere.path(), "");
        send(404, west, ROOT, "GET", revoked.path(), "");
    }

    /** A region that federates keeps what it has, and a deletion elsewhere takes nothing from under a job. */
    @Test
    void keepsOwnNamespacesAndThoseInUse() throws Exception {
        AgentProcess alone = start("west", "", "");
        send(200, west, "", "PUT", "/v1/namespace/team", "{'Description':'of west'}");
        agents.end(alone);
        start("east", AUTHORITY, "");
        start("west", AUTHORITY, "");
        send(200, east, "", "PUT", "/v1/namespace/team", "{'Description':'of east'}");
        awaitStatus(200, west, "", "/v1/jobs");
        send(200, west, "", "PUT", "/v1/quota/small", """
                {'Limits':[{'Region':'east','RegionLimit':{'CPU':100}},{'Region':'west','RegionLimit':{'CPU':200}}]}""");
        send(200, west, "", "PUT", "/v1/namespace/shop", "{'Quota':'small'}");
        send(200, west, "", "PUT", "/v1/node/pool/gpu", "{'Meta':{'vendor':'any'}}");
        west.await("/v1/node/pool/gpu", pool -> pool.at("/Meta/vendor").asText().equals("any"));
        assertEquals("small", west.read("/v1/namespace/shop").path("Quota").asText());
        send(200, west, "", "PUT", "/v1/namespace/team", "{'Description':'still of west'}");
        assertEquals(
                "of east", east.read("/v1/namespace/team").path("Description").asText());

        send(200, west, "", "PUT", "/v1/jobs", JOB);
        for (String path : List.of("/v1/namespace/team", "/v1/namespace/shop", "/v1/node/pool/gpu")) {
            send(200, east, "", "DELETE", path, "");
        }
        west.await(
                "/v1/acl/replication",
                status -> status.path("Differences").has("namespace/shop")
                        && status.path("Differences").has("node-pool/gpu"));
        assertFalse(west.read("/v1/job/shop?namespace=shop").path("Stop").asBoolean());
        send(200, west, "", "DELETE", "/v1/job/shop?namespace=shop&purge=true", "");
        awaitStatus(404, west, "", "/v1/namespace/shop");
        awaitStatus(404, west, "", "/v1/node/pool/gpu");
        assertEquals(
                "still of west",
                west.read("/v1/namespace/team").path("Description").asText());
    }

    @Test
    void keepsCopiesWhenTheAuthoritativeRegionIsRestoredOrEmpty() throws Exception {
        AgentProcess source = start("east", AUTHORITY, ACLS);
        start("west", AUTHORITY, ACLS);
        bootstrap(west);
        Token deleted = token(east, ROOT, "/v1/acl/token", READER);
        awaitStatus(200, west, ROOT, deleted.path());
        AgentClient operator = AgentClient.of(source.address(), "", "").withToken(ROOT);
        Path backup = directory.resolve("east.snap");
        try (InputStream snapshot = operator.open("/v1/operator/snapshot")) {
            Files.copy(snapshot, backup);
        }
        send(200, east, ROOT, "DELETE", deleted.path(), "");
        Token later = token(east, ROOT, "/v1/acl/token", READER);
        awaitStatus(200, west, ROOT, later.path());

        operator.upload("/v1/operator/snapshot", backup);
        Eventually.equal("diverged", () -> state(west, ROOT));
        send(200, west, ROOT, "GET", later.path(), "");
        awaitStatus(404, east, ROOT, deleted.path());
        assertTrue(
                send(200, west, "", "GET", "/v1/metrics?format=prometheus", "").contains("state=\"diverged\"} 1"));
        send(200, west, ROOT, "PUT", "/v1/acl/replication/resume", "");
        awaitStatus(404, west, ROOT, later.path());
        send(404, west, ROOT, "GET", deleted.path(), "");
        send(400, west, ROOT, "PUT", "/v1/acl/replication/resume", "");

        agents.end(source);
        Files.move(directory.resolve("east"), directory.resolve("lost"));
        start("east", AUTHORITY, ACLS);
        Token ofStranger = token(east, "", "/v1/acl/bootstrap", "");
        Eventually.equal("diverged", () -> state(west, ROOT));
        send(404, west, ROOT, "GET", ofStranger.path(), "");
    }

    private AgentProcess start(String region, String serverSetting, String block) throws Exception {
        boolean isEast = region.equals("east");
        int port = firstPort + (isEast ? 0 : 4);
        int otherPort = firstPort + (isEast ? 4 : 0);
        AgentProcess agent = agents.start(region, port + 2, """
                region = "%s"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                  %s
                }
                other_region "%s" {
                  members = { "1" = "127.0.0.1:%d" }
                  http = "127.0.0.1:%d"
                }
                %s
                """.formatted(
                        region, port, serverSetting, isEast ? "west" : "east", otherPort, otherPort + 2, block));
        LocalAgents.ready(agent);
        return agent;
    }

    private static void bootstrap(ApiClient api) throws Exception {
        token(api, "", "/v1/acl/bootstrap", "{'BootstrapSecret':'" + ROOT + "'}");
    }

    private static Token token(ApiClient api, String secret, String path, String body) throws Exception {
        JsonNode token = new ObjectMapper().readTree(send(200, api, secret, "PUT", path, body));
        return new Token(
                token.path("AccessorID").asText(), token.path("SecretID").asText());
    }

    private static JsonNode replication(ApiClient api, String secret) throws Exception {
        return new ObjectMapper().readTree(send(200, api, secret, "GET", "/v1/acl/replication", ""));
    }

    private static String state(ApiClient api, String secret) throws Exception {
        return replication(api, secret).path("State").asText();
    }

    private static void awaitStatus(int status, ApiClient api, String secret, String path) {
        Eventually.equal(
                status, () -> api.send("GET", path, "", "X-Nomad-Token", secret).status());
    }

    private static String send(int status, ApiClient api, String secret, String method, String path, String body)
            throws IOException, InterruptedException {
        ApiClient.Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(status, reply.status(), method + " " + path + ": " + reply.text());
        return reply.text();
    }
}
