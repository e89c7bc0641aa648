package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new disk under an old id ({@code raft-log/FAULTS.md#membership-and-upgrade}), and the beginning of new groups. */
class WipedDirectoryTest {
    private static void wipe(Server server) {
        server.crash(PowerLossModel.LOSE_ALL);
        server.disk = new MemoryDisk();
        server.start();
    }

    private static boolean isQuarantined(Server server) {
        return server.node.status().group().isQuarantined();
    }

    /**
     * The third has seen neither entries nor pins: only the wiped member could know that there is something to lose.
     */
    @Test
    void electsNoMemberThatLacksAcknowledgedEntries() {
        InvokedGroup group = new InvokedGroup(3, 201).unstarted();
        Server away = group.server(3);
        away.crash(PowerLossModel.LOSE_ALL);
        group.commitExactly(100);
        Server server = group.server(1);
        Server wiped = group.server(2);
        server.crash(PowerLossModel.LOSE_ALL);
        wipe(wiped);
        away.start();
        for (int round = 0; round < 8_000; round++) {
            group.round();
            assertFalse(away.leads() || wiped.leads(), "a hollow member was elected in round " + round);
        }
        assertTrue(isQuarantined(wiped));
        server.start();
        group.commitExactly(10);
        assertEquals(110, server.machine.commands.size(), "an acknowledged command is gone");
    }

    /** Once the old directory is pinned, its successor is refused until an operator changes the membership. */
    @Test
    @Tag("campaign")
    void isIgnoredWhileTheOldDirectoryIsPinned() {
        InvokedGroup group = new InvokedGroup(3, 202);
        group.commitExactly(10);
        group.agree();
        Server wiped = group.follower();
        wipe(wiped);
        group.commitExactly(10);
        for (int round = 0; round < 6_000; round++) {
            group.round();
        }
        assertTrue(isQuarantined(wiped));
        assertEquals(0, wiped.machine.commands.size());
    }

    @Test
    void beginsOnlyWithAllOfTheFirstVoters() {
        InvokedGroup group = new InvokedGroup(3, 203);
        Server late = group.server(2);
        late.crash(PowerLossModel.LOSE_ALL);
        for (int round = 0; round < 6_000; round++) {
            group.round();
        }
        assertTrue(isQuarantined(group.server(1)) && isQuarantined(group.server(3)));
        late.start();
        group.commitExactly(10);
        group.agree();
    }

    /** The member that learned it first still reports after a restart that its log is empty. */
    @Test
    void beginsAlthoughSomeDieInTheMiddle() {
        for (int seed = 0; seed < 20; seed++) {
            InvokedGroup group = new InvokedGroup(3, 300 + seed);
            for (int round = 0; round < seed % 10; round++) {
                group.servers.get(round % 3).node.doWork();
                group.network.deliverAll(1 + seed / 10);
            }
            group.server(1 + seed % 3).crash(PowerLossModel.LOSE_ALL);
            group.server(1 + (seed + 1) % 3).crash(PowerLossModel.LOSE_ALL);
            for (int round = 0; round < 50; round++) {
                group.round();
            }
            group.servers.stream().filter(server -> server.node == null).forEach(Server::start);
            group.commitExactly(3);
            group.agree();
        }
    }
}
