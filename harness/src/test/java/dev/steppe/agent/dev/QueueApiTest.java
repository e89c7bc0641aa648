package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the API shows of the queue and sets about it, on an agent with one simulated node. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class QueueApiTest {
    private static final String CONFIG = "/v1/operator/scheduler/configuration";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 1, "global");
        client = agent.api();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static String job(String id, int count, long memoryMb) {
        return json("""
                {'Job': {'ID': '%s', 'TaskGroups': [{'Name': 'g', 'Count': %d, 'Tasks': [{'Name': 't',
                 'Driver': 'docker', 'Config': {'image': 'a'}, 'Resources': {'CPU': 100, 'MemoryMB': %d}}]}]}}
                """.formatted(id, count, memoryMb));
    }

    @Test
    void showsThePlaceOfEachWaitingJobAndWhatAllOfThemNeed() throws Exception {
        String nodeId = client.await("/v1/nodes", nodes -> nodes.size() == 1)
                .at("/0/ID")
                .asText();
        long memoryMb = client.read("/v1/node/" + nodeId)
                        .at("/NodeResources/Memory/MemoryMB")
                        .asLong()
                * 2
                / 3;
        // A service in the way is waited for ten times as long.
        client.write(CONFIG, json("{'Reservation': {'After': '3s'}}"));
        client.write("/v1/jobs", job("running", 1, memoryMb * 3 / 4));
        client.await("/v1/job/running/allocations", rows -> rows.size() == 1);
        client.write("/v1/jobs", job("first", 2, memoryMb));
        client.await(
                "/v1/queue",
                queue -> queue.at("/Jobs/0/ReservedNodes/0").asText().equals(nodeId));

        // Half of the node is free, and the first job will leave a third.
        assertFalse(client.write("/v1/job/tiny/plan", job("tiny", 1, 64)).has("Queue"));
        JsonNode plan = client.write("/v1/job/small/plan", job("small", 1, memoryMb * 3 / 5));
        assertEquals(
                json("{'NodePool':'default','Place':2,'QueueLength':2}"),
                plan.path("Queue").toString());
        assertEquals(json("['its turn']"), plan.path("WaitsFor").toString());
        assertEquals(
                json("{'reserved for a job ahead in the queue':1}"),
                plan.at("/FailedTGAllocs/g/DimensionExhausted").toString());

        client.write("/v1/jobs", job("second", 1, memoryMb));
        JsonNode queue = client.await("/v1/queue", found -> found.path("Jobs").size() == 2);
        assertEquals(List.of("first", "second"), queue.path("Jobs").findValuesAsText("JobID"));
        assertEquals(1, queue.path("Demand").size());
        assertEquals(3, queue.at("/Demand/0/Allocations").asInt());
        assertEquals(memoryMb, queue.at("/Demand/0/MemoryMB").asLong());
        assertEquals(
                "services-in-the-way",
                queue.at("/Jobs/1/NoExpectedStart/Reason").asText());
        assertEquals(queue.at("/Jobs/1"), client.read("/v1/job/second/queue"));
        assertEquals(
                json("{'Reason':'capacity','Description':'capacity','TaskGroup':'g','Allocations':2,'Until':null}"),
                client.await(
                                "/v1/job/first/state",
                                state -> state.path("Phase").asText().equals("waiting"))
                        .at("/Waits/0")
                        .toString());
        assertEquals(404, client.get("/v1/job/unknown/state").status());
        assertEquals("null", client.get("/v1/job/running/queue").text().strip());
        assertTrue(client.read("/v1/job/second/evaluations")
                .findValuesAsText("StatusDescription")
                .contains("number 2 of 2 in the queue of node pool default, waiting for memory"));
        String metrics = client.get("/v1/metrics?format=prometheus").text();
        assertTrue(
                metrics.contains(json("steppe_queue_allocations{node_pool='default',region='global'} 3.0")), metrics);
    }

    @Test
    void keepsSettingsThatARequestDoesNotName() throws Exception {
        client.write("/v1/namespace", json("{'Name': 'team', 'Weight': 3}"));
        client.write("/v1/namespace", json("{'Name': 'team', 'Description': 'as nomad sends it'}"));
        assertEquals(3, client.read("/v1/namespace/team").path("Weight").asInt());
        client.done("DELETE", "/v1/namespace/team", "");
        client.write("/v1/namespace", json("{'Name': 'team'}"));
        assertFalse(client.read("/v1/namespace/team").has("Weight"));

        client.write(CONFIG, json("{'QueuePolicy': {'ShareHalfLife': '90m'}}"));
        client.write(CONFIG, json("{'QueuePolicy': {'SmallFirst': 'off'}}"));
        client.write(CONFIG, "{}");
        assertEquals(
                json("{'SmallFirst':'off','ShareHalfLife':'1h30m'}"),
                client.read(CONFIG).at("/SchedulerConfig/QueuePolicy").toString());

        client.write("/v1/node/pools", json("{'Name': 'gpu', 'Reservation': {'After': '90m', 'ByPriority': true}}"));
        client.write("/v1/node/pools", json("{'Name': 'gpu'}"));
        assertEquals(
                json("{'After':'1h30m','ByPriority':true}"),
                client.read("/v1/node/pool/gpu").path("Reservation").toString());
        client.write("/v1/node/pools", json("{'Name': 'gpu', 'Reservation': null}"));
        assertFalse(client.read("/v1/node/pool/gpu").has("Reservation"));
    }

    @Test
    void givesBatchWorkTheTimeLimitsOfItsPool() throws Exception {
        client.write(CONFIG, json("{'TimeLimits': {'Max': '48h'}}"));
        client.write(CONFIG, json("{'TimeLimits': {'Default': '4h'}}"));
        client.write(CONFIG, "{}");
        assertEquals(
                json("{'Default':'4h','Max':'48h'}"),
                client.read(CONFIG).at("/SchedulerConfig/TimeLimits").toString());
        assertEquals(
                400,
                client.send("PUT", CONFIG, json("{'TimeLimits': {'Max': '1h'}}"))
                        .status());

        client.write("/v1/node/pools", json("{'Name': 'short', 'TimeLimits': {'Max': '1h'}}"));
        client.write("/v1/node/pools", json("{'Name': 'short'}"));
        assertEquals(
                json("{'Default':'off','Max':'1h'}"),
                client.read("/v1/node/pool/short").path("TimeLimits").toString());
        String batch = job("limited", 0, 16)
                .replace("\"TaskGroups", json("'Type': 'batch', 'NodePool': 'short', 'TaskGroups"));
        client.write("/v1/jobs", batch);
        assertEquals(
                3_600_000_000_000L,
                client.read("/v1/job/limited")
                        .at("/TaskGroups/0/MaxRunDuration")
                        .asLong());
        assertEquals(
                "None",
                client.write("/v1/job/limited/plan", batch).at("/Diff/Type").asText());
        String raised = batch.replace("\"Count", json("'MaxRunDuration': 7200000000000, 'Count"));
        for (String path : List.of("/v1/jobs", "/v1/job/limited/plan")) {
            String response = client.send("PUT", path, raised).response().body();
            assertTrue(response.contains("may run for 2h, but node pool \"short\" allows at most 1h"), response);
        }

        client.write("/v1/node/pools", json("{'Name': 'short', 'TimeLimits': null}"));
        assertFalse(client.read("/v1/node/pool/short").has("TimeLimits"));
        client.write(CONFIG, json("{'TimeLimits': {'Default': 'off', 'Max': 'off'}}"));
    }

    @Test
    void warnsThatHalfAReservationTurnsTheOtherHalfOff() throws Exception {
        for (String path : List.of(CONFIG, "/v1/node/pools")) {
            String name = path.equals(CONFIG) ? "" : "'Name': 'half', ";
            assertEquals(List.of(), warnings(path, "{" + name + "'Reservation': {'After': '1m', 'ByPriority': true}}"));
            assertEquals(
                    List.of("Reservation.ByPriority is missing, so it is turned off: send both fields"),
                    warnings(path, "{" + name + "'Reservation': {'After': '10m'}}"));
        }
        assertEquals(
                json("{'After':'10m','ByPriority':false}"),
                client.read(CONFIG).at("/SchedulerConfig/Reservation").toString());
    }

    private static List<String> warnings(String path, String body) throws Exception {
        return client.send("PUT", path, json(body)).response().headers().allValues("X-Nomad-Warnings");
    }

    @Test
    void refusesSettingsOutOfRange() throws Exception {
        assertEquals(
                400,
                client.send("PUT", CONFIG, json("{'Reservation': {'After': 'soon'}}"))
                        .status());
        assertEquals(
                400,
                client.send("PUT", CONFIG, json("{'QueuePolicy': {'SmallFirst': '9000h'}}"))
                        .status());
        assertEquals(
                400,
                client.send("PUT", "/v1/namespace", json("{'Name': 'a', 'Weight': -1}"))
                        .status());
    }
}
