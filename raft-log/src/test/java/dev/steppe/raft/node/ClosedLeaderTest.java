package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader is closed by the thread that drives it, while the other members continue. */
class ClosedLeaderTest {
    private static final long ELECTION_MIN_NS =
            TimeUnit.MILLISECONDS.toNanos(RaftConfig.Timing.DEFAULT.electionMinMs());

    @Test
    void transfersItsLeadershipAndAnswersEveryProposer() {
        InvokedGroup group = new InvokedGroup(3, 401);
        for (int turn = 0; turn < 5; turn++) {
            group.commit(50);
            Server leader = group.leader();
            RaftNode<Long> node = leader.node;
            long term = node.status().term();
            int takenCount = 0;
            while (takenCount < 20) {
                takenCount += group.proposalRecord.propose(node, 100) == ProposeVerdict.ACCEPTED ? 1 : 0;
            }
            node.doWork(); // The commands are now in the leader's log, and nowhere else.
            long startNs = group.clock.nanoTime();
            leader.stopAmongOthers();
            assertTrue(group.clock.nanoTime() - startNs < ELECTION_MIN_NS, "the transfer took a whole time-out");
            assertTrue(group.servers.stream().anyMatch(Server::leads), "no member leads after the close");
            assertEquals(term + 1, node.status().term());
            assertEquals(0, group.proposalRecord.count(Outcome.UNKNOWN));
            leader.start();
        }
        group.commit(10);
        group.agree();
    }

    @Test
    void doesNotWaitIfNoMemberCanTakeOver() {
        InvokedGroup alone = new InvokedGroup(1, 402);
        alone.commit(10);
        long aloneNs = alone.clock.nanoTime();
        alone.leader().stopAmongOthers();
        assertTrue(alone.clock.nanoTime() - aloneNs < ELECTION_MIN_NS / 10);

        InvokedGroup group = new InvokedGroup(3, 403);
        group.commit(10);
        Server leader = group.leader();
        group.servers.stream()
                .filter(server -> server != leader)
                .forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        long startNs = group.clock.nanoTime();
        leader.stopAmongOthers();
        assertTrue(group.clock.nanoTime() - startNs < ELECTION_MIN_NS / 10);
    }

    @Test
    void repeatsARefusedTransferUntilPausedFollowersReply() {
        InvokedGroup group = new InvokedGroup(3, 405);
        group.commit(10);
        Server leader = group.leader();
        long term = leader.node.status().term();
        List<Server> followers =
                group.servers.stream().filter(server -> server != leader).toList();
        followers.forEach(follower -> group.network.cut(follower.identity(), leader.identity()));
        for (int round = 0; round < 400; round++) {
            group.round();
        }
        long healNs = group.clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(200);
        leader.handOverAmongOthers(5_000, () -> {
            if (group.clock.nanoTime() >= healNs) {
                followers.forEach(follower -> group.network.heal(follower.identity(), leader.identity()));
            }
        });
        assertTrue(followers.stream().anyMatch(Server::leads));
        assertEquals(term + 1, leader.node.status().term());
    }

    @Test
    void doesNotRepeatTheTransferWithoutAConnectedMajority() {
        InvokedGroup group = new InvokedGroup(3, 406);
        group.commit(10);
        Server leader = group.leader();
        group.servers.stream()
                .filter(server -> server != leader)
                .forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        long startNs = group.clock.nanoTime();
        leader.handOverAmongOthers(5_000, () -> {});
        assertTrue(group.clock.nanoTime() - startNs < ELECTION_MIN_NS / 10);
    }

    /** The links are up, but no reply arrives: at first the leader cannot know that. */
    @ParameterizedTest
    @ValueSource(ints = {0, 400})
    void waitsForOneElectionTimeOutAtMost(int silentMs) {
        InvokedGroup group = new InvokedGroup(3, 404);
        group.commit(10);
        Server leader = group.leader();
        for (Server other : group.servers) {
            if (other != leader) {
                group.network.cut(leader.identity(), other.identity());
                group.network.cut(other.identity(), leader.identity());
            }
        }
        for (int round = 0; round < silentMs; round++) {
            group.round();
        }
        assertTrue(leader.leads());
        long startNs = group.clock.nanoTime();
        leader.stopAmongOthers();
        assertTrue(group.clock.nanoTime() - startNs <= (silentMs == 0 ? 11 : 1) * ELECTION_MIN_NS / 10);
        group.commit(10);
    }
}
