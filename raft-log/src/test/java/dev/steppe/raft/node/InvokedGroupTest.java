package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.effort.Effort;
import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessageEncoder;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.storage.memory.MemoryDisk.AfterFailedForce;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.memory.FrameFault;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvokedGroupTest {
    private static final int LENGTH = 100;

    private static void commit(InvokedGroup group, int count) {
        long before = group.proposalRecord.count(Outcome.APPLIED);
        Server leader = group.leader();
        int taken = 0;
        for (int round = 0; taken < count; round++) {
            assertTrue(round < 30_000, "proposals are not taken");
            while (taken < count && group.proposalRecord.propose(leader.node, LENGTH) == ProposeVerdict.ACCEPTED) {
                taken++;
            }
            group.round();
        }
        group.until(() -> group.proposalRecord.count(Outcome.APPLIED) >= before + count, "not everything was applied");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void electsCommitsAndAgrees(int memberCount) {
        InvokedGroup group = new InvokedGroup(memberCount, 5);
        commit(group, 1_000);
        group.agree();
        Server leader = group.leader();
        assertEquals(1_000, leader.machine.commands.size());
        assertEquals(
                "leader " + leader.node.status().term(), leader.machine.roles.get(leader.machine.roles.size() - 1));
        group.until(() -> leader.node.status().timing().broadcastP999Us() > 0, "broadcast time is not shown");
        assertFalse(leader.node.status().timing().warning());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void replaysEverythingAfterAPowerLossOfAll(int memberCount) {
        InvokedGroup group = new InvokedGroup(memberCount, 6);
        commit(group, 500);
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        group.servers.forEach(Server::start);
        commit(group, 10);
        group.agree();
        assertEquals(510, group.leader().machine.commands.size());
    }

    @Test
    void reportsHowMuchOfATornTailItDiscarded() {
        InvokedGroup group = new InvokedGroup(1, 18);
        commit(group, 10);
        Server only = group.leader();
        only.crash(PowerLossModel.KEEP_ALL);
        only.start();
        assertEquals(0, only.node.discardedTailBytes());
        group.leader();
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(only.node, 3_000));
        only.node.agents().stream().limit(2).forEach(InvokedGroup::work);
        // The disk kept every other sector of a batch that was written and not forced.
        only.crash((name, page) -> 0b1010_1010);
        only.start();
        assertTrue(only.node.discardedTailBytes() > 0);
        commit(group, 1);
        assertEquals(11, only.machine.commands.size());
    }

    @Test
    void continuesWhenItsLeaderStops() {
        InvokedGroup group = new InvokedGroup(3, 7);
        commit(group, 300);
        Server first = group.leader();
        first.crash(PowerLossModel.LOSE_ALL);
        commit(group, 300);
        assertTrue(group.leader() != first);
        first.start();
        commit(group, 300);
        group.agree();
    }

    @Test
    void sendsSeveralSegmentsToAFollowerThatWasDown() {
        InvokedGroup group = new InvokedGroup(3, 8);
        Server leader = group.leader();
        Server away = group.servers.stream()
                .filter(server -> server != leader)
                .findFirst()
                .orElseThrow();
        away.crash(PowerLossModel.LOSE_ALL);
        commit(group, 20_000);
        assertTrue(leader.disk.names().stream()
                        .filter(name -> name.startsWith("segments/"))
                        .count()
                > 2);
        away.start();
        group.agree();
        assertEquals(20_000, away.machine.commands.size());
    }

    @Test
    void worksWithTheSmallestLimits() {
        InvokedGroup group = new InvokedGroup(3, 19, RaftConfig.Limits.TINY, RaftConfig.Options.DEFAULT);
        commit(group, 2_000);
        group.servers.forEach(server -> server.crash(PowerLossModel.LOSE_ALL));
        group.servers.forEach(Server::start);
        commit(group, 10);
        group.agree();
        long segmentCount = group.leader().disk.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .count();
        assertTrue(segmentCount > 4, "segments: " + segmentCount);
    }

    @Test
    void answersAReadOnlyOnceEarlierCommitsAreApplied() {
        InvokedGroup group = new InvokedGroup(3, 9);
        commit(group, 50);
        Server leader = group.leader();
        List<Long> responses = new ArrayList<>();
        ReadListener listener = new ReadListener() {
            @Override
            public void onReadable(long appliedIndex) {
                responses.add(leader.machine.appliedIndex);
                assertEquals(appliedIndex, leader.machine.appliedIndex);
            }

            @Override
            public void onRefused(String reason) {
                responses.add(-1L);
            }
        };
        long committed = leader.node.status().indexes().commitIndex();
        assertEquals(ProposeVerdict.ACCEPTED, leader.node.read(listener));
        assertEquals(List.of(), responses);
        group.until(() -> !responses.isEmpty(), "no answer");
        assertTrue(responses.get(0) >= committed);
        for (Server other : group.servers) {
            if (other != leader) {
                assertEquals(ProposeVerdict.NOT_LEADER, other.node.read(listener));
            }
        }
    }

    @Test
    void reportsUnknownOutcomesWhenALeaderIsIsolated() {
        InvokedGroup group = new InvokedGroup(3, 10);
        commit(group, 10);
        Server old = group.leader();
        group.servers.stream().filter(other -> other != old).forEach(other -> cut(group, old, other));
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(old.node, LENGTH));
        group.until(() -> group.proposalRecord.count(Outcome.UNKNOWN) == 1, "the proposer is left waiting");
        assertEquals(Role.FOLLOWER, old.node.status().role());
        commit(group, 10);
        heal(group);
        commit(group, 1);
        group.agree();
        assertEquals(21, old.machine.commands.size());
        assertEquals(ProposeVerdict.NOT_LEADER, group.proposalRecord.propose(old.node, LENGTH));
    }

    @Test
    void appliesWhatWasCommittedAlthoughTheLeadershipHasEnded() {
        InvokedGroup group = new InvokedGroup(3, 16);
        commit(group, 10);
        Server old = group.leader();
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(old.node, LENGTH));
        for (int round = 0; round < 3_000; round++) {
            boolean isCommitted = old.node.status().indexes().commitIndex() > old.machine.appliedIndex;
            if (isCommitted) {
                group.servers.forEach(other -> cut(group, old, other));
            }
            // All apply agents are paused.
            group.servers.forEach(
                    server -> server.node.agents().stream().limit(3).forEach(InvokedGroup::work));
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
        assertFalse(old.leads());
        old.node.agents().forEach(InvokedGroup::work);
        assertEquals(11, group.proposalRecord.count(Outcome.APPLIED));
    }

    @Test
    void ignoresMessagesOfAPeerInTheNameOfAnother() throws OperatingFault {
        InvokedGroup group = new InvokedGroup(3, 17);
        group.leader();
        Server server = group.servers.get(0);
        Server liar = group.servers.get(2);
        liar.crash(PowerLossModel.LOSE_ALL);
        long droppedCount = server.node.droppedFrameCount();
        UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
        int length = new RaftMessageEncoder(InvokedGroup.CLUSTER_ID)
                .encode(new AppendRequest().from(2, 0, 1, 1_000).after(0, 0, 0), frame, 0);
        group.network
                .join(new PeerIdentity(InvokedGroup.CLUSTER_ID, "north", PeerRole.SERVER, 3, 99))
                .listen("server-3", PeerPolicy.sameRegionServers(), new LinkListener() {
                    @Override
                    public void onUp(Link link) {
                        link.offer(frame, 0, length);
                    }

                    @Override
                    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int frameBytes) {
                        return true;
                    }

                    @Override
                    public void onDown(Link link, LinkDown reason) {}

                    @Override
                    public void onRefused(String address, String message) {}
                });
        group.until(() -> server.node.droppedFrameCount() == droppedCount + 1, "the frame is taken");
        assertTrue(server.node.status().term() < 1_000);
    }

    @Test
    void repliesToAMessageOfALaterBuildThatItIsNotSupported() throws OperatingFault {
        InvokedGroup group = new InvokedGroup(3, 19);
        group.leader();
        group.servers.get(2).crash(PowerLossModel.LOSE_ALL);
        UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
        int length = new RaftMessageEncoder(InvokedGroup.CLUSTER_ID)
                .encode(new AppendRequest().from(3, 0, 99, 1).after(0, 0, 0), frame, 0);
        int templateOffset = 2;
        frame.putShort(templateOffset, (short) 900, ByteOrder.LITTLE_ENDIAN);
        List<Short> unsupported = new ArrayList<>();
        group.network
                .join(new PeerIdentity(InvokedGroup.CLUSTER_ID, "north", PeerRole.SERVER, 3, 99))
                .listen("server-3", PeerPolicy.sameRegionServers(), new LinkListener() {
                    @Override
                    public void onUp(Link link) {
                        link.offer(frame, 0, length);
                    }

                    @Override
                    public boolean onFrame(Link link, DirectBuffer buffer, int offset, int frameBytes) {
                        return true;
                    }

                    @Override
                    public void onUnsupported(Link link, DirectBuffer buffer, int offset, int headBytes) {
                        unsupported.add(buffer.getShort(offset + templateOffset, ByteOrder.LITTLE_ENDIAN));
                    }

                    @Override
                    public void onDown(Link link, LinkDown reason) {
                        throw new AssertionError("the link ended: " + reason);
                    }

                    @Override
                    public void onRefused(String address, String message) {}
                });
        group.until(() -> unsupported.size() == 2, "not both answer");
        assertEquals(List.of((short) 900, (short) 900), unsupported);
    }

    @Test
    void stopsForGoodAfterOneFailedForce() {
        InvokedGroup group = new InvokedGroup(3, 11);
        commit(group, 10);
        Server leader = group.leader();
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(leader.node, LENGTH));
        leader.disk.failAt(leader.disk.stepCount() + 1, AfterFailedForce.KEPT);
        for (int round = 0; round < 30; round++) {
            leader.node.doWork();
            group.clock.advanceNs(1_000_000);
        }
        assertEquals(1, leader.halts.halts().size());
        assertEquals(HaltSwitch.FAULT, leader.halts.halts().get(0).exitCode());
        assertEquals(Role.STOPPED, leader.node.status().role());
        assertEquals(ProposeVerdict.CLOSED, group.proposalRecord.propose(leader.node, LENGTH));
        assertEquals(1, group.proposalRecord.count(Outcome.UNKNOWN));
        long term = leader.node.status().term();
        for (int round = 0; round < 5_000; round++) {
            leader.node.doWork();
            group.clock.advanceNs(1_000_000);
        }
        assertEquals(term, leader.node.status().term(), "a stopped member goes on");
        leader.crash(PowerLossModel.LOSE_ALL);
        leader.start();
        commit(group, 10);
        group.agree();
    }

    /** The others need not wait for their election timeouts, of which the shortest lasts a thousand rounds. */
    @Test
    void transfersItsLeadershipBeforeItStops() {
        InvokedGroup group = new InvokedGroup(3, 12);
        commit(group, 10);
        group.agree();
        Server leader = group.leader();
        assertEquals(ProposeVerdict.ACCEPTED, group.proposalRecord.propose(leader.node, LENGTH));
        leader.disk.failAt(leader.disk.stepCount() + 1, AfterFailedForce.KEPT);
        int roundCount = 0;
        while (group.servers.stream().noneMatch(other -> other != leader && other.leads())) {
            assertTrue(++roundCount < 100, "no leader is elected");
            group.servers.forEach(server -> server.node.doWork());
            group.network.deliverAll(10_000);
            group.clock.advanceNs(1_000_000);
        }
        assertEquals(Role.STOPPED, leader.node.status().role());
        group.clock.advanceNs(20_000_000);
        leader.node.doWork();
        assertEquals(1, leader.halts.halts().size());
    }

    @Test
    void callsEveryListenerOnceWhenItIsClosed() {
        InvokedGroup group = new InvokedGroup(1, 12);
        Server only = group.leader();
        for (int i = 0; i < 100; i++) {
            group.proposalRecord.propose(only.node, LENGTH);
        }
        only.node.close();
        only.node.close();
        assertEquals(0, group.proposalRecord.count(Outcome.WAITING));
        assertEquals("", group.proposalRecord.fault());
        assertEquals(ProposeVerdict.CLOSED, group.proposalRecord.propose(only.node, LENGTH));
    }

    @Test
    void keepsLogTimeAcrossLeadersAndNeverGoesBack() {
        InvokedGroup group = new InvokedGroup(3, 13);
        commit(group, 10);
        long before = group.leader().node.logTimeMs();
        group.leader().crash(PowerLossModel.LOSE_ALL);
        commit(group, 10);
        long after = group.leader().node.logTimeMs();
        assertTrue(after >= before - 1_000 && after > 0, "log time jumped: " + before + ", " + after);
        long seen = 0;
        for (int i = 0; i < 100; i++) {
            group.round();
            long now = group.leader().node.logTimeMs();
            assertTrue(now >= seen);
            seen = now;
        }
    }

    @Test
    void advancesLogTimeOnALeaderThatHasLedAQuietGroupBefore() {
        InvokedGroup group = new InvokedGroup(3, 13);
        commit(group, 10);
        Server first = group.leader();
        Server second = group.follower();
        long quietUntilMs = first.node.logTimeMs() + 5_000;
        group.until(() -> first.node.logTimeMs() >= quietUntilMs, "log time does not advance");
        first.node.transferLeadership(second.id, new ChangeWords());
        group.until(second::leads, "the first transfer fails");
        commit(group, 1);
        second.node.transferLeadership(first.id, new ChangeWords());
        group.until(first::leads, "the second transfer fails");
        commit(group, 1);
        long beforeMs = first.node.entryTimeMs();
        for (int round = 0; round < 100; round++) {
            group.round();
        }
        assertTrue(first.node.entryTimeMs() > beforeMs, "log time stands still");
        assertTrue(first.node.logTimeMs() >= quietUntilMs, "the highest time has decreased");
    }

    /** The state machines reject an entry that is older than the one before. */
    @ParameterizedTest
    @ValueSource(longs = {-1, -50, -5_000, -3_600_000})
    void worksWithAClockThatGoesBackwards(long leapMs) {
        InvokedGroup group = new InvokedGroup(3, 14);
        for (int turn = 0; turn < 3; turn++) {
            commit(group, 10);
            Server leader = group.leader();
            long logTimeMs = leader.node.logTimeMs();
            long term = leader.node.status().term();
            leader.leapNs += TimeUnit.MILLISECONDS.toNanos(leapMs);
            group.follower().leapNs += TimeUnit.MILLISECONDS.toNanos(leapMs);
            commit(group, 10);
            for (int round = 0; round < 3_000; round++) {
                group.round();
            }
            assertEquals(term, leader.node.status().term(), "the leap ended a leadership");
            assertTrue(leader.node.logTimeMs() >= logTimeMs + 2_900, "log time does not advance");
            leader.crash(PowerLossModel.LOSE_ALL);
            commit(group, 10);
            leader.start();
        }
        group.agree();
    }

    /**
     * Seeded cuts, lost frames, pauses, full disks, crashes and power losses under load: in the end every reported
     * result must be true.
     */
    @Test
    @Tag("effort")
    void keepsItsPromisesThroughFaults() {
        long appliedCount = 0;
        for (long seed = 1; seed <= Effort.times(8); seed++) {
            try {
                appliedCount += appliedThroughFaults(seed);
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
        assertTrue(appliedCount > Effort.times(500), "commands applied in all worlds: " + appliedCount);
    }

    private static long appliedThroughFaults(long seed) {
        Random random = new Random(seed);
        InvokedGroup group = new InvokedGroup(3, seed);
        int lossPercent = random.nextInt(3) * random.nextInt(10);
        group.network.judgeBy((from, to, buffer, offset, length) ->
                random.nextInt(100) < lossPercent ? FrameFault.DROP : FrameFault.DELIVER);
        for (int round = 0; round < 6_000; round++) {
            Server server = group.servers.get(random.nextInt(3));
            if (server.node != null && random.nextInt(3) == 0) {
                group.proposalRecord.propose(server.node, 8 + random.nextInt(2_000));
            }
            disturb(group, server, random);
            group.raggedRound(random);
        }
        heal(group);
        group.network.judgeBy((from, to, buffer, offset, length) -> FrameFault.DELIVER);
        group.servers.forEach(server -> server.pausedRounds = 0);
        group.servers.stream().filter(server -> server.node == null).forEach(Server::start);
        group.until(() -> group.proposalRecord.count(Outcome.WAITING) == 0, "a proposal has no outcome");
        commit(group, 1);
        group.agree();
        List<Long> commands = group.servers.get(0).machine.commands;
        TreeSet<Long> present = new TreeSet<>(commands);
        assertEquals(commands.size(), present.size(), "a command was applied twice");
        group.proposalRecord.numbers(Outcome.APPLIED).forEach(number -> assertTrue(present.contains(number)));
        group.proposalRecord.numbers(Outcome.LOST).forEach(number -> assertFalse(present.contains(number)));
        return group.proposalRecord.count(Outcome.APPLIED);
    }

    private static void disturb(InvokedGroup group, Server server, Random random) {
        int choice = random.nextInt(2_000);
        if (choice < 2 && server.node != null) {
            server.crash((name, page) -> random.nextInt(256));
        } else if (choice < 20 && server.node == null) {
            server.start();
        } else if (choice < 22) {
            cut(group, server, group.servers.get(random.nextInt(3)));
        } else if (choice < 26) {
            group.servers.forEach(other -> cut(group, server, other));
        } else if (choice < 30) {
            heal(group);
        } else if (choice == 30) {
            server.pausedRounds = random.nextInt(3_000);
        } else if (choice == 31) {
            server.fillDisk();
        }
    }

    private static void cut(InvokedGroup group, Server from, Server to) {
        if (from.node != null && to.node != null && from != to) {
            group.network.cut(from.identity(), to.identity());
            group.network.cut(to.identity(), from.identity());
        }
    }

    private static void heal(InvokedGroup group) {
        group.servers.forEach(server -> server.disk.limitTo(Long.MAX_VALUE));
        for (Server from : group.servers) {
            for (Server to : group.servers) {
                if (from != to && from.hasIdentity() && to.hasIdentity()) {
                    group.network.heal(from.identity(), to.identity());
                }
            }
        }
    }
}
