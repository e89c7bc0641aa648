package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.leader.node.HeartbeatConfig;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ten thousand simulated nodes of one region, many of which fall silent together
 * ({@code engine/docs/operate/nodes.md}).
 */
final class NodeLossTest {
    private static final int NODES = 10_000;
    private static final long SEED = 16;
    private static final long MINUTE_MS = 60_000;

    /** Heartbeats every 200 to 400 s. */
    private static final HeartbeatConfig DEFAULT = HeartbeatConfig.every(10_000);
    /** Heartbeats every 10 to 20 s, so that every silent node is noticed within half a minute. */
    private static final HeartbeatConfig FREQUENT = new HeartbeatConfig(10_000, 1_000);

    /** Whether the node stays when three of ten are lost in all datacenters. */
    private static boolean anywhere(int node) {
        return node % 10 >= 3;
    }

    /** Whether it stays when as many are lost in the first datacenter. */
    private static boolean inOneZone(int node) {
        return node % 2 == 1 || node % 10 >= 6;
    }

    /** One allocation for each node runs, and heartbeats come evenly. */
    private static BeatingFleet fleet(HeartbeatConfig config) {
        BeatingFleet fleet = new BeatingFleet(config, NODES, SEED);
        fleet.pass(5 * MINUTE_MS, node -> true);
        assertEquals(NODES, fleet.placedCount());
        return fleet;
    }

    @Test
    void replacesNothingIfThreeOfTenAreBackAfterNinetySeconds() {
        for (HeartbeatConfig config : List.of(DEFAULT, FREQUENT)) {
            BeatingFleet fleet = fleet(config);
            fleet.pass(90_000, NodeLossTest::anywhere);
            fleet.pass(15 * MINUTE_MS, node -> true);
            fleet.pass(90_000, NodeLossTest::inOneZone);
            fleet.pass(15 * MINUTE_MS, node -> true);
            assertEquals(0, fleet.lossCount(), config::toString);
            assertEquals(NODES, fleet.placedCount(), config::toString);
        }
    }

    @Test
    @Tag("campaign")
    void replacesThreeOfTenWithinElevenMinutesIfTheyStayAway() {
        BeatingFleet fleet = fleet(FREQUENT);
        fleet.pass(2 * MINUTE_MS, NodeLossTest::anywhere);
        assertEquals(0, fleet.lossCount());
        int beforeCount = 0;
        for (int minute = 2; minute < 11; minute++) {
            fleet.pass(MINUTE_MS, NodeLossTest::anywhere);
            int lostCount = fleet.lossCount() - beforeCount;
            assertTrue(lostCount <= 3_000 / 6, "in minute " + minute + ": " + lostCount);
            beforeCount = fleet.lossCount();
        }
        assertEquals(3_000, fleet.lossCount());
        assertEquals(NODES, fleet.runningCount());
    }

    /** Three of ten nodes are away for four seconds out of eight, and five leaders follow each other. */
    @Test
    @Tag("campaign")
    void writesNothingWhileThreeOfTenFlapForAnHourAndLeadersChange() {
        BeatingFleet fleet = fleet(FREQUENT);
        int entryCount = fleet.entryCount();
        IntPredicate flapping = node -> node % 10 >= 3 || (fleet.nowMs() / 1_000 + node) % 8 < 4;
        for (int election = 0; election < 5; election++) {
            fleet.pass(10_000, node -> false);
            fleet.elect();
            fleet.pass(20_000, flapping);
        }
        fleet.pass(60 * MINUTE_MS, flapping);
        assertEquals(0, fleet.lossCount());
        assertEquals(entryCount, fleet.entryCount());
    }

    /** A hundred nodes, too few to be held, are away for every other minute: 3,000 times in an hour. */
    @Test
    @Tag("campaign")
    void trustsNodesLessThatComeAndGo() {
        BeatingFleet fleet = fleet(FREQUENT);
        int evaluationCount = fleet.evaluationCount();
        int entryCount = fleet.entryCount();
        fleet.pass(60 * MINUTE_MS, node -> node % 100 != 0 || (fleet.nowMs() / 1_000 + node) % 120 < 60);
        assertTrue(fleet.lossCount() <= 4 * 100, "losses: " + fleet.lossCount());
        int newEvaluationCount = fleet.evaluationCount() - evaluationCount;
        assertTrue(newEvaluationCount <= 4 * fleet.jobCount(), "evaluations: " + newEvaluationCount);
        int newEntryCount = fleet.entryCount() - entryCount;
        assertTrue(newEntryCount <= 10 * fleet.jobCount(), "entries: " + newEntryCount);
    }
}
