package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a token for one namespace sees and does, beside another namespace, and what ends with its rights. */
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AclVisibilityTest {
    private static final String SHOP = """
        namespace 'shop' {
          policy       = 'write'
          capabilities = ['alloc-node-exec', 'host-volume-delete']
          variables {
            path 'open/*' { capabilities = ['read'] }
            path 'drop/*' { capabilities = ['write'] }
          }
        }
        node { policy = 'read' }
        agent { policy = 'read' }
        node_pool 'default' { policy = 'read' }
        """;

    @TempDir
    private static Path directory;

    private static AclRegion region;
    private static JsonNode own;
    private static JsonNode hidden;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeAll
    static void start() throws Exception {
        region = new AclRegion(directory);
        for (String namespace : List.of("shop", "hidden")) {
            region.manage("PUT", "/v1/namespace", "{'Name': '" + namespace + "'}");
            region.manage("PUT", "/v1/var/open/" + namespace + "?namespace=" + namespace, "{'Items': {'a': 'b'}}");
        }
        region.manage("PUT", "/v1/var/drop/hidden?namespace=shop", "{'Items': {'a': 'hidden-item'}}");
        region.manage("PUT", "/v1/node/pools", "{'Name': 'hidden'}");
        own = region.run("shop", "job-shop");
        hidden = region.run("hidden", "job-hidden");
    }

    @AfterAll
    static void stop() {
        region.close();
    }

    private static String id(JsonNode allocation) {
        return allocation.path("ID").asText();
    }

    /** The management token goes first and last, so that each request could get the shared response to the other. */
    @Test
    void listsOnlyWhatTheTokenMaySee() throws Exception {
        String secret = region.token("lists", SHOP);
        String node = own.path("NodeID").asText();
        for (String list : List.of(
                "jobs",
                "allocations",
                "evaluations",
                "deployments",
                "scaling/policies",
                "vars",
                "namespaces",
                "node/pools",
                "node/pool/default/jobs",
                "node/" + node + "/allocations")) {
            String path = "/v1/" + list + "?namespace=*";
            assertTrue(region.manage("GET", path, "").toString().contains("hidden"), path);
            for (int repetition = 0; repetition < 2; repetition++) {
                Reply reply = region.send(200, secret, "GET", path, "");
                assertFalse(reply.json().isEmpty() || reply.text().contains("hidden"), path + ": " + reply.text());
            }
            assertTrue(region.manage("GET", path, "").toString().contains("hidden"), path);
            region.send(403, "unknown", "GET", path, "");
        }
        String policy = region.manage("GET", "/v1/scaling/policies?namespace=hidden", "")
                .at("/0/ID")
                .asText();
        region.send(403, secret, "GET", "/v1/scaling/policy/" + policy + "?namespace=shop", "");
        region.policy("lists", "namespace 'hidden' { policy = 'read' }");
        assertFalse(region.send(200, secret, "GET", "/v1/jobs?namespace=*", "")
                .text()
                .contains("shop"));
    }

    @Test
    void findsOnlyWhatTheTokenMaySee() throws Exception {
        String secret = region.token("search", SHOP);
        Map<String, String> prefixes = Map.of(
                "jobs",
                "job-h",
                "allocs",
                id(hidden),
                "evals",
                hidden.path("EvalID").asText(),
                "deployment",
                hidden.path("DeploymentID").asText(),
                "namespaces",
                "hid",
                "node_pools",
                "hid",
                "vars",
                "open/hid");
        for (Map.Entry<String, String> prefix : prefixes.entrySet()) {
            String body = "{'Context': '" + prefix.getKey() + "', 'Prefix': '" + prefix.getValue() + "'}";
            String matches = "/Matches/" + prefix.getKey();
            assertEquals(
                    1,
                    region.manage("PUT", "/v1/search?namespace=*", body)
                            .at(matches)
                            .size(),
                    body);
            assertEquals(
                    0,
                    region.send(200, secret, "PUT", "/v1/search?namespace=*", body)
                            .json()
                            .at(matches)
                            .size(),
                    body);
        }
        String found = region.send(200, secret, "PUT", "/v1/search/fuzzy?namespace=*", "{'Text': 'job-'}")
                .text();
        assertTrue(found.contains("job-shop") && !found.contains("hidden"), found);
    }

    @Test
    void checksTheNamespaceOfTheObjectAndNotThatOfTheQuery() throws Exception {
        String secret = region.token("objects", SHOP);
        for (String path : List.of("jobs", "job/job-hidden/plan", "validate/job")) {
            region.send(403, secret, "PUT", "/v1/" + path, AclRegion.job("hidden", "job-hidden"));
        }
        region.send(200, secret, "PUT", "/v1/jobs", AclRegion.job("shop", "job-shop"));
        region.send(200, secret, "GET", "/v1/allocation/" + id(own) + "?namespace=hidden", "");
        region.send(403, secret, "GET", "/v1/allocation/" + id(hidden) + "?namespace=shop", "");
        region.send(403, secret, "PUT", "/v1/job/job-hidden/evaluate", "{'Namespace': 'hidden'}");
        Reply conflict =
                region.send(409, secret, "PUT", "/v1/var/drop/hidden?namespace=shop&cas=1", "{'Items': {'a': 'b'}}");
        assertFalse(conflict.text().contains("hidden-item"), conflict.text());
    }

    @Test
    void guardsHostVolumesAndTheirMounts() throws Exception {
        String secret = region.token("volumes", SHOP + "host_volume 'data' { policy = 'read' }");
        String volume = "{'Volume': {'Name': '%s', 'Namespace': '%s', 'ID': '%s', 'NodeID': '"
                + own.path("NodeID").asText() + "'}}";
        region.manage("PUT", "/v1/volume/host/create", volume.formatted("hidden", "hidden", "first"));
        region.send(403, secret, "PUT", "/v1/volume/host/create?namespace=shop", volume.formatted("b", "hidden", ""));
        region.send(403, secret, "PUT", "/v1/volume/host/create", volume.formatted("b", "shop", "first"));
        region.send(200, secret, "PUT", "/v1/volume/host/create", volume.formatted("b", "shop", "second"));
        region.send(200, secret, "PUT", "/v1/volume/host/create", volume.formatted("b", "shop", "second"));
        region.send(403, secret, "PUT", "/v1/volume/host/create", volume.formatted("data", "shop", "second"));
        assertEquals(
                List.of("second"),
                region.send(200, secret, "GET", "/v1/volumes?namespace=*", "")
                        .json()
                        .findValuesAsText("ID"));
        region.send(200, secret, "DELETE", "/v1/volume/host/second?namespace=shop", "");

        String job = AclRegion.job("shop", "mounts")
                .replace(
                        "'Name': 'g',",
                        "'Name': 'g', 'Volumes': {'v': {'Type': 'host', 'Source': 'data', 'ReadOnly': %b}},");
        region.send(403, secret, "PUT", "/v1/jobs", job.formatted(false));
        region.send(200, secret, "PUT", "/v1/jobs", job.formatted(true));
    }

    @Test
    void checksABlockingQueryAgainWhenItResponds() throws Exception {
        String secret = region.token("blocking", SHOP);
        String path = "/v1/var/open/shop?namespace=shop";
        long index = region.send(200, secret, "GET", path, "").index();
        var blocked =
                http.sendAsync(request(region.server() + path + "&index=" + index, secret), BodyHandlers.ofString());
        region.send(200, secret, "GET", path + "&wait=200ms&index=" + index, ""); // Meanwhile the first query is held.
        region.delete(secret);
        region.manage("PUT", path, "{'Items': {'a': 'changed'}}");
        assertEquals(403, blocked.get().statusCode());
    }

    @Test
    void streamsOnlyTheEventsThatTheTokenMaySeeNow() throws Exception {
        String secret = region.token("events", SHOP);
        try (BufferedReader events = open(region.server() + "/v1/event/stream?namespace=*&topic=Evaluation", secret)) {
            assertEquals("shop", namespaceOfNextEvaluation(events, "hidden", "shop"));
            region.policy("events", "namespace 'hidden' { policy = 'read' }");
            assertEquals("hidden", namespaceOfNextEvaluation(events, "shop", "hidden"));
        }
    }

    /** Evaluates the job of each namespace in turn; the namespace of the first of these evaluations in the stream. */
    private static String namespaceOfNextEvaluation(BufferedReader events, String... namespaces) throws Exception {
        Map<String, String> byId = new TreeMap<>();
        for (String namespace : namespaces) {
            JsonNode evaluated =
                    region.manage("PUT", "/v1/job/job-" + namespace + "/evaluate?namespace=" + namespace, "");
            byId.put(evaluated.path("EvalID").asText(), namespace);
        }
        return events.lines()
                .flatMap(line -> byId.keySet().stream().filter(line::contains))
                .map(byId::get)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void endsTheStreamsOfADeletedToken() throws Exception {
        String secret = region.token("deleted", SHOP);
        List<BufferedReader> streams =
                new ArrayList<>(List.of(open(region.server() + "/v1/event/stream?namespace=shop", secret)));
        List<CompletableFuture<Void>> commands = new ArrayList<>();
        for (String agent : List.of(region.server(), region.client())) {
            streams.add(open(agent + log(own), secret));
            streams.add(open(agent + "/v1/agent/monitor", secret));
            commands.add(exec(agent, secret));
        }
        Eventually.equal(2L, AclVisibilityTest::commandCount);
        region.delete(secret);
        streams.forEach(AclVisibilityTest::assertCutOff);
        commands.forEach(CompletableFuture::join);
        Eventually.equal(0L, AclVisibilityTest::commandCount);
    }

    private static long commandCount() {
        return TaskProcesses.in(directory).stream()
                .filter(process -> process.info().commandLine().orElse("").endsWith("sleep 601"))
                .filter(process -> process.children().findAny().isEmpty())
                .count();
    }

    @Test
    void endsAStreamWhenThePolicyChangesOrTheTokenExpires() throws Exception {
        BufferedReader log = open(region.client() + log(own), region.token("changed", SHOP));
        region.policy("changed", "namespace 'shop' { policy = 'read' }");
        assertCutOff(log);

        assertCutOff(Eventually.value(
                () -> {
                    JsonNode token =
                            region.manage("PUT", "/v1/acl/token", "{'Type': 'management', 'ExpirationTTL': '2s'}");
                    return open(
                            region.server() + log(own), token.path("SecretID").asText());
                },
                opened -> true));
    }

    @Test
    void checksTokensAtAClientWithoutAnAclBlock() throws Exception {
        String secret = region.token("client", SHOP);
        for (String path : List.of("/v1/client/fs/ls/%s", "/v1/client/allocation/%s/stats")) {
            String address = region.client() + path;
            assertEquals(200, status(address.formatted(id(own)), secret));
            assertEquals(403, status(address.formatted(id(hidden)), secret));
            assertEquals(403, status(address.formatted(id(own)), ""));
        }
        assertEquals(403, status(region.client() + "/v1/client/allocation/" + id(own) + "/snapshot", ""));
        assertEquals(200, status(region.client() + "/v1/agent/health", ""));

        String exec = region.client() + "/v1/client/allocation/" + id(own) + "/exec?task=t";
        assertEquals(400, status(exec, secret), "admitted, but it names no command");
        region.policy("client", "namespace 'shop' { policy = 'write' }");
        assertEquals(403, status(exec, secret), "raw_exec needs alloc-node-exec");
        region.delete(secret);
        assertEquals(403, status(region.client() + "/v1/client/fs/ls/" + id(own), secret));
    }

    @Test
    void staysClosedAtAClientThatRestartsWithoutItsServers(@TempDir Path other) throws Exception {
        try (AclRegion alone = new AclRegion(other)) {
            assertEquals(403, status(alone.client() + "/v1/client/metadata", ""));
            alone.restartClientAlone();
            assertEquals(503, status(alone.client() + "/v1/client/metadata", ""));
        }
    }

    private static String log(JsonNode allocation) {
        return "/v1/client/fs/logs/" + id(allocation) + "?task=t&type=stdout&follow=true";
    }

    private static HttpRequest request(String address, String secret) {
        return HttpRequest.newBuilder(URI.create(address))
                .header("X-Nomad-Token", secret)
                .build();
    }

    private int status(String address, String secret) throws Exception {
        return http.send(request(address, secret), BodyHandlers.discarding()).statusCode();
    }

    private BufferedReader open(String address, String secret) throws Exception {
        HttpResponse<InputStream> response = http.send(request(address, secret), BodyHandlers.ofInputStream());
        assertEquals(200, response.statusCode(), address);
        return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    /** The stream does not end in order, so that no client takes what it has for the whole. */
    private static void assertCutOff(BufferedReader stream) {
        assertThrows(IOException.class, () -> stream.transferTo(Writer.nullWriter()));
    }

    /** Starts a command that does not end; the result completes when its connection has ended. */
    private CompletableFuture<Void> exec(String agent, String secret) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        String path = "/v1/client/allocation/" + id(own) + "/exec?task=t&command=%5B%22sleep%22,%22601%22%5D";
        http.newWebSocketBuilder()
                .header("X-Nomad-Token", secret)
                .buildAsync(URI.create(agent.replace("http", "ws") + path), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
                        ended.complete(null);
                        return ended;
                    }

                    @Override
                    public void onError(WebSocket socket, Throwable fault) {
                        ended.complete(null);
                    }
                })
                .join();
        return ended;
    }
}
