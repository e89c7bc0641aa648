package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.Planning;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The topology of a gang, as an embedder meets it. */
final class TopologyRequestsTest {
    private static final Job PLAIN = batch("gang", 2, Task.of("run", "exec", 8_000, 100));
    private static final Job GANG = PLAIN.withAllAtOnce(true);
    private static final Job RACKED = with(Topology.require("${meta.rack}"), GANG);
    private static final List<Node> NODES = Stream.of("a0", "b0", "c0", "b1")
            .map(id -> node(id).withMeta("rack", id.substring(0, 1)))
            .toList();

    private static Job with(Topology topology, Job job) {
        return job.withTopology(topology);
    }

    private static SortedMap<String, String> meta(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }

    @Test
    void theMetaSpellsTheTopologyAndIsNoLabel() {
        assertEquals(meta(Topology.REQUIRE_KEY, "${meta.rack}"), RACKED.meta());
        assertEquals(Map.of(), RACKED.labels());
        assertEquals(RACKED, GANG.withMeta(RACKED.meta()));
        assertEquals(GANG, with(Topology.NONE, RACKED));
        assertEquals(
                meta(Topology.PREFER_KEY, "${meta.row}"),
                with(Topology.prefer("${meta.row}"), RACKED).meta());
        assertThrows(IllegalArgumentException.class, () -> Topology.prefer(""));
    }

    @Test
    void aTopologyWithoutEffectIsRefused() {
        try (ManualEngine manual = new ManualEngine()) {
            assertEquals(
                    "Meta sets steppe_topology_prefer, which needs AllAtOnce; set all_at_once = true, or remove it",
                    manual.refusal(manual.engine.submit(with(Topology.prefer("${meta.rack}"), PLAIN))));
            String typo = manual.refusal(manual.engine.submit(with(Topology.require("meta.rack"), GANG)));
            assertTrue(
                    typo.startsWith("Meta has a steppe_topology_require that is meta.rack, which no node has; write"
                            + " ${meta.rack}"),
                    typo);
            SortedMap<String, String> both = meta(Topology.PREFER_KEY, "${meta.row}");
            both.putAll(RACKED.meta());
            assertEquals(
                    "Meta sets both steppe_topology_require and steppe_topology_prefer; keep one of them",
                    manual.refusal(manual.engine.submit(GANG.withMeta(both))));
            Job inGroup = GANG.withGroups(List.of(GANG.groups().get(0).withMeta(RACKED.meta())));
            assertEquals(
                    "TaskGroups[0].Meta sets steppe_topology_require, which has no effect there; set it in the meta of"
                            + " the job",
                    manual.refusal(manual.engine.submit(inGroup)));
        }
    }

    @Test
    void level3RefusesATopologyAlsoInADispatch() {
        try (ManualEngine old =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(3))) {
            String refusal = old.refusal(old.engine.submit(RACKED));
            assertTrue(refusal.startsWith("this region cannot keep a gang on one value of an attribute yet"), refusal);
            Lineage.Parameterized parameters =
                    new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of(Topology.REQUIRE_KEY));
            old.submit(GANG.withLineage(new Lineage(null, parameters, "", false)));
            assertEquals(refusal, old.refusal(old.engine.dispatch(JobKey.of("gang"), RACKED.meta(), new byte[0])));
        }
    }

    @Test
    void theQueueNamesTheAttribute() {
        try (ManualEngine manual = new ManualEngine()) {
            manual.register(NODES.get(0), NODES.get(1), NODES.get(2));
            manual.submit(RACKED);
            assertEquals(List.of("cpu", "room on one value of ${meta.rack}"), manual.waitsFor("gang"));
            manual.register(NODES.get(3));
            assertEquals(List.of("b0", "b1"), manual.nodesOf("gang"));
        }
    }

    @Test
    void planningPlacesAGangInOneRackAndMakesNoRoomAcrossRacks() {
        Planning planning = Planning.of(NODES, List.of());
        assertEquals(
                List.of("b0", "b1"),
                planning.place(List.of(RACKED)).assignments().stream()
                        .map(Assignment::nodeId)
                        .toList());
        assertThrows(IllegalArgumentException.class, () -> planning.rebalance(RebalanceGoal.roomFor(RACKED), 9));
    }

    @Test
    void rebalancingMovesAMemberOnlyWithinARequiredValue() {
        Job pair = ManualEngine.service("pair", 2, Task.of("run", "exec", 3_000, 100))
                .withAllAtOnce(true);
        Job bound = with(Topology.require("${meta.rack}"), pair);
        assertEquals(List.of("a0"), targetsOfEven(pair, NODES.subList(0, 2)));
        assertEquals(List.of(), targetsOfEven(bound, NODES.subList(0, 2)));
        assertEquals(List.of("b1"), targetsOfEven(bound, NODES));
        assertEquals(List.of(), targetsOfEven(with(Topology.prefer("${meta.rack}"), pair), NODES));
    }

    private static List<String> targetsOfEven(Job pair, List<Node> nodes) {
        List<Assignment> running = List.of(Assignment.of(pair, "g", 0, "b0"), Assignment.of(pair, "g", 1, "b0"));
        return Planning.of(nodes, running).rebalance(RebalanceGoal.even(), 9).moves().stream()
                .map(Move::toNodeId)
                .toList();
    }
}
