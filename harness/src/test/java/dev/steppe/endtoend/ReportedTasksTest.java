package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a server shows about the tasks and the machine of a client that is another agent. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ReportedTasksTest {
    private static final String CLIENT = """
            client {
              enabled = true
              node_class = "%s"
              reserved { cpu = 70 }
              servers = ["127.0.0.1:%d"]
            }
            plugin "raw_exec" { config { enabled = true } }
            """;

    @TempDir
    private static Path directory;

    private static LocalAgents agents;
    private static int serverPort;
    private static String address;
    private static ApiClient api;

    @BeforeAll
    static void startAgents() throws Exception {
        serverPort = LocalAgents.firstOf(2);
        agents = new LocalAgents(directory);
        AgentProcess server = agents.start(
                "server", "server {\n  enabled = true\n  members = { \"1\" = \"127.0.0.1:" + serverPort + "\" }\n}\n");
        api = LocalAgents.ready(server);
        address = server.address();
        LocalAgents.ready(agents.start("client", CLIENT.formatted("staying", serverPort)));
    }

    /** Tasks outlive their clients. */
    @AfterAll
    static void stopTasksAndAgents() throws Exception {
        try {
            for (JsonNode job : api.read("/v1/jobs")) {
                api.done("DELETE", "/v1/job/" + job.path("ID").asText(), "");
            }
            follow(
                    "/v1/allocations",
                    rows -> List.of("complete", "failed").containsAll(rows.findValuesAsText("ClientStatus")));
        } finally {
            agents.close();
        }
    }

    private static String task(String name, String script, String fields) {
        return """
                {"Name": "%s", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 128}, %s
                 "Config": {"command": "sh", "args": ["-c", "%s"]}}
                """.formatted(name, fields, script);
    }

    private static void submit(String job, String nodeClass, String groupFields, String... tasks) throws Exception {
        api.write("/v1/jobs", """
                {"Job": {"ID": "%s", "Type": "batch",
                 "Constraints": [{"LTarget": "${node.class}", "Operand": "=", "RTarget": "%s"}],
                 "TaskGroups": [{"Name": "app", %s "Tasks": [%s]}]}}
                """.formatted(job, nodeClass, groupFields, String.join(",", tasks)));
    }

    /** Follows with blocking queries that outlast the test: a change that does not wake them fails it. */
    private static JsonNode follow(String path, Predicate<JsonNode> isWanted) throws Exception {
        ApiClient.Reply reply = api.get(path);
        while (!isWanted.test(reply.json())) {
            reply = api.get(path + (path.contains("?") ? "&" : "?") + "wait=5m&index=" + reply.index());
        }
        return reply.json();
    }

    private static JsonNode running(String job) throws Exception {
        return follow("/v1/job/" + job + "/allocations", rows -> is(rows, "/0/ClientStatus", "running"))
                .get(0);
    }

    /** The other node, if a test has added it, has no client any more. */
    private static String stayingNodeId() throws Exception {
        return api.read("/v1/nodes?filter=NodeClass%20==%20staying").at("/0/ID").asText();
    }

    private static boolean is(JsonNode json, String pointer, String value) {
        return json.at(pointer).asText().equals(value);
    }

    @Test
    void anAllocationWhoseTaskWaitsForItsRestartIsPendingEverywhere() throws Exception {
        Path trigger = directory.resolve("crash");
        String policy = """
                "RestartPolicy": {"Attempts": 5, "Interval": 3600000000000, "Delay": 600000000000, "Mode": "fail"},
                """;
        submit(
                "crash",
                "staying",
                policy,
                task("main", "until [ -e " + trigger + " ]; do sleep 0.05; done; exit 3", ""));
        JsonNode first = running("crash");
        String id = first.path("ID").asText();
        List<String> lists = List.of(
                "/v1/job/crash/allocations",
                "/v1/allocations?prefix=" + id,
                "/v1/evaluation/" + first.path("EvalID").asText() + "/allocations",
                "/v1/node/" + first.path("NodeID").asText() + "/allocations");
        Files.createFile(trigger);

        follow("/v1/job/crash/summary", summary -> is(summary, "/Summary/app/Starting", "1"));
        assertEquals(
                0, api.read("/v1/job/crash/summary").at("/Summary/app/Running").asInt());
        JsonNode whole = api.read("/v1/allocation/" + id);
        assertEquals("pending", whole.path("ClientStatus").asText());
        assertEquals("pending", whole.at("/TaskStates/main/State").asText());
        assertEquals(1, whole.at("/TaskStates/main/Restarts").asInt());
        List<String> exitCodes = whole.path("TaskStates").findValuesAsText("ExitCode");
        assertEquals(List.of("0", "0", "0", "3", "0"), exitCodes);
        for (String list : lists) {
            ApiClient.Reply reply = api.get(list);
            assertTrue(reply.index() >= whole.path("ModifyIndex").asLong(), list);
            assertTrue(reply.json().findValues("TaskStates").contains(whole.path("TaskStates")), list);
        }
    }

    @Test
    void eachTaskHasItsOwnStateAndTheGroupItsPorts() throws Exception {
        submit(
                "pair",
                "staying",
                "\"Networks\": [{\"DynamicPorts\": [{\"Label\": \"http\"}]}],",
                task("init", "true", "\"Lifecycle\": {\"Hook\": \"prestart\"},"),
                task("main", "exec sleep 600", ""));
        JsonNode row = running("pair");
        assertEquals("dead", row.at("/TaskStates/init/State").asText());
        assertEquals("running", row.at("/TaskStates/main/State").asText());

        String list = "/v1/allocations?prefix=" + row.path("ID").asText();
        assertTrue(api.read(list).at("/0/AllocatedResources").isMissingNode());
        JsonNode other = api.read(list + "&resources=true&task_states=false").get(0);
        assertTrue(other.path("TaskStates").isNull());
        JsonNode shared = other.at("/AllocatedResources/Shared");
        assertEquals(shared.at("/Ports/0/Value"), shared.at("/Networks/0/DynamicPorts/0/Value"));
        assertEquals(shared.at("/Ports/0/HostIP"), shared.at("/Networks/0/IP"));
        assertTrue(shared.at("/Ports/0/Value").asInt() > 0);
    }

    @Test
    void anEventAloneReachesTheStreamAndBlockingQueries() throws Exception {
        submit("quiet", "staying", "", task("main", "exec sleep 600", ""));
        String id = running("quiet").path("ID").asText();
        URI stream = URI.create(address + "/v1/event/stream?topic=Allocation:quiet");
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(stream.toURL().openStream(), StandardCharsets.UTF_8))) {
            assertEquals("{}", lines.readLine());
            api.write("/v1/client/allocation/" + id + "/signal", "{\"Signal\": \"SIGCONT\"}");
            follow("/v1/allocation/" + id, row -> row.findValuesAsText("Type").contains("Signaling"));
            JsonNode line;
            do {
                line = new ObjectMapper().readTree(lines.readLine());
            } while (!line.findValuesAsText("Type").contains("Signaling"));
            assertEquals(line.path("Index"), line.at("/Events/0/Payload/Allocation/ModifyIndex"));
        }
    }

    @Test
    void theEventsOfATaskThatSucceededOutliveItsClient() throws Exception {
        AgentProcess leaving = agents.start("leaving", CLIENT.formatted("leaving", serverPort));
        submit("once", "leaving", "", task("main", "true", ""));
        String id = follow("/v1/job/once/allocations", rows -> is(rows, "/0/ClientStatus", "complete"))
                .at("/0/ID")
                .asText();
        agents.end(leaving);

        JsonNode task = api.read("/v1/allocation/" + id).at("/TaskStates/main");
        assertEquals(List.of("Received", "Task Setup", "Started", "Terminated"), task.findValuesAsText("Type"));
        assertTrue(task.path("FinishedAt").isTextual());
    }

    @Test
    void aTaskThatComputesUsesProcessorsAndTheFileThatItWroteIsNotResident() throws Exception {
        Path written = directory.resolve("written");
        String script = "head -c 50000000 /dev/zero > local/file; touch " + written + "; while :; do :; done";
        submit("busy", "staying", "", task("main", script, ""));
        String stats = "/v1/client/allocation/" + running("busy").path("ID").asText() + "/stats";
        Eventually.holds("the file is written", () -> Files.exists(written));
        JsonNode usage = Eventually.value(
                () -> api.read(stats).path("ResourceUsage"),
                found -> found.at("/CpuStats/Percent").asDouble() > 0);
        api.done("DELETE", "/v1/job/busy", "");
        assertTrue(usage.at("/CpuStats/TotalTicks").asDouble() > 0, usage.toString());
        long residentBytes = usage.at("/MemoryStats/RSS").asLong();
        assertTrue(residentBytes > 0 && residentBytes < 25_000_000, usage.toString());
    }

    @Test
    void aServerShowsWhatTheMachineOfItsClientUses() throws Exception {
        String id = stayingNodeId();
        JsonNode attributes = api.read("/v1/node/" + id).path("Attributes");
        JsonNode usage = api.read("/v1/client/stats?node_id=" + id);
        assertEquals(attributes.path("unique.storage.volume"), usage.at("/DiskStats/0/Device"));
        assertEquals(attributes.path("cpu.numcores").asInt(), usage.path("CPU").size());
        assertTrue(usage.path("Uptime").asLong() > 0 && usage.at("/Memory/Used").asLong() > 0, usage.toString());
    }

    @Test
    void aNodeShowsWhatItsMachineHasAndWhatOfItIsReserved() throws Exception {
        JsonNode node = api.read("/v1/node/" + api.read("/v1/nodes").at("/0/ID").asText());
        assertEquals(70, node.at("/ReservedResources/Cpu/CpuShares").asInt());
        assertEquals(0, node.at("/ReservedResources/Disk/DiskMB").asInt());
        assertEquals(
                node.path("Attributes").path("cpu.totalcompute").asInt(),
                node.at("/NodeResources/Cpu/CpuShares").asInt());
    }

    @Test
    void evaluationsKeepWhatTheyWereMadeForAndNameEachOther() throws Exception {
        submit("unplaced", "absent", "", task("main", "true", ""));
        long firstIndex = api.read("/v1/job/unplaced").path("JobModifyIndex").asLong();
        JsonNode rows = follow("/v1/job/unplaced/evaluations", found -> is(found, "/0/Status", "blocked"));
        assertEquals(rows.at("/1/ID"), rows.at("/0/PreviousEval"));
        submit("unplaced", "absent", "", task("renamed", "true", ""));
        JsonNode first = api.read("/v1/evaluation/" + rows.at("/1/ID").asText());
        assertEquals(firstIndex, first.path("JobModifyIndex").asLong());
    }

    @Test
    void theIndexOfTheSchedulerConfigurationChangesOnlyWithIt() throws Exception {
        String path = "/v1/operator/scheduler/configuration";
        JsonNode before = api.read(path).path("SchedulerConfig");
        api.write("/v1/node/pool/other", "{\"Name\": \"other\"}");
        assertEquals(before, api.read(path).path("SchedulerConfig"));

        String checked = path + "?cas=" + before.path("ModifyIndex");
        JsonNode written = api.write(checked, before.toString());
        assertTrue(written.path("Updated").asBoolean());
        assertEquals(written.path("Index"), api.read(path).at("/SchedulerConfig/ModifyIndex"));
        assertFalse(api.write(checked, before.toString()).path("Updated").asBoolean());
    }

    @Test
    void aCheckThatDeploymentsIgnoreIsOneOfReadiness() throws Exception {
        submit("checked", "staying", """
                "Networks": [{"DynamicPorts": [{"Label": "http"}]}],
                "Services": [{"Name": "web", "Provider": "nomad", "PortLabel": "http", "Checks": [
                  {"Name": "ready", "Type": "tcp", "Interval": "1s", "Timeout": "1s", "OnUpdate": "ignore"}]}],
                """, task("main", "exec sleep 600", ""));
        String checks = "/v1/client/allocation/" + running("checked").path("ID").asText() + "/checks";
        Eventually.equal(List.of("readiness"), () -> api.read(checks).findValuesAsText("Mode"));
    }

    @Test
    void countersAreExportedAsCounters() throws Exception {
        String text = api.get("/v1/metrics?format=prometheus").text();
        assertTrue(text.contains("# TYPE steppe_raft_elections_total counter"), text);
    }

    @Test
    void aNodeIsListedWithItsAddressAndVersion() throws Exception {
        JsonNode node = api.read("/v1/nodes").get(0);
        assertEquals("127.0.0.1", node.path("Address").asText());
        assertEquals(api.read("/v1/agent/self").at("/config/Version/Version"), node.path("Version"));
    }
}
