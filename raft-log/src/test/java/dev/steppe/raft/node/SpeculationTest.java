package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ReadListener;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.raft.log.AppendVerdict;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.LogRecovery;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.log.RecoveryVerdict;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.WakeupSignal;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The apply agent of a leader with a speculative state machine; the test plays the consensus and log agents. */
final class SpeculationTest {
    private static final int TERM = 3;
    private static final int SLOT_COUNT = 1 << 10;
    private static final int RECORD_BYTES = 32;

    private final NodeMailboxes mailboxes = new NodeMailboxes(1_024, 1_024, SLOT_COUNT);
    private final MessageWriter toApply = new MessageWriter(mailboxes.apply);
    private final ReadQueue reads = new ReadQueue(new WakeupSignal());
    private final ProposalQueue<Long> proposals = new ProposalQueue<>(SLOT_COUNT, 1 << 16, 64, new WakeupSignal());
    private final List<String> events = new ArrayList<>();
    private final Machine machine = new Machine();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[8]);
    private RaftLog log;
    private ApplyAgent<Long> agent;

    /** Records the calls; a result is the index of its entry, and the hash is the committed index. */
    private final class Machine extends CountingMachine implements SpeculativeStateMachine<Long> {
        @Override
        public Long apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
            events.add("apply " + at.index());
            return at.index();
        }

        @Override
        public Long applyUncommitted(EntryPosition at, DirectBuffer buffer, int offset, int length) {
            if (at.index() == poison) {
                throw new IllegalStateException("poison");
            }
            return at.index();
        }

        @Override
        public void appended(long index, long logTimeMs) {
            events.add("appended " + index);
        }

        @Override
        public void applied(long index, long logTimeMs) {
            appliedIndex = index;
            events.add("applied " + index);
        }

        @Override
        public void rollBack() {
            events.add("roll back");
        }

        @Override
        public long stateHash() {
            return appliedIndex;
        }
    }

    private final class Listener implements ProposalListener<Long>, ReadListener {
        @Override
        public void onApplied(long index, long term, Long result) {
            events.add("result " + result + " at " + index);
        }

        @Override
        public void onLost(String reason) {
            events.add("lost");
        }

        @Override
        public void onUnknown(String reason) {
            events.add("unknown");
        }

        @Override
        public void onReadable(long appliedIndex) {
            events.add("readable " + appliedIndex);
        }

        @Override
        public void onRefused(String reason) {
            events.add("refused");
        }
    }

    @Test
    void respondsOnlyAfterTheCommitAndAppliesNothingTwice() throws OperatingFault {
        lead(0, List.of());
        expect(2);
        append(TERM, 2);
        assertEquals(List.of("appended 3"), work());
        append(TERM, 1);
        assertEquals(List.of("appended 4"), work());
        assertEquals(List.of("applied 4", "result 2 at 2"), commit(4));
    }

    @Test
    void publishesWholeBatchesOnly() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 2);
        work();
        read(2);
        assertEquals(List.of(), commit(2));
        assertTrue(agent.isDormant());
        assertEquals(List.of("applied 3", "readable 3"), commit(3));
    }

    @Test
    void keepsWhatTheNextLeaderCommits() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 2);
        work();
        follow();
        append(TERM + 1, 1);
        assertEquals(List.of("applied 3", "apply 4", "applied 4"), commit(4));
    }

    /** The log of the next leader ends before the batch does. */
    @Test
    void rollsBackWhatTheNextLeaderReplaces() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 4);
        work();
        follow();
        truncateFrom(3);
        append(TERM + 1, 1);
        assertEquals(List.of("roll back", "apply 2", "apply 3", "applied 3"), commit(3));
    }

    /** The apply agent has not received the end of its leadership yet. */
    @Test
    void appliesNoUncommittedEntryOfAnotherTerm() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 1);
        truncateFrom(2);
        append(TERM + 2, 1);
        assertEquals(List.of(), work());
    }

    @Test
    void abandonsWhatWaitsForAPartialBatchOnceItFollows() throws OperatingFault {
        lead(0, List.of());
        expect(2);
        append(TERM, 2);
        work();
        read(2);
        commit(2);
        assertEquals(List.of("unknown", "refused"), follow());
    }

    @Test
    void waitsForTheCommitOfAnyOtherKindOfEntry() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 1);
        write(TERM, NodeMailboxes.KIND_SESSION_OPEN, 1);
        append(TERM, 1);
        assertEquals(List.of("appended 2"), work());
        assertEquals(List.of("applied 2", "applied 3", "appended 4"), commit(3));
    }

    @Test
    void appliesNoCommandThatIsToBeSkipped() throws OperatingFault {
        lead(0, List.of(new SkippedEntry(3, TERM)));
        append(TERM, 2);
        assertEquals(List.of("appended 2"), work());
        assertEquals(List.of("applied 2", "applied 3"), commit(3));
    }

    @Test
    void reportsAHashMarkOnlyAfterItsCommit() throws OperatingFault {
        lead(0, List.of());
        append(TERM, 99);
        commit(100);
        for (int i = 0; i < 10; i++) {
            append(TERM, 100);
        }
        assertTrue(work().contains("appended 1024"));
        assertEquals(List.of(), marks());
        commit(1_100);
        assertEquals(List.of(1_024L), marks());
    }

    @Test
    void capturesTheImageAtTheSameEntryAsAFollower() throws OperatingFault {
        lead(3 * RECORD_BYTES, List.of());
        append(TERM, 5);
        assertEquals(List.of("appended 4", "appended 6"), work());
        assertEquals(0, mailboxes.captured.waitingCount());
        commit(6);
        List<Long> indexes = new ArrayList<>();
        mailboxes.captured.drain(image -> indexes.add(image.header().position().index()), 2);
        assertEquals(List.of(4L), indexes);
    }

    @Test
    void staysWithinItsLimitOfUncommittedEntries() throws OperatingFault {
        lead(0, List.of());
        for (int i = 0; i < 11; i++) {
            append(TERM, 100);
        }
        List<String> batches = work();
        assertEquals("appended " + (1 + Speculation.ENTRIES_MAX), batches.get(batches.size() - 1));
    }

    @Test
    void namesAnUncommittedEntryAtWhichTheStateMachineThrows() throws OperatingFault {
        lead(0, List.of());
        machine.poison = 3;
        append(TERM, 2);
        assertThrows(IllegalStateException.class, agent::doWork);
        String message = mailboxes.failStop.fault().sentence();
        assertTrue(message.contains("If the entry gets committed, this server will stop there"), message);
        assertTrue(message.contains("steppe log skip --index 3 --term 3"), message);
    }

    @Test
    void truncatesNothingWhileAnEntryIsBeingRead() {
        UncommittedTail tail = mailboxes.uncommittedTail;
        tail.subscribe();
        tail.extendTo(5);
        assertFalse(tail.tryBeginRead(6));
        assertTrue(tail.tryBeginRead(5));
        assertFalse(tail.tryWithdraw());
        tail.endRead();
        assertFalse(tail.tryBeginRead(5));
        assertTrue(tail.tryWithdraw());
    }

    /** Begins the leadership with entry 1. */
    private void lead(long imageBytes, List<SkippedEntry> skipped) throws OperatingFault {
        RecoveryVerdict verdict = LogRecovery.open(
                new MemoryDisk().hold(),
                new LogIdentity(7, 1),
                LogConfig.holding(1 << 17, 4_096),
                new SeededEntropy(1),
                LogPosition.ORIGIN);
        log = ((RecoveryVerdict.Clean) verdict).open().log();
        agent = new ApplyAgent<>(
                new ApplyAgent.State<>(new Replica<>(machine, 1, new byte[0], skipped), machine, imageBytes, ""),
                mailboxes,
                new RequestQueues<>(proposals, reads),
                new CheckedEntries(log.openCursor(), 7));
        write(TERM, NodeMailboxes.KIND_NO_OP, 1);
        toApply.send(NodeMailboxes.ROLE, TERM, 1, 1);
        assertEquals(List.of("applied 1"), commit(1));
    }

    private List<String> follow() {
        toApply.send(NodeMailboxes.ROLE, TERM + 1, 2, 0);
        return work();
    }

    private void append(long term, int count) throws OperatingFault {
        write(term, NodeMailboxes.KIND_COMMAND, count);
    }

    private void write(long term, int kind, int count) throws OperatingFault {
        log.beginBatch(term, 1_000);
        for (int i = 0; i < count; i++) {
            int length = kind == NodeMailboxes.KIND_NO_OP ? 0 : 8;
            payload.putLong(0, 1);
            assertEquals(AppendVerdict.APPENDED, log.appendEntry(kind, payload, 0, length));
        }
        log.writeBatch();
        mailboxes.uncommittedTail.extendTo(log.lastIndex());
    }

    private void truncateFrom(long index) throws OperatingFault {
        assertTrue(mailboxes.uncommittedTail.tryWithdraw());
        assertEquals(AppendVerdict.APPENDED, log.truncateFrom(index));
    }

    private void expect(long index) {
        proposals.offer(NodeMailboxes.KIND_COMMAND, payload, 0, 8, new Listener());
        proposals.drain((type, bytes, offset, length) -> toApply.send(NodeMailboxes.EXPECT, type - 1, index, TERM), 1);
    }

    private void read(long readIndex) {
        reads.offer(new Listener());
        toApply.send(NodeMailboxes.READ, reads.collect(), readIndex, 0);
    }

    private List<String> commit(long index) {
        toApply.send(NodeMailboxes.APPLY, index, 0, 0);
        return work();
    }

    /** Runs the agent until it is idle; returns what happened. */
    private List<String> work() {
        events.clear();
        int workCount;
        do {
            workCount = agent.doWork();
        } while (workCount > 0);
        return List.copyOf(events);
    }

    private List<Long> marks() {
        List<Long> indexes = new ArrayList<>();
        mailboxes.progress.drain(
                (type, buffer, offset, length) -> {
                    if (type == NodeMailboxes.STATE_MARK) {
                        indexes.add(NodeMailboxes.longAt(buffer, offset, 0));
                    }
                },
                1_000);
        return indexes;
    }
}
