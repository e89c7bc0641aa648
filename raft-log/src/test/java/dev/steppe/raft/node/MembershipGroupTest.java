package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftConfig.Options;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members that join, leave, transfer the leadership and lose their disks. */
class MembershipGroupTest {
    private static final Options OFTEN = Options.DEFAULT.with(new RaftConfig.Snapshots(64 << 10, 16 << 10, 256 << 10));

    private final ChangeWords listener = new ChangeWords();
    private final List<String> words = listener.words;

    /** Repeats the request until it succeeds: the group may have to settle first. */
    private void change(InvokedGroup group, MembershipChange change) {
        for (int attempt = 0; attempt < 200; attempt++) {
            words.clear();
            assertEquals(ProposeVerdict.ACCEPTED, group.leader().node.changeMembership(change, listener));
            group.until(() -> !words.isEmpty(), "no word about " + change);
            if (words.equals(List.of("done"))) {
                return;
            }
            for (int round = 0; round < 20; round++) {
                group.round();
            }
        }
        throw new AssertionError(change + " is not done: " + words);
    }

    private void grow(InvokedGroup group, int id) {
        Server joined = group.join(id);
        change(group, new MembershipChange.AddLearner(new Membership.Server(id, 0, "server-" + id, 0)));
        group.until(() -> joined.machine.commands.size() > 100, "the learner does not catch up");
        change(group, new MembershipChange.Promote(id));
    }

    @Test
    void growsFromThreeToFiveAndShrinksAgain() {
        InvokedGroup group = new InvokedGroup(3, 91, RaftConfig.Limits.TINY, OFTEN);
        group.commit(2_000);
        grow(group, 4);
        grow(group, 5);
        assertEquals(5, group.leader().node.status().group().membership().voterCount());
        group.commit(100);
        group.agree();
        assertTrue(group.servers.get(3).machine.restoreCount > 0, "the learner got no snapshot");
        Server old = group.leader();
        change(group, new MembershipChange.Remove(old.id));
        group.until(() -> !old.leads(), "a removed leader keeps leading");
        old.stop();
        Server next = group.leader();
        int other = group.servers.stream()
                .filter(server -> server.node != null && server != next)
                .findFirst()
                .orElseThrow()
                .id;
        change(group, new MembershipChange.Demote(other));
        change(group, new MembershipChange.Remove(other));
        group.server(other).stop();
        assertEquals(3, next.node.status().group().membership().voterCount());
        group.commit(100);
        for (Server server : group.servers) {
            if (server.node != null) {
                server.crash(PowerLossModel.LOSE_ALL);
                server.start();
            }
        }
        group.commit(100);
        assertEquals(3, group.leader().node.status().group().membership().voterCount());
        assertEquals("", group.proposalRecord.fault());
    }

    @Test
    void acceptsAWipedServerOnlyAsANewMember() {
        InvokedGroup group = new InvokedGroup(3, 92, RaftConfig.Limits.TINY, OFTEN);
        group.commit(500);
        group.until(
                () -> group.leader().node.status().group().membership().servers().stream()
                        .allMatch(server -> server.directoryId() != 0),
                "directories are not pinned");
        Server wiped = group.follower();
        group.wipe(wiped);
        group.commit(100);
        assertEquals(0, wiped.machine.commands.size(), "a wiped server was restored under its old id");
        change(group, new MembershipChange.Remove(wiped.id));
        change(group, new MembershipChange.AddLearner(new Membership.Server(wiped.id, 0, "server-" + wiped.id, 0)));
        group.until(() -> wiped.machine.commands.size() >= 600, "it does not catch up");
        change(group, new MembershipChange.Promote(wiped.id));
        group.commit(10);
        group.agree();
    }

    /** In the memberships from before its leader was added, the member closes its link and stops dialling. */
    @Test
    void catchesUpThroughMembershipsThatLackItsLeader() {
        InvokedGroup group = new InvokedGroup(3, 95, RaftConfig.Limits.TINY, Options.DEFAULT);
        group.until(() -> group.leader().node.inspection().core().membershipIndex() > 0, "no membership is logged");
        for (int i = 0; i < 1_000; i++) { // more than a leader sends without a reply
            group.proposalRecord.propose(group.leader().node, 3_000);
            group.round();
        }
        grow(group, 4);
        group.leader().node.transferLeadership(4, new ChangeWords());
        group.until(group.server(4)::leads, "the newest member does not lead");
        Server wiped = group.server(1);
        wiped.crash(PowerLossModel.LOSE_ALL);
        change(group, new MembershipChange.Remove(wiped.id));
        wiped.configure(group.servers.stream()
                .map(server -> new Member(server.id, "server-" + server.id, 0))
                .toList());
        group.wipe(wiped);
        group.commit(10); // Meanwhile it dials the leader, which then has no reason to dial.

        long directoryId = wiped.identity().directoryId(); // A later entry that pins it would make the leader dial.
        change(group, new MembershipChange.AddLearner(new Membership.Server(wiped.id, directoryId, "server-1", 0)));

        group.agree();
        assertTrue(group.server(4).leads());
    }

    @Test
    void transfersTheLeadershipUnderLoad() {
        InvokedGroup group = new InvokedGroup(3, 93);
        group.commit(50);
        for (int turn = 0; turn < 6; turn++) {
            Server old = group.leader();
            int target = turn % 2 == 0 ? 0 : group.follower().id;
            words.clear();
            for (int i = 0; i < 50; i++) {
                group.proposalRecord.propose(old.node, 100);
            }
            assertEquals(ProposeVerdict.ACCEPTED, old.node.transferLeadership(target, listener));
            group.until(() -> !words.isEmpty(), "no word");
            assertEquals(List.of("done"), words);
            group.until(() -> !old.leads(), "it keeps leading");
            group.commit(20);
        }
        group.until(() -> group.proposalRecord.count(Outcome.WAITING) == 0, "a proposal has no outcome");
        group.agree();
    }

    @Test
    void restoresADamagedMemberAndHaltsWhenAMajorityIsDamaged() {
        InvokedGroup group = new InvokedGroup(3, 94, RaftConfig.Limits.TINY, OFTEN);
        group.commit(2_000);
        Server damaged = group.follower();
        damaged.crash(PowerLossModel.LOSE_ALL);
        damaged.corruptLog();
        damaged.start();
        assertTrue(damaged.node.status().group().isQuarantined());
        group.until(() -> !damaged.node.status().group().isQuarantined(), "it is not healed");
        group.commit(10);
        group.agree();
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        group.servers.stream().limit(2).forEach(Server::corruptHardState);
        group.servers.forEach(Server::start);
        for (int round = 0; round < 8_000; round++) {
            group.round();
            group.servers.forEach(server -> assertTrue(!server.leads(), "a quorum of damaged members"));
        }
        assertEquals(2, group.servers.get(2).node.status().group().quarantinedVoterCount());
    }

    /** By its configuration it is alone; by its log, of which only the end is damaged, two others can repair it. */
    @Test
    void restoresADamagedMemberOfAGroupThatGrewFromOne() {
        InvokedGroup group = new InvokedGroup(1, 97);
        group.commit(200);
        grow(group, 2);
        grow(group, 3);
        Server first = group.server(1);
        group.commit(3_000);
        group.agree();
        first.crash(PowerLossModel.LOSE_ALL);
        first.disk.flipBit("segments/segment-0000000000000001", 200_000, 3);
        group.commit(10);
        first.start();
        assertTrue(first.node.status().group().isQuarantined(), "the damage was not found");
        group.until(() -> !first.node.status().group().isQuarantined(), "it is not healed");
        group.commit(10);
        group.agree();
    }

    /** Its log is intact and contains the membership; its vote is lost. */
    @Test
    void restoresAMemberWithoutHardStateOfAGroupThatGrewFromOne() {
        InvokedGroup group = new InvokedGroup(1, 98, RaftConfig.Limits.TINY, OFTEN);
        group.commit(200);
        grow(group, 2);
        grow(group, 3);
        group.commit(2_000);
        Server first = group.server(1);
        first.crash(PowerLossModel.LOSE_ALL);
        first.corruptHardState();
        first.start();
        assertTrue(first.node.status().group().isQuarantined(), "the damage was not found");
        group.until(() -> !first.node.status().group().isQuarantined(), "it is not healed");
        group.commit(10);
        group.agree();
    }

    /** Three members are configured, but by its log two of them have left, so no other member could repair it. */
    @Test
    void refusesToStartADamagedSoleMember() {
        InvokedGroup group = new InvokedGroup(3, 99);
        group.commit(200);
        Server last = group.leader();
        for (int id = 1; id <= 3; id++) {
            if (id != last.id) {
                change(group, new MembershipChange.Demote(id));
                change(group, new MembershipChange.Remove(id));
            }
        }
        group.commit(3_000);
        last.crash(PowerLossModel.LOSE_ALL);
        last.disk.flipBit("segments/segment-0000000000000001", 200_000, 3);
        OperatingFault refusal = assertThrows(OperatingFault.class, last::open);
        assertTrue(refusal.getMessage().contains("is damaged"), refusal.getMessage());
        assertFalse(
                last.disk.names().stream().anyMatch(name -> name.startsWith("damaged")),
                () -> "something was changed: " + last.disk.names());
    }

    @Test
    void refusesAnImpossibleChangeOnce() {
        InvokedGroup group = new InvokedGroup(3, 95);
        group.commit(10);
        assertEquals(
                ProposeVerdict.ACCEPTED,
                group.leader().node.changeMembership(new MembershipChange.Promote(9), listener));
        group.until(() -> !words.isEmpty(), "no word");
        group.commit(10);
        assertEquals(1, words.size(), words::toString);
        assertTrue(words.get(0).startsWith("this change cannot be made"), words.get(0));
    }
}
