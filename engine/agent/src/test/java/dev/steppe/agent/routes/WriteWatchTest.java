package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RaftStatus.DiskStatus;
import dev.steppe.raft.api.RaftStatus.Indexes;
import dev.steppe.raft.quorum.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a server is unhealthy because its log takes no writes. */
final class WriteWatchTest {
    private final WriteWatch watch = new WriteWatch();

    private String faultAt(long nowMs, long lastIndex, long commitIndex, DiskStatus disk) {
        Indexes indexes = new Indexes(lastIndex, lastIndex, commitIndex, commitIndex);
        watch.observe(indexes, nowMs);
        return watch.fault(new RaftStatus(
                2,
                RaftStatus.Role.LEADER,
                1,
                2,
                indexes,
                0,
                RaftStatus.Durability.FORCED,
                new RaftStatus.TimingStatus(new RaftStatus.Broadcast(0, 0, 0), 1_000, 1, 0, false),
                new RaftStatus.GroupStatus(
                        0,
                        Membership.of(List.of(new Membership.Server(2, 1, "127.0.0.1", 4647)), List.of()),
                        false,
                        0,
                        0,
                        1),
                disk));
    }

    @Test
    void aFullDiskIsAFaultAndAShortOneIsNot() {
        assertEquals("", faultAt(0, 5, 5, new DiskStatus(false, true, 0)));
        assertEquals(
                "the disk of server-2 is full: free space in its data_dir",
                faultAt(0, 5, 5, new DiskStatus(true, true, 0)));
    }

    @Test
    void entriesThatWaitAreAFaultOnlyWhileNoneIsCommitted() {
        long stallMs = WriteWatch.STALL_MS;
        assertEquals("", faultAt(0, 5, 5, DiskStatus.ROOMY));
        assertEquals("", faultAt(stallMs, 5, 5, DiskStatus.ROOMY), "idle");
        assertEquals("", faultAt(2 * stallMs, 9, 6, DiskStatus.ROOMY), "busy");
        assertEquals("", faultAt(3 * stallMs - 1, 9, 6, DiskStatus.ROOMY));
        assertTrue(faultAt(3 * stallMs, 9, 6, DiskStatus.ROOMY).contains("not being committed"));
        assertEquals("", faultAt(3 * stallMs, 9, 7, DiskStatus.ROOMY));
    }
}
