package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.Worker;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.remote.WorkerClient;
import dev.steppe.remote.WorkerProtocol;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers that call the HTTP API of agents with ACLs. */
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WorkersAtAgentsTest {
    private static final String JOB = """
        {'Job': {'ID': '%s', 'Type': 'batch', 'NodePool': 'workers', 'TaskGroups': [{'Name': 'g',
          'Tasks': [{'Name': 't', 'Driver': 'raw_exec', 'Config': {'command': 'true'}, 'Env': {'FRAME': '7'}}]}]}}
        """;

    @TempDir
    private Path directory;

    private static Node node(String id) {
        return Node.of(id, "dc1", Resources.cores(4).memoryGib(8).diskGib(10)).toBuilder()
                .nodePool("workers")
                .build();
    }

    private static WorkerClient client(String url, String token) {
        return WorkerClient.connectLocally(List.of(URI.create(url).getAuthority()), token);
    }

    private static SessionResponse open(WorkerClient client, String nodeId) {
        SessionRequest first = SessionRequest.builder(nodeId, UUID.randomUUID().toString())
                .node(node(nodeId))
                .build();
        long index = client.exchange(first).join().index();
        return client.exchange(first.toBuilder().index(index).build()).join();
    }

    @Test
    void aWorkerRunsJobsThroughAServerAndThroughAClient() throws Exception {
        try (AclRegion region = new AclRegion(directory)) {
            String token = region.token("workers", "worker 'w-*' { policy = 'run' }");
            region.manage("PUT", "/v1/node/pool/workers", "{'Name': 'workers'}");
            for (String url : List.of(region.server(), region.client())) {
                String id = "job" + URI.create(url).getPort();
                BlockingQueue<Work> started = new LinkedBlockingQueue<>();
                Worker worker =
                        Worker.builder(node("w-1"), client(url, token)).start(context -> started.add(context.work()));
                region.manage("PUT", "/v1/jobs", JOB.formatted(id));

                assertEquals("7", started.take().tasks().get(0).env().get("FRAME"));
                worker.leave(Duration.ofMinutes(1)).join();
                assertEquals(
                        "complete",
                        region.manage("GET", "/v1/job/" + id + "/allocations", "")
                                .at("/0/ClientStatus")
                                .asText());
            }
            JsonNode rules = region.manage("GET", "/v1/acl/policy/workers", "").path("RulesJSON");
            assertEquals("w-*", rules.at("/Workers/0/Name").asText());
            assertTrue(rules.path("Node").isNull());
        }
    }

    @Test
    void aTokenSpeaksOnlyForItsOwnNodesAndNeverForAClient() throws Exception {
        try (AclRegion region = new AclRegion(directory)) {
            String ofAll = region.token("all", "worker '*' { policy = 'run' }\nworker 'vip' { policy = 'deny' }");
            String ofOperator = region.token("nodes", "node { policy = 'write' }");
            String machine = region.manage("GET", "/v1/nodes", "").at("/0/ID").asText();

            assertEquals(
                    Status.ACCEPTED, open(client(region.server(), ofAll), "w").status());
            assertEquals(
                    Status.REFUSED, open(client(region.server(), ofAll), "vip").status());
            for (String token : List.of("", "wrong", ofOperator)) {
                assertEquals(
                        Status.REFUSED,
                        open(client(region.server(), token), "w").status());
            }
            for (String token : List.of(ofAll, AclRegion.ROOT)) {
                String message = open(client(region.server(), token), machine).message();
                assertTrue(message.contains("belongs to a client"), message);
            }
            region.send(403, ofAll, "GET", "/v1/node/" + machine, "");
            assertEquals(2, region.manage("GET", "/v1/nodes", "").size());

            JsonNode refusal = region.send(400, ofAll, "POST", WorkerProtocol.PATH, "{'new': 1, 'version': 2}")
                    .json();
            assertEquals(
                    "version is 2, and this release speaks only version 1",
                    refusal.path("message").asText());
            for (String rules : List.of("worker { policy = \\'run\\' }", "worker \\'\\' { policy = \\'write\\' }")) {
                region.send(400, AclRegion.ROOT, "PUT", "/v1/acl/policy/p", "{'Name': 'p', 'Rules': '" + rules + "'}");
            }
        }
    }
}
