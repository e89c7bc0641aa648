package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends every route of the OpenAPI document without a token, as each kind of caller, to a server and to a client. */
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
final class TokenlessCallersTest {
    /** The holders of certificates, with their names; the empty holder shows none. */
    private static final Map<String, String> CALLERS = new TreeMap<>(Map.of(
            "operator", "",
            "server", "sched://steppe/global/server/1",
            "client", "sched://steppe/global/client/1",
            "other-server", "sched://steppe/west/server/1",
            "other-client", "sched://steppe/west/client/1"));

    /** Need no certificate either. */
    private static final Set<String> PUBLIC = Set.of(
            "GET /.well-known/jwks.json",
            "GET /.well-known/openid-configuration",
            "PUT /v1/acl/token/onetime/exchange");

    /** Open to operators and servers, or filtered by the rights of the caller, who has none. */
    private static final Set<String> OPEN = Set.of(
            "GET /v1/acl/auth-methods",
            "GET /v1/acl/policies",
            "GET /v1/acl/policy/self",
            "GET /v1/acl/roles",
            "GET /v1/acl/token/self",
            "PUT /v1/acl/bootstrap",
            "GET /v1/agent/health",
            "GET /v1/agent/variables-key",
            "GET /v1/metrics",
            "GET /v1/namespaces",
            "GET /v1/node/pools",
            "GET /v1/openapi.json",
            "GET /v1/regions",
            "GET /v1/rehearsal",
            "PUT /v1/search",
            "PUT /v1/search/fuzzy",
            "GET /v1/status/leader",
            "GET /v1/status/peers",
            "GET /v1/vars",
            "GET /v1/volumes");

    /** A server of the region has checked the token of the user. */
    private static final Set<String> OF_OWN_SERVERS =
            Set.of("PUT /v1/client/volume/{volume}", "DELETE /v1/client/volume/{volume}");

    private static final String JOB = """
            {"Job": {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "raw_exec",
              "Resources": {"CPU": 20, "MemoryMB": 16}, "Config": {"command": "true"}}]}], "Type": "batch"}}""";

    @TempDir
    private Path directory;

    private String tls(String holder) {
        return """
                acl { enabled = true }
                tls {
                  ca_file   = "%1$s/ca.pem"
                  cert_file = "%1$s/%2$s.pem"
                  key_file  = "%1$s/%2$s-key.pem"
                }
                """.formatted(directory, holder);
    }

    @Test
    void onlyTheListedRoutesAdmitThem() throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(directory);
        for (Map.Entry<String, String> caller : CALLERS.entrySet()) {
            authority.issue(caller.getKey(), new Names(caller.getValue(), List.of("localhost", "127.0.0.1")), 1);
        }
        try (LocalAgents agents = new LocalAgents(directory)) {
            int port = LocalAgents.firstOf(2);
            AgentProcess server = agents.start("s", tls("server") + """
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%d" }
                    }
                    """.formatted(port));
            AgentProcess client = agents.start("c", tls("client") + """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(port));
            Eventually.holds("both agents are ready", () -> server.isReady() && client.isReady());
            OperatorClient root = new OperatorClient(server.address(), directory, "operator").withToken(AclRegion.ROOT);
            Eventually.equal(
                    200,
                    () -> root.send("PUT", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + AclRegion.ROOT + "\"}")
                            .statusCode());
            root.send("PUT", "/v1/jobs", JOB);
            JsonNode allocation = Eventually.value(
                    () -> json(root.get("/v1/job/j/allocations")).path(0),
                    row -> row.path("ClientStatus").asText().equals("complete"));
            JsonNode paths = json(root.get("/v1/openapi.json")).path("paths");
            assertTrue(paths.size() > 100);

            Map<String, Set<String>> wrong = new TreeMap<>();
            for (String holder :
                    Stream.concat(Stream.of(""), CALLERS.keySet().stream()).toList()) {
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(OperatorClient.tls(directory, holder))
                        .build();
                for (AgentProcess agent : List.of(server, client)) {
                    for (String route : routes(paths)) {
                        HttpResponse<String> response =
                                http.send(request(agent, route, allocation), BodyHandlers.ofString());
                        if (response.statusCode() != 403 && !mayPass(holder, route)) {
                            wrong.computeIfAbsent(route + " " + response.statusCode(), unused -> new TreeSet<>())
                                    .add(holder + (agent == server ? "" : " at the client"));
                        }
                    }
                }
            }
            assertEquals(Map.of(), wrong);
        }
    }

    private static boolean mayPass(String holder, String route) {
        return PUBLIC.contains(route)
                || (OPEN.contains(route) && (holder.equals("operator") || holder.endsWith("server")))
                || (OF_OWN_SERVERS.contains(route) && holder.equals("server"));
    }

    private static JsonNode json(HttpResponse<String> response) throws IOException {
        return new ObjectMapper().readTree(response.body());
    }

    private static List<String> routes(JsonNode paths) {
        List<String> routes = new ArrayList<>();
        paths.forEachEntry((path, methods) -> Stream.of("get", "put", "delete")
                .filter(methods::has)
                .forEach(method -> routes.add(method.toUpperCase(Locale.ROOT) + " " + path)));
        return routes;
    }

    /** Names the job, allocation and node that exist, so that no lookup refuses the request before its rule. */
    private static HttpRequest request(AgentProcess agent, String route, JsonNode allocation) {
        String[] words = route.split(" ", 2);
        String id = allocation
                .path(words[1].startsWith("/v1/node/") ? "NodeID" : "ID")
                .asText();
        String path = words[1].replace("{id}", id).replaceAll("\\{[a-z_]+}", "j");
        return HttpRequest.newBuilder(URI.create(agent.address() + path))
                .method(words[0], BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(30))
                .build();
    }
}
