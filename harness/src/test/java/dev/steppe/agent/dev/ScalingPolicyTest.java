package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.cli.CommandRun;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The scaling blocks of jobs, as autoscalers and operators read them. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ScalingPolicyTest {
    private static final String LIST = "/v1/scaling/policies";

    /** A batch job has no deployments, so that it can be scaled at any time. */
    private static final String JOB = """
            job "%s" {
              type      = "batch"
              namespace = "%s"
              group "plain" {
                count = 0
                task "t" {
                  driver = "raw_exec"
                  config { command = "true" }
                }
              }
              group "g" {
                scaling {
                  min = 1
                  max = %d
                  policy {
                    cooldown = "10s"
                    check "load" {
                      query = "avg_cpu-allocated"
                      strategy "target-value" { target = 70 }
                    }
                  }
                }
                task "t" {
                  driver = "raw_exec"
                  config {
                    command = "sleep"
                    args    = ["600"]
                  }
                  resources {
                    cpu    = 20
                    memory = 16
                  }
                }
              }
            }
            """;

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "global");
        client = agent.api();
    }

    private static JsonNode json(String text) throws Exception {
        return ApiJson.MAPPER.readTree(text.replace('\'', '"'));
    }

    private static JsonNode submit(String id, String namespace, int max) throws Exception {
        ObjectNode file = ApiJson.MAPPER.createObjectNode().put("JobHCL", JOB.formatted(id, namespace, max));
        return client.write("/v1/jobs", "{\"Job\": " + client.write("/v1/jobs/parse", file.toString()) + "}");
    }

    private static void scale(String job, int count) throws Exception {
        client.write("/v1/job/" + job + "/scale", "{\"Target\": {\"Group\": \"g\"}, \"Count\": " + count + "}");
    }

    private static JsonNode policyOf(String job) throws Exception {
        return client.read("/v1/scaling/policy/"
                + client.read(LIST + "?job=" + job).at("/0/ID").asText());
    }

    @Test
    void showsTheSamePolicyInTheJobAndTakesThatJobBackUnchanged() throws Exception {
        JsonNode submitted = submit("shown", "default", 5);
        assertEquals("", submitted.path("Warnings").asText());
        JsonNode policy = policyOf("shown");
        long index = submitted.path("JobModifyIndex").asLong();
        assertEquals(json("""
                {'ID': '%s', 'Enabled': true, 'Type': 'horizontal', 'Min': 1, 'Max': 5,
                 'Target': {'Namespace': 'default', 'Job': 'shown', 'Group': 'g'}, 'CreateIndex': %d, 'ModifyIndex': %d,
                 'Policy': {'cooldown': '10s', 'check': [{'load': [{'query': 'avg_cpu-allocated',
                  'strategy': [{'target-value': [{'target': 70}]}]}]}]}}
                """.formatted(policy.path("ID").asText(), index, index)), policy);

        scale("shown", 2);
        JsonNode job = client.read("/v1/job/shown");
        assertEquals(policy, job.at("/TaskGroups/1/Scaling"));
        assertEquals(
                "",
                client.write("/v1/jobs", "{\"Job\": " + job + "}")
                        .path("Warnings")
                        .asText());
        assertEquals(job.path("Version"), client.read("/v1/job/shown").path("Version"));
    }

    @Test
    void changesWithItsBlockAndNotWithTheCount() throws Exception {
        submit("life", "default", 9);
        JsonNode first = policyOf("life");
        long listIndex = client.get(LIST).index();
        FutureTask<Reply> waiting = new FutureTask<>(() -> client.get(LIST + "?job=life&index=" + listIndex));
        new Thread(waiting).start();
        for (int count = 2; count <= 9; count++) { // more versions than are kept
            scale("life", count);
        }
        assertEquals(first, policyOf("life"));
        assertEquals(listIndex, client.get(LIST).index());

        JsonNode changed = submit("life", "default", 4).path("JobModifyIndex");
        assertEquals(changed, waiting.get().json().at("/0/ModifyIndex"));
        assertEquals(first.path("ID"), policyOf("life").path("ID"));
        assertEquals(first.path("CreateIndex"), policyOf("life").path("CreateIndex"));

        client.done("DELETE", "/v1/job/life", "");
        JsonNode stopped = policyOf("life");
        assertFalse(stopped.path("Enabled").asBoolean());
        assertTrue(stopped.path("ModifyIndex").asLong() > changed.asLong());
        ObjectNode again = (ObjectNode) client.read("/v1/job/life");
        client.write("/v1/jobs", "{\"Job\": " + again.put("Stop", false) + "}");
        JsonNode started = policyOf("life");
        assertTrue(started.path("Enabled").asBoolean());
        assertTrue(started.path("ModifyIndex").asLong()
                > stopped.path("ModifyIndex").asLong());

        long beforePurge = client.get(LIST).index();
        client.done("DELETE", "/v1/job/life?purge=true", "");
        assertEquals(0, client.read(LIST + "?job=life&index=" + beforePurge).size());
        Reply missing = client.get("/v1/scaling/policy/" + first.path("ID").asText());
        assertEquals("404 policy not found", missing.status() + " " + missing.text());
    }

    @Test
    void selectsByNamespaceTypeAndPrefix() throws Exception {
        client.write("/v1/namespace", "{\"Name\": \"other\"}");
        submit("twin", "default", 5);
        submit("twin", "other", 5);
        String id = client.read(LIST + "?job=twin&namespace=other").at("/0/ID").asText();
        assertNotEquals(id, policyOf("twin").path("ID").asText());
        assertEquals(
                2, client.read(LIST + "?job=twin&namespace=*&type=horizontal").size());
        assertEquals(0, client.read(LIST + "?job=twin&type=vertical").size());
        assertEquals(0, client.read(LIST + "?prefix=" + id).size());
        assertEquals(
                "other",
                client.read("/v1/scaling/policy/" + id).at("/Target/Namespace").asText());
        String search = "{\"Context\": \"scaling_policy\", \"Prefix\": \"" + id.substring(0, 8) + "\"}";
        assertEquals(
                json("['" + id + "']"),
                client.write("/v1/search?namespace=other", search).at("/Matches/scaling_policy"));
    }

    /** The requests are those that the Nomad Autoscaler 0.5.0 was seen to send to Nomad. */
    @Test
    void servesTheRequestsOfTheAutoscaler() throws Exception {
        submit("busy", "default", 4);
        String terms = "namespace=default&wait=300000ms";
        String id = client.read(LIST + "?index=1&wait=300000ms&job=busy")
                .at("/0/ID")
                .asText();
        assertEquals(
                4,
                client.read("/v1/scaling/policy/" + id + "?wait=300000ms")
                        .path("Max")
                        .asInt());
        String allocation = client.await(
                        "/v1/job/busy/allocations?all=false&" + terms,
                        rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                .at("/0/ID")
                .asText();
        Reply status = client.get("/v1/job/busy/scale?index=1&" + terms);
        assertEquals(1, status.json().at("/TaskGroups/g/Running").asInt());
        assertEquals(
                20,
                client.read("/v1/job/busy?" + terms)
                        .at("/TaskGroups/1/Tasks/0/Resources/CPU")
                        .asInt());
        JsonNode usage = client.read("/v1/client/allocation/" + allocation + "/stats?" + terms);
        assertTrue(usage.at("/ResourceUsage/CpuStats/TotalTicks").isNumber(), usage.toString());
        client.write("/v1/job/busy/scale?" + terms, json("""
                {'Count': 3, 'Target': {'Group': 'g', 'Job': 'busy'}, 'Message': 'scaling up', 'Error': false,
                 'Meta': {'nomad_policy_id': '%s'}, 'Region': '', 'Namespace': '', 'SecretID': ''}
                """.formatted(id)).toString());
        JsonNode group = client.read("/v1/job/busy/scale?index=" + status.index() + "&" + terms)
                .at("/TaskGroups/g");
        assertEquals(3, group.path("Desired").asInt());
        assertEquals(id, group.at("/Events/0/Meta/nomad_policy_id").asText());
    }

    @Test
    void commandsListAndShowPolicies() throws Exception {
        submit("listed", "default", 5);
        String digits = policyOf("listed").path("ID").asText().substring(0, 8);
        assertEquals("""
                POLICY    NAMESPACE  JOB     GROUP  TYPE        ENABLED
                %s  default    listed  g      horizontal  yes
                """.formatted(digits), steppe("list", "-job", "listed"));
        String shown = steppe("info", digits);
        assertTrue(shown.contains("count: 1 to 5\n") && shown.contains("\"target\" : 70"), shown);
        String refusal = steppe("info", "nosuch");
        assertTrue(refusal.contains("no scaling policy has an id that begins with \"nosuch\""), refusal);
    }

    private static String steppe(String verb, String... rest) {
        return CommandRun.merged("scaling", "policy", verb, "--address=" + agent.address(), rest)
                .out();
    }
}
