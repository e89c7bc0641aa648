package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A development agent with two regions, called over HTTP as its clients do. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class DevAgentTest {
    @AutoClose
    private static CheckedAgent agent;

    private static String address;
    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 6, "east", "west");
        address = agent.address();
        client = new ApiClient(address);
    }

    private static boolean isStatus(JsonNode row, String status) {
        return row.path("Status").asText().equals(status);
    }

    /** Submits a service and waits until its deployment is successful. */
    private static JsonNode deployed(String body) throws IOException, InterruptedException {
        String id = deploymentOf(client.write("/v1/jobs", body));
        return client.await("/v1/deployment/" + id, row -> isStatus(row, "successful"));
    }

    /** The deployment that a write leads to. The write is answered first; its evaluation is planned later. */
    private static String deploymentOf(JsonNode written) throws IOException, InterruptedException {
        String evaluation = "/v1/evaluation/" + written.path("EvalID").asText();
        return client.await(evaluation, row -> isStatus(row, "complete"))
                .path("DeploymentID")
                .asText();
    }

    @Test
    void rollsOutAJobAsTheCommandFollowsIt() throws Exception {
        JsonNode written = client.write("/v1/jobs", ApiJobs.service("web", 3, 1));
        String evaluation = "/v1/evaluation/" + written.path("EvalID").asText();
        JsonNode planned = client.await(evaluation, row -> isStatus(row, "complete"));
        assertEquals(3, client.read(evaluation + "/allocations").size());
        String deployment = "/v1/deployment/" + planned.path("DeploymentID").asText();
        JsonNode ended = client.await(deployment + "?stale=", row -> isStatus(row, "successful"));
        assertEquals(3, ended.at("/TaskGroups/app/HealthyAllocs").asInt());
        assertEquals("running", client.read("/v1/job/web").path("Status").asText());
        assertEquals(
                3, client.read("/v1/job/web/summary").at("/Summary/app/Running").asInt());
    }

    @Test
    void followsAFailedDeploymentToItsRollback() throws Exception {
        deployed(ApiJobs.service("failing", 1, 1));
        // A canary that nobody promotes keeps the deployment running until it is failed.
        String canary = ApiJobs.service("failing", 1, 2).replace("\"Canary\": null", "\"Canary\": 1");
        String id = deploymentOf(client.write("/v1/jobs", canary));
        JsonNode failed = client.write("/v1/deployment/fail/" + id, "");
        assertEquals(0, failed.path("RevertedJobVersion").asInt());
        JsonNode rollback = client.read("/v1/deployment/" + deploymentOf(failed));
        assertEquals(2, rollback.path("JobVersion").asInt(), rollback.toString());
    }

    @Test
    void readsAJobBackAsItWasSubmitted() throws Exception {
        deployed(ApiJobs.service("echo", 1, 1));
        JsonNode job = client.read("/v1/job/echo");
        assertEquals("600", job.at("/TaskGroups/0/Tasks/0/Config/args/0").asText());
        assertEquals("fail", job.at("/TaskGroups/0/RestartPolicy/Mode").asText());
        assertEquals("east", job.path("Region").asText());
        client.write("/v1/jobs", "{\"Job\": " + job + "}");
        assertEquals(0, client.read("/v1/job/echo").path("Version").asInt(), "the same job is no new version");
    }

    /** Nomad's command ends with a fault if a mount of an allocation lacks a field. */
    @Test
    void completesTheMountsOfAnAllocationButNotThoseOfItsJob() throws Exception {
        String mounts = "\"VolumeMounts\": [{\"Volume\": \"v\", \"Destination\": \"/v\", \"ReadOnly\": null}], ";
        deployed(ApiJobs.service("mounts", 1, 1).replace("\"Leader\": false", mounts + "\"Leader\": false"));
        String id = client.read("/v1/job/mounts/allocations").at("/0/ID").asText();
        JsonNode mount = client.read("/v1/allocation/" + id).at("/Job/TaskGroups/0/Tasks/0/VolumeMounts/0");
        assertEquals("private", mount.path("PropagationMode").asText());
        assertEquals("false", mount.path("ReadOnly").asText());
        client.write("/v1/jobs", "{\"Job\": " + client.read("/v1/job/mounts") + "}");
        assertEquals(0, client.read("/v1/job/mounts").path("Version").asInt(), "the same job is no new version");
    }

    @Test
    void plansTheChangeThatFollows() throws Exception {
        JsonNode first = client.write("/v1/job/plan/plan", ApiJobs.service("plan", 2, 1));
        assertEquals("Added", first.at("/Diff/Type").asText());
        assertEquals(2, first.at("/Annotations/DesiredTGUpdates/app/Place").asInt());
        assertEquals(404, client.get("/v1/job/plan").status(), "a plan stores nothing");
        deployed(ApiJobs.service("plan", 2, 1));
        JsonNode same = client.write("/v1/job/plan/plan", ApiJobs.service("plan", 2, 1));
        assertEquals("None", same.at("/Diff/Type").asText());
        assertEquals(2, same.at("/Annotations/DesiredTGUpdates/app/Ignore").asInt());
        JsonNode next = client.write("/v1/job/plan/plan", ApiJobs.service("plan", 3, 2));
        JsonNode group = next.at("/Diff/TaskGroups/0");
        assertEquals("[\"forces create\"]", group.at("/Fields/0/Annotations").toString());
        assertEquals(
                "[\"forces create/destroy update\"]",
                group.at("/Tasks/0/Annotations").toString());
        assertEquals("Env[VERSION]", group.at("/Tasks/0/Fields/0/Name").asText());
        assertEquals(2, group.at("/Updates").path("create/destroy update").asInt());

        JsonNode renamed =
                client.write("/v1/job/plan/plan", ApiJobs.service("plan", 2, 1).replace("\"app\"", "\"web\""));
        assertEquals(2, renamed.at("/Annotations/DesiredTGUpdates/app/Stop").asInt());
        assertEquals("{\"destroy\":2}", renamed.at("/Diff/TaskGroups/0/Updates").toString());

        client.done("DELETE", "/v1/job/plan", "");
        JsonNode started = client.write("/v1/job/plan/plan", ApiJobs.service("plan", 2, 1));
        assertEquals("Edited", started.at("/Diff/Type").asText());
        assertEquals("Stop", started.at("/Diff/Fields/0/Name").asText());
        assertEquals("None", started.at("/Diff/TaskGroups/0/Type").asText());
    }

    @Test
    void plansOneChildOfAPeriodicJob() throws Exception {
        String job = ApiJobs.batch("nightly", "\"Periodic\": {\"Spec\": \"0 3 1 1 *\", \"ProhibitOverlap\": true},");
        for (int i = 0; i < 2; i++) {
            JsonNode plan = client.write("/v1/job/nightly/plan", job);
            assertEquals(1, plan.at("/Annotations/DesiredTGUpdates/g/Place").asInt());
            client.write("/v1/jobs", job);
            assertNotEquals(
                    "",
                    client.write("/v1/job/nightly/periodic/force", "")
                            .path("EvalID")
                            .asText());
        }
    }

    @Test
    void showsASystemJobWithoutAllocationsAsRunningUntilItIsStopped() throws Exception {
        String nowhere = "\"Datacenters\": [\"nowhere\"],";
        client.write("/v1/jobs", ApiJobs.batch("daemon", nowhere).replace("batch", "system"));
        assertEquals("running", client.read("/v1/job/daemon").path("Status").asText());
        client.done("DELETE", "/v1/job/daemon", "");
        client.await("/v1/job/daemon", row -> row.path("Status").asText().equals("dead"));
    }

    @Test
    void answersABlockingQueryWhenItsOwnRowsChange() throws Exception {
        deployed(ApiJobs.service("quiet", 1, 1));
        deployed(ApiJobs.service("loud", 1, 1));
        Reply seen = client.get("/v1/job/quiet");
        CompletableFuture<Reply> held = CompletableFuture.supplyAsync(() -> {
            try {
                return client.get("/v1/job/quiet?index=" + seen.index());
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        long other = client.write("/v1/jobs", ApiJobs.service("loud", 2, 2))
                .path("Index")
                .asLong();
        long own = client.write("/v1/jobs", ApiJobs.service("quiet", 1, 2))
                .path("Index")
                .asLong();
        assertTrue(own > other);
        assertTrue(held.join().index() >= own, "woken by the change of the other job, at " + other);
    }

    @Test
    void answersEqualReadsAlikeUntilSomethingChanges() throws Exception {
        ApiClient west = agent.api("west");
        Reply before = west.get("/v1/nodes");
        assertEquals(before.text(), west.get("/v1/nodes").text());
        assertEquals(before.index(), west.get("/v1/nodes").index());
        assertNotEquals(before.text(), west.get("/v1/nodes?region=east").text());
        assertNotEquals(before.text(), west.get("/v1/nodes?pretty").text());
        assertEquals(
                403,
                west.send("GET", "/v1/nodes", "", "Origin", "https://example.org")
                        .status());
        String node = before.json().at("/0/ID").asText();
        west.write("/v1/node/" + node + "/eligibility", "{\"Eligibility\": \"ineligible\"}");
        assertEquals(
                "ineligible",
                west.read("/v1/nodes").at("/0/SchedulingEligibility").asText());
        west.write("/v1/node/" + node + "/eligibility", "{\"Eligibility\": \"eligible\"}");
    }

    @Test
    void answersABlockingQueryWhenItsTimeIsOver() throws Exception {
        Reply reply = client.get("/v1/jobs?index=99999999&wait=10ms");
        assertEquals(200, reply.status());
        assertTrue(reply.index() < 99_999_999);
        assertEquals(404, client.get("/v1/job/nosuch?index=99999999&wait=10ms").status());
    }

    @Test
    void refusesInTheWordsThatClientsKnow() throws Exception {
        deployed(ApiJobs.service("kept", 1, 1));
        String kept = ApiJobs.service("kept", 1, 2);
        long index = client.read("/v1/job/kept").path("JobModifyIndex").asLong();
        for (String[] request : new String[][] {
            {"GET", "/v1/job/nosuch", "", "404", "job not found"},
            {"GET", "/v1/job/nosuch/versions", "", "404", "job versions not found"},
            {"GET", "/v1/job/nosuch/allocations", "", "200", "[]"},
            {"GET", "/v1/job/nosuch/deployment", "", "200", "null"},
            {"GET", "/v1/node/" + "0".repeat(36), "", "404", "node not found"},
            {"GET", "/v1/allocation/x", "", "404", "alloc not found"},
            {"GET", "/v1/evaluation/x", "", "404", "eval not found"},
            {"GET", "/v1/deployment/x", "", "404", "deployment not found"},
            {"GET", "/v1/nosuch", "", "404", ""},
            {"GET", "/v1/jobs?index=x", "", "400", "Invalid index"},
            {"GET", "/v1/jobs?index=1&wait=x", "", "400", "Invalid wait time"},
            {"GET", "/v1/jobs?stale=maybe", "", "400", "Expect `true` or `false` for `stale` query string parameter"},
            {"GET", "/v1/jobs?per_page=x", "", "400", "Expect a number for `per_page` query string parameter"},
            {"GET", "/v1/jobs?region=moon", "", "500", "No path to region"},
            {"GET", "/v1/acl/tokens", "", "400", "ACL support disabled"},
            {"GET", "/v1/sentinel/policies", "", "501", "Steppe does not serve Sentinel policies"},
            {"DELETE", "/v1/jobs", "", "405", "Invalid method"},
            {"GET", "/v1/search", "", "405", "Invalid method"},
            {"PUT", "/v1/jobs", "{}", "400", "Job must be specified"},
            {"PUT", "/v1/job/other", kept, "400", "Job ID does not match name"},
            {"PUT", "/v1/deployment/fail/x", "", "500", "deployment not found"},
            {
                "PUT",
                "/v1/jobs",
                "{\"EnforceIndex\": true, \"JobModifyIndex\": 0," + kept.strip().substring(1),
                "500",
                "Enforcing job modify index 0: job already exists"
            },
            {
                "PUT",
                "/v1/jobs",
                "{\"EnforceIndex\": true, \"JobModifyIndex\": 1," + kept.strip().substring(1),
                "500",
                "Enforcing job modify index 1: job exists with conflicting job modify index: " + index
            },
        }) {
            Reply reply = client.send(request[0], request[1], request[2]);
            assertEquals(
                    request[3] + " " + request[4], reply.status() + " " + reply.text(), request[0] + " " + request[1]);
        }
    }

    @Test
    void namesEveryMistakeInAJob() throws Exception {
        String body =
                "{\"Job\": {\"ID\": \"bad\", \"Priority\": 900, \"TaskGroups\": [{\"Name\": \"g\", \"Count\": -1}]}}";
        JsonNode checked = client.write("/v1/validate/job", body);
        String first = checked.at("/ValidationErrors/0").asText();
        assertEquals("TaskGroups[0].Count is -1; it must be 0 or more", first);
        assertEquals(500, client.send("PUT", "/v1/jobs", body).status());
    }

    /** Requests the JSON of a job file whose group has this count. */
    private static Reply parsed(String count, boolean isWhole) throws IOException, InterruptedException {
        String file = """
                job "h" {
                  group "g" {
                    count = %s
                    task "t" { driver = "exec" }
                  }
                }
                """.formatted(count);
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("JobHCL", file);
        return client.send(
                "POST", "/v1/jobs/parse", body.put("Canonicalize", isWhole).toString());
    }

    @Test
    void turnsAJobFileIntoJson() throws Exception {
        JsonNode job = parsed("1 + 1", false).json();
        assertEquals(2, job.at("/TaskGroups/0/Count").asInt());
        assertTrue(job.path("Priority").isNull());
        assertEquals(50, parsed("2", true).json().path("Priority").asInt());
        Reply refused = parsed("file(\"/etc/hostname\")", false);
        assertEquals(400, refused.status());
        assertTrue(refused.text().contains("(line 3, column 13)"), refused.text());
    }

    @Test
    void toleratesWhatOtherClientsSend() throws Exception {
        client.write("/v1/jobs?region=east&region=east", ApiJobs.service("a/b", 1, 1));
        assertEquals("a/b", client.read("/v1/job/a%2Fb?stale").path("ID").asText());
        assertEquals("a/b", client.read("/v1/job/a/b?pretty").path("ID").asText(), "a slash that is not escaped");
        assertEquals("a/b", client.read("/v1/job/a/b/summary").path("JobID").asText());
        Reply evaluated = client.send(
                "POST",
                "/v1/job/a%2Fb/evaluate",
                "region=east&namespace=default",
                "Content-Type",
                "application/x-www-form-urlencoded");
        assertEquals(200, evaluated.status(), evaluated.text());
        String filter = "ParentID+%3D%3D+%22%22+and+ParameterizedJob+is+not+nil";
        assertEquals(0, client.read("/v1/jobs?prefix=a&filter=" + filter).size());
    }

    @Test
    void keepsWebPagesOut() throws Exception {
        Reply foreign = client.send("PUT", "/v1/system/gc", "", "Origin", "https://example.org");
        assertEquals(403, foreign.status());
        Reply ofAnotherPort = client.send("PUT", "/v1/system/gc", "", "Origin", "http://127.0.0.1:1");
        assertEquals(403, ofAnotherPort.status());
        assertEquals(
                200, client.send("PUT", "/v1/system/gc", "", "Origin", address).status());
    }

    @Test
    void rollsOutOverRegionsFromAnyOfThem() throws Exception {
        String regions = """
                "Multiregion": {"Strategy": {"MaxParallel": 1, "OnFailure": "fail_local"}, "Regions": [
                 {"Name": "east", "Count": 2}, {"Name": "west", "Count": 1, "Meta": {"simulate": "%s"}}]},
                """;
        ApiClient west = agent.api("west");
        west.write("/v1/jobs", ApiJobs.service("world", 0, 1, regions.formatted("")));
        for (String region : List.of("east", "west")) {
            west.await("/v1/job/world/deployment?region=" + region, row -> isStatus(row, "successful"));
        }
        assertEquals(2, west.read("/v1/job/world/allocations?region=east").size());
        assertEquals(1, west.read("/v1/job/world/allocations").size());
        // Without a progress deadline, the first unhealthy allocation fails the deployment.
        String unhealthy = ApiJobs.service("world", 0, 2, regions.formatted("unhealthy"))
                .replaceFirst("\"ProgressDeadline\": \\d+", "\"ProgressDeadline\": 0");
        JsonNode plan = client.write("/v1/job/world/plan?region=west", unhealthy);
        assertEquals(
                1,
                plan.at("/Annotations/DesiredTGUpdates/app/DestructiveUpdate").asInt());

        JsonNode next = client.write("/v1/jobs", unhealthy);
        assertNotEquals("", next.path("EvalID").asText(), "the first region starts with the submission");
        // The rollback soon becomes the latest deployment.
        west.await("/v1/job/world/deployments", rows -> rows.valueStream().anyMatch(row -> isStatus(row, "failed")));
        JsonNode blocked = client.await("/v1/job/world/deployment", row -> isStatus(row, "blocked"));
        String unblock = "/v1/deployment/unblock/" + blocked.path("ID").asText();
        assertEquals(500, west.send("PUT", unblock, "").status(), "the deployment is not of this region");
        west.write(unblock + "?region=east", "");
        client.await("/v1/job/world/deployment", row -> isStatus(row, "successful"));

        client.done("DELETE", "/v1/job/world?global=true", "");
        assertTrue(west.read("/v1/job/world").path("Stop").asBoolean());
    }

    @Test
    void drainsANodeAndEndsThat() throws Exception {
        deployed(ApiJobs.service("moved", 6, 1));
        String node = client.read("/v1/job/moved/allocations").at("/0/NodeID").asText();
        client.write(
                "/v1/node/" + node + "/drain", "{\"DrainSpec\": {\"Deadline\": -1}, \"Meta\": {\"why\": \"test\"}}");
        JsonNode drained = client.await(
                "/v1/node/" + node, row -> row.path("DrainStrategy").isNull());
        assertEquals("complete", drained.at("/LastDrain/Status").asText());
        assertEquals("ineligible", drained.path("SchedulingEligibility").asText());
        client.write("/v1/node/" + node + "/drain", "{\"DrainSpec\": null, \"MarkEligible\": true}");
        assertEquals(
                "eligible",
                client.read("/v1/node/" + node).path("SchedulingEligibility").asText());
    }

    @Test
    void saysWhatBlocksADrain() throws Exception {
        String node = client.read("/v1/nodes").at("/0/ID").asText();
        ObjectNode job = (ObjectNode) new ObjectMapper().readTree(ApiJobs.service("pinned", 1, 1));
        job.withObject("/Job")
                .putArray("Constraints")
                .addObject()
                .put("LTarget", "${node.unique.id}")
                .put("Operand", "=")
                .put("RTarget", node);
        deployed(job.toString());
        String drain = "/v1/node/" + node + "/drain";

        client.write(drain, "{\"DrainSpec\": {\"Deadline\": 0}}");

        client.await(drain + "/obstacles", all -> all.findValuesAsText("Code").contains("no-place"));
        client.write(drain, "{\"DrainSpec\": null, \"MarkEligible\": true}");
        assertEquals(0, client.read(drain + "/obstacles").size());
    }

    @Test
    void startsChildrenThatEnd() throws Exception {
        client.write("/v1/jobs", ApiJobs.batch("param", "\"ParameterizedJob\": {\"MetaRequired\": [\"who\"]},"));
        JsonNode child = client.write("/v1/job/param/dispatch", "{\"Meta\": {\"who\": \"me\"}, \"Payload\": \"aGk=\"}");
        String id = child.path("DispatchedJobID").asText().replace("/", "%2F");
        client.await("/v1/job/" + id, row -> isStatus(row, "dead"));
        String once = "/v1/job/param/dispatch?idempotency_token=one";
        String body = "{\"Meta\": {\"who\": \"you\"}, \"IdPrefixTemplate\": \"first\"}";
        JsonNode first = client.write(once, body);
        assertTrue(first.path("DispatchedJobID").asText().startsWith("param/dispatch-first-"), first.toString());
        JsonNode again = client.write(once, body);
        assertEquals(first.path("DispatchedJobID"), again.path("DispatchedJobID"));
        assertEquals("", again.path("EvalID").asText(), "nothing new was started");
        assertEquals(
                1,
                client.read("/v1/job/" + id + "/summary")
                        .at("/Summary/g/Complete")
                        .asInt());
        client.write("/v1/jobs", ApiJobs.batch("cron", "\"Periodic\": {\"Spec\": \"0 3 1 1 *\"},"));
        JsonNode launched = client.write("/v1/job/cron/periodic/force", "");
        assertNotEquals("", launched.path("EvalID").asText());
        assertEquals(
                "cron", client.read("/v1/job/cron").at("/Periodic/SpecType").asText());
    }

    @Test
    void goesThroughAListInPages() throws Exception {
        for (int i = 0; i < 5; i++) {
            client.write("/v1/jobs", ApiJobs.service("page-" + i, 0, 1));
        }
        List<String> ids = new ArrayList<>();
        String token = "";
        do {
            Reply page = client.get("/v1/jobs?prefix=page-&per_page=2&next_token=" + token.replace(" ", "%20"));
            page.json().forEach(row -> ids.add(row.path("ID").asText()));
            token = page.response().headers().firstValue("X-Nomad-NextToken").orElse("");
        } while (!token.isEmpty());
        assertEquals(List.of("page-0", "page-1", "page-2", "page-3", "page-4"), ids);
        assertEquals(
                "page-4",
                client.read("/v1/jobs?prefix=page-&reverse=true").at("/0/ID").asText());
    }

    @Test
    void findsRowsByTheFirstDigitsOfTheirIds() throws Exception {
        deployed(ApiJobs.service("short", 1, 1));
        for (String kind : List.of("allocations", "evaluations", "deployments", "nodes")) {
            String id = client.read("/v1/" + kind).at("/0/ID").asText();
            JsonNode found = client.read("/v1/" + kind + "?prefix=" + id.substring(0, 8));
            assertEquals(1, found.size(), kind);
            assertEquals(id, found.at("/0/ID").asText());
        }
        JsonNode found = client.write("/v1/search", "{\"Prefix\": \"shor\", \"Context\": \"all\"}");
        assertEquals("[\"short\"]", found.at("/Matches/jobs").toString());
        JsonNode fuzzy = client.write("/v1/search/fuzzy", "{\"Text\": \"HORT\", \"Context\": \"all\"}");
        assertEquals(
                "[{\"ID\":\"short\",\"Scope\":[\"default\",\"short\"]}]",
                fuzzy.at("/Matches/jobs").toString());
        assertEquals("short.app[0]", fuzzy.at("/Matches/allocs/0/ID").asText());
    }

    @Test
    void streamsChangesSinceAnIndex() throws Exception {
        deployed(ApiJobs.service("told", 1, 1));
        long index = client.read("/v1/job/told").path("JobModifyIndex").asLong();
        URI uri = URI.create(address + "/v1/event/stream?topic=Job:told&index=" + index);
        try (InputStream lines = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream())
                .body()) {
            assertEquals("{}", line(lines));
            assertTrue(line(lines).startsWith("{\"Index\":" + index + ",\"Events\":[{\"Topic\":\"Job\""));
            client.write("/v1/jobs", ApiJobs.service("told", 1, 2));
            Eventually.value(() -> line(lines), event -> event.contains("\"Version\":1"));
        }
    }

    @Test
    void selectsEventsByTheIdOfARowOrOfItsDeployment() throws Exception {
        deployed(ApiJobs.service("keyed", 1, 1));
        long index = client.read("/v1/job/keyed").path("JobModifyIndex").asLong();
        JsonNode allocation = client.read("/v1/job/keyed/allocations").path(0);
        String deployment = client.read("/v1/job/keyed/deployment").path("ID").asText();
        for (String topic : List.of(
                "Allocation:" + allocation.path("ID").asText(),
                "Allocation:" + deployment,
                "Evaluation:" + allocation.path("EvalID").asText(),
                "Evaluation:" + deployment,
                "Deployment:" + deployment)) {
            URI uri = URI.create(address + "/v1/event/stream?topic=" + topic + "&index=" + index);
            try (InputStream lines = HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofInputStream())
                    .body()) {
                assertEquals("{}", line(lines));
                assertTrue(line(lines).contains(topic.substring(topic.indexOf(':') + 1)), topic);
            }
        }
    }

    private static String line(InputStream lines) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = lines.read(); next != '\n'; next = lines.read()) {
            assertNotEquals(-1, next, "the stream has ended");
            line.append((char) next);
        }
        return line.toString();
    }

    /** Calls every route that only reads, for some of the newest rows of each kind. */
    @Test
    void answersInTheFormThatItDescribes() throws Exception {
        deployed(ApiJobs.service("x-form", 2, 1));
        deployed(ApiJobs.service("x-form", 2, 2)
                .replace("\"Services\": null", "\"Services\": [{\"Name\": \"x-listed\", \"Provider\": \"nomad\"}]"));
        client.await("/v1/service/x-listed", instances -> instances.size() == 2);
        client.write("/v1/jobs", ApiJobs.batch("x-unplaced", "\"Datacenters\": [\"nowhere\"],"));
        client.write("/v1/jobs", ApiJobs.batch("x-times", "\"Periodic\": {\"Spec\": \"0 3 1 1 *\"},"));
        deployed(ApiJobs.service("x-regions", 1, 1, "\"Multiregion\": {\"Regions\": [{\"Name\": \"east\"}]},"));
        client.write("/v1/job/x-form/scale", "{\"Target\": {\"Group\": \"app\"}, \"Message\": \"noted\"}");
        client.write(
                "/v1/quota",
                "{\"Name\": \"form\", \"Limits\": [{\"Region\": \"east\", \"RegionLimit\": {\"CPU\": 1}}]}");
        client.write(
                "/v1/jobs", ApiJobs.batch("x-scaled", "").replace("\"Tasks\"", "\"Scaling\": {\"Max\": 2}, \"Tasks\""));
        client.write("/v1/var/x/form", "{\"Items\": {\"name\": \"value\"}}");
        String node = client.read("/v1/nodes").at("/0/ID").asText();
        client.write(
                "/v1/volume/host/register",
                "{\"Volume\": {\"Name\": \"form\", \"HostPath\": \"/srv\", \"NodeID\": \"" + node + "\"}}");
        JsonNode document = client.read("/v1/openapi.json");
        TreeMap<String, String> rows = new TreeMap<>();
        rows.put("/v1/evaluation", "/v1/evaluations");
        rows.put("/v1/allocation", "/v1/allocations");
        rows.put("/v1/client/allocation", "/v1/allocations");
        rows.put("/v1/deployment", "/v1/deployments");
        rows.put("/v1/node", "/v1/nodes");
        rows.put("/v1/job", "/v1/jobs");
        rows.put("/v1/scaling/policy", "/v1/scaling/policies");
        rows.put("/v1/var", "/v1/vars");
        rows.put("/v1/namespace", "/v1/namespaces");
        rows.put("/v1/quota", "/v1/quotas");
        rows.put("/v1/quota/usage", "/v1/quotas");
        rows.put("/v1/volume/host", "/v1/volumes");
        SchemaCheck check = new SchemaCheck(document);
        int responseCount = 0;
        for (String path : (Iterable<String>) document.path("paths")::fieldNames) {
            JsonNode schema =
                    document.path("paths").path(path).at("/get/responses/200/content/application~1json/schema");
            int parameter = path.indexOf("/{");
            if (schema.isMissingNode()
                    || path.equals("/v1/event/stream")
                    || path.equals("/v1/agent/monitor")
                    || path.startsWith("/.well-known/") // Standards give their forms; WorkloadIdentityTest reads them.
                    || path.contains("{pool}")
                    || path.equals("/v1/volume/csi/{id}") // Nothing registers CSI volumes over HTTP.
                    || path.equals("/v1/client/metadata") // Only a client keeps it, and these nodes are simulated.
                    || path.startsWith("/v1/acl/") // ACLs are off here; AclRoutesTest checks their forms.
                    || path.startsWith("/v1/client/fs/")) {
                continue;
            }
            List<String> ids = new ArrayList<>();
            if (parameter < 0) {
                ids.add("");
            } else if (path.startsWith("/v1/service/")) {
                ids.add("x-listed");
            } else if (path.startsWith("/v1/rollout/")) {
                ids.add("x-regions");
            } else {
                String list = rows.get(path.substring(0, parameter).replace("/allocations", ""));
                client.read(list + "?reverse=true&per_page=3")
                        .forEach(row -> ids.add(row.path(row.has("ID") ? "ID" : row.has("Path") ? "Path" : "Name")
                                .asText()));
            }
            for (String id : ids) {
                String own = path.replaceAll("\\{.*}", id.replace("/", "%2F"));
                String query = path.equals("/v1/client/stats")
                        ? "?node_id=" + client.read("/v1/nodes").at("/0/ID").asText()
                        : detailFlags(document.path("paths").path(path).at("/get/parameters"));
                Reply reply = client.get(own + query);
                assertEquals(200, reply.status(), own + ": " + reply.text());
                if (!reply.text().equals("null")) {
                    check.check(path, reply.json(), schema);
                }
                responseCount++;
            }
        }
        assertEquals(List.of(), check.violations());
        assertTrue(responseCount > 60, "answers: " + responseCount);
    }

    /** A query that sets those of the {@code parameters} of a route that add details to its response. */
    private static String detailFlags(JsonNode parameters) {
        return parameters.findValuesAsText("name").stream()
                .filter(List.of("diffs", "related", "os", "resources", "meta")::contains)
                .map(name -> name + "=true")
                .collect(Collectors.joining("&", "?", ""));
    }

    @Test
    void reportsNumbersAsText() throws Exception {
        String text = client.get("/v1/metrics?format=prometheus").text();
        assertTrue(
                text.contains("# TYPE steppe_nodes gauge\nsteppe_nodes{region=\"east\",status=\"ready\"} 6.0\n"), text);
        assertFalse(text.contains("NaN"), text);
    }
}
