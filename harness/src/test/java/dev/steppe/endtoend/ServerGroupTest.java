package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RemoteCommandSession;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers and a client that was told the address of one of them, in this process. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ServerGroupTest {
    private static final String JOB = """
            {"Job": {"ID": "%s", "Type": "service", "TaskGroups": [{"Name": "app", "Count": %d, "Tasks": [
              {"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "Config": {"command": "sleep", "args": ["600"]}}]}]}}
            """;

    @TempDir
    private Path directory;

    @Test
    void isReachedThroughAnyServerWhoeverLeads() throws Exception {
        int first = LocalAgents.firstOf(6);
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<AgentProcess> started = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                started.add(agents.start("server-" + id, """
                        server {
                          enabled = true
                          id = %d
                          members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                        }
                        """.formatted(id, first, first + 2, first + 4)));
            }
            List<ApiClient> servers = started.stream().map(LocalAgents::ready).toList();
            int follower = (leader(servers.get(0), first) + 1) % 3;
            AgentProcess machine = agents.start("client", """
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    """.formatted(first + 2 * follower));
            LocalAgents.ready(machine);
            servers.get(follower).writeRepeatable("/v1/jobs", JOB.formatted("web", 1));
            runsCommands(servers, started);
            for (int next = 0; next < 3; next++) {
                String address = "127.0.0.1:" + (first + 2 * next);
                JsonNode done = servers.get((next + 1) % 3)
                        .writeRepeatable("/v1/operator/raft/transfer-leadership?address=" + address, "");
                assertEquals(address, done.at("/To/Address").asText());
                servers.get((next + 2) % 3).writeRepeatable("/v1/jobs", JOB.formatted("job-" + next, 0));
                for (ApiClient server : servers) {
                    server.await("/v1/status/leader", leader -> leader.asText().equals(address));
                }
            }
            for (ApiClient server : servers) { // Two of them forward to the leader.
                ApiClient.Reply refused =
                        server.send("PUT", "/v1/job/web/scale", "{\"Target\": {\"Group\": \"no\"}, \"Count\": 1}");
                assertEquals("task group \"no\" specified for scaling does not exist in job", refused.text());
                assertEquals(400, refused.status());
            }
            removesAServer(servers, first);
            deletesAnEvaluation(servers.get(0));
            servers.get(0).done("DELETE", "/v1/job/web?purge=true", "");
            servers.get(0)
                    .await(
                            "/v1/allocations",
                            rows -> !rows.findValuesAsText("ClientStatus").contains("running"));
            assertEquals(List.of(), agents.halts());
        }
    }

    /** The position of the leader among the servers. */
    private static int leader(ApiClient server, int first) throws Exception {
        String address = server.await(
                        "/v1/status/leader", leader -> !leader.asText().isEmpty())
                .asText();
        return (Integer.parseInt(address.substring(address.indexOf(':') + 1)) - first) / 2;
    }

    private static void runsCommands(List<ApiClient> servers, List<AgentProcess> started) throws Exception {
        JsonNode rows = servers.get(0)
                .await(
                        "/v1/job/web/allocations",
                        found -> found.findValuesAsText("ClientStatus").contains("running"));
        String id = rows.at("/0/ID").asText();
        for (AgentProcess server : started) {
            AgentClient client = AgentClient.of(server.address(), "", "");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            RemoteCommandSession.Command plain =
                    new RemoteCommandSession.Command(id, "main", List.of("sh", "-c", "echo out; exit 3"), null);
            assertEquals(3, RemoteCommandSession.run(client, plain, null, out, out));
            assertEquals("out\n", out.toString(StandardCharsets.UTF_8));
        }
        sizesATerminal(AgentClient.of(started.get(0).address(), "", ""), id);
        String nodeId = rows.at("/0/NodeID").asText();
        assertNotEquals(
                "", servers.get(0).read("/v1/node/" + nodeId).path("HTTPAddr").asText());
    }

    /** A command waits for one size only: it could miss a size that is replaced at once. */
    private static void sizesATerminal(AgentClient client, String id) throws Exception {
        assertEquals("30 100\r\n", awaitSize(client, id, "30 100", resize -> {}));
        assertEquals("31 101\r\n", awaitSize(client, id, "31 101", resize -> resize.accept("31 101")));
    }

    /** The size that a terminal which starts with 30 rows and 100 columns has shortly after it had {@code wanted}. */
    private static String awaitSize(AgentClient client, String id, String wanted, Consumer<Consumer<String>> window)
            throws Exception {
        String script =
                "until [ \"$(stty size)\" = '" + wanted + "' ]; do sleep 0.02; done; sleep 0.2; stty size; exit 7";
        RemoteCommandSession.Command command =
                new RemoteCommandSession.Command(id, "main", List.of("sh", "-c", script), "30 100");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertEquals(7, RemoteCommandSession.run(client, command, null, out, out, window));
        return out.toString(StandardCharsets.UTF_8);
    }

    private static void removesAServer(List<ApiClient> servers, int first) throws Exception {
        ApiClient.Reply unknown = servers.get(0).send("DELETE", "/v1/operator/raft/peer?id=nosuch", "");
        assertEquals("id \"nosuch\" was not found in the Raft configuration", unknown.text());
        assertEquals(500, unknown.status());
        JsonNode health = servers.get(0)
                .await(
                        "/v1/operator/autopilot/health",
                        found -> found.path("FailureTolerance").asInt() == 1);
        assertEquals(3, health.path("Servers").size());
        servers.get(0).done("DELETE", "/v1/operator/raft/peer?address=127.0.0.1:" + (first + 2), "");
        Eventually.equal(
                List.of("127.0.0.1:" + first, "127.0.0.1:" + (first + 4)),
                () -> servers.get(0)
                        .await("/v1/operator/raft/configuration")
                        .path("Servers")
                        .findValuesAsText("Address"));
    }

    private static void deletesAnEvaluation(ApiClient server) throws Exception {
        JsonNode evaluations = server.await(
                "/v1/evaluations?job=job-0",
                rows -> rows.findValuesAsText("Status").contains("complete"));
        String body = "{\"EvalIDs\": [\"" + evaluations.at("/0/ID").asText() + "\"]}";
        ApiClient.Reply early = server.send("DELETE", "/v1/evaluations", body);
        assertTrue(early.text().contains("while planning is paused"), early.text());
        server.write("/v1/operator/scheduler/configuration", "{\"PauseEvalBroker\": true}");
        server.write("/v1/jobs", JOB.formatted("open", 1));
        String used = server.read("/v1/job/web/allocations").at("/0/EvalID").asText();
        ApiClient.Reply kept = server.send("DELETE", "/v1/evaluations", "{\"EvalIDs\": [\"" + used + "\"]}");
        assertTrue(kept.text().startsWith("eval " + used + " is not safe to delete"), kept.text());
        assertEquals(
                1, server.done("DELETE", "/v1/evaluations", body).path("Count").asInt());
        assertEquals(0, server.read("/v1/evaluations?job=job-0").size());
        String open = "{\"Filter\": \"Status == pending and JobID matches `^op`\"}";
        assertEquals(
                1, server.done("DELETE", "/v1/evaluations", open).path("Count").asInt());
        assertEquals(0, server.read("/v1/evaluations?job=open").size());
        server.write("/v1/operator/scheduler/configuration", "{}");
    }
}
