package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.recovery.BackupVerdict;
import dev.steppe.raft.recovery.LogBackup;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members whose directory is replaced by an older copy of itself. */
class RestoredMemberTest {
    private static final RaftConfig.Options OFTEN =
            RaftConfig.Options.DEFAULT.with(new RaftConfig.Snapshots(64 << 10, 16 << 10, 256 << 10));

    private static InvokedGroup group(long seed) {
        InvokedGroup group = new InvokedGroup(3, seed);
        group.commit(50);
        group.agree();
        return group;
    }

    private static void restart(Server server) {
        server.crash(PowerLossModel.LOSE_ALL);
        server.start();
    }

    private static MemoryDisk copyOfStopped(Server server) {
        server.crash(PowerLossModel.LOSE_ALL);
        MemoryDisk copy = server.disk.copy();
        server.start();
        return copy;
    }

    private static void setBack(Server server, MemoryDisk copy) {
        server.crash(PowerLossModel.LOSE_ALL);
        server.disk = copy;
        server.start();
    }

    private static boolean isKnownToBeRestored(Server server) {
        return server.node.status().group().isQuarantined()
                && server.node.status().group().quarantineReason().contains("older copy");
    }

    private static void isDetectedAndRestored(InvokedGroup group, Server restored) {
        group.until(() -> isKnownToBeRestored(restored), "the older copy is not detected");
        group.commit(20);
        group.until(() -> !restored.node.status().group().isQuarantined(), "it is not healed");
        assertEquals("", restored.node.status().group().quarantineReason());
        group.agree();
    }

    /** The directory counts its incarnations: this many began since the copy, the present one included. */
    @Test
    void isRestoredAfterAnyNumberOfRestartsSinceTheCopy() {
        for (int restartCount = 0; restartCount < 4; restartCount++) {
            InvokedGroup group = group(500 + restartCount);
            Server member = group.follower();
            MemoryDisk copy = copyOfStopped(member);
            for (int i = 0; i < restartCount; i++) {
                group.commit(10);
                restart(member);
            }
            group.commit(50);
            group.agree();
            setBack(member, copy);
            isDetectedAndRestored(group, member);
            group.servers.stream()
                    .filter(server -> server != member && !server.leads())
                    .forEach(other -> other.crash(PowerLossModel.LOSE_ALL));
            group.commit(20);
        }
    }

    /**
     * Such a copy has the incarnation in which it was taken, and the next start begins one that no other member has
     * seen.
     */
    @Test
    void isRestoredAfterACopyOfItsRunningServer() {
        InvokedGroup group = group(510);
        Server member = group.follower();
        MemoryDisk copy = member.disk.copy();
        group.commit(50);
        group.agree();
        setBack(member, copy);
        isDetectedAndRestored(group, member);
    }

    @Test
    void isRestoredWhenTheLeaderHasCompactedTheMissingEntries() {
        InvokedGroup group = new InvokedGroup(3, 520, RaftConfig.Limits.TINY, OFTEN);
        group.commit(100);
        group.agree();
        Server member = group.follower();
        MemoryDisk copy = copyOfStopped(member);
        restart(member);
        group.commit(2_000);
        group.agree();
        setBack(member, copy);
        isDetectedAndRestored(group, member);
    }

    /** The third lacks what leader and restored member had committed: only the leader may lead again. */
    @Test
    void electsNoLeaderByTheVoteOfTheRestoredMember() {
        InvokedGroup group = group(530);
        Server leader = group.leader();
        Server member = group.follower();
        Server third = group.servers.stream()
                .filter(server -> server != leader && server != member)
                .findFirst()
                .orElseThrow();
        MemoryDisk copy = copyOfStopped(member);
        restart(member);
        group.agree();
        third.pausedRounds = Integer.MAX_VALUE;
        long before = group.proposalRecord.count(Outcome.APPLIED);
        for (int i = 0; i < 20; i++) {
            group.proposalRecord.propose(leader.node, 100);
        }
        for (int round = 0; group.proposalRecord.count(Outcome.APPLIED) < before + 20; round++) {
            assertTrue(round < 10_000, "nothing is committed");
            leader.node.doWork();
            member.node.doWork();
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
        leader.crash(PowerLossModel.LOSE_ALL);
        setBack(member, copy);
        for (int round = 0; round < 8_000; round++) {
            group.round();
            assertFalse(third.leads() || member.leads(), "a member without committed entries leads: " + round);
        }
        assertTrue(isKnownToBeRestored(member));
        leader.start();
        group.until(() -> group.servers.stream().anyMatch(Server::leads), "no member leads");
        group.commit(10);
        group.agree();
    }

    @Test
    void staysQuarantinedAfterARestart() {
        InvokedGroup group = group(540);
        Server member = group.follower();
        MemoryDisk copy = copyOfStopped(member);
        restart(member);
        restart(member);
        group.agree();
        setBack(member, copy);
        group.until(() -> isKnownToBeRestored(member), "the older copy is not detected");
        group.round();
        restart(member);
        assertTrue(isKnownToBeRestored(member));
        group.until(() -> !member.node.status().group().isQuarantined(), "it is not healed");
        group.commit(10);
        group.agree();
    }

    /** The member that has everything cannot know whether the two had committed more without it. */
    @Test
    void haltsWhenAMajorityWasRestoredAtOnce() {
        InvokedGroup group = group(550);
        Server leader = group.leader();
        List<Server> others =
                group.servers.stream().filter(server -> server != leader).toList();
        List<MemoryDisk> copies =
                others.stream().map(server -> server.disk.copy()).toList();
        others.forEach(RestoredMemberTest::restart);
        group.commit(50);
        group.agree();
        others.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        for (int i = 0; i < others.size(); i++) {
            others.get(i).disk = copies.get(i);
            others.get(i).start();
        }
        group.until(
                () -> group.servers.stream()
                        .filter(server -> server != leader)
                        .allMatch(RestoredMemberTest::isKnownToBeRestored),
                "the older copies are not detected");
        group.until(() -> leader.node.status().group().quarantinedVoterCount() == 2, "it does not report them");
        assertFalse(group.servers.stream().anyMatch(Server::leads));
    }

    private static MemoryDisk backUp(Server server) {
        MemoryDisk backup = new MemoryDisk();
        try (var source = server.disk.copy().hold();
                var target = backup.hold()) {
            assertInstanceOf(BackupVerdict.BackedUp.class, LogBackup.take(source, target));
        } catch (OperatingFault fault) {
            throw new AssertionError("no backup of member " + server.id, fault);
        }
        return backup;
    }

    /** Also where no process is left that could detect the copy. */
    @Test
    void countsOnlyOnceItIsRestoredIfItStartsFromABackup() {
        InvokedGroup group = new InvokedGroup(3, 560, RaftConfig.Limits.TINY, OFTEN);
        group.commit(500);
        Server member = group.follower();
        MemoryDisk backup = backUp(member);
        group.commit(500);
        group.agree();
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        member.disk = backup;
        group.servers.forEach(Server::start);
        assertTrue(isKnownToBeRestored(member));
        isDetectedAndRestored(group, member);
    }

    /**
     * No member knows which of them has most, nor what was acknowledged since: an operator must begin a new group from
     * one.
     */
    @Test
    void electsNoLeaderIfAllStartFromBackups() {
        InvokedGroup group = group(570);
        List<MemoryDisk> backups = new ArrayList<>();
        for (Server server : group.servers) {
            backups.add(backUp(server));
            group.commit(20);
        }
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        for (int i = 0; i < backups.size(); i++) {
            group.servers.get(i).disk = backups.get(i);
            group.servers.get(i).start();
        }
        for (int round = 0; round < 5_000; round++) {
            group.round();
            assertFalse(group.servers.stream().anyMatch(Server::leads), "a member leads in round " + round);
        }
        assertTrue(group.servers.stream().allMatch(RestoredMemberTest::isKnownToBeRestored));
    }
}
