package dev.steppe.place.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment.Cores;
import dev.steppe.model.node.Equipment.PortRange;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorldReaderTest {
    private static final long NOW_MS = 1_780_315_200_000L; // 2026-06-01T12:00:00Z

    @Test
    void readsEveryFieldOfANode() throws Exception {
        World world = whole();
        assertEquals(NOW_MS, world.nowMs());
        assertEquals(900, world.snapshotIndex());
        assertEquals(SchedulerConfig.Algorithm.SPREAD, world.config().algorithm());
        assertTrue(world.config().preemption().system()
                && world.config().preemption().service());
        Node node = world.nodes().get(0).node();
        assertEquals("rack-0", node.id());
        assertEquals("big-0", node.name());
        assertEquals(new TreeMap<>(Map.of("kernel.name", "linux", "unique.hostname", "h-0")), node.attributes());
        assertEquals(new Resources(13_900, 7_936, 98_304), node.capacity());
        assertEquals(new Cores(List.of(1, 2, 3), 3_500), node.equipment().cores());
        assertEquals(
                List.of(new DeviceGroup(
                        "nvidia",
                        "gpu",
                        "a100",
                        List.of(new DeviceGroup.Instance("g0", true), new DeviceGroup.Instance("g1", false)),
                        new TreeMap<>(Map.of("memory", "40 GiB", "ecc", "true")))),
                node.equipment().devices());
        assertEquals(
                List.of("10.0.0.1", "192.168.0.1"),
                node.equipment().networks().stream()
                        .flatMap(network -> network.addresses().stream())
                        .map(NodeNetwork.Address::address)
                        .toList());
        assertEquals(
                List.of(new PortRange(22, 22), new PortRange(8500, 8600)),
                node.equipment().ports().reserved());
        assertEquals(new TreeMap<>(Map.of("docker", false)), node.equipment().drivers());
        assertEquals("rack-1", world.nodes().get(1).node().id());
        assertEquals(NodeStatus.DOWN, world.nodes().get(2).status());
        assertEquals(Eligibility.DRAINING, world.nodes().get(2).eligibility());
        assertEquals(
                new TreeMap<>(Map.of("docker", true)),
                world.nodes().get(2).node().equipment().drivers());
    }

    @Test
    void readsEveryFieldOfAnAllocation() throws Exception {
        World world = whole();
        Allocation allocation = world.allocations().get(0);
        assertEquals("a0", world.ids().text(allocation.id()));
        assertEquals(new Allocation.Slot(world.evaluation().job(), "api", 3), allocation.slot());
        assertEquals(new Allocation.Origin(10, 1, 2, true), allocation.origin());
        assertEquals(new Resources(7_200, 300, 150), allocation.resources());
        assertEquals(
                new Held(
                        List.of(new Held.Port("http", 8080, 80, "10.0.0.1", false)),
                        List.of(1, 2),
                        List.of(new Held.Device("main", "nvidia/gpu/a100", List.of("g0"), 0)),
                        500),
                allocation.held());
        assertEquals(Allocation.Health.UNHEALTHY, allocation.status().health());
        assertEquals(ClientStatus.FAILED, allocation.status().client());
        assertEquals(700_000, allocation.score());
        History history = allocation.history();
        assertEquals(world.allocations().get(1).id(), history.next());
        assertTrue(history.transition().reschedule());
        assertEquals(world.evaluation().id(), history.followUpEvalId());
        assertEquals(List.of(new History.ServerState(ClientStatus.UNKNOWN, NOW_MS - 60_000)), history.states());
        assertEquals(new History.Tasks(NOW_MS - 1_000, false, NOW_MS - 30_000), history.tasks());
        assertEquals(History.Last.FOUND_NO_NODE, history.tracker().last());
        assertEquals(30_000, history.tracker().attempts().get(0).delayMs());
        assertEquals(NOW_MS - 5_000, history.modifyTimeMs());
    }

    @Test
    void assignsUnlistedResourcesFromJob() throws Exception {
        Allocation silent = whole().allocations().get(1);
        assertEquals(new Resources(500, 256, 300), silent.resources());
        assertEquals(
                List.of(new Held.Port("http", 8080, 0, "10.0.0.1", false)),
                silent.held().ports());
    }

    @Test
    void ordersDeploymentsByAgeAndReadsTheirGroups() throws Exception {
        World world = whole();
        assertEquals(
                List.of("old", "new"),
                world.deployments().stream()
                        .map(deployment -> world.ids().deploymentText(deployment.id()))
                        .toList());
        Deployment.GroupState group = world.deployments().get(1).groups().get(0);
        assertEquals(
                new Deployment.GroupState(
                        "api",
                        true,
                        600_000,
                        NOW_MS + 60_000,
                        4,
                        2,
                        1,
                        1,
                        new Deployment.Canaries(
                                1, List.of(world.allocations().get(0).id()), false, true)),
                group);
    }

    @Test
    void fillsInDefaults() throws Exception {
        World world = WorldReader.read(bytes("""
                {"Now": 1780315200000000000, "Fresh": [], "Nodes": [{"ID": "n", "Fresh": 1}],
                 "Jobs": [{"ID": "j", "Version": 1, "TaskGroups": []}, {"ID": "j", "TaskGroups": []}],
                 "Evaluation": {"ID": "e", "JobID": "j", "TriggeredBy": "luck"}}
                """));
        assertEquals(NOW_MS, world.nowMs());
        assertEquals(SchedulerConfig.DEFAULT, world.config());
        assertEquals("dc1", world.nodes().get(0).node().datacenter());
        assertEquals(
                List.of(NodeNetwork.HOST),
                world.nodes().get(0).node().equipment().networks());
        assertEquals(Trigger.SCHEDULED, world.evaluation().trigger());
        assertEquals(1, world.current(world.evaluation().job()).version());
        assertFalse(world.jobs().get(0).indexes().jobModifyIndex()
                == world.jobs().get(1).indexes().jobModifyIndex());
        assertNull(WorldReader.read(bytes("""
                {"Now": 1, "Evaluation": {"ID": "e", "JobID": "gone", "TriggeredBy": "job-deregister"}}
                """)).current(world.evaluation().job()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [] | The document is a list; it must be an object (line 1, column 1)
            {} | Now is missing; say what time it is, such as 2026-01-31T12:00:00Z (line 1, column 1)
            {"Now": "noon"} | Now is noon; write a moment such as 2026-01-31T12:00:00Z, or Unix nanoseconds (line 1, column 9)
            {"Now": 1, "Nodes": {}} | Nodes is an object; it must be a list of objects (line 1, column 21)
            {"Now": 1, "Nodes": [{"ID": "n"}, {"ID": "n"}]} | Nodes[1].ID is n for the second time; ids must differ (line 1, column 42)
            {"Now": 1, "Nodes": [{"ID": "n", "Status": "up"}]} | Nodes[0].Status is up; write ready, down, initializing or disconnected (line 1, column 44)
            {"Now": 1} | Evaluation is missing; say which question to answer (line 1, column 1)
            """)
    void refusesWithOneMessage(String document, String message) {
        WorldReader.Refused refused = assertThrows(WorldReader.Refused.class, () -> WorldReader.read(bytes(document)));
        assertEquals(message, refused.getMessage());
    }

    private static World whole() throws IOException, WorldReader.Refused {
        try (InputStream file = WorldReaderTest.class.getResourceAsStream("/worlds/whole.json")) {
            assertNotNull(file);
            return WorldReader.read(file.readAllBytes());
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
