package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.node.InvokedGroup.Server;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases of a leader whose machine is suspended, so that its monotonic clock stops. */
class SuspendedLeaderTest {
    private final List<String> responses = new ArrayList<>();
    private final ReadListener listener = new ReadListener() {
        @Override
        public void onReadable(long appliedIndex) {
            responses.add("up to " + appliedIndex);
        }

        @Override
        public void onRefused(String reason) {
            responses.add("refused");
        }
    };

    private static InvokedGroup leasing(long seed) {
        InvokedGroup group = InvokedGroup.leasing(3, seed, RaftConfig.Timing.DEFAULT);
        group.commit(20);
        for (int round = 0; round < 1_000; round++) {
            group.round(); // Directories are pinned, which ends the leases of the previous membership.
        }
        return group;
    }

    private static void cutOff(InvokedGroup group, Server alone) {
        for (Server server : group.servers) {
            if (server != alone) {
                group.network.cut(alone.identity(), server.identity());
                group.network.cut(server.identity(), alone.identity());
            }
        }
    }

    private void request(Server server) {
        server.node.read(listener);
        server.node.doWork();
    }

    @ParameterizedTest
    @ValueSource(longs = {441, 442, 443})
    void answersNoStaleReadWhenItWakes(long seed) {
        InvokedGroup group = leasing(seed);
        Server old = group.leader();
        request(old);
        assertEquals(1, responses.size(), "there is no lease, so nothing is tested");
        cutOff(group, old);
        group.suspend(old, 10_000);
        Server next = group.leader();
        assertNotEquals(old, next);
        group.proposalRecord.propose(next.node, 100);
        group.suspend(old, 100);
        request(old);
        old.node.doWork();
        assertEquals(1, responses.size(), () -> "answered without the others: " + responses);
    }

    /** Its clock continues: the leader has read it, and then its process is paused for seconds. */
    @Test
    void answersNoStaleReadAfterAPauseWithinADutyCycle() {
        InvokedGroup group = leasing(445);
        Server old = group.leader();
        cutOff(group, old);
        old.afterLook = () -> {
            for (int round = 0; round < 10_000; round++) {
                group.roundBeside(old);
            }
            assertNotEquals(old, group.leader());
            old.node.read(listener);
        };
        old.node.doWork();
        old.node.doWork();
        assertEquals(List.of("refused"), responses);
    }

    @Test
    void offersItsCommitIndexToOtherThreadsUntilBeforeAnotherMemberLeads() {
        InvokedGroup group = leasing(446);
        Server old = group.leader();
        for (Server server : group.servers) {
            assertEquals(server == old ? old.node.status().indexes().commitIndex() : -1, server.node.leaseIndex());
        }
        cutOff(group, old);

        while (group.servers.stream().noneMatch(server -> server != old && server.leads())) {
            group.roundBeside(old);
        }

        assertTrue(old.leads(), "its agents have run, so nothing is tested");
        assertEquals(-1, old.node.leaseIndex());
    }

    @Test
    void offersNoIndexAfterASuspension() {
        InvokedGroup group = leasing(447);
        Server old = group.leader();
        cutOff(group, old);

        group.suspend(old, 10_000);

        assertEquals(-1, old.node.leaseIndex());
    }

    @Test
    void usesNoLeaseWhileItsConditionFails() {
        InvokedGroup group = leasing(448);
        Server leader = group.leader();

        leader.node.leaseOnlyIf(() -> false);
        request(leader);

        assertEquals(-1, leader.node.leaseIndex());
        assertEquals(List.of(), responses);
        group.until(() -> responses.size() == 1, "no round confirms the read");
    }

    @Test
    void aSoleVoterOffersItsIndexWithoutALeaseUntilItIsClosed() {
        InvokedGroup group = new InvokedGroup(1, 449);
        group.commit(1);
        Server alone = group.leader();
        group.clock.advanceNs(60_000_000_000L);

        assertTrue(alone.node.leaseIndex() > 1);
        alone.node.close();
        assertEquals(-1, alone.node.leaseIndex());
    }

    @Test
    void answersByLeaseAgainOnceARoundIsConfirmed() {
        InvokedGroup group = leasing(444);
        Server leader = group.leader();
        group.suspend(leader, 500);
        request(leader);
        assertEquals(0, responses.size());
        group.until(() -> responses.size() == 1, "no answer");
        group.round();
        request(leader);
        assertEquals(2, responses.size(), "there is no lease any more");
    }
}
