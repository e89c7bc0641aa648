package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.model.node.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Heartbeats are due every second, with a second of grace. Nodes are counted at time 10,000. */
final class ZoneSilenceTest {
    private static final HeartbeatConfig CONFIG = HeartbeatConfig.every(1_000);

    private final ZoneSilence silence = new ZoneSilence();
    private final List<NodeLease> leases = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"9, 9000, 0, false", "10, 9000, 90, true", "10, 9000, 91, false", "10, 9001, 0, false"})
    void callsTenLateNodesALargePartOfUpToAHundred(int lateCount, long heardMs, int heardCount, boolean isLarge) {
        ZoneSilence.Zone zone = add("dc1", lateCount, heardMs, 1_000);
        add("dc1", heardCount, 9_000, 2_000);
        add("dc1", 5, 8_999, 2_000);
        add("dc2", 200, 10_000, 1_000);

        count();
        count();

        assertEquals(isLarge, silence.isLarge(zone, 21_999));
        assertFalse(silence.isLarge(zone, 22_000));
    }

    @ParameterizedTest
    @CsvSource({"90, true", "91, false"})
    void addsSmallZonesUp(int heardCount, boolean isLarge) {
        add("dc1", 5, 0, 1_000);
        add("dc2", 5, 0, 1_000);
        ZoneSilence.Zone sound = add("dc3", heardCount, 10_000, 1_000);

        count();

        assertEquals(isLarge, silence.isLarge(sound, 21_999));
        assertFalse(silence.isLarge(sound, 22_000));
    }

    @Test
    void countsTheRegionAnewEachTime() {
        ZoneSilence.Zone zone = add("dc1", 5, 0, 1_000);

        count();
        count();

        assertFalse(silence.isLarge(zone, 10_000));
    }

    @Test
    void forgetsAZoneWithItsLastNodeOrTheLeadership() {
        ZoneSilence.Zone zone = add("dc1", 2, 0, 1_000);
        silence.leave(zone);
        assertSame(zone, silence.enter("dc1"));
        silence.leave(zone);
        silence.leave(zone);
        ZoneSilence.Zone next = silence.enter("dc1");
        assertNotSame(zone, next);

        silence.clear();
        assertNotSame(next, silence.enter("dc1"));
    }

    private void count() {
        silence.count(leases, 10_000, 1_000, CONFIG);
    }

    private ZoneSilence.Zone add(String datacenter, int count, long heardMs, long ttlMs) {
        ZoneSilence.Zone zone = null;
        for (int i = 0; i < count; i++) {
            zone = silence.enter(datacenter);
            leases.add(new NodeLease("n" + leases.size(), zone, NodeStatus.READY, heardMs, ttlMs));
        }
        return zone;
    }
}
