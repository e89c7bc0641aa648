package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.Jackson;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The catalog of services through the API, and in the templates of real tasks. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ServiceApiTest {
    private static final String JOB = """
            {'Job': {'ID': '%1$s', 'Meta': {'simulate': '%4$s'}, 'TaskGroups': [{'Name': 'app', 'Count': %2$d,
              'Update': {'Canary': 1, 'MaxParallel': 3, 'MinHealthyTime': '10ms', 'HealthCheck': 'task_states'},
              'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
              'Services': [{'Name': '%1$s', 'Provider': 'nomad', 'PortLabel': 'http', 'Checks': [{'Type': 'tcp'}],
                'Tags': ['live', 'index-${NOMAD_ALLOC_INDEX}'], 'CanaryTags': ['canary']}],
              'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Env': {'VERSION': '%3$d'},
                'Resources': {'CPU': 20, 'MemoryMB': 16}, 'Config': {'command': 'sleep', 'args': ['600']}}]}]}}
            """;
    private static final String READER = """
            {'Job': {'ID': 'reader', 'TaskGroups': [{'Name': 'app', 'Tasks': [{'Name': 'main', 'Driver': 'raw_exec',
              'Resources': {'CPU': 20, 'MemoryMB': 16}, 'Config': {'command': 'sleep', 'args': ['600']},
              'Templates': [{'DestPath': 'local/list', 'ChangeMode': 'noop', 'EmbeddedTmpl': '%s'}]}]}]}}
            """.formatted("{{ range nomadServices }}{{ .Name }}{{ .Tags }}{{ end }}"
            + "/{{ range nomadService `live.shop` }}{{ .Port }}{{ end }}/{{ len (nomadService 1 `key` `shop`) }}");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    private static String job(String id, int count, int version, String simulate) {
        return JOB.formatted(id, count, version, simulate).replace('\'', '"');
    }

    private static String filter(String expression) {
        return "filter=" + URLEncoder.encode(expression, StandardCharsets.UTF_8);
    }

    private static HttpRequest get(String address, String path) {
        return HttpRequest.newBuilder(URI.create(address + path)).build();
    }

    @Test
    @Tag("smoke")
    void servesWhatSimulatedNodesRegister() throws Exception {
        DevOptions options = new DevOptions(List.of("east", "west"), false, 2, 0, directory);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real())) {
            String address = agent.addresses().get("east");
            ApiClient api = new ApiClient(address);
            api.write("/v1/jobs", job("shop", 3, 1, ""));
            api.write("/v1/jobs?region=west", job("shop", 1, 1, "unhealthy"));
            JsonNode instances = api.await("/v1/service/shop", rows -> rows.size() == 3);
            api.await("/v1/service/shop?region=west", rows -> rows.size() == 1);

            assertReads(api, instances);
            assertChooses(api);
            assertReadsAllRegions(api);
            assertDeletionWakesOnlyItsReaders(
                    api, address, instances.at("/0/ID").asText());
        }
    }

    @Test
    void simulatedNodesStoreTheStatesOfTasksBeforeTheyReport() throws Exception {
        DevOptions options = new DevOptions(List.of("east"), false, 1, 0, directory);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real())) {
            ApiClient api = new ApiClient(agent.addresses().get("east"));
            api.write("/v1/jobs", job("shop", 1, 1, ""));
            assertEquals("running: Received, Task Setup, Started", taskWhen(api, "running"));
            api.done("DELETE", "/v1/job/shop", "");
            assertEquals("dead: Received, Task Setup, Started, Killing, Terminated, Killed", taskWhen(api, "complete"));
        }
    }

    private static String taskWhen(ApiClient api, String status) throws Exception {
        JsonNode task = api.await(
                        "/v1/job/shop/allocations",
                        rows -> rows.at("/0/ClientStatus").asText().equals(status))
                .at("/0/TaskStates/main");
        return task.path("State").asText() + ": " + String.join(", ", task.findValuesAsText("Type"));
    }

    private static void assertReads(ApiClient api, JsonNode instances) throws Exception {
        String allocation = instances.at("/0/AllocID").asText();
        assertEquals(
                "_nomad-task-" + allocation + "-group-app-shop-http",
                instances.at("/0/ID").asText());
        assertEquals(instances, api.read("/v1/job/shop/services"));
        assertEquals(
                instances.get(0),
                api.read("/v1/allocation/" + allocation + "/services").get(0));
        assertFalse(api.get("/v1/allocation/" + allocation).text().contains("Registrations"));
        assertEquals(404, api.get("/v1/job/other/services").status());
        assertEquals("[]", api.get("/v1/service/other").text());
        assertEquals("[]", api.get("/v1/services?prefix=x").text());
        assertEquals(
                "[{'Namespace':'default','Services':[{'ServiceName':'shop','Tags':['index-0','index-1','index-2','live']}]}]",
                api.get("/v1/services?namespace=*").text().replace('"', '\''));
        String tagged = filter("\"index-1\" in Tags");
        assertEquals(1, api.read("/v1/service/shop?" + tagged).size());
        assertEquals(
                2, api.read("/v1/services?" + tagged).at("/0/Services/0/Tags").size());
        String token = api.get("/v1/service/shop?per_page=2")
                .response()
                .headers()
                .firstValue("X-Nomad-NextToken")
                .orElseThrow();
        assertEquals(
                instances.get(2),
                api.read("/v1/service/shop?next_token=" + token).get(0));
    }

    private static void assertChooses(ApiClient api) throws Exception {
        JsonNode all = api.read("/v1/service/shop?choose=9%7Ca");
        assertEquals(3, all.size());
        assertEquals(
                all.findValuesAsText("ID").subList(0, 2),
                api.read("/v1/service/shop?choose=2%7Ca").findValuesAsText("ID"));
        for (String malformed : List.of("2", "x%7Ck", "-1%7Ck", "1%7C", "1%7Ck&per_page=1")) {
            assertEquals(400, api.get("/v1/service/shop?choose=" + malformed).status(), malformed);
        }
    }

    private static void assertReadsAllRegions(ApiClient api) throws Exception {
        JsonNode everywhere = api.read("/v1/service/shop/regions");
        assertEquals(List.of("east", "east", "east", "west"), everywhere.findValuesAsText("Region"));
        assertEquals(List.of("", ""), everywhere.path("Regions").findValuesAsText("Error"));
        assertEquals(
                List.of("west"),
                api.read("/v1/service/shop/regions?" + filter("Health != passing"))
                        .findValuesAsText("Region"));
    }

    private void assertDeletionWakesOnlyItsReaders(ApiClient api, String address, String id) throws Exception {
        long index = api.get("/v1/service/shop").index();
        CompletableFuture<HttpResponse<String>> reader =
                http.sendAsync(get(address, "/v1/service/shop?wait=5m&index=" + index), BodyHandlers.ofString());
        try (Stream<String> lines = http.send(
                        get(address, "/v1/event/stream?topic=Service:shop"), BodyHandlers.ofLines())
                .body()) {
            api.write("/v1/jobs", job("other", 1, 1, ""));
            api.await("/v1/service/other", rows -> rows.size() == 1);
            assertEquals(index, api.get("/v1/service/shop").index());

            api.done("DELETE", "/v1/service/shop/" + id, "");

            assertEquals(2, Jackson.MAPPER.readTree(reader.get().body()).size());
            Iterator<String> events = lines.filter(line -> !line.equals("{}")).iterator();
            JsonNode event = Jackson.MAPPER.readTree(events.next()).at("/Events/0");
            assertEquals(
                    "ServiceDeregistration " + id,
                    event.path("Type").asText() + " " + event.path("Key").asText());
            assertEquals(id, event.at("/Payload/Service/ID").asText());
        }
        assertEquals(
                "service registration not found",
                api.send("DELETE", "/v1/service/shop/" + id, "").text());
    }

    @Test
    void aTemplateFollowsAServiceThroughAPromotion() throws Exception {
        try (DevAgent agent =
                DevAgent.start(new DevOptions(List.of("east"), true, 0, 0, directory), ServerWorld.real())) {
            ApiClient api = new ApiClient(agent.addresses().get("east"));
            api.write("/v1/jobs", READER.replace('\'', '"'));
            String reader = api.await("/v1/job/reader/allocations", ApiClient.allRowsHave("ClientStatus", "running"))
                    .at("/0/ID")
                    .asText();
            String file = "/v1/client/fs/cat/" + reader + "?path=main/local/list";
            assertEquals("//0", api.get(file).text());

            api.write("/v1/jobs", job("shop", 1, 1, ""));
            int port = api.await("/v1/service/shop", ApiClient.allRowsHave("Health", "critical"))
                    .at("/0/Port")
                    .asInt();
            Eventually.equal(
                    "shop[index-0 live]/" + port + "/1", () -> api.get(file).text());

            api.await(
                    "/v1/job/shop/deployment",
                    row -> row.path("Status").asText().equals("successful"));
            api.write("/v1/jobs", job("shop", 1, 2, ""));
            JsonNode canary = api.await("/v1/service/shop?" + filter("canary in Tags"), rows -> rows.size() == 1)
                    .get(0);
            Eventually.equal(
                    "shop[canary index-0 live]/" + port + "/1",
                    () -> api.get(file).text());
            String deployment = api.await(
                            "/v1/job/shop/deployment",
                            row -> row.at("/TaskGroups/app/HealthyAllocs").asInt() == 1)
                    .path("ID")
                    .asText();
            api.write("/v1/deployment/promote/" + deployment, "{\"All\": true}");
            Eventually.equal(
                    "shop[index-0 live]/" + canary.path("Port") + "/1",
                    () -> api.get(file).text());
            assertEquals(canary.path("ID"), api.read("/v1/service/shop").at("/0/ID"));

            api.done("DELETE", "/v1/job/shop", "");
            Eventually.equal("//0", () -> api.get(file).text());
            assertTrue(api.read("/v1/services").isEmpty());
        }
    }
}
