package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.CommandRun;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two regions with an agent each, of which east is authoritative. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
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

    /** The running agents, and how each was started. */
    private final Map<String, Started> started = new TreeMap<>();

    private record Started(AgentProcess agent, String serverSetting, String block) {}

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
        start("west", AUTHORITY, "");
        send(403, west, "", "GET", "/v1/jobs", ""); // Not even an acl block is needed to keep it closed.
        start("east", AUTHORITY, ACLS);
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
        send(404, west, ROOT, "GET", deleted.path(), "");
        Token own = token(east, ROOT, "/v1/acl/token", "{'Type':'management','Global':true}");
        send(200, west, own.secret(), "DELETE", own.path(), "");
        send(404, east, ROOT, "GET", own.path(), "");

        end("east");
        send(200, west, revoked.secret(), "GET", "/v1/jobs", "");
        assertContains("still valid elsewhere", send(500, west, ROOT, "DELETE", revoked.path(), ""));
        assertContains("your token is local", send(500, west, local.secret(), "DELETE", revokedHere.path(), ""));
        end("west");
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
        awaitWarning("may be valid in region east", west);
        assertContains("MissingRevocations: token/" + revokedHere.accessor(), steppe("east", "acl replication status"));
        send(200, west, ROOT, "DELETE", revokedHere.path(), "");
        Eventually.equal(false, () -> health(west).contains("replication"));

        end("west");
        assertContains("may still be valid in west", send(500, east, ROOT, "DELETE", "/v1/acl/policy/readers", ""));
        assertContains("MissingRevocations: policy/readers", steppe("east", "acl replication status"));
        start("west", AUTHORITY, "");
        awaitStatus(404, west, ROOT, "/v1/acl/policy/readers");
        Eventually.equal(false, () -> steppe("east", "acl replication status").contains("Revocations"));
    }

    @Test
    void aRegionThatCannotBeQueriedConfirmsNoDeletion() throws Exception {
        LocalAgents.ready(
                agents.start("east", firstPort + 2, """
                region = "east"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                  %s
                }
                other_region "west" { members = { "1" = "127.0.0.1:%d" } }
                %s
                """.formatted(firstPort, AUTHORITY, firstPort + 4, ACLS)));
        bootstrap(east);
        String path = token(east, ROOT, "/v1/acl/token", READER).path();
        assertContains("may still be valid in west", send(500, east, ROOT, "DELETE", path, ""));
    }

    @Test
    void copiedTokensHaveTheRightsOfTheAuthoritativeRegionAndOwnTokensKeepTheirs() throws Exception {
        start("west", "", ACLS);
        bootstrap(west);
        for (String name : List.of("developer", "only-in-west", "anonymous")) {
            policy(west, ROOT, name, "write");
        }
        policy(west, ROOT, "viewer", "read");
        role(west, ROOT, "team", "viewer");
        String attached = "{'Name':'task','Rules':'node { policy = \\'%s\\' }','JobACL':{'Namespace':'default'}}";
        send(200, west, ROOT, "PUT", "/v1/acl/policy/task", attached.formatted("write"));
        Map<String, String> levels = new TreeMap<>(Map.of("", "deny"));
        levels.put(client(west, ROOT, "'Policies':['developer']").secret(), "write");
        levels.put(client(west, ROOT, "'Policies':['only-in-west']").secret(), "write");
        levels.put(client(west, ROOT, "'Policies':['viewer']").secret(), "read");
        levels.put(client(west, ROOT, "'Roles':[{'Name':'team'}]").secret(), "read");
        end("west");

        start("east", AUTHORITY, ACLS);
        Token root = token(east, "", "/v1/acl/bootstrap", "{'BootstrapSecret':'" + ROOT + "'}");
        policy(east, ROOT, "developer", "read");
        policy(east, ROOT, "viewer", "write");
        role(east, ROOT, "team", "viewer");
        send(200, east, ROOT, "PUT", "/v1/acl/policy/task", attached.formatted("read"));
        levels.put(client(east, ROOT, "'Global':true,'Policies':['developer']").secret(), "read");
        levels.put(
                client(east, ROOT, "'Global':true,'Policies':['only-in-west']").secret(), "deny");
        levels.put(client(east, ROOT, "'Global':true,'Roles':[{'Name':'team'}]").secret(), "write");
        start("west", AUTHORITY, ACLS);
        Eventually.equal("following", () -> state(west, ROOT));
        assertLevelsInWest(levels);
        assertContains(root.accessor(), send(200, west, ROOT, "GET", "/v1/acl/token/self", ""));
        assertEquals(
                1,
                new ObjectMapper()
                                .readTree(send(200, west, ROOT, "GET", "/v1/acl/policies?prefix=task", ""))
                                .findValuesAsText("Namespace")
                                .stream()
                                .filter("default"::equals)
                                .count());

        restartAll();
        assertLevelsInWest(levels);
        awaitWarning("set aside", west);
        assertContains(
                "policy/developer was in conflict: the region's own is now named developer-local-",
                steppe("east", "acl replication status"));
        steppe("west", "acl replication acknowledge");
        Eventually.equal(false, () -> health(west).contains("replication"));
    }

    private void assertLevelsInWest(Map<String, String> levels) throws Exception {
        for (Map.Entry<String, String> entry : levels.entrySet()) {
            assertEquals(entry.getValue(), level(west, entry.getKey()), levels + " at " + entry.getKey());
        }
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
    @Tag("extended")
    void keepsCopiesWhenTheAuthoritativeRegionIsRestoredOrEmpty() throws Exception {
        start("east", AUTHORITY, ACLS);
        start("west", AUTHORITY, ACLS);
        bootstrap(west);
        Token deleted = token(east, ROOT, "/v1/acl/token", READER);
        Token revoked = token(east, ROOT, "/v1/acl/token", READER);
        policy(east, ROOT, "narrowed", "write");
        policy(east, ROOT, "widened", "read");
        String role = role(east, ROOT, "team", "narrowed");
        Token narrowed = client(east, ROOT, "'Global':true,'Policies':['narrowed']");
        Token widened = client(east, ROOT, "'Global':true,'Policies':['widened']");
        send(200, east, ROOT, "DELETE", "/v1/acl/policy/readers", "");
        Path backup = save("east");
        send(200, east, ROOT, "DELETE", deleted.path(), "");
        policy(east, ROOT, "readers", "read");
        policy(east, ROOT, "repeated", "write");
        Token repeated = client(east, ROOT, "'Global':true,'Policies':['repeated']");
        Token lost = token(east, ROOT, "/v1/acl/token", READER);
        Token later = token(east, ROOT, "/v1/acl/token", READER);
        awaitStatus(200, west, ROOT, later.path());

        end("west"); // It sees the restore and the first change as one.
        assertContains("take only revocations", restore("east", backup));
        String narrower = READERS.replace("readers", "narrowed");
        Eventually.passes(() -> assertContains(
                "may still hold in west", send(500, east, ROOT, "PUT", "/v1/acl/policy/narrowed", narrower)));
        policy(east, ROOT, "widened", "write");
        start("west", AUTHORITY, ACLS);
        Eventually.equal("diverged", () -> state(west, ROOT));
        awaitStatus(404, east, ROOT, deleted.path());
        for (String path : List.of(revoked.path(), role, lost.path())) {
            send(200, east, ROOT, "DELETE", path, "");
            send(404, west, ROOT, "GET", path, "");
        }
        policy(east, ROOT, "repeated", "read");
        assertEquals("read", level(west, repeated.secret()));
        String denial =
                "{'Name':'no','Rules':'namespace \\'*\\' { policy = \\'deny\\' }','JobACL':{'Namespace':'default'}}";
        send(200, east, ROOT, "PUT", "/v1/acl/policy/no", denial);
        send(200, west, ROOT, "GET", "/v1/acl/policy/no", "");
        assertTrue(
                send(200, west, "", "GET", "/v1/metrics?format=prometheus", "").contains("state=\"diverged\"} 1"));

        restartAll();
        assertLevelsInWest(Map.of(narrowed.secret(), "read", widened.secret(), "read", later.secret(), "read"));
        awaitWarning("replication has diverged", west);
        awaitWarning("region west does not follow region east", east);
        send(200, east, ROOT, "DELETE", "/v1/acl/policy/readers", "");
        assertEquals("deny", level(west, later.secret()));
        send(200, west, ROOT, "PUT", "/v1/acl/replication/resume", "");
        send(404, west, ROOT, "GET", later.path(), "");
        send(400, west, ROOT, "PUT", "/v1/acl/replication/resume", "");

        restartAll();
        assertEquals("write", level(west, widened.secret()));
        Path ofWest = save("west");
        send(200, west, ROOT, "DELETE", widened.path(), "");
        restore("west", ofWest);
        awaitStatus(404, west, ROOT, widened.path());
        send(404, west, ROOT, "GET", deleted.path(), "");
        Eventually.equal(false, () -> (health(west) + health(east)).contains("replication"));

        end("east");
        Files.move(directory.resolve("east"), directory.resolve("lost"));
        start("east", AUTHORITY, ACLS);
        Token ofStranger = token(east, "", "/v1/acl/bootstrap", "");
        Eventually.equal("diverged", () -> state(west, ROOT));
        send(404, west, ROOT, "GET", ofStranger.path(), "");
    }

    @Test
    @Tag("extended")
    void anotherRegionSucceedsALostOneWhichFollowsWhenItReturns() throws Exception {
        start("east", AUTHORITY, ACLS);
        start("west", AUTHORITY, ACLS);
        bootstrap(east);
        Token deleted = token(east, ROOT, "/v1/acl/token", READER);
        awaitStatus(200, west, ROOT, deleted.path());
        end("east");
        end("west");

        String successor = AUTHORITY.replace("east", "west");
        start("west", successor, ACLS);
        assertContains("may still be valid in east", send(500, west, ROOT, "DELETE", deleted.path(), ""));
        Token created = token(west, ROOT, "/v1/acl/token", READER);
        start("east", successor, ACLS);
        awaitStatus(404, east, ROOT, deleted.path());
        assertEquals("diverged", state(east, ROOT));
        send(404, east, ROOT, "GET", created.path(), "");
        steppe("west", "acl replication resume --region east");
        send(200, east, ROOT, "GET", created.path(), "");

        restartAll();
        send(200, east, ROOT, "DELETE", created.path(), "");
        send(404, west, ROOT, "GET", created.path(), "");
        assertEquals("following", state(east, ROOT));
    }

    @Test
    @Tag("extended")
    void aResetYieldsAGlobalTokenInTheAuthoritativeRegionAndALocalOneElsewhere() throws Exception {
        start("east", AUTHORITY, ACLS);
        start("west", AUTHORITY, ACLS);
        Token lost = token(east, "", "/v1/acl/bootstrap", "");
        awaitStatus(200, west, lost.secret(), "/v1/jobs");
        end("east");
        Token local = reset(west, "west");
        start("east", AUTHORITY, ACLS);
        Token global = reset(east, "east");
        awaitStatus(200, west, global.secret(), "/v1/jobs");
        send(200, west, global.secret(), "DELETE", lost.path(), "");

        restartAll();
        for (ApiClient api : List.of(east, west)) {
            send(404, api, global.secret(), "GET", lost.path(), "");
            assertContains("already done", send(400, api, "", "PUT", "/v1/acl/bootstrap", ""));
        }
        send(200, west, local.secret(), "GET", "/v1/acl/tokens", "");
        send(404, east, global.secret(), "GET", local.path(), "");
    }

    @Test
    void eachRegionRecordsWhatARolloutChangesAndWhoCausedIt() throws Exception {
        start("east", AUTHORITY, ACLS + "\naudit { enabled = true }");
        start("west", AUTHORITY, ACLS + "\naudit { enabled = true }");
        bootstrap(east);
        String ci = token(east, ROOT, "/v1/acl/token", "{'Name':'ci','Type':'management','Global':true}")
                .secret();
        awaitStatus(200, west, ci, "/v1/jobs");
        String job = JOB.replace(
                "'Namespace': 'shop', 'NodePool': 'gpu'",
                "'Multiregion': {'Regions': [{'Name': 'east'}, {'Name': 'west'}]}");
        Eventually.passes(() -> send(200, east, ci, "PUT", "/v1/jobs", job));
        awaitStatus(200, west, ROOT, "/v1/job/shop");
        send(200, east, ROOT, "PUT", "/v1/rollout/shop/hold", "");
        send(200, east, ROOT, "DELETE", "/v1/job/shop?global=true&purge=true", "");

        Eventually.equal(
                List.of(
                        "rollout stage by ci, request",
                        "rollout run by ci, rollout",
                        "rollout hold by Bootstrap Token, request",
                        "rollout purge by Bootstrap Token, request"),
                () -> changesOfRegions("west").stream()
                        .map(line -> "%s by %s, %s"
                                .formatted(
                                        line.path("route").asText(),
                                        line.at("/token/name").asText(),
                                        line.path("cause").asText()))
                        .toList());
        Eventually.equal(
                List.of("PUT /v1/jobs", "PUT /v1/rollout/{job}/hold", "DELETE /v1/job/{job}"),
                () -> changesOfRegions("east").stream()
                        .filter(line -> !line.has("from"))
                        .map(line -> line.path("route").asText())
                        .toList());
    }

    /** The accepted changes in the audit log of {@code region} that name both regions. */
    private List<JsonNode> changesOfRegions(String region) throws IOException {
        List<JsonNode> changes = new ArrayList<>();
        for (String text : Files.readAllLines(directory.resolve(region + "/audit/audit.log"))) {
            JsonNode line = new ObjectMapper().readTree(text);
            if (line.path("outcome").asText().equals("accepted")
                    && line.path("regions").toString().equals("[\"east\",\"west\"]")) {
                changes.add(line);
            }
        }
        return changes;
    }

    private Token reset(ApiClient api, String region) throws Exception {
        String refusal = send(400, api, "", "PUT", "/v1/acl/bootstrap", "");
        Files.writeString(directory.resolve(region + "/server/acl-bootstrap-reset"), refusal.replaceAll("[^0-9]", ""));
        return token(api, "", "/v1/acl/bootstrap", "");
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
        started.put(region, new Started(agent, serverSetting, block));
        return agent;
    }

    private void end(String region) {
        agents.end(started.remove(region).agent());
    }

    private void restartAll() throws Exception {
        Map<String, Started> before = new TreeMap<>(started);
        before.keySet().forEach(this::end);
        for (Map.Entry<String, Started> entry : before.entrySet()) {
            start(
                    entry.getKey(),
                    entry.getValue().serverSetting(),
                    entry.getValue().block());
        }
    }

    private Path save(String region) throws Exception {
        Path backup = directory.resolve(region + ".snap");
        try (InputStream snapshot = operator(region).open("/v1/operator/snapshot")) {
            Files.copy(snapshot, backup);
        }
        return backup;
    }

    /** Returns the warning. */
    private String restore(String region, Path backup) throws Exception {
        return operator(region)
                .upload("/v1/operator/snapshot", backup)
                .firstValue("X-Nomad-Warnings")
                .orElse("");
    }

    private AgentClient operator(String region) throws OperatingFault {
        return AgentClient.of(started.get(region).agent().address(), "", "").withToken(ROOT);
    }

    private String steppe(String region, String words) {
        String line = words + " --token " + ROOT + " --address "
                + started.get(region).agent().address();
        return CommandRun.merged(List.of(line.split(" ", -1))).endedWith(0).out();
    }

    private static void policy(ApiClient api, String secret, String name, String level) throws Exception {
        String rules = "'Rules':'namespace \\'*\\' { policy = \\'" + level + "\\' }'";
        send(200, api, secret, "PUT", "/v1/acl/policy/" + name, "{'Name':'" + name + "'," + rules + "}");
    }

    /** Returns its path. */
    private static String role(ApiClient api, String secret, String name, String policy) throws Exception {
        String body = "{'Name':'" + name + "','Policies':[{'Name':'" + policy + "'}]}";
        return "/v1/acl/role/"
                + new ObjectMapper()
                        .readTree(send(200, api, secret, "PUT", "/v1/acl/role", body))
                        .path("ID")
                        .asText();
    }

    private static Token client(ApiClient api, String secret, String fields) throws Exception {
        return token(api, secret, "/v1/acl/token", "{'Type':'client'," + fields + "}");
    }

    /** What the secret may do with jobs: {@code write}, {@code read} or {@code deny}. */
    private static String level(ApiClient api, String secret) throws Exception {
        if (api.send("DELETE", "/v1/job/absent", "", "X-Nomad-Token", secret).status() != 403) {
            return "write";
        }
        return api.send("GET", "/v1/job/absent", "", "X-Nomad-Token", secret).status() == 403 ? "deny" : "read";
    }

    private static String health(ApiClient api) throws Exception {
        return send(200, api, "", "GET", "/v1/agent/health", "");
    }

    private static void awaitWarning(String part, ApiClient api) {
        Eventually.passes(() -> assertContains(part, health(api)));
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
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
