package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The effects of optional parameters and fields, on an agent that runs tasks on this machine. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class RequestOptionsTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(new DevOptions(List.of("global"), true, 0, 0, directory.resolve("agent")));
        client = agent.api();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    /** A job that no node takes and that has no deployments, so that it can be scaled at any time. */
    private static String unplaced(String id, int count, int memoryMb, String options) {
        return json("""
                {%s 'Job': {'ID': '%s', 'Type': 'batch', 'Datacenters': ['nowhere'], 'Meta': {'owner': 'a'},
                 'TaskGroups': [{'Name': 'g', 'Count': %d, 'Tasks': [{'Name': 't', 'Driver': 'raw_exec',
                  'Config': {'command': 'true'}, 'Env': {'MB': '%d'}, 'Resources': {'MemoryMB': %d}}]}]}}
                """.formatted(options, id, count, memoryMb, memoryMb));
    }

    private static String task(String name, String script, String more) {
        return """
                {%s 'Name': '%s', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 16},
                 'Config': {'command': 'sh', 'args': ['-c', '%s']}}""".formatted(more, name, script);
    }

    /** Runs one allocation of {@code tasks}, and returns its id. */
    private static String run(String id, String groupFields, String... tasks) throws Exception {
        client.write(
                "/v1/jobs",
                json("{'Job': {'ID': '%s', 'TaskGroups': [{%s 'Name': 'g', 'Tasks': [%s]}]}}"
                        .formatted(id, groupFields, String.join(",", tasks))));
        return client.await(
                        "/v1/job/" + id + "/allocations",
                        rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                .at("/0/ID")
                .asText();
    }

    private static void scale(String job, int count) throws Exception {
        client.write("/v1/job/" + job + "/scale", json("{'Target': {'Group': 'g'}, 'Count': " + count + "}"));
    }

    private static String shape(String job) throws Exception {
        JsonNode group = client.read("/v1/job/" + job).at("/TaskGroups/0");
        return group.path("Count") + " of " + group.at("/Tasks/0/Resources/MemoryMB") + " MB, submitted "
                + group.at("/Tasks/0/Env/MB").asText();
    }

    private static String refusal(String method, String path, String body) throws Exception {
        Reply reply = client.send(method, path, json(body));
        return reply.status() + " " + reply.text();
    }

    @Test
    void preservesCountsAndResources() throws Exception {
        client.write("/v1/jobs", unplaced("kept", 1, 32, "'PreserveCounts': true,"));
        scale("kept", 3);
        client.write("/v1/jobs", unplaced("kept", 1, 64, "'PreserveCounts': true, 'PreserveResources': true,"));
        assertEquals("3 of 32 MB, submitted 64", shape("kept"));
        client.write("/v1/jobs", unplaced("kept", 1, 48, "'PreserveCounts': true,"));
        assertEquals("3 of 48 MB, submitted 48", shape("kept"));
        client.write("/v1/jobs", unplaced("kept", 1, 64, "'PreserveResources': true,"));
        assertEquals("1 of 48 MB, submitted 64", shape("kept"));
    }

    @Test
    void takesFieldsThatRepeatThePathOrThatOlderClientsFillIn() throws Exception {
        client.write("/v1/jobs", unplaced("repeated", 1, 32, ""));
        scale("repeated", 2);
        String tag = json("{'JobID': 'repeated', 'Name': 'first', 'Version': 0}");
        assertEquals(
                "first",
                client.write("/v1/job/repeated/versions/first/tag", tag)
                        .path("Name")
                        .asText());
        String node = client.await("/v1/nodes", nodes -> nodes.size() == 1)
                .at("/0/ID")
                .asText();
        client.write("/v1/node/" + node + "/evaluate", json("{'NodeID': '" + node + "'}"));
        JsonNode reverted = client.write("/v1/job/repeated/revert", json("{'JobVersion': 0, 'VaultToken': 'x'}"));
        assertEquals(
                "VaultToken has no effect: tasks log in to Vault with their workload identity",
                reverted.path("Warnings").asText());
    }

    @Test
    void namesTheFieldThatAChangeLacks() throws Exception {
        client.write("/v1/jobs", unplaced("lacking", 1, 32, ""));
        for (String change : List.of("revert", "stable")) {
            assertEquals(
                    "400 JobVersion is missing: name a version of the job",
                    refusal("PUT", "/v1/job/lacking/" + change, "{}"));
        }
        assertEquals(
                "400 missing task group name for scaling action: set Target.Group",
                refusal("PUT", "/v1/job/lacking/scale", "{'Count': 1}"));
    }

    @Test
    void saysThatAFileIsMissing() throws Exception {
        String allocation = run("without-file", "", task("t", "sleep 600", ""));
        assertEquals(
                "cannot read t/none: no such file or directory",
                client.get("/v1/client/fs/cat/" + allocation + "?path=t/none").text());
    }

    @Test
    void aFilterPassesOverEvaluationsThatAreNotSafeToDelete() throws Exception {
        String allocation = run("evaluated", "'Update': {'MaxParallel': 0},", task("t", "sleep 600", ""));
        String used = client.read("/v1/allocation/" + allocation).path("EvalID").asText();
        client.await(
                "/v1/evaluation/" + used, row -> row.path("Status").asText().equals("complete"));
        client.write("/v1/operator/scheduler/configuration", json("{'PauseEvalBroker': true}"));
        try {
            client.write("/v1/job/evaluated/evaluate", "{}");
            String refusal = refusal("DELETE", "/v1/evaluations", "{'EvalIDs': ['" + used + "']}");
            assertTrue(refusal.startsWith("500 eval " + used + " is not safe to delete"), refusal);
            client.done("DELETE", "/v1/evaluations", json("{'Filter': 'JobID == evaluated'}"));
            assertEquals(
                    List.of(used), client.read("/v1/evaluations?job=evaluated").findValuesAsText("ID"));
        } finally {
            client.write("/v1/operator/scheduler/configuration", "{}");
        }
    }

    @Test
    void preservesACountThatIsScaledAtTheSameTime() throws Exception {
        client.write("/v1/jobs", unplaced("raced", 1, 32, ""));
        for (int count = 2; count < 22; count++) {
            String body = unplaced("raced", 1, 32 + count, "'PreserveCounts': true,");
            CompletableFuture<Void> submission = CompletableFuture.runAsync(() -> {
                try {
                    client.write("/v1/jobs", body);
                } catch (Exception fault) {
                    throw new CompletionException(fault);
                }
            });
            scale("raced", count);
            submission.join();
            assertEquals("%d of %d MB, submitted %d".formatted(count, 32 + count, 32 + count), shape("raced"));
        }
    }

    @Test
    void warnsThatThereIsNoPolicyToOverride() throws Exception {
        JsonNode written = client.write("/v1/jobs", unplaced("warned", 1, 32, "'PolicyOverride': true,"));
        assertTrue(written.path("Warnings").asText().contains("PolicyOverride has no effect"), written.toString());
    }

    @Test
    void addsDetailsToReadsOnRequestOnly() throws Exception {
        client.write("/v1/jobs", unplaced("listed", 1, 32, ""));
        assertEquals(
                "a",
                client.read("/v1/jobs?prefix=listed&meta=true")
                        .at("/0/Meta/owner")
                        .asText());
        assertFalse(client.read("/v1/jobs?prefix=listed").path(0).has("Meta"));
        String plan = "/v1/job/listed/plan";
        assertTrue(client.write(plan, unplaced("listed", 2, 32, "'Diff': false,"))
                .path("Diff")
                .isNull());
        assertEquals("400 version 7 not found", refusal("GET", "/v1/job/listed/versions?diff_version=7", ""));
    }

    @Test
    void listsTheDeploymentsOfAPurgedJobOnRequestOnly() throws Exception {
        String job = ApiJobs.service("purged", 1, 1).replace("[\"*\"]", "[\"nowhere\"]");
        client.write("/v1/jobs", job);
        client.await("/v1/job/purged/deployments", rows -> rows.size() == 1);
        client.done("DELETE", "/v1/job/purged?purge=true", "");
        client.write("/v1/jobs", job);
        client.await("/v1/job/purged/deployments?all=true", rows -> rows.size() == 2);
        assertEquals(1, client.read("/v1/job/purged/deployments").size());
    }

    @Test
    void parsesAJobFileWithTheValuesOfItsVariables() throws Exception {
        String file =
                "variable `n` {}\\njob `j` {\\ngroup `g` {\\ncount = var.n\\ntask `t` { driver = `exec` }\\n}\\n}";
        String body = json("{'JobHCL': '" + file.replace("`", "\\'") + "', 'Variables': 'n = 4'}");
        assertEquals(
                4,
                client.write("/v1/jobs/parse", body).at("/TaskGroups/0/Count").asInt());
    }

    @Test
    void searchesTheContextThatIsNamed() throws Exception {
        client.write("/v1/var/found/here", json("{'Items': {'a': 'b'}}"));
        assertEquals(
                json("{'vars':['found/here']}"),
                client.write("/v1/search", json("{'Prefix': 'fou', 'Context': 'vars'}"))
                        .path("Matches")
                        .toString());
        assertTrue(refusal("PUT", "/v1/search", "{'Context': 'recommendations'}")
                .startsWith("400 Context must be all or"));
    }

    @Test
    void refusesAutopilotFeaturesThatItLacks() throws Exception {
        assertTrue(refusal("PUT", "/v1/operator/autopilot/configuration", "{'EnableRedundancyZones': true}")
                .startsWith("400 EnableRedundancyZones is not supported"));
    }

    @Test
    void answers501ForRoutesOfNomadThatItDoesNotServe() throws Exception {
        for (String path : List.of("jobs/statuses", "allocation/a/checks")) {
            assertTrue(refusal("GET", "/v1/" + path, "").startsWith("501 Steppe does not serve "), path);
        }
    }

    @Test
    void sendsALogWithoutFrames() throws Exception {
        String logs = "/v1/client/fs/logs/" + run("plain", "", task("t", "echo hello; exec sleep 600", ""));
        Eventually.equal(
                "hello\n",
                () -> client.get(logs + "?task=t&type=stdout&plain=true").text());
        assertEquals("400 type must be stdout or stderr", refusal("GET", logs + "?task=t&type=both", ""));
    }

    @Test
    void restartsAllTasksInTheirOrder() throws Exception {
        Path trace = directory.resolve("trace");
        String id = run(
                "phases",
                "",
                task("before", "echo before >> " + trace, "'Lifecycle': {'Hook': 'prestart'},"),
                task("main", "echo main >> " + trace + "; exec sleep 600", ""));
        Eventually.equal("before\nmain\n", () -> Files.readString(trace));
        String restart = "/v1/client/allocation/" + id + "/restart";
        client.write(restart, json("{'AllTasks': true}"));
        Eventually.equal("before\nmain\nbefore\nmain\n", () -> Files.readString(trace));
        client.await(
                "/v1/client/allocation/" + id + "/states",
                states -> states.at("/main/State").asText().equals("running"));
        client.write(restart, json("{'AllTasks': false}"));
        Eventually.equal("before\nmain\nbefore\nmain\nmain\n", () -> Files.readString(trace));
    }

    private static int priorityOfEvaluation(JsonNode written) throws Exception {
        return client.read("/v1/evaluation/" + written.path("EvalID").asText())
                .path("Priority")
                .asInt();
    }

    @Test
    void givesAnEvaluationThePriorityOfItsRequest() throws Exception {
        assertEquals(
                70, priorityOfEvaluation(client.write("/v1/jobs", unplaced("urgent", 1, 32, "'EvalPriority': 70,"))));
        assertEquals(60, priorityOfEvaluation(client.done("DELETE", "/v1/job/urgent?eval_priority=60", "")));
        assertEquals(50, client.read("/v1/job/urgent").path("Priority").asInt());
        assertEquals(
                "400 eval_priority must be between 1 and 100",
                refusal("DELETE", "/v1/job/urgent?eval_priority=101", ""));
    }

    @Test
    void dispatchesAChildWithAPriorityOfItsOwn() throws Exception {
        client.write(
                "/v1/jobs",
                unplaced("parent", 1, 32, "")
                        .replace("\"Type\"", json("'ParameterizedJob': {'Payload': 'optional'}, 'Type'")));
        for (String query : List.of("", "?idempotency_token=once")) {
            JsonNode written = client.write("/v1/job/parent/dispatch" + query, json("{'Priority': 70}"));
            assertEquals(
                    70,
                    client.read("/v1/job/" + written.path("DispatchedJobID").asText())
                            .path("Priority")
                            .asInt());
            assertEquals(70, priorityOfEvaluation(written));
        }
    }

    @Test
    void keepsTheDescriptionOfATag() throws Exception {
        client.write("/v1/jobs", unplaced("tagged", 1, 32, ""));
        String path = "/v1/job/tagged/versions/golden/tag";
        JsonNode written = client.write(path, json("{'Description': 'first'}"));
        assertEquals("first", written.path("Description").asText());
        assertTrue(written.path("TaggedTime").asLong() > 0);
        assertEquals(
                ((ObjectNode) written).retain("Name", "Description", "TaggedTime"),
                client.read("/v1/job/tagged").path("VersionTag"));
        client.done("DELETE", path, "");
        assertTrue(client.read("/v1/job/tagged").path("VersionTag").isNull());
    }

    /** Runs an allocation whose group and task would each delay its stop by an hour. */
    private static String runLingering(String id) throws Exception {
        String delay = "'ShutdownDelay': 3600000000000,";
        return run(id, delay, task("t", "exec sleep 600", delay));
    }

    private static void awaitEnd(String allocation) throws Exception {
        client.await(
                "/v1/allocation/" + allocation,
                row -> row.path("ClientStatus").asText().equals("complete"));
    }

    @Test
    void stopsAnAllocationAndAJobWithoutTheirShutdownDelays() throws Exception {
        String first = runLingering("lingering");
        client.write("/v1/allocation/" + first + "/stop?no_shutdown_delay=true", "");
        awaitEnd(first);
        JsonNode second = client.await(
                        "/v1/job/lingering/allocations",
                        rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                .path(0);
        assertFalse(second.at("/DesiredTransition/NoShutdownDelay").asBoolean(), "a replacement has its delays");
        client.done("DELETE", "/v1/job/lingering?no_shutdown_delay=true&purge=true", "");
        awaitEnd(second.path("ID").asText());
    }

    @Test
    void cutsShortTheShutdownDelayOfAJobThatIsStoppedAgain() throws Exception {
        String id = runLingering("patient");
        client.done("DELETE", "/v1/job/patient", "");
        JsonNode stopping = client.await(
                "/v1/allocation/" + id,
                row -> row.path("DesiredStatus").asText().equals("stop"));
        assertEquals("running", stopping.path("ClientStatus").asText());
        client.done("DELETE", "/v1/job/patient?no_shutdown_delay=true", "");
        awaitEnd(id);
    }
}
