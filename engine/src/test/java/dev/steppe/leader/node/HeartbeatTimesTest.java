package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.leader.Warnings;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exact times of a monitor whose heartbeats are due every second, with a second of grace. */
final class HeartbeatTimesTest {
    private final StateStore store = new StateStore();
    private final HeartbeatMonitor monitor = new HeartbeatMonitor(HeartbeatConfig.every(1_000));
    private final List<Command> proposals = new ArrayList<>();
    private long index;

    @BeforeEach
    void lead() {
        monitor.start(store.view(), 0);
    }

    @ParameterizedTest
    @CsvSource({"499, 30500", "500, 2500"})
    void givesANodeThatRegisteredBeforeTheLeadershipTheTimeOfAFailover(long registeredMs, long dueMs) {
        monitor.start(store.view(), 500);
        put("a", "dc1", NodeStatus.READY);

        monitor.published(store.commit(++index, registeredMs), 500);

        assertEquals(dueMs, monitor.nextDeadlineMs());
    }

    @Test
    void findsNodesInViewsThatItHasMissed() {
        put("a", "dc1", NodeStatus.READY);
        store.commit(++index, 0);
        publish(100);

        assertEquals(List.of(status(NodeStatus.DOWN, "a")), at(2_100));
    }

    @Test
    void forgetsARemovedNodeAndEverythingWithTheLeadership() {
        becomes("a", NodeStatus.READY, 0);
        becomes("b", NodeStatus.DOWN, 0);
        store.tx().removeNode(store.view().node("b"));
        publish(0);
        assertEquals(List.of(), beat("b", 10));
        becomes("b", NodeStatus.READY, 20);

        monitor.start(store.view(), 1_000);

        assertEquals(31_000, monitor.nextDeadlineMs());
        monitor.stop();
        assertEquals(Long.MAX_VALUE, monitor.nextDeadlineMs());
    }

    @Test
    void givesANewNodeItsOwnLeaseInThePlaceOfARemovedOne() {
        becomes("a", NodeStatus.DOWN, 0);
        store.tx().removeNode(store.view().node("a"));
        becomes("b", NodeStatus.READY, 500);

        assertEquals(List.of(), beat("a", 600));
        assertEquals(List.of(status(NodeStatus.DOWN, "b")), at(2_500));
    }

    @Test
    void proposesTheReturnOfANodeEveryFiveSeconds() {
        becomes("a", NodeStatus.DOWN, 0);
        List<Command> ready = List.of(status(NodeStatus.READY, "a"));

        assertEquals(ready, beat("a", 100));
        assertEquals(List.of(), beat("a", 5_099));
        assertEquals(ready, beat("a", 5_100));
    }

    @ParameterizedTest
    @CsvSource({"2000, true", "7000, true", "7001, false"})
    void attributesALossToItsOwnProposalForFiveSeconds(long heardMs, boolean isBack) {
        becomes("a", NodeStatus.READY, 0);
        at(2_000);
        beat("a", heardMs);

        becomes("a", NodeStatus.DOWN, heardMs);

        assertEquals(isBack ? List.of(status(NodeStatus.READY, "a")) : List.of(), at(heardMs));
    }

    @Test
    void looksAtADisconnectedNodeAfterEachTimeToLiveAndGrace() {
        becomes("a", NodeStatus.READY, 0);
        becomes("a", NodeStatus.DISCONNECTED, 500);

        assertEquals(List.of(), at(2_499));
        assertEquals(List.of(status(NodeStatus.DOWN, "a")), at(2_500));
        assertEquals(4_500, monitor.nextDeadlineMs());
    }

    @Test
    void postponesARepetitionByItsOwnPause() {
        becomes("a", NodeStatus.READY, 0);
        at(2_000);

        monitor.onCycle(1_500);

        assertEquals(List.of(), at(7_999));
        assertEquals(1, at(8_000).size());
    }

    @Test
    void grantsTimesThatSpreadByTheGoldenRatio() {
        assertEquals(
                List.of(1_618L, 1_236L, 1_854L),
                Stream.generate(() -> monitor.onRenewal(List.of(), 0, proposals::add))
                        .limit(3)
                        .toList());
    }

    @Test
    void holdsASilentDatacenterForWholeIntervalsAndAnnouncesThatOnce() {
        IntStream.range(0, 10).forEach(i -> put("n" + i, "old", NodeStatus.READY));
        publish(0);
        IntStream.range(0, 10).forEach(i -> put("n" + i, "dc1", NodeStatus.READY));
        publish(0);

        assertEquals(
                List.of("many nodes fell silent together, 10 of them in datacenter dc1, and are not replaced yet:"
                        + " those that stay silent go down within 12 to 60 s; check the network of the datacenter"),
                Warnings.of(() -> at(2_000)));

        List<Long> seconds = new ArrayList<>();
        while (monitor.nextDeadlineMs() < 100_000) {
            long nowMs = monitor.nextDeadlineMs();
            for (Command command : at(nowMs)) {
                assertEquals(0, nowMs % 1_000);
                seconds.add(nowMs / 1_000);
                becomes(((Command.SetNodeStatus) command).nodeIds().get(0), NodeStatus.DOWN, nowMs);
            }
        }
        assertEquals(List.of(19L, 23L, 26L, 30L, 37L, 41L, 44L, 48L, 55L, 59L), seconds);
    }

    @Test
    void halvesTheLossesOfANodeAfterEachForgivingTime() {
        NodeLease lease = new NodeLease("a", new ZoneSilence().enter("dc1"), NodeStatus.READY, 0, 0);
        List<Integer> counts = new ArrayList<>();

        for (long nowMs : List.of(1_000, 1_001, 1_002, 1_101, 1_201, 1_401)) {
            lease.lost(nowMs, 100);
            counts.add(lease.lossCount);
        }

        assertEquals(List.of(1, 2, 3, 4, 3, 1), counts);
    }

    private List<Command> at(long nowMs) {
        proposals.clear();
        monitor.onTime(nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private List<Command> beat(String id, long nowMs) {
        proposals.clear();
        monitor.onHeartbeats(List.of(id), nowMs, proposals::add);
        return List.copyOf(proposals);
    }

    private void becomes(String id, NodeStatus status, long nowMs) {
        put(id, "dc1", status);
        publish(nowMs);
    }

    private void put(String id, String datacenter, NodeStatus status) {
        store.tx().putNode(StateSamples.node(id, datacenter, new Resources(100, 100, 100)), status, index + 1);
    }

    private void publish(long nowMs) {
        monitor.published(store.commit(++index, nowMs), nowMs);
    }

    private static Command status(NodeStatus status, String id) {
        return new Command.SetNodeStatus(List.of(id), status);
    }
}
