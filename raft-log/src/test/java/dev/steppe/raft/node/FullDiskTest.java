package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.effort.Effort;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.raft.storage.memory.RandomPowerLoss;
import dev.steppe.runtime.SeededEntropy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The disk has no space for the log's next segment. */
class FullDiskTest {
    private static final int LENGTH = 4_000;
    /** No snapshots are due before the disk is full. */
    private static final RaftConfig.Snapshots RARELY = new RaftConfig.Snapshots(64 << 20, 0, 64 << 20);

    /** Proposes in every one of {@code rounds} rounds; returns the verdict of the last one. */
    private static ProposeVerdict load(InvokedGroup group, Server server, int rounds) {
        ProposeVerdict verdict = ProposeVerdict.ACCEPTED;
        for (int round = 0; round < rounds; round++) {
            verdict = group.proposalRecord.propose(server.node, LENGTH);
            group.round();
        }
        return verdict;
    }

    @Test
    void transfersItsLeadershipToAMemberWithDiskSpace() {
        InvokedGroup group = new InvokedGroup(3, 53);
        Server full = group.leader();
        group.agree();
        full.fillDisk();
        load(group, full, 1_000);
        Server next = group.leader();
        assertTrue(next != full, "it keeps leading though it can accept nothing");
        long applied = group.proposalRecord.count(Outcome.APPLIED);
        load(group, next, 100);
        assertTrue(group.proposalRecord.count(Outcome.APPLIED) >= applied + 90, "the group does not go on");
        full.disk.limitTo(Long.MAX_VALUE);
        group.agree();
    }

    @Test
    void refusesCommandsAndAnswersReadsUntilThereIsSpaceAgain() {
        InvokedGroup group = new InvokedGroup(3, 51);
        group.agree();
        group.servers.forEach(Server::fillDisk);
        for (int round = 0; round < 3_000; round++) {
            group.proposalRecord.propose(group.leader().node, LENGTH);
            group.round();
        }
        Server leader = group.leader();
        long term = leader.node.status().term();
        assertEquals(ProposeVerdict.BACK_PRESSURED, load(group, leader, 5_000));
        assertTrue(leader.leads() && leader.node.status().term() == term, "a leader stepped down over a full disk");
        assertEquals(0, group.proposalRecord.count(Outcome.WAITING));
        List<String> reads = new ArrayList<>();
        assertEquals(ProposeVerdict.ACCEPTED, leader.node.read(new ReadListener() {
            @Override
            public void onReadable(long appliedIndex) {
                reads.add("readable");
            }

            @Override
            public void onRefused(String reason) {
                reads.add(reason);
            }
        }));
        group.until(() -> reads.equals(List.of("readable")), "a read is not answered");
        long applied = group.proposalRecord.count(Outcome.APPLIED);
        group.servers.forEach(server -> server.disk.limitTo(Long.MAX_VALUE));
        group.until(() -> group.proposalRecord.propose(leader.node, LENGTH) == ProposeVerdict.ACCEPTED, "no space");
        load(group, leader, 1_000);
        group.agree();
        assertTrue(group.proposalRecord.count(Outcome.APPLIED) >= applied + 1_000);
    }

    /**
     * Three servers whose log holds many segments and no snapshot, on disks with {@code freeBytes} left. The last
     * segment is half full.
     */
    private static InvokedGroup filledByItsLog(long seed, RaftConfig.Snapshots policy, long freeBytes) {
        InvokedGroup group = new InvokedGroup(3, seed, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT.with(policy));
        load(group, group.leader(), 307);
        group.agree();
        group.servers.forEach(server -> {
            assertEquals(0, server.node.status().group().snapshotIndex());
            server.disk.limitTo(server.usedBytes() + freeBytes);
        });
        return group;
    }

    private static void continueByThemselves(InvokedGroup group) {
        long applied = group.proposalRecord.count(Outcome.APPLIED);
        group.until(
                () -> {
                    group.proposalRecord.propose(group.leader().node, LENGTH);
                    return group.proposalRecord.count(Outcome.APPLIED) >= applied + 2_000;
                },
                "the log does not free the disk that it fills");
        group.agree();
        for (Server server : group.servers) {
            assertTrue(
                    server.node.status().group().firstIndex() > applied,
                    "the log keeps entries that a snapshot contains");
        }
    }

    @Test
    void takesASnapshotWhenItsLogFillsTheDisk() {
        continueByThemselves(filledByItsLog(54, RARELY, 48 << 10));
    }

    @Test
    void givesASnapshotTheSpaceOfThePreparedSegment() {
        continueByThemselves(filledByItsLog(55, RARELY, 0));
    }

    @Test
    void keepsNoEntriesForSlowFollowersWhileSpaceIsShort() {
        continueByThemselves(filledByItsLog(56, new RaftConfig.Snapshots(4 << 20, 4 << 20, 4 << 20), 48 << 10));
    }

    @Test
    @Tag("effort")
    @Tag("campaign")
    void losesNothingInAPowerCutWhileItFreesSpace() {
        for (int seed = 100; seed < 100 + Effort.times(4); seed++) {
            SeededEntropy entropy = new SeededEntropy(seed);
            InvokedGroup group = filledByItsLog(seed, RARELY, entropy.nextBelow(64 << 10));
            for (int time = 0; time < 4; time++) {
                load(group, group.leader(), (int) entropy.nextBelow(40));
                long acknowledged = group.proposalRecord.count(Outcome.APPLIED);
                group.servers.forEach(server -> server.crash(new RandomPowerLoss(entropy)));
                group.servers.forEach(Server::start);
                group.agree();
                assertTrue(group.leader().machine.commands.size() >= acknowledged, "lost commands, seed " + seed);
            }
        }
    }

    @Test
    void continuesOnceASnapshotFitsThoughNoSegmentDoes() {
        InvokedGroup group = new InvokedGroup(3, 58, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT.with(RARELY));
        // The disk becomes full just when the prepared segment is about to be used.
        load(group, group.leader(), 300);
        group.agree();
        group.servers.forEach(Server::fillDisk);
        group.until(
                () -> {
                    group.proposalRecord.propose(group.leader().node, LENGTH);
                    return group.servers.stream()
                            .allMatch(server -> server.node.status().disk().isFull());
                },
                "the disks are not full");
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        group.servers.forEach(Server::start);
        group.servers.forEach(server -> server.disk.limitTo(server.usedBytes() + (32 << 10)));
        continueByThemselves(group);
    }

    /** Another program takes the last byte before there is any snapshot, and the log has used its prepared segment. */
    @Test
    void reportsHowManyBytesMustBeFreed() {
        InvokedGroup group = new InvokedGroup(1, 60, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT.with(RARELY));
        Server alone = group.leader();
        load(group, alone, 300);
        group.agree();
        assertEquals(0, alone.node.status().disk().missingBytes());
        group.until(
                () -> {
                    alone.fillDisk();
                    group.proposalRecord.propose(alone.node, LENGTH);
                    return alone.node.status().disk().missingBytes() > 0;
                },
                "nothing is reported");
        long missingBytes = alone.node.status().disk().missingBytes();
        alone.disk.limitTo(alone.usedBytes() + missingBytes);
        continueByThemselves(group);
        assertEquals(0, alone.node.status().disk().missingBytes());
    }

    /** No other member has the lost data. */
    @Test
    void reportsTheLossOfTheOnlySnapshotOfASingleVoter() {
        InvokedGroup group = new InvokedGroup(1, 59, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT.with(RARELY));
        Server alone = group.leader();
        load(group, alone, 307);
        alone.disk.limitTo(alone.usedBytes() + (48 << 10));
        continueByThemselves(group);
        alone.stop();
        List<String> snapshots = alone.disk.names().stream()
                .filter(name -> name.startsWith("snapshots/"))
                .toList();
        assertEquals(1, snapshots.size());
        alone.disk.flipBit(snapshots.get(0), alone.disk.lengthBytes(snapshots.get(0)) / 2, 3);
        OperatingFault refusal = assertThrows(OperatingFault.class, alone::open);
        assertTrue(refusal.getMessage().contains("the only voter"), refusal::getMessage);
        assertTrue(refusal.getMessage().contains(snapshots.get(0)), refusal::getMessage);
    }

    @Test
    void retriesASnapshotThatDidNotFit() {
        InvokedGroup group = new InvokedGroup(1, 57, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT.with(RARELY));
        Server server = group.leader();
        load(group, server, 5);
        group.agree();
        server.fillDisk();
        server.node.snapshotNow();
        group.until(() -> server.node.status().disk().refusedSnapshotCount() > 0, "nothing is reported");
        assertTrue(server.node.status().disk().isShort());
        group.until(() -> server.node.status().group().snapshotIndex() > 0, "the snapshot is forgotten");
        server.disk.limitTo(Long.MAX_VALUE);
        group.until(() -> !server.node.status().disk().isShort(), "the free space is not noticed");
    }

    @Test
    void votesThoughItsLogIsFull() {
        InvokedGroup group = new InvokedGroup(3, 52);
        Server leader = group.leader();
        group.agree();
        Server full = group.servers.stream()
                .filter(server -> server != leader)
                .findFirst()
                .orElseThrow();
        full.fillDisk();
        load(group, leader, 3_000);
        long stuckIndex = full.node.status().indexes().forcedIndex();
        load(group, leader, 1_000);
        assertEquals(stuckIndex, full.node.status().indexes().forcedIndex(), "the disk is not full");
        assertEquals(4_000, group.proposalRecord.count(Outcome.APPLIED) + group.proposalRecord.count(Outcome.WAITING));
        leader.crash(PowerLossModel.LOSE_ALL);
        assertTrue(group.leader() != full);
        full.disk.limitTo(Long.MAX_VALUE);
        leader.start();
        load(group, group.leader(), 100);
        group.agree();
    }
}
