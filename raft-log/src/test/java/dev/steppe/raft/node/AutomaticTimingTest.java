package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The timeout chosen by the leader is the one after which other members become candidates. */
class AutomaticTimingTest {
    private static final RaftConfig.Timing FROM_1_TO_4_S = new RaftConfig.Timing(100, 1_000, 4_000, true);

    private static long timeoutMs(Server server) {
        return server.node.status().timing().electionTimeoutMs();
    }

    private static boolean allGoBy(InvokedGroup group, long wantedMs) {
        return group.servers.stream()
                .filter(server -> server.node != null)
                .allMatch(server -> timeoutMs(server) == wantedMs);
    }

    /** Commands that take {@code roundCount} rounds each: the network is paused in between. */
    private static void commitSlowly(InvokedGroup group, int roundCount) {
        Server leader = group.leader();
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(leader.node, 100));
        for (int round = 0; round < roundCount; round++) {
            group.servers.forEach(server -> server.node.doWork());
            group.clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(1));
        }
        group.until(() -> group.proposalRecord.count(Outcome.WAITING) == 0, "a command is left");
    }

    /** Time from the death of the leader until another member requests votes, in milliseconds. */
    private static long silenceMs(InvokedGroup group) {
        group.agree();
        Server leader = group.leader();
        List<Server> others =
                group.servers.stream().filter(server -> server != leader).toList();
        leader.crash(PowerLossModel.LOSE_ALL);
        long startNs = group.clock.nanoTime();
        group.until(
                () -> others.stream()
                        .anyMatch(server -> server.node.status().role() == Role.PRE_CANDIDATE
                                || server.node.status().role() == Role.CANDIDATE
                                || server.leads()),
                "no election starts");
        return TimeUnit.NANOSECONDS.toMillis(group.clock.nanoTime() - startNs);
    }

    @Test
    void beginsWithTheLongest() {
        InvokedGroup group = InvokedGroup.timed(3, 401, FROM_1_TO_4_S);
        group.commitExactly(10);
        assertTrue(allGoBy(group, 4_000));
        long silenceMs = silenceMs(group);
        // The last heartbeat may have arrived a tenth of a second before the leader died.
        assertTrue(silenceMs > 3_800 && silenceMs < 8_100, "silence of " + silenceMs + " ms");
    }

    /** Every broadcast takes a few milliseconds: the timeout is halved repeatedly, down to the minimum. */
    @Test
    void fallsWithTheBroadcastTimeAndIsInForceEverywhere() {
        InvokedGroup group = InvokedGroup.timed(3, 402, FROM_1_TO_4_S);
        group.commitExactly(1_500);
        group.until(() -> allGoBy(group, 2_000), "the time-out does not fall");
        for (int round = 0; round < 12_000; round++) {
            group.round();
        }
        assertTrue(allGoBy(group, 2_000), "not so soon");
        group.until(() -> allGoBy(group, 1_000), "the time-out does not fall further");
        long silenceMs = silenceMs(group);
        assertTrue(silenceMs > 800 && silenceMs < 2_100, "silence of " + silenceMs + " ms");
    }

    /** A few broadcasts of more than a tenth of the timeout suffice, and each follower waits longer at once. */
    @Test
    void growsAtOnceWithTheBroadcastTime() {
        InvokedGroup group = InvokedGroup.timed(3, 403, FROM_1_TO_4_S);
        group.commitExactly(1_500);
        group.until(() -> allGoBy(group, 2_000), "the time-out does not fall");
        for (int i = 0; i < 4; i++) {
            commitSlowly(group, 300);
        }
        group.until(
                () -> group.servers.stream().allMatch(server -> timeoutMs(server) > 2_900),
                "the time-out does not grow");
        assertTrue(timeoutMs(group.leader()) < 3_300, "ten times the longest broadcast: " + timeoutMs(group.leader()));
        long silenceMs = silenceMs(group);
        assertTrue(silenceMs > 2_800 && silenceMs < 6_700, "silence of " + silenceMs + " ms");
    }

    @Test
    void staysWhereItIsFixed() {
        InvokedGroup group = new InvokedGroup(3, 404);
        group.commitExactly(1_500);
        for (int i = 0; i < 4; i++) {
            commitSlowly(group, 300);
        }
        for (int round = 0; round < 1_000; round++) {
            group.round();
        }
        assertTrue(allGoBy(group, 1_000));
        assertTrue(group.leader().node.status().timing().warning());
    }
}
