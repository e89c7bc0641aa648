package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.effort.Effort;
import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig.Limits;
import dev.steppe.raft.api.RaftConfig.Options;
import dev.steppe.raft.api.RaftConfig.Snapshots;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that start with other limits than before, or than the other members. */
class ChangedLimitsTest {
    private static final Limits LOW = Limits.TINY;
    private static final Limits HIGH = new Limits(4 << 20, 1 << 20, 1 << 20, 2 << 20);
    private static final List<Limits> ANY = List.of(
            LOW,
            new Limits(64 << 10, 16 << 10, 16 << 10, 32 << 10),
            new Limits(256 << 10, 1_000, 4_000, 16 << 10),
            new Limits(1 << 20, 200_000, 256 << 10, 512 << 10),
            HIGH);

    private static void commit(InvokedGroup group, int count, int length) {
        for (int i = 0; i < count; i++) {
            long target = group.proposalRecord.count(Outcome.APPLIED) + 1;
            assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(group.leader().node, length));
            group.until(
                    () -> group.proposalRecord.count(Outcome.APPLIED) >= target, "a command of " + length + " bytes");
        }
    }

    private static void restartAll(InvokedGroup group, Limits limits) {
        group.servers.stream().filter(server -> server.node != null).forEach(Server::stop);
        for (Server server : group.servers) {
            server.limits = limits;
            server.start();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("campaign")
    void acceptsLongerEntriesAfterTheLimitsWereRaised(int memberCount) {
        InvokedGroup group = new InvokedGroup(memberCount, 61, LOW, Options.DEFAULT);
        commit(group, 5, 1_000);
        group.agree();
        restartAll(group, HIGH);
        commit(group, 5, 1 << 20);
        commit(group, 5, 100);
        restartAll(group, HIGH);
        commit(group, 1, 1 << 20);
        group.agree();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void continuesAfterTheLimitsWereLoweredBelowItsLongestEntry(int memberCount) {
        InvokedGroup group = new InvokedGroup(memberCount, 62, HIGH, Options.DEFAULT);
        commit(group, 5, 1_000);
        if (memberCount > 1) {
            group.follower().stop();
        }
        commit(group, 3, 1 << 20);
        commit(group, 100, 10_000);
        restartAll(group, LOW);
        commit(group, 50, 1_000);
        assertEquals(
                ProposeVerdict.TOO_LARGE, group.proposalRecord.propose(group.leader().node, LOW.maxEntryBytes() + 1));
        group.agree();
    }

    @Test
    void storesWhatALeaderWithHigherLimitsSends() {
        InvokedGroup group = new InvokedGroup(3, 63, LOW, Options.DEFAULT);
        commit(group, 5, 1_000);
        Server leader = group.leader();
        group.servers.forEach(server -> server.limits = server == leader ? HIGH : LOW);
        leader.stop();
        leader.start();
        for (int attempt = 0; attempt < 100 && group.leader() != leader; attempt++) {
            group.leader().node.transferLeadership(leader.id, new ChangeWords());
            for (int round = 0; round < 100; round++) {
                group.round();
            }
        }
        assertTrue(leader.leads());
        commit(group, 3, 1 << 20);
        for (int i = 0; i < 1_000; i++) {
            group.proposalRecord.propose(leader.node, 1_000);
        }
        group.agree();
        assertTrue(group.proposalRecord.count(Outcome.APPLIED) > 500);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.times(1));
    }

    /** Snapshots are frequent, so that segments of all lengths are recycled. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("campaign")
    @Tag("effort")
    void losesNothingWhenEachStartHasOtherLimits(long seed) {
        Random random = new Random(seed);
        Options options = Options.DEFAULT.with(new Snapshots(random.nextInt(1 << 20), 64 << 10, 256 << 10));
        InvokedGroup group = new InvokedGroup(3, seed, ANY.get(random.nextInt(ANY.size())), options);
        for (int life = 0; life < 30; life++) {
            Server leader = group.leader();
            int longest = leader.limits.maxEntryBytes();
            for (int round = random.nextInt(300); round >= 0; round--) {
                int length = random.nextInt(10) == 0 ? longest : Math.min(longest, 100 + random.nextInt(2_000));
                if (leader.leads()) {
                    group.proposalRecord.propose(leader.node, length);
                }
                group.round();
            }
            Server next = group.servers.get(random.nextInt(3));
            if (random.nextBoolean()) {
                next.stop();
            } else {
                next.crash(random.nextBoolean() ? PowerLossModel.LOSE_ALL : PowerLossModel.KEEP_ALL);
            }
            for (int round = random.nextInt(3_000); round >= 0; round--) {
                group.round();
            }
            next.limits = ANY.get(random.nextInt(ANY.size()));
            next.start();
        }
        group.agree();
        assertTrue(group.proposalRecord.count(Outcome.APPLIED) > 100, "seed " + seed);
    }

    @Test
    @Tag("campaign")
    void refusesACommandThatFitsNoFrameAndContinues() {
        int entryBytes = 5 << 20;
        Limits beyond = new Limits(32 << 20, entryBytes, entryBytes, 2 * entryBytes);
        InvokedGroup group = new InvokedGroup(3, 64, beyond, Options.DEFAULT);
        int carriedBytes = NodeSizes.payloadMaxBytes(4 << 20);
        Server leader = group.leader();
        assertEquals(ProposeVerdict.TOO_LARGE, group.proposalRecord.propose(leader.node, entryBytes));
        assertEquals(ProposeVerdict.TOO_LARGE, group.proposalRecord.propose(leader.node, carriedBytes + 1));
        commit(group, 1, carriedBytes);
        commit(group, 10, 100);
        assertTrue(leader.leads());
        group.agree();
    }

    @Test
    @Tag("campaign")
    void keepsLeadingWhenALearnerLacksAnEntryThatFitsNoFrame() {
        int entryBytes = 5 << 20;
        Limits beyond = new Limits(32 << 20, entryBytes, entryBytes, 2 * entryBytes);
        InvokedGroup group = new InvokedGroup(1, 65, beyond, Options.DEFAULT);
        commit(group, 1, entryBytes);
        Server learner = group.join(2);
        ChangeWords listener = new ChangeWords();
        group.leader()
                .node
                .changeMembership(
                        new MembershipChange.AddLearner(new Membership.Server(2, 0, "server-2", 0)), listener);
        for (int round = 0; round < 10_000; round++) {
            group.round();
        }
        assertEquals(List.of("done"), listener.words);
        commit(group, 10, 100);
        assertEquals(0, learner.machine.commands.size());
    }

    /** The transport's frames become shorter with each start. */
    @Test
    void sendsRunsOfEntriesThatFitTheFollowersFrames() {
        InvokedGroup group = new InvokedGroup(3, 66, HIGH, Options.DEFAULT);
        commit(group, 5, 1_000);
        group.follower().stop();
        commit(group, 300, 2_000);
        group.servers.stream().filter(server -> server.node != null).forEach(Server::stop);
        group.network = new MemoryNetwork(20_000, 1 << 20);
        restartAll(group, HIGH);
        group.agree();
        commit(group, 100, 2_000);
        group.agree();
    }

    @Test
    void sendsASnapshotInChunksThatFitTheFrames() {
        Options often = Options.DEFAULT.with(new Snapshots(64 << 10, 0, 0));
        InvokedGroup group = new InvokedGroup(3, 69, LOW, often);
        commit(group, 5, 1_000);
        Server late = group.follower();
        late.stop();
        commit(group, 1_000, 1_000);
        group.servers.stream().filter(server -> server.node != null).forEach(Server::stop);
        group.network = new MemoryNetwork(6_000, 1 << 20);
        restartAll(group, LOW);
        group.agree();
        assertTrue(late.node.status().group().snapshotIndex() > 100);
    }

    /**
     * Only one member has the entry, and no other can receive it. With a second member that lacks it, the first leads
     * and commits nothing; it must resign, so that the other two can continue.
     */
    @Test
    void stepsDownWithAnUncommittedEntryThatFitsNoFrame() {
        InvokedGroup group = new InvokedGroup(3, 67, HIGH, Options.DEFAULT);
        commit(group, 5, 1_000);
        group.agree();
        Server leader = group.leader();
        List<Server> others =
                group.servers.stream().filter(server -> server != leader).toList();
        others.forEach(Server::stop);
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(leader.node, 1 << 20));
        for (int round = 0; round < 100; round++) {
            group.round();
        }
        leader.stop();
        group.network = new MemoryNetwork(512 << 10, 4 << 20);
        leader.start();
        others.get(0).start();
        for (int round = 0; round < 30_000 && leader.halts.halts().isEmpty(); round++) {
            leader.node.doWork();
            others.get(0).node.doWork();
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
        String message = leader.halts.halts().get(0).sentence();
        assertTrue(message.contains("raise its frameMaxBytes on every member"), message);
        leader.stop();
        others.get(1).start();
        commit(group, 10, 1_000);
        leader.start();
        commit(group, 10, 1_000);
        group.agree();
    }

    @Test
    void refusesLimitsThatNoEntryCanHave() {
        int entryBytes = 16 << 20;
        Limits beyond = new Limits(64 << 20, entryBytes, entryBytes, 2 * entryBytes);
        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> new InvokedGroup(1, 68, beyond, Options.DEFAULT));
        assertEquals(
                "an entry of the log holds at most 16519144 bytes, but maxEntryBytes is 16777216; lower it",
                refusal.getMessage());
    }
}
