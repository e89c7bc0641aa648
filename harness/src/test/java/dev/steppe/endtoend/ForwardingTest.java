package dev.steppe.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that agents forward to each other. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ForwardingTest {
    private static final String SERVICE = """
            {"Job": {"ID": "shop", "Type": "service", "TaskGroups": [{"Name": "app", "Count": 1,
              "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
                "Config": {"command": "sh", "args": ["-c", "echo hello; exec sleep 600"]}}]}]}}
            """;
    private static final String PARAMETERIZED = """
            {"Job": {"ID": "mail", "Type": "batch", "Datacenters": ["nowhere"], "ParameterizedJob": {},
              "TaskGroups": [{"Name": "app",
                "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}}
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    private static String server(String region, int id, String members, String otherRegion) {
        return "region = \"%s\"\nserver {\nenabled = true\nid = %d\n%s\n}\n%s"
                .formatted(region, id, members, otherRegion);
    }

    private static String members(int... ports) {
        List<String> members = new ArrayList<>();
        for (int port : ports) {
            members.add("\"%d\" = \"127.0.0.1:%d\"".formatted(members.size() + 1, port));
        }
        return "members = { " + String.join(", ", members) + " }";
    }

    private static String otherRegion(String name, String members, int httpPort) {
        return "other_region \"%s\" {\n%s\nhttp = \"127.0.0.1:%d\"\n}\n".formatted(name, members, httpPort);
    }

    /**
     * A job that east is told to run in west runs there. Requests go from region to region, from a follower to its
     * leader, from a server to a client, and from a client to all of these.
     */
    @Test
    void anyAgentReachesAnyRegionLeaderAndClient() throws Exception {
        int first = LocalAgents.firstOf(8);
        List<Integer> ports = PortReservations.reservePairs(4);
        String ofEast = members(first);
        String ofWest = members(first + 2, first + 4, first + 6);
        String toEast = otherRegion("east", ofEast, ports.get(0));
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<ApiClient> all = List.of(
                            agents.start(
                                    "east",
                                    ports.get(0),
                                    server("east", 1, ofEast, otherRegion("west", ofWest, ports.get(1)))),
                            agents.start("west-1", ports.get(1), server("west", 1, ofWest, toEast)),
                            agents.start("west-2", ports.get(2), server("west", 2, ofWest, toEast)),
                            agents.start("west-3", ports.get(3), server("west", 3, ofWest, toEast)),
                            agents.start("machine", """
                                    region = "west"
                                    client {
                                      enabled = true
                                      servers = ["127.0.0.1:%d"]
                                    }
                                    plugin "raw_exec" { config { enabled = true } }
                                    """.formatted(first + 2)))
                    .stream()
                    .map(LocalAgents::ready)
                    .toList();
            ApiClient east = all.get(0);
            ApiClient client = all.get(4);

            east.writeRepeatable("/v1/jobs?region=west", SERVICE);
            JsonNode allocation = client.await(
                            "/v1/job/shop/allocations", ApiClient.allRowsHave("ClientStatus", "running"))
                    .get(0);
            assertEquals(0, east.await("/v1/jobs").size());
            String logs = "/v1/client/fs/logs/" + allocation.path("ID").asText()
                    + "?region=west&task=main&type=stdout&origin=start&plain=true";
            for (int i = 0; i < all.size(); i++) {
                ApiClient api = all.get(i);
                Eventually.equal("hello\n", () -> api.get(logs).text());
                for (String region : List.of("east", "west")) { // Two servers of west are followers.
                    api.writeRepeatable("/v1/namespace/n" + i + "?region=" + region, "{\"Name\": \"n" + i + "\"}");
                    all.get(region.equals("east") ? 0 : 1).await("/v1/namespace/n" + i);
                }
            }
            String ofNomad = logs.replace("region=west", "region=global"); // Its user has named no region.
            assertEquals("hello\n", client.get(ofNomad).text());
            assertEquals(
                    allocation.path("NodeID"), client.read("/v1/agent/self").at("/stats/client/node_id"));
            assertEquals(
                    "No path to region", client.get("/v1/jobs?region=north").text());

            carriesOutARepeatedWriteOnce(all.get(1), all.get(2));
            east.done("DELETE", "/v1/job/shop?region=west", "");
            client.await("/v1/job/shop/allocations", ApiClient.allRowsHave("ClientStatus", "complete"));
            assertEquals(List.of(), agents.halts());
        }
    }

    private static void carriesOutARepeatedWriteOnce(ApiClient first, ApiClient second) throws Exception {
        first.writeRepeatable("/v1/jobs", PARAMETERIZED);
        second.await("/v1/job/mail");
        String timeMs = Eventually.value(
                () -> first.send("OPTIONS", "/", "", "X-Steppe-Hops", "1")
                        .response()
                        .headers()
                        .firstValue("X-Steppe-Receipt-Time")
                        .orElseThrow(),
                time -> !time.equals("0"));
        ApiClient.Reply original = dispatch(first, timeMs + "/a");
        ApiClient.Reply repeated = dispatch(second, timeMs + "/a");
        assertEquals(200, original.status(), original.text());
        assertEquals(original.text(), repeated.text());
        assertEquals(original.index(), repeated.index());
        assertEquals(400, dispatch(second, "1/a").status(), "its receipt may have been collected");
        assertEquals(1, second.await("/v1/jobs?prefix=mail/").size());
        assertNotEquals(original.text(), dispatch(second, timeMs + "/b").text());

        assertTrue(isReceipted(repeated));
        String search = "{\"Prefix\": \"m\", \"Context\": \"jobs\"}";
        ApiClient.Reply found =
                first.send("POST", "/v1/search", search, "X-Steppe-Hops", "1", "X-Steppe-Write-Id", timeMs + "/c");
        assertEquals(200, found.status(), found.text());
        assertFalse(isReceipted(found), "a reader writes nothing to the log");
        for (String path : List.of("/v1/job/mail/dispatch?region=east", "/v1/acl/token/onetime")) {
            ApiClient.Reply declined =
                    first.send("PUT", path, "{}", "X-Steppe-Hops", "1", "X-Steppe-Write-Id", timeMs + "/d");
            assertEquals("this server keeps no receipt of the write", declined.text(), path);
        }
    }

    private static boolean isReceipted(ApiClient.Reply reply) {
        return reply.response().headers().firstValue("X-Steppe-Write-Outcome").isPresent();
    }

    private static ApiClient.Reply dispatch(ApiClient server, String writeId) throws Exception {
        return server.send("PUT", "/v1/job/mail/dispatch", "{}", "X-Steppe-Hops", "1", "X-Steppe-Write-Id", writeId);
    }

    /** All servers advertise a stand-in with a full disk, which like an agent with ACLs shows only its health. */
    @Test
    void aFollowerReportsTheFaultOfItsLeaderWithoutAToken() throws Exception {
        HttpServer standIn = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        standIn.createContext("/v1/agent/health", exchange -> {
            byte[] health = "{\"server\": {\"ok\": false, \"message\": \"the disk is full\"}}".getBytes(UTF_8);
            exchange.sendResponseHeaders(500, health.length);
            exchange.getResponseBody().write(health);
            exchange.close();
        });
        standIn.start();
        int first = LocalAgents.firstOf(6);
        String members = members(first, first + 2, first + 4);
        String advertised = "advertise { http = \"127.0.0.1:%d\" }\n"
                .formatted(standIn.getAddress().getPort());
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<AgentProcess> started = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                started.add(agents.start("east-" + id, server("east", id, members, advertised)));
            }
            List<ApiClient> servers = started.stream().map(LocalAgents::ready).toList();
            Eventually.value(
                    () -> servers.get(0).get("/v1/agent/health").text()
                            + servers.get(1).get("/v1/agent/health").text(),
                    both -> both.contains("the disk is full"));
        } finally {
            standIn.stop(0);
        }
    }

    /** A region that accepts connections and never responds hurts only the requests about itself, and these end. */
    @Test
    @Tag("extended")
    void aSilentRegionHoldsUpOnlyRequestsAboutItself() throws Exception {
        int first = LocalAgents.firstOf(4);
        try (ServerSocket frozen = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess agent = agents.start(
                    "east",
                    server("east", 1, members(first), otherRegion("west", members(first + 2), frozen.getLocalPort())));
            ApiClient east = LocalAgents.ready(agent);
            List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
            for (String path : List.of("/v1/jobs?", "/v1/jobs?index=9&", "/v1/nodes?index=9&", "/v1/event/stream?")) {
                URI uri = URI.create(agent.address() + path + "region=west");
                waiting.add(http.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()));
            }
            east.writeRepeatable("/v1/jobs", PARAMETERIZED);
            assertEquals(1, east.await("/v1/jobs").size());
            assertTrue(east.get("/v1/agent/members").text().contains("server-1.east"));
            for (CompletableFuture<HttpResponse<String>> response : waiting) {
                assertEquals(
                        "region west has not responded for 10 s", response.get().body());
            }
        }
    }
}
