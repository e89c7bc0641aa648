package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.waiting.Eventually;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The use of the fleet, reasons by node, pages of lists, and rehearsals; on six nodes, the first equipped. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class PlacementApiTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;
    private static String root;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(
                new DevOptions(List.of("global"), false, 6, 0, directory, true),
                node -> node.name().endsWith("-1") ? withCores(GpuNodes.of(node, "default")) : node);
        client = agent.api();
        root = Eventually.value(() -> client.send("PUT", "/v1/acl/bootstrap", ""), reply -> reply.status() == 200)
                .json()
                .path("SecretID")
                .asText();
    }

    private static Node withCores(Node node) {
        Equipment.Cores cores = new Equipment.Cores(List.of(0, 1, 2, 3), 1_000);
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().cores(cores).build())
                .build();
    }

    private static Reply send(String secret, String method, String path, String body) throws Exception {
        return client.send(method, path, body, "X-Nomad-Token", secret);
    }

    private static JsonNode manage(String method, String path, String body) throws Exception {
        Reply reply = send(root, method, path, json(body));
        assertEquals(200, reply.status(), path + ": " + reply.text());
        return reply.json();
    }

    private static JsonNode read(String path) throws Exception {
        return manage("GET", path, "");
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String token(String policy, String namespace, String capability) throws Exception {
        String rules = "namespace \\'%s\\' { capabilities = [\\'%s\\'] }".formatted(namespace, capability);
        send(root, "PUT", "/v1/acl/policy/" + policy, json("{'Name': '" + policy + "', 'Rules': '" + rules + "'}"));
        return manage("PUT", "/v1/acl/token", "{'Type': 'client', 'Policies': ['" + policy + "']}")
                .path("SecretID")
                .asText();
    }

    /** The field {@code Job} of a body. */
    private static String job(String id, int count, String resources) {
        return """
                'Job': {'ID': '%s', 'TaskGroups': [{'Name': 'g', 'Count': %d, 'Tasks': [{'Name': 't',
                 'Driver': 'docker', 'Config': {'image': 'a'}, 'Resources': {%s}}]}]}
                """.formatted(id, count, resources);
    }

    @Test
    void showsReasonsByNodeAndARemedyThatWorks() throws Exception {
        manage("PUT", "/v1/jobs", "{" + job("big", 1, "'CPU': 10000, 'MemoryMB': 70000") + "}");
        JsonNode placement = Eventually.value(() -> read("/v1/job/big/placement"), found -> found.hasNonNull("Queue"));
        assertEquals(1, placement.at("/Queue/Place").asInt());
        JsonNode group = placement.at("/Unplaced/0");
        assertEquals(json("['memory']"), group.at("/Obstacles/0/Reasons").toString());
        assertEquals(4, group.at("/Obstacles/0/NodeCount").asInt());
        assertEquals(json("['cpu','memory']"), group.at("/Obstacles/1/Reasons").toString());
        assertEquals(group.at("/Obstacles/0/Nodes/0/Free"), group.at("/Remedy/Node/Free"));

        JsonNode hidden = send(token("reader", "default", "read-job"), "GET", "/v1/job/big/placement", "")
                .json();
        assertEquals(4, hidden.at("/Unplaced/0/Obstacles/0/NodeCount").asInt());
        assertFalse(hidden.toString().contains("global-node"), hidden.toString());

        int fittingMb = 70_000 - group.at("/Remedy/Less/MemoryMB").asInt();
        assertEquals(0, unplacedAt(fittingMb).size());
        assertEquals(1, unplacedAt(fittingMb + 1).at("/0/Remedy/Less/MemoryMB").asInt());
        manage("DELETE", "/v1/job/big", "");
        assertEquals(0, read("/v1/job/big/placement").path("Unplaced").size());
    }

    @Test
    void aRemedyNamesCoresAndDevices() throws Exception {
        String gpus = "'CPU': 1, 'MemoryMB': 10, 'Devices': [{'Name': 'gpu', 'Count': %d}]";
        double lessGpus =
                unplacedWith(gpus.formatted(9)).at("/0/Remedy/LessDevices/gpu").asDouble();
        assertEquals(0, unplacedWith(gpus.formatted(9 - (int) lessGpus)).size());
        assertEquals(
                json("{'gpu':1.0}"),
                unplacedWith(gpus.formatted(10 - (int) lessGpus))
                        .at("/0/Remedy/LessDevices")
                        .toString());

        assertEquals(
                2,
                unplacedWith("'MemoryMB': 10, 'Cores': 6")
                        .at("/0/Remedy/LessCores")
                        .asInt());
    }

    private static JsonNode unplacedAt(int memoryMb) throws Exception {
        return unplacedWith("'CPU': 10000, 'MemoryMB': " + memoryMb);
    }

    private static JsonNode unplacedWith(String resources) throws Exception {
        String body = "{'Explain': true, " + job("big", 1, resources) + "}";
        return manage("PUT", "/v1/job/big/plan", body).required("Unplaced");
    }

    @Test
    void showsTheUseOfEveryNodeAndRepeatsNodesOnlyAfterAChange() throws Exception {
        String resources = "'CPU': 700, 'MemoryMB': 64, 'Devices': [{'Name': 'gpu', 'Count': 3}]";
        manage("PUT", "/v1/jobs", "{" + job("train", 1, resources) + "}");
        JsonNode fleet = Eventually.value(
                () -> read("/v1/fleet"), found -> found.at("/Allocated/GPUs/0").asInt() == 3);
        assertEquals(
                "[4.0,0.0,0.0,0.0,0.0,0.0]", fleet.at("/Nodes/Capacity/GPUs").toString());
        JsonNode stats =
                read("/v1/client/stats?node_id=" + fleet.at("/Nodes/ID/0").asText());
        assertEquals(
                stats.path("CPUTicksConsumed").asInt(),
                fleet.at("/Allocated/CPU/0").asInt());

        JsonNode single = read("/v1/fleet?node_id=" + fleet.at("/Nodes/ID/0").asText());
        assertEquals("[3.0]", single.at("/Allocated/GPUs").toString());

        String again = "/v1/fleet?nodes_index=" + fleet.path("NodesIndex");
        assertFalse(read(again).has("Nodes"));
        manage("PUT", "/v1/node/" + fleet.at("/Nodes/ID/3").asText() + "/eligibility", "{'Eligibility': 'ineligible'}");
        assertEquals("ineligible", read(again).at("/Nodes/Status/3").asText());
        manage("PUT", "/v1/node/" + fleet.at("/Nodes/ID/3").asText() + "/eligibility", "{'Eligibility': 'eligible'}");
        assertEquals(
                403,
                send(token("jobs", "default", "read-job"), "GET", "/v1/fleet", "")
                        .status());
    }

    @Test
    void pagesThroughFoundJobsAndTheAllocationsOfAJob() throws Exception {
        for (String id : List.of("d-Paged", "b-paged", "c-other", "e-paged")) {
            manage("PUT", "/v1/jobs", "{" + job(id, 0, "'CPU': 1") + "}");
        }
        manage("PUT", "/v1/jobs", "{" + job("a-paged", 5, "'CPU': 1, 'MemoryMB': 10") + "}");
        assertEquals(List.of("a-paged", "b-paged", "d-Paged", "e-paged"), idsByPages("/v1/jobs?search=PAGED"));
        assertEquals(
                List.of("e-paged", "d-Paged", "b-paged", "a-paged"), idsByPages("/v1/jobs?search=paged&reverse=true"));

        JsonNode all = Eventually.value(() -> read("/v1/job/a-paged/allocations"), rows -> rows.size() == 5);
        assertEquals(all.findValuesAsText("ID"), idsByPages("/v1/job/a-paged/allocations?all=true"));
    }

    private static List<String> idsByPages(String path) throws Exception {
        List<String> ids = new ArrayList<>();
        String token = "";
        do {
            String page = "&per_page=2&next_token=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
            Reply reply = send(root, "GET", path + page, "");
            assertTrue(reply.status() == 200 && reply.json().size() <= 2, reply.text());
            reply.json().forEach(row -> ids.add(row.path("ID").asText()));
            token = reply.response().headers().firstValue("X-Nomad-NextToken").orElse("");
        } while (!token.isEmpty());
        return ids;
    }

    /** The example job of four regions, of which the second fails. */
    private static ObjectNode rehearsal() throws Exception {
        ObjectNode body = (ObjectNode) ApiJson.MAPPER.readTree(Files.readString(Path.of("examples/multiregion.json")));
        body.withArrayProperty("Faults")
                .addObject()
                .put("Kind", "fail")
                .put("Region", "bangalore")
                .put("At", "running");
        return body.put("Nodes", 4);
    }

    @Test
    void rehearsesForATokenThatMayPlanTheJob() throws Exception {
        assertTrue(read("/v1/rehearsal").path("Available").asBoolean());
        String body = rehearsal().toString();
        assertEquals(
                403,
                send(token("reads", "default", "read-job"), "PUT", "/v1/rehearsal", body)
                        .status());
        assertEquals(
                403,
                send(token("other", "other", "submit-job"), "PUT", "/v1/rehearsal", body)
                        .status());

        Reply reply = send(token("plans", "default", "plan-job"), "PUT", "/v1/rehearsal", body);
        assertEquals(200, reply.status(), reply.text());
        assertEquals("held", reply.json().path("Outcome").asText());
        assertEquals(
                List.of("blocked", "failed", "failed", "failed"),
                reply.json().path("Regions").findValuesAsText("Status"));
        assertEquals(List.of("fail"), reply.json().path("Events").findValuesAsText("Fault"));
        assertEquals(0, read("/v1/jobs?prefix=shop").size());
    }

    @Test
    void rehearsesWithoutTouchingTheMachine() throws Exception {
        Path trace = directory.resolve("trace");
        String file = """
                job "real" {
                  multiregion {
                    region "a" {}
                  }
                  group "g" {
                    network {
                      port "http" {}
                    }
                    service {
                      name = "web"
                      port = "http"
                    }
                    task "t" {
                      driver = "raw_exec"
                      config {
                        command = "touch"
                        args    = ["%s"]
                      }
                      vault {}
                      identity { file = true }
                      template {
                        source      = "%s"
                        destination = "local/copy"
                      }
                    }
                  }
                }
                """.formatted(trace, trace);
        String source = ApiJson.MAPPER.createObjectNode().put("JobHCL", file).toString();
        JsonNode result =
                manage("PUT", "/v1/rehearsal", "{'Nodes': 1, 'Job': " + manage("PUT", "/v1/jobs/parse", source) + "}");
        assertEquals("successful", result.path("Outcome").asText());
        assertFalse(Files.exists(trace));
    }

    @Test
    void refusesRehearsalsThatAreWrongOrTooLarge() throws Exception {
        assertRefused(rehearsal().put("Nodes", 51), "at most 50 nodes in a region, not 51");
        assertRefused(edited("/Faults/0", "Region", "'rome'"), "Faults.Region must be one of tokyo, bangalore");
        assertRefused(edited("/Faults/0", "At", "'soon'"), "Faults.At must be one of pending");
        assertRefused(edited("/Job/Multiregion/Regions/0", "Count", "900"), "at most 500 tasks in all regions");
        assertRefused(edited("/Job/Update", "ProgressDeadline", "7200000000000"), "at most 3600 seconds");
        assertRefused(edited("/Job", "Multiregion", "null"), "the job names no regions");
    }

    private static JsonNode edited(String pointer, String field, String value) throws Exception {
        ObjectNode body = rehearsal();
        body.withObject(pointer).set(field, ApiJson.MAPPER.readTree(json(value)));
        return body;
    }

    private static void assertRefused(JsonNode body, String message) throws Exception {
        Reply reply = send(root, "PUT", "/v1/rehearsal", body.toString());
        assertEquals(400, reply.status(), reply.text());
        assertTrue(reply.text().contains(message), reply.text());
    }
}
