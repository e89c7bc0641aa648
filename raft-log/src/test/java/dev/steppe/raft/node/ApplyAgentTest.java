package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.InvariantBroken;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.ReadListener;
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
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApplyAgentTest {
    private static final int TERM = 3;

    private static final int SLOT_COUNT = 1 << 10;

    private final MemoryDisk disk = new MemoryDisk();
    private final NodeMailboxes mailboxes = new NodeMailboxes(1_024, 1_024, SLOT_COUNT);
    private final MessageWriter toApply = new MessageWriter(mailboxes.apply);
    private final ReadQueue reads = new ReadQueue(new WakeupSignal());
    private final RecordingQueue proposals = new RecordingQueue();
    private final CountingMachine machine = new CountingMachine();
    private final List<String> results = new ArrayList<>();
    private ApplyAgent<Long> agent;

    /** A queue of numbered proposals that records their results. */
    private final class RecordingQueue {
        private final ProposalQueue<Long> queue = new ProposalQueue<>(SLOT_COUNT, 1 << 16, 64, new WakeupSignal());

        private int takeSlot(int number) {
            UnsafeBuffer buffer = new UnsafeBuffer(new byte[8]);
            assertEquals(
                    ProposeVerdict.ACCEPTED,
                    queue.offer(NodeMailboxes.KIND_COMMAND, buffer, 0, 8, new RecordingListener(number, results)));
            int[] slotId = new int[1];
            queue.drain((type, bytes, offset, length) -> slotId[0] = type - 1, 1);
            return slotId[0];
        }
    }

    private record RecordingListener(int number, List<String> results) implements ProposalListener<Long>, ReadListener {
        @Override
        public void onApplied(long index, long term, Long result) {
            results.add(number + " applied at " + index + " as " + result);
        }

        @Override
        public void onLost(String reason) {
            results.add(number + " lost");
        }

        @Override
        public void onUnknown(String reason) {
            results.add(number + " unknown");
        }

        @Override
        public void onReadable(long appliedIndex) {
            results.add(number + " readable at " + appliedIndex);
        }

        @Override
        public void onRefused(String reason) {
            results.add(number + " refused");
        }
    }

    /** Entry 1 is empty, 2 to 9 are commands. */
    @BeforeEach
    void openLog() throws OperatingFault {
        RecoveryVerdict verdict = LogRecovery.open(
                disk.hold(),
                new LogIdentity(7, 1),
                LogConfig.holding(1 << 16, 1_024),
                new SeededEntropy(1),
                LogPosition.ORIGIN);
        RaftLog log = ((RecoveryVerdict.Clean) verdict).open().log();
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[8]);
        log.beginBatch(TERM, 1_000);
        log.appendEntry(NodeMailboxes.KIND_NO_OP, buffer, 0, 0);
        for (int number = 2; number <= 9; number++) {
            buffer.putLong(0, number);
            assertEquals(AppendVerdict.APPENDED, log.appendEntry(NodeMailboxes.KIND_COMMAND, buffer, 0, 8));
        }
        log.writeBatch();
        agent = new ApplyAgent<>(
                new ApplyAgent.State<>(new Replica<>(machine, 1, new byte[0], List.of()), machine, 0, ""),
                mailboxes,
                new RequestQueues<>(proposals.queue, reads),
                new CheckedEntries(log.openCursor(), 7));
    }

    private void read(int number, long readIndex) {
        reads.offer(new RecordingListener(number, results));
        toApply.send(NodeMailboxes.READ, reads.collect(), readIndex, 0);
    }

    @Test
    void reportsToEachProposerTheResultOfItsOwnEntry() {
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(1), 3, TERM);
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(2), 5, TERM);
        toApply.send(NodeMailboxes.APPLY, 4, 0, 0);
        agent.doWork();
        assertEquals(List.of("1 applied at 3 as 2"), results);
        toApply.send(NodeMailboxes.APPLY, 5, 0, 0);
        agent.doWork();
        assertEquals(List.of("1 applied at 3 as 2", "2 applied at 5 as 4"), results);
    }

    @Test
    void stopsRatherThanReportAnotherEntryToAProposer() {
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(1), 3, TERM - 1);
        toApply.send(NodeMailboxes.APPLY, 4, 0, 0);
        assertThrows(InvariantBroken.class, agent::doWork);
        assertEquals(List.of(), results);
    }

    @Test
    void abandonsOnlyProposalsAfterTheCommitIndex() {
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(1), 2, TERM);
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(2), 3, TERM);
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(3), 4, TERM);
        toApply.send(NodeMailboxes.ABANDON, 2, 0, 0);
        agent.doWork();
        assertEquals(List.of("3 unknown", "2 unknown"), results);
        toApply.send(NodeMailboxes.APPLY, 4, 0, 0);
        agent.doWork();
        assertEquals("1 applied at 2 as 1", results.get(2));
        assertEquals(3, results.size());
    }

    @Test
    void answersAReadOnceItsIndexIsApplied() {
        read(1, 5);
        read(2, -1);
        toApply.send(NodeMailboxes.APPLY, 4, 0, 0);
        agent.doWork();
        assertEquals(List.of("2 refused"), results);
        toApply.send(NodeMailboxes.APPLY, 6, 0, 0);
        agent.doWork();
        assertEquals(List.of("2 refused", "1 readable at 6"), results);
        read(3, 6);
        agent.doWork();
        assertEquals("3 readable at 6", results.get(2));
    }

    @Test
    void reportsALeadershipOnceItsOwnEntryIsApplied() {
        toApply.send(NodeMailboxes.ROLE, TERM - 1, 2, 0);
        toApply.send(NodeMailboxes.ROLE, TERM, 1, 5);
        toApply.send(NodeMailboxes.APPLY, 4, 0, 0);
        agent.doWork();
        assertEquals(List.of("follower 2 of 2"), machine.roles);
        toApply.send(NodeMailboxes.APPLY, 5, 0, 0);
        agent.doWork();
        assertEquals(List.of("follower 2 of 2", "leader 3"), machine.roles);
    }

    @Test
    void forgetsALeadershipThatEndedBefore() {
        toApply.send(NodeMailboxes.ROLE, TERM, 1, 5);
        toApply.send(NodeMailboxes.ROLE, TERM + 1, -1, 0);
        toApply.send(NodeMailboxes.APPLY, 9, 0, 0);
        agent.doWork();
        assertEquals(List.of("follower 4 of -1"), machine.roles);
    }

    /** Entries reverted by a failed force must not be applied, though a majority of others has committed them. */
    @Test
    void appliesNoDamagedEntry() {
        String segment = disk.names().stream()
                .filter(name -> name.startsWith("segments/"))
                .findFirst()
                .orElseThrow();
        int payloadOffset = 4_096 + 56 + 24 + 4 * 32 + 24;
        disk.flipBit(segment, payloadOffset, 0);
        toApply.send(NodeMailboxes.EXPECT, proposals.takeSlot(1), 6, TERM);
        toApply.send(NodeMailboxes.APPLY, 9, 0, 0);
        agent.doWork();
        assertEquals(5, machine.appliedIndex);
        assertEquals(1, mailboxes.faults.waitingCount());
        toApply.send(NodeMailboxes.APPLY, 9, 0, 0);
        agent.doWork();
        assertEquals(5, machine.appliedIndex, "nor later, nor anything behind it");
        assertEquals(List.of(), results);
    }
}
