package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftConfig.Options;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.message.RaftMessageDecoder;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.transport.PeerIdentity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members that need a snapshot, on links so slow that several newer ones are taken before it has arrived, while
 * commands arrive at a rate below that of the links.
 */
class LaggingMemberTest {
    private static final Options OFTEN = Options.DEFAULT.with(new RaftConfig.Snapshots(16 << 10, 64 << 10, 64 << 10));
    private static final int STATE_COUNT = 20_000;
    /** A slow member runs once in this many milliseconds, and so receives one chunk of a snapshot. */
    private static final int SLOW_MS = 20;
    /** Number of entries on the way to a slow member that follows the log. */
    private static final int LAG_COUNT = 200;

    /** Bytes of a snapshot with one checksum. */
    private static final int CHECKED_BYTES = 256 << 10;

    private final RaftMessageDecoder decoder =
            new RaftMessageDecoder(InvokedGroup.CLUSTER_ID, RecordLayout.HEADER_BYTES);
    private final List<Piece> pieces = new ArrayList<>();
    private final Set<Server> slow = new HashSet<>();
    private long roundCount;

    /** A snapshot chunk sent by a leader. */
    private record Piece(int toMember, long index, long offsetBytes) {}

    private InvokedGroup group(int memberCount, long seed) {
        return group(memberCount, seed, OFTEN);
    }

    private InvokedGroup group(int memberCount, long seed, Options options) {
        InvokedGroup group = new InvokedGroup(memberCount, seed, RaftConfig.Limits.TINY, options);
        group.network.tapBy(this::note);
        return group;
    }

    private void note(PeerIdentity from, PeerIdentity to, DirectBuffer buffer, int offset, int length) {
        if (decoder.decode(buffer, offset, length) == RaftMessageDecoder.Verdict.DECODED
                && decoder.message() instanceof InstallSnapshotRequest request) {
            pieces.add(new Piece((int) to.memberId(), request.snapshotIndex(), request.offsetBytes()));
        }
    }

    private List<Piece> piecesTo(Server server) {
        return pieces.stream().filter(piece -> piece.toMember() == server.id).toList();
    }

    /** Fills the state so that its snapshot has ten chunks. */
    private static void fill(InvokedGroup group) {
        long target = group.proposalRecord.count(Outcome.APPLIED) + STATE_COUNT;
        for (int round = 0; group.proposalRecord.count(Outcome.APPLIED) < target; round++) {
            assertTrue(round < 30_000, "commands are not applied");
            Server leader = group.leader();
            for (int i = 0; i < 50 && group.proposalRecord.count(Outcome.WAITING) < 200; i++) {
                group.proposalRecord.propose(leader.node, 16);
            }
            group.round();
        }
    }

    /** One millisecond with one more command. */
    private void loadedRound(InvokedGroup group) {
        for (Server server : group.servers) {
            if (server.leads() && group.proposalRecord.propose(server.node, 300) == ProposeVerdict.ACCEPTED) {
                break;
            }
        }
        for (Server server : group.servers) {
            if (server.node != null && (!slow.contains(server) || roundCount % SLOW_MS == 0)) {
                server.node.doWork();
                assertEquals(List.of(), server.halts.halts(), "member " + server.id);
            }
        }
        roundCount++;
        group.network.deliverAll(10_000);
        group.clock.advanceNs(1_000_000);
    }

    private void underLoad(InvokedGroup group, BooleanSupplier condition, String what) {
        for (int round = 0; round < 20_000 && !condition.getAsBoolean(); round++) {
            loadedRound(group);
        }
        assertTrue(condition.getAsBoolean(), what);
    }

    /** Whether the server has all entries but those on their way. */
    private static boolean follows(InvokedGroup group, Server server) {
        long lastIndex = group.leader().node.status().indexes().lastIndex();
        return server.machine.appliedIndex + LAG_COUNT > lastIndex;
    }

    /** Exactly one snapshot was sent, from its first chunk to its last. */
    private void assertSentOnce(Server server) {
        List<Piece> sent = piecesTo(server);
        assertTrue(sent.size() >= STATE_COUNT * Long.BYTES / (16 << 10), "a snapshot of " + sent.size() + " pieces");
        for (int i = 1; i < sent.size(); i++) {
            assertEquals(sent.get(0).index(), sent.get(i).index(), "another snapshot was begun");
            assertTrue(sent.get(i).offsetBytes() >= sent.get(i - 1).offsetBytes(), "it was begun anew");
        }
    }

    private static long snapshotCount(Server server) {
        return server.disk.names().stream()
                .filter(name -> name.startsWith("snapshots/"))
                .count();
    }

    @Test
    void reportsTheRoundTripOfAServerThatIsTooFarToVote() {
        InvokedGroup group = group(1, 639);
        Server learner = group.join(2);
        underLoad(group, () -> group.proposalRecord.count(Outcome.APPLIED) > 100, "nothing is applied");
        ChangeWords words = new ChangeWords();
        group.leader()
                .node
                .changeMembership(new MembershipChange.AddLearner(new Membership.Server(2, 0, "server-2", 0)), words);
        slow.add(learner);
        underLoad(group, () -> words.words.contains("done"), "no learner");
        underLoad(group, () -> learner.machine.appliedIndex > 300, "it does not follow");
        group.leader().node.changeMembership(new MembershipChange.Promote(2), words);
        underLoad(group, () -> words.words.size() == 2, "no answer");
        String refusal = words.words.get(1);
        assertTrue(refusal.matches("member 2 is (1[0-9]|2[0-9])\\.\\d ms away, and a voter may be 10 ms .*"), refusal);
    }

    /** Both disks delete what was kept for the transfer. */
    private void letsGo(InvokedGroup group) {
        underLoad(
                group,
                () -> group.servers.stream().allMatch(server -> snapshotCount(server) <= 2),
                "files of snapshots stay");
        Server leader = group.leader();
        long firstIndex = leader.node.status().group().firstIndex();
        underLoad(group, () -> leader.node.status().group().firstIndex() > firstIndex, "the log stays");
    }

    private Server lagging(InvokedGroup group) {
        group.leader();
        Server away = group.follower();
        away.crash(PowerLossModel.LOSE_ALL);
        fill(group);
        slow.add(away);
        return away;
    }

    @Test
    void isRestoredByTheSnapshotThatWasBegun() {
        InvokedGroup group = group(3, 401);
        Server away = lagging(group);
        away.start();
        underLoad(group, () -> follows(group, away), "the follower never follows");
        assertSentOnce(away);
        letsGo(group);
        group.agree();
    }

    @Test
    void isRestoredAsALearner() {
        InvokedGroup group = group(3, 402);
        fill(group);
        Server learner = group.join(4);
        slow.add(learner);
        ChangeWords words = new ChangeWords();
        group.leader()
                .node
                .changeMembership(new MembershipChange.AddLearner(new Membership.Server(4, 0, "server-4", 0)), words);
        underLoad(group, () -> follows(group, learner), "the learner never follows: " + words.words);
        assertSentOnce(learner);
        letsGo(group);
        group.agree();
    }

    @Test
    @Tag("campaign")
    void isRestoredWhileEarlierTransfersContinue() {
        InvokedGroup group = group(5, 403);
        Server first = lagging(group);
        Server second = group.follower();
        second.crash(PowerLossModel.LOSE_ALL);
        slow.add(second);
        fill(group);
        first.start();
        underLoad(group, () -> piecesTo(first).size() > 4, "no snapshot is sent");
        second.start();
        underLoad(group, () -> follows(group, first) && follows(group, second), "a member never catches up");
        assertSentOnce(first);
        assertSentOnce(second);
        letsGo(group);
        group.agree();
    }

    @Test
    @Tag("campaign")
    void resumesAfterItsLinkWentDown() {
        InvokedGroup group = group(3, 404);
        Server away = lagging(group);
        away.start();
        underLoad(group, () -> piecesTo(away).size() > 4, "no snapshot is sent");
        Server leader = group.leader();
        group.network.cut(leader.identity(), away.identity());
        group.network.cut(away.identity(), leader.identity());
        group.network.sever(leader.identity(), away.identity());
        Piece last = piecesTo(away).get(piecesTo(away).size() - 1);
        long lastSnapshotIndex = leader.node.status().group().snapshotIndex();
        underLoad(
                group,
                () -> leader.node.status().group().snapshotIndex() > lastSnapshotIndex + 1_000,
                "no newer snapshots");
        int sentCount = piecesTo(away).size();
        group.network.heal(leader.identity(), away.identity());
        group.network.heal(away.identity(), leader.identity());
        underLoad(group, () -> follows(group, away), "the follower never follows");
        List<Piece> after = piecesTo(away).subList(sentCount, piecesTo(away).size());
        assertEquals(last.index(), after.get(0).index());
        assertEquals(last.offsetBytes(), after.get(0).offsetBytes());
        assertTrue(after.stream().noneMatch(piece -> piece.index() == last.index() && piece.offsetBytes() == 0));
        letsGo(group);
        group.agree();
    }

    @Test
    void isRestoredThoughItRestarts() {
        InvokedGroup group = group(3, 405);
        Server away = lagging(group);
        for (int life = 1; life <= 3; life++) {
            away.start();
            int sentCount = piecesTo(away).size();
            underLoad(group, () -> piecesTo(away).size() > sentCount + 4, "no snapshot is sent");
            away.crash(PowerLossModel.LOSE_ALL);
        }
        away.start();
        underLoad(group, () -> follows(group, away), "the follower never follows");
        letsGo(group);
        group.agree();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("campaign")
    void resumesAfterARestartAtTheEndOfTheReceivedPart(boolean isLearner) {
        InvokedGroup group = group(3, 409);
        fill(group);
        fill(group);
        Server away;
        if (isLearner) {
            fill(group);
            away = group.join(4);
            slow.add(away);
            Membership.Server learner = new Membership.Server(4, 0, "server-4", 0);
            group.leader().node.changeMembership(new MembershipChange.AddLearner(learner), new ChangeWords());
        } else {
            away = lagging(group);
            away.start();
        }
        underLoad(group, () -> piecesTo(away).size() > 20, "no snapshot is sent");
        Piece last = piecesTo(away).get(piecesTo(away).size() - 1);
        away.stop();
        int sentCount = piecesTo(away).size();
        away.start();
        underLoad(group, () -> away.node.status().group().snapshotIndex() >= last.index(), "it never has the snapshot");
        List<Piece> after = piecesTo(away).subList(sentCount, piecesTo(away).size());
        assertTrue(after.stream().allMatch(piece -> piece.index() == last.index()), "another snapshot: " + after);
        assertTrue(
                after.stream().allMatch(piece -> piece.offsetBytes() == 0 || piece.offsetBytes() >= CHECKED_BYTES),
                "sent again: " + after);
        assertEquals(1, after.stream().filter(piece -> piece.offsetBytes() == 0).count());
        letsGo(group);
        group.agree();
    }

    @Test
    void isRestoredThoughItsLeaderRestarts() {
        InvokedGroup group = group(3, 406);
        Server away = lagging(group);
        away.start();
        underLoad(group, () -> piecesTo(away).size() > 4, "no snapshot is sent");
        Server leader = group.leader();
        leader.crash(PowerLossModel.LOSE_ALL);
        leader.start();
        underLoad(group, () -> follows(group, away), "the follower never follows");
        letsGo(group);
        group.agree();
    }

    /** All members write the same snapshots as long as no additional ones are requested. */
    @Test
    void resumesWithTheSameSnapshotFromAnotherLeader() {
        Options seldom = Options.DEFAULT.with(new RaftConfig.Snapshots(256 << 10, 0, 0));
        InvokedGroup group = group(3, 408, seldom);
        Server away = lagging(group);
        away.start();
        underLoad(group, () -> piecesTo(away).size() > 6, "no snapshot is sent");
        Piece last = piecesTo(away).get(piecesTo(away).size() - 1);
        int sentCount = piecesTo(away).size();
        group.leader().crash(PowerLossModel.LOSE_ALL);
        underLoad(group, () -> away.machine.restoreCount > 0, "the follower is never restored");
        List<Piece> after = piecesTo(away).subList(sentCount, piecesTo(away).size());
        assertTrue(after.stream().allMatch(piece -> piece.index() == last.index()), "another snapshot: " + after);
        assertTrue(
                after.stream().allMatch(piece -> piece.offsetBytes() == 0 || piece.offsetBytes() >= last.offsetBytes()),
                "sent again: " + after);
    }

    /** A follower that never returns can only hold back one file and a limited part of the log. */
    @Test
    @Tag("campaign")
    void keepsNoSnapshotForARemovedMember() {
        InvokedGroup group = group(3, 407);
        Server away = lagging(group);
        away.start();
        underLoad(group, () -> piecesTo(away).size() > 4, "no snapshot is sent");
        away.crash(PowerLossModel.LOSE_ALL);
        group.servers.remove(away);
        letsGo(group);
    }
}
