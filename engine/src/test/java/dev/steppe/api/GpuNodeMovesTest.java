package dev.steppe.api;

import static dev.steppe.api.PlanningFixture.job;
import static dev.steppe.api.PlanningFixture.jobs;
import static dev.steppe.api.PlanningFixture.nodes;
import static dev.steppe.api.PlanningFixture.on;
import static dev.steppe.api.PlanningFixture.preferring;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rebalancing keeps work without devices off nodes with GPUs while other nodes have room. */
final class GpuNodeMovesTest {
    /** Three nodes, of which those with these numbers have a GPU. */
    private static List<Node> withGpus(int... numbers) {
        List<Node> nodes = new ArrayList<>(nodes(3));
        for (int number : numbers) {
            List<DeviceGroup.Instance> card = List.of(new DeviceGroup.Instance("gpu-" + number, true));
            Equipment equipment = Equipment.PLAIN.toBuilder()
                    .devices(List.of(new DeviceGroup("nvidia", "gpu", "a100", card, new TreeMap<>())))
                    .build();
            nodes.set(number, nodes.get(number).toBuilder().equipment(equipment).build());
        }
        return nodes;
    }

    private static List<String> targets(Planning planning, RebalanceGoal goal) {
        return planning.rebalance(goal, 9).moves().stream()
                .map(Move::toNodeId)
                .sorted()
                .toList();
    }

    @Test
    void evensOutOnlyTheOtherNodesUnlessWorseIsAllowed() {
        Planning planning = Planning.of(withGpus(2), on(jobs(100, 100, 100), 0, 0, 0));

        assertEquals(List.of("n1"), targets(planning, RebalanceGoal.even()));
        assertEquals(
                List.of("n1", "n2"),
                targets(
                        planning,
                        RebalanceGoal.even().toBuilder().preserves(false).build()));
    }

    @Test
    void compactsOntoANodeWithoutGpus() {
        Planning planning = Planning.of(withGpus(2), on(jobs(100, 100, 100), 0, 2, 2));

        assertEquals(List.of("n0", "n0"), targets(planning, RebalanceGoal.compact()));
    }

    @Test
    void movesFreelyAmongNodesWithGpus() {
        Planning planning = Planning.of(withGpus(0, 1, 2), on(jobs(100, 100, 100), 0, 0, 0));

        assertEquals(List.of("n1", "n2"), targets(planning, RebalanceGoal.even()));
    }

    @ParameterizedTest
    @CsvSource({"false, 100, n2", "false, 950, n1", "true, 100, n2", "true, 950, n1"})
    void repairsOntoAGpuNodeOnlyIfTheOtherIsFull(boolean leavesGpuNode, int usedMhz, String target) {
        Planning planning = Planning.builder(leavesGpuNode ? withGpus(0, 1) : withGpus(1))
                .running(on(jobs(100, usedMhz, 200), 0, 2, 1))
                .leaving(List.of("n0"))
                .build();

        assertEquals(List.of(target), targets(planning, RebalanceGoal.repair()));
    }

    @Test
    void followsAnAffinityToAGpuNode() {
        Job near = preferring("r2", job("near", 1, 100));
        RebalanceGoal goal = RebalanceGoal.builder().affinities(1).build();

        assertEquals(List.of("n2"), targets(Planning.of(withGpus(2), on(near, 0)), goal));
    }
}
