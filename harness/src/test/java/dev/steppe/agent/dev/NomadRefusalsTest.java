package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Refusals have the statuses and words that Nomad 1.11.3 answered, and messages have ids that can be looked up. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
@Tag("extended")
final class NomadRefusalsTest {
    private static final int ID_LENGTH = 36;
    private static final String UNKNOWN_ID = "11111111-2222-3333-4444-555555555555";
    private static final String SCALING = "\"Scaling\": {\"Min\": 1, \"Max\": 5},";
    private static final String NEVER_DONE = "\"Update\": {\"Canary\": 1, \"MinHealthyTime\": 240000000000},";
    private static final String QUICKLY_DONE = "\"Update\": {\"MinHealthyTime\": 1000000},";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;
    private static String ended;
    private static String canary;

    private static String job(String id, String type, String jobFields, String groupFields) {
        return """
                {"ID": "%s", "Type": "%s", %s "TaskGroups": [{"Name": "g", %s
                  "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/%s"},
                    "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}
                """.formatted(id, type, jobFields, groupFields, groupFields.equals(NEVER_DONE) ? "false" : "true");
    }

    private static void submit(String job) throws Exception {
        client.write("/v1/jobs", "{\"Job\": " + job + "}");
    }

    private static JsonNode awaitDeployment(String job, String status) throws Exception {
        return client.await(
                "/v1/job/" + job + "/deployment",
                row -> row.path("Status").asText().equals(status));
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "east", "west");
        client = agent.api();
        submit(job("a", "service", "", SCALING + QUICKLY_DONE));
        submit(job("c", "service", "", QUICKLY_DONE));
        submit(job("sys", "system", "", ""));
        submit(job("p", "batch", "\"ParameterizedJob\": {\"Payload\": \"required\", \"MetaRequired\": [\"k\"]},", ""));
        submit(job("f", "batch", "\"ParameterizedJob\": {\"Payload\": \"forbidden\"},", ""));
        submit(job("st", "batch", "\"ParameterizedJob\": {\"Payload\": \"optional\"},", ""));
        client.done("DELETE", "/v1/job/st", "");
        ended = awaitDeployment("a", "successful").path("ID").asText();
        awaitDeployment("c", "successful");
        submit(job("c", "service", "", NEVER_DONE));
        canary = awaitDeployment("c", "running").path("ID").asText();
        client.write("/v1/job/c/versions/x/tag", "{\"Version\": 0}");
    }

    private static void assertRefused(int status, String words, Reply reply) {
        assertTrue(reply.text().contains(words), reply.text());
        assertEquals(status, reply.status(), reply.text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            job/zz/scale | {"Target": {"Group": "g"}, "Count": 1}  | 404 | job "zz" not found
            job/a/scale  | {"Target": {"Group": "h"}, "Count": 1}  | 400 | task group "h" specified for scaling does not
            job/a/scale  | {"Target": {"Group": "g"}, "Count": -1} | 400 | scaling action count can't be negative
            job/a/scale  | {"Target": {"Group": "g"}, "Count": 9}  | 400 | greater than scaling policy maximum: 9 > 5
            job/a/scale  | {"Target": {"Group": "g"}, "Count": 0}  | 400 | less than scaling policy minimum: 0 < 1
            job/c/scale  | {"Target": {"Group": "g"}, "Count": 2}  | 400 | job scaling blocked due to active deployment
            job/sys/scale | {"Target": {"Group": "g"}, "Count": 2} | 400 | type "system" can only be scaled between 0
            job/zz/revert | {"JobVersion": 0} | 500 | job "zz" not found
            job/a/revert  | {"JobVersion": 0} | 500 | can't revert to current version
            job/a/revert  | {"JobVersion": 7} | 500 | job "a" in namespace "default" at version 7 not found
            job/zz/stable | {"JobVersion": 0} | 500 | job "zz" in namespace "default" at version 0 not found
            job/a/versions/x/tag | {"Version": 7} | 500 | job "a" version 7 not found
            job/c/versions/x/tag | {"Version": 1} | 500 | tag "x" already exists on a different version of job "c"
            job/zz/evaluate | {} | 500 | job not found
            job/p/evaluate  | {} | 500 | can't evaluate parameterized job
            job/a/periodic/force | {} | 500 | can't force launch non-periodic job
            job/zz/dispatch | {} | 500 | parameterized job not found
            job/a/dispatch  | {} | 500 | Specified job "a" is not a parameterized job
            job/st/dispatch | {} | 500 | Specified job "st" is stopped
            job/p/dispatch  | {"Meta": {"k": "1"}} | 500 | Payload is not provided but required by parameterized job
            job/f/dispatch  | {"Payload": "eA=="}  | 500 | Payload provided but forbidden by parameterized job
            job/p/dispatch  | {"Payload": "eA=="}  | 500 | Dispatch did not provide required meta keys: [k]
            job/f/dispatch  | {"Meta": {"z": "2"}} | 500 | Dispatch request included unpermitted metadata keys: [z]
            deployment/promote/UNKNOWN | {"All": true}    | 500 | deployment not found
            deployment/promote/ENDED   | {"All": true}    | 500 | can't promote terminal deployment
            deployment/pause/ENDED     | {"Pause": false} | 500 | can't resume terminal deployment
            deployment/fail/ENDED      | {}               | 500 | can't fail terminal deployment
            deployment/promote/CANARY  | {"All": true}    | 500 | Task group "g" has 0/1 healthy allocations
            node/UNKNOWN/drain | {"DrainSpec": {"Deadline": 1000000000}} | 500 | node not found
            client/allocation/UNKNOWN/restart | {} | 404 | Unknown allocation "11111111-2222-3333-4444-555555555555"
            allocation/UNKNOWN/stop | {} | 404 | allocation not found
            """)
    void refusesAsNomadDoes(String path, String body, int status, String words) throws Exception {
        String named =
                path.replace("UNKNOWN", UNKNOWN_ID).replace("ENDED", ended).replace("CANARY", canary);
        assertRefused(status, words, client.send("PUT", "/v1/" + named, body));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a  | 0 | job already exists
            a  | 1 | job exists with conflicting job modify index:
            zz | 5 | job does not exist
            """)
    void enforcesTheIndexOfASubmission(String id, int index, String reason) throws Exception {
        String body = "{\"EnforceIndex\": true, \"JobModifyIndex\": " + index + ", \"Job\": "
                + job(id, "service", "", "") + "}";
        assertRefused(500, "Enforcing job modify index " + index + ": " + reason, client.send("PUT", "/v1/jobs", body));
    }

    @Test
    void refusesAnotherTypeOfJob() throws Exception {
        Reply reply = client.send("PUT", "/v1/jobs", "{\"Job\": " + job("a", "batch", "", "") + "}");
        assertRefused(500, "cannot update job from type \"service\" to \"batch\"", reply);
    }

    @Test
    void eligibilityDoesNotEndADrain() throws Exception {
        JsonNode allocations = client.await("/v1/job/sys/allocations", rows -> !rows.isEmpty());
        String node = "/v1/node/" + allocations.at("/0/NodeID").asText();
        // Without planning no allocation leaves, so the drain stays open.
        client.write("/v1/operator/scheduler/configuration", "{\"PauseEvalBroker\": true}");
        try {
            client.write(node + "/drain", "{\"DrainSpec\": {\"Deadline\": 0}}");
            Reply reply = client.send("PUT", node + "/eligibility", "{\"Eligibility\": \"eligible\"}");
            assertRefused(500, "can not set node's scheduling eligibility to eligible while it is draining", reply);
            client.write(node + "/eligibility", "{\"Eligibility\": \"ineligible\"}");
            assertTrue(client.read(node).path("Drain").asBoolean());
        } finally {
            client.write(node + "/drain", "{\"DrainSpec\": null, \"MarkEligible\": true}");
            client.write("/v1/operator/scheduler/configuration", "{\"PauseEvalBroker\": false}");
        }
    }

    @Test
    void namesADeploymentByItsPublicId() throws Exception {
        Reply reply = client.send("PUT", "/v1/job/c/scale", "{\"Target\": {\"Group\": \"g\"}, \"Count\": 2}");
        assertRefused(400, "deployment " + canary + " of job", reply);
    }

    @Test
    void aFailedRolloutNamesAnAllocationOfTheRegionThatFailed() throws Exception {
        String regions = """
                "Multiregion": {"Regions": [{"Name": "east"}, {"Name": "west", "Meta": {"simulate": "unhealthy"}}]},""";
        submit(job("shop", "service", regions, "\"Update\": {\"MinHealthyTime\": 1000000, \"ProgressDeadline\": 0},"));
        JsonNode deployment = client.await(
                "/v1/job/shop/deployment?region=west",
                row -> row.path("Status").asText().equals("failed"));
        String description = deployment.path("StatusDescription").asText();
        int start = description.lastIndexOf("allocation ") + "allocation ".length();
        JsonNode allocation =
                client.read("/v1/allocation/" + description.substring(start, start + ID_LENGTH) + "?region=west");
        assertEquals(deployment.path("ID"), allocation.path("DeploymentID"));
        client.await(
                "/v1/rollout/shop",
                rollout -> rollout.at("/Regions/1/StatusDescription").asText().equals(description));
    }
}
