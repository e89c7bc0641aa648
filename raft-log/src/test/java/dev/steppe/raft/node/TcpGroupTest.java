package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.directories.MemoryTempDirs;
import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.WriteStrategy;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three servers with threads, sockets on loopback and mapped files. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class TcpGroupTest {
    private static final int LENGTH = 128;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final ProposalRecord proposalRecord = new ProposalRecord();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<CountingMachine> machines = new ArrayList<>();
    private final TcpLoops loops = new TcpLoops("raft-net", SystemClocks.nano(), SeededEntropy.fromSystem(), halts);
    private List<Member> members = LoopbackMembers.draw(3);
    private WriteStrategy strategy = WriteStrategy.POSITIONAL;
    private int newestLevel;
    /** By member id. */
    private final int[] frameMaxBytes = {0, 8 << 20, 8 << 20, 8 << 20};

    private int commandBytes = LENGTH;
    private final List<LinkAudit.Refusal> refusals = new CopyOnWriteArrayList<>();

    @TempDir(factory = MemoryTempDirs.class)
    private Path directory;

    @AfterEach
    void closeAll() {
        nodes.forEach(RaftNode::close);
        loops.close();
    }

    @Test
    void losesNothingOnItsEventLoop() throws OperatingFault {
        losesNothingWhenItsLeaderStopsAndRestarts(ThreadLayout.INVOKED);
    }

    @ParameterizedTest
    @EnumSource(names = {"DEDICATED", "SHARED"})
    void losesNothingWhenItsLeaderStopsAndRestarts(ThreadLayout layout) throws OperatingFault {
        for (int id = 1; id <= 3; id++) {
            nodes.add(null);
            machines.add(null);
            start(id, layout);
        }
        commit(10_000);
        RaftNode<Long> first = leader();
        first.close();
        commit(2_000);
        assertNotEquals(first.status().memberId(), leader().status().memberId());
        start(first.status().memberId(), layout);
        commit(1_000);
        agree(13_000);
        nodes.forEach(RaftNode::close);
        for (int id = 1; id <= 3; id++) {
            start(id, layout);
        }
        commit(100);
        agree(13_100);
        assertEquals("", proposalRecord.fault());
        assertEquals(List.of(), halts.halts());
    }

    @Test
    void losesNothingWithEntriesStoredThroughAMapping() throws OperatingFault, IOException {
        strategy = WriteStrategy.MAPPED;
        losesNothingWhenItsLeaderStopsAndRestarts(ThreadLayout.SHARED);
        nodes.get(0).close();
        spoilLogOf(1);
        start(1, ThreadLayout.SHARED);
        assertTrue(nodes.get(0).status().group().isQuarantined(), "the damage was not found");
        commit(100);
        await(() -> !nodes.get(0).status().group().isQuarantined());
        agree(13_200);
        assertEquals("", proposalRecord.fault());
    }

    /** Whichever leads: members 1 and 2 could send each other frames that member 3 does not accept. */
    @Test
    @Tag("smoke")
    void replicatesToAMemberWithShorterFrames() throws OperatingFault {
        frameMaxBytes[3] = 64 << 10;
        startAll();
        commandBytes = 32 << 10;
        commit(300);
        agree(300);
        await(() -> proposalRecord.propose(leader(), 100 << 10) == ProposeVerdict.TOO_LARGE);
        assertEquals("", proposalRecord.fault());
    }

    /** As in a rolling upgrade: one after another. */
    @Test
    void learnsTheLevelThatAllMembersSupport() throws OperatingFault {
        startAll();
        commit(10);
        await(() -> leader().membersLevel().equals(OptionalInt.of(0)));
        newestLevel = 2;
        for (int id = 1; id <= 3; id++) {
            nodes.get(id - 1).close();
            start(id, ThreadLayout.SHARED);
            commit(10);
            int expected = id == 3 ? 2 : 0;
            await(() -> leader().membersLevel().equals(OptionalInt.of(expected)));
        }
    }

    /** Damages one of its first entries. */
    private void spoilLogOf(int id) throws IOException {
        Path segment = directory.resolve("member-" + id).resolve("segments/segment-0000000000000001");
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.allocate(1);
            channel.read(buffer, 10_000);
            buffer.put(0, (byte) (buffer.get(0) ^ 8)).rewind();
            channel.write(buffer, 10_000);
        }
    }

    @Test
    void continuesWithAMemberThatCannotBeResolved() throws OperatingFault {
        startAll();
        commit(100);
        MembershipChange change = new MembershipChange.AddLearner(new Membership.Server(4, 0, "no/such/place", 9));
        await(() -> {
            ChangeWords listener = new ChangeWords();
            boolean isRequested = leader().changeMembership(change, listener) == ProposeVerdict.ACCEPTED;
            await(() -> !isRequested || !listener.words.isEmpty());
            return isRequested && listener.words.equals(List.of("done"));
        });
        commit(100);
        agree(200);
        await(() -> nowhereCount() == 3);
        nodes.forEach(RaftNode::close);
        startAll();
        commit(100);
        agree(300);
        await(() -> nowhereCount() == 6);
        assertEquals(1, leader().status().group().membership().learners().size());
        assertEquals("", proposalRecord.fault());
        assertEquals(List.of(), halts.halts());
    }

    @Test
    void refusesToStartIfItsConfigurationHasAnAddressThatCannotBeResolved() {
        members = List.of(members.get(0), new Member(2, "no/such/place", 9), members.get(2));
        nodes.add(null);
        machines.add(null);
        OperatingFault fault = assertThrows(OperatingFault.class, () -> start(1, ThreadLayout.SHARED));
        assertTrue(fault.getMessage().startsWith("plaintext to no/such/place:9 is refused"), fault.getMessage());
        nodes.clear();
    }

    private void startAll() throws OperatingFault {
        for (int id = 1; id <= 3; id++) {
            if (nodes.size() < id) {
                nodes.add(null);
                machines.add(null);
            }
            start(id, ThreadLayout.SHARED);
        }
    }

    private long nowhereCount() {
        return refusals.stream()
                .filter(refusal -> refusal.cause() == LinkAudit.Cause.ADDRESS
                        && refusal.address().equals("no/such/place:9"))
                .count();
    }

    @Test
    void cannotBeJoinedWithoutATransport() throws OperatingFault {
        RaftConfig config = new RaftConfig(
                99, "north", 1, members.subList(0, 1), RaftConfig.Timing.DEFAULT, RaftConfig.Limits.SMALL);
        NodeWorld world = NodeWorld.alone(SystemClocks.nano(), SeededEntropy.fromSystem(), halts);
        CountingMachine machine = new CountingMachine();
        nodes.add(RaftNode.open(config, directory.resolve("alone"), world, machine, machine)
                .start(ThreadLayout.SHARED, IdleChoice.BACK_OFF));
        commit(10);
        ChangeWords listener = new ChangeWords();
        MembershipChange change = new MembershipChange.AddLearner(new Membership.Server(2, 0, "127.0.0.1", 1));
        assertEquals(ProposeVerdict.ACCEPTED, leader().changeMembership(change, listener));
        assertEquals(List.of("this server was opened without a transport, so no server can join it"), listener.words);
        assertEquals(0, leader().status().group().membership().learners().size());
        assertEquals(OptionalInt.of(0), leader().membersLevel());
    }

    /** INVOKED means the event loop here. */
    private void start(int id, ThreadLayout layout) throws OperatingFault {
        RaftConfig.Timing timing = new RaftConfig.Timing(50, 500, 1_000);
        RaftConfig config = new RaftConfig(99, "north", id, members, timing, RaftConfig.Limits.SMALL)
                .with(RaftConfig.Options.DEFAULT.with(strategy));
        TcpConfig.Bounds bounds = new TcpConfig.Bounds(frameMaxBytes[id], 16 << 20, 1_024, 256, 100);
        TcpConfig tcp = TcpConfig.defaults("raft").withPlaintextLoopback().withBounds(bounds);
        NodeWorld world = new NodeWorld(
                SystemClocks.nano(),
                SeededEntropy.fromSystem(),
                halts,
                self -> new TcpTransport(loops, self, tcp, null, refusals::add));
        CountingMachine machine = new CountingMachine();
        machine.newestLevel = newestLevel;
        machines.set(id - 1, machine);
        RaftNode<Long> node = RaftNode.open(config, directory.resolve("member-" + id), world, machine, machine);
        nodes.set(
                id - 1, layout == ThreadLayout.INVOKED ? node.startOn(loops) : node.start(layout, IdleChoice.BACK_OFF));
    }

    private RaftNode<Long> leader() {
        return Eventually.value(() -> Optional.ofNullable(newestLeader()), Optional::isPresent)
                .orElseThrow();
    }

    private RaftNode<Long> newestLeader() {
        RaftNode<Long> newest = null;
        for (RaftNode<Long> node : nodes) {
            RaftStatus status = node.status();
            boolean isNewer = status.role() == Role.LEADER
                    && (newest == null || status.term() > newest.status().term());
            newest = isNewer ? node : newest;
        }
        return newest;
    }

    /**
     * Has {@code count} more commands applied, whichever member leads; lost or unknown ones are proposed again. On a
     * busy machine every thread may be delayed for longer than an election timeout, and then the leader changes.
     */
    private void commit(int count) {
        long target = proposalRecord.count(Outcome.APPLIED) + count;
        await(() -> {
            RaftNode<Long> leader = newestLeader();
            boolean isTaken = leader != null;
            while (isTaken && proposalRecord.count(Outcome.APPLIED) + proposalRecord.count(Outcome.WAITING) < target) {
                isTaken = proposalRecord.propose(leader, commandBytes) == ProposeVerdict.ACCEPTED;
            }
            return proposalRecord.count(Outcome.APPLIED) >= target;
        });
    }

    private void agree(int commandCount) {
        // An election may append an entry at any time, so index and hash are taken from one status of each member.
        Eventually.passes(() -> {
            RaftStatus leader = leader().status();
            for (RaftNode<Long> node : nodes) {
                RaftStatus status = node.status();
                assertEquals(leader.indexes().lastIndex(), status.indexes().appliedIndex(), status::toString);
                assertEquals(leader.stateHash(), status.stateHash(), status::toString);
            }
        });
        nodes.forEach(node -> assertTrue(node.status().indexes().appliedIndex() > commandCount));
    }

    private void await(BooleanSupplier condition) {
        Eventually.passes(() -> {
            assertEquals(List.of(), halts.halts());
            assertTrue(
                    condition.getAsBoolean(),
                    () -> nodes.stream().map(RaftNode::status).toList().toString());
        });
    }
}
