package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.core.StateHashHistory;
import dev.steppe.raft.node.Replica.Outcome;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.MessageHandler;

/**
 * Owns the state machine: applies committed entries straight from the mapped log and completes proposals and reads. A
 * proposer receives the result of its own entry only: index and term must match those assigned to its command. A read
 * is answered once the entries that it waits for are applied and published. Entries that the {@link Speculation} has
 * applied earlier count as applied only when their whole batch is committed.
 */
final class ApplyAgent<R> implements WakeableAgent {
    private static final int DRAIN_COUNT = 1 << 10;
    private static final int ENTRY_COUNT = 256;

    private final Replica<R> replica;
    private final Speculation<R> speculation;
    private final PendingResults<R> pendingResults;
    private final RoleListener roles;
    private final NodeMailboxes mailboxes;
    private final ReadQueue reads;
    private final CheckedEntries entries;
    private final MessageWriter toConsensus;
    private final MessageHandler handler = this::onMessage;
    private final Deque<ReadQueue.Batch> waitingReads = new ArrayDeque<>();
    private final long captureEveryBytes;
    private final String directoryPlace;
    private final Consumer<SnapshotReader> restoring = this::restore;
    private long targetIndex;
    private long restoredIndex;
    private boolean isReportDue;
    private boolean isMarkDue;
    private boolean hasFailed;
    private boolean isFollower;
    private Leadership leadership = new Leadership(0, 0);
    private volatile long lastLogTimeMs;
    private volatile boolean hasClosedSessions;

    /** A leadership whose first entry has not been applied yet; term 0 = none. */
    private record Leadership(long term, long noOpIndex) {}

    /**
     * What the agent starts from: the restored replica, the log bytes after which it captures an image (0 = only on
     * request), and the path of the directory for messages to people, empty if there is none.
     */
    record State<R>(Replica<R> replica, RoleListener roles, long captureEveryBytes, String directoryPlace) {}

    ApplyAgent(State<R> state, NodeMailboxes mailboxes, RequestQueues<R> requestQueues, CheckedEntries entries) {
        replica = state.replica();
        captureEveryBytes = state.captureEveryBytes();
        directoryPlace = state.directoryPlace();
        targetIndex = replica.appliedIndex();
        lastLogTimeMs = replica.logTimeMs();
        hasClosedSessions = replica.hasClosedSessions();
        isReportDue = targetIndex > 0;
        pendingResults = new PendingResults<>(requestQueues.proposals(), ENTRY_COUNT, mailboxes.failStop);
        roles = CallbackFault.contained(RoleListener.class, state.roles());
        this.mailboxes = mailboxes;
        reads = requestQueues.reads();
        this.entries = entries;
        speculation = new Speculation<>(replica, entries, mailboxes.uncommittedTail);
        toConsensus = new MessageWriter(mailboxes.progress);
    }

    /** Log time of the last applied entry, in milliseconds. Any thread. */
    long lastLogTimeMs() {
        return lastLogTimeMs;
    }

    /** Whether an entry that closes a session was applied: then every member understands such entries. Any thread. */
    boolean hasClosedSessions() {
        return hasClosedSessions;
    }

    @Override
    public int doWork() {
        int workCount = mailboxes.apply.drain(handler, DRAIN_COUNT);
        if (hasFailed) {
            // The state machine may have failed halfway through a change; its state must not be published.
            return workCount;
        }
        workCount += mailboxes.restores.drain(restoring, 1);
        speculation.rollBackIfReplaced(targetIndex);
        int appliedCount = 0;
        if (!isMarkDue) {
            appliedCount = speculation.isEmpty() ? applyCommitted() : commitSpeculation();
        }
        if (appliedCount > 0) {
            isMarkDue = StateHashHistory.isMark(replica.appliedIndex());
            publish();
        }
        if (hasFailed) {
            return workCount + appliedCount;
        }
        captureIfDue();
        if (restoredIndex != 0 && toConsensus.offer(NodeMailboxes.RESTORED, restoredIndex, 0, 0, 0)) {
            restoredIndex = 0;
        }
        if (isMarkDue) {
            isMarkDue = !toConsensus.offer(NodeMailboxes.STATE_MARK, replica.appliedIndex(), replica.stateHash(), 0, 0);
        }
        if (isReportDue) {
            isReportDue = !toConsensus.offer(
                    NodeMailboxes.APPLIED,
                    replica.appliedIndex(),
                    replica.stateHash(),
                    replica.hasSkipped() ? 1 : 0,
                    isInPartialBatch() ? targetIndex : replica.appliedIndex());
        }
        abandonPartialBatch();
        return workCount + appliedCount + applyUncommitted();
    }

    /** Applies a batch of committed entries; returns their number. */
    private int applyCommitted() {
        int appliedCount = 0;
        while (replica.appliedIndex() < targetIndex && appliedCount < ENTRY_COUNT && hasAppliedNext()) {
            appliedCount++;
            if (isAtEndOfBatch() || speculation.isBatchFull()) {
                break;
            }
        }
        return appliedCount;
    }

    /** Takes over the batches of the speculation that are committed by now; returns the number of their entries. */
    private int commitSpeculation() {
        int committedCount = 0;
        int batchCount = speculation.committedBatchCount(targetIndex);
        while (batchCount > 0 && committedCount + batchCount <= ENTRY_COUNT) {
            for (int i = 0; i < batchCount; i++) {
                speculation.commitNext();
                pendingResults.note(replica, Outcome.APPLIED);
            }
            committedCount += batchCount;
            batchCount = isAtEndOfBatch() ? 0 : speculation.committedBatchCount(targetIndex);
        }
        return committedCount;
    }

    /**
     * A batch ends at every hash mark, where the state is published and its hash taken; no mark may be skipped. It also
     * ends where an image is due: then all members write the same snapshots, and one member can continue a transfer
     * that another has begun.
     */
    private boolean isAtEndOfBatch() {
        return StateHashHistory.isMark(replica.appliedIndex()) || isImageDue();
    }

    /** Applies uncommitted entries, but only after all committed ones, whose proposers are waiting. */
    private int applyUncommitted() {
        if (speculation.lastIndex() < targetIndex) {
            return 0;
        }
        try {
            return speculation.applyBatch(ENTRY_COUNT, captureEveryBytes);
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError thrown) {
            if (speculation.hasCommandFailed()) {
                halt(speculation.lastIndex() + 1, thrown, "If the entry gets committed, this server");
            }
            throw thrown;
        }
    }

    /** Whether the commit index is inside the oldest batch of the speculation. */
    private boolean isInPartialBatch() {
        return replica.appliedIndex() < targetIndex
                && !speculation.isEmpty()
                && speculation.committedBatchCount(targetIndex) == 0;
    }

    /**
     * On a former leader, gives up the proposals and reads that wait for a partly committed batch. The member may be
     * isolated, and never learn what became of the rest of the batch.
     */
    private void abandonPartialBatch() {
        if (isFollower && isInPartialBatch()) {
            pendingResults.abandonBehind(replica.appliedIndex());
            while (!waitingReads.isEmpty()) {
                refuse(waitingReads.removeFirst());
            }
        }
    }

    @Override
    public void onClose() {
        close();
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return mailboxes.applySignal;
    }

    @Override
    public boolean isDormant() {
        boolean hasCaughtUp = replica.appliedIndex() >= targetIndex || isInPartialBatch();
        return hasCaughtUp && !isReportDue && !isMarkDue && restoredIndex == 0;
    }

    @Override
    public String roleName() {
        return "apply";
    }

    void close() {
        entries.close();
    }

    private boolean hasAppliedNext() {
        long index = replica.appliedIndex() + 1;
        CheckedEntries.Verdict verdict = entries.moveTo(index, targetIndex, replica.chainCrc());
        if (verdict == CheckedEntries.Verdict.GONE) {
            throw Invariant.broken(
                    "an entry was deleted before it was applied: index, apply limit", index, targetIndex);
        }
        if (verdict == CheckedEntries.Verdict.DAMAGED) {
            fail(new OperatingFault("entry " + index + " of this log is not what was written, and is not applied;"
                    + " check the disk; the group continues without this server"));
            return false;
        }
        Outcome outcome = outcomeOf(index);
        if (outcome != Outcome.NOTHING) {
            pendingResults.note(replica, outcome);
        }
        return true;
    }

    private Outcome outcomeOf(long index) {
        try {
            return replica.apply(entries);
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError thrown) {
            if (replica.hasCommandFailed()) {
                halt(index, thrown, "This server");
            }
            throw thrown;
        }
    }

    /** Halts the server because the state machine has thrown at the entry that was read last. */
    private void halt(long index, Throwable thrown, String subject) {
        String place = directoryPlace.isEmpty() ? "DIR" : directoryPlace;
        String message = "the state machine cannot apply entry " + index + " of term " + entries.term() + ": " + thrown
                + ". " + subject + " will stop there at every start. If no release of the state machine can apply the"
                + " entry, stop all members and have each skip it: steppe log skip --index " + index + " --term "
                + entries.term() + " " + place;
        mailboxes.failStop.halt(HaltSwitch.BROKEN, message, thrown);
    }

    private void publish() {
        lastLogTimeMs = replica.logTimeMs();
        hasClosedSessions = replica.hasClosedSessions();
        replica.publish();
        pendingResults.deliver();
        long appliedIndex = replica.appliedIndex();
        if (leadership.term() != 0 && appliedIndex >= leadership.noOpIndex()) {
            long term = leadership.term();
            leadership = new Leadership(0, 0);
            speculation.lead(term);
            roles.onLeader(term);
        }
        respondToReads();
        isReportDue = true;
    }

    private void respondToReads() {
        while (!waitingReads.isEmpty() && waitingReads.getFirst().readIndex <= replica.appliedIndex()) {
            respond(waitingReads.removeFirst());
        }
    }

    private void fail(OperatingFault fault) {
        hasFailed = true;
        mailboxes.faults.offer(fault);
    }

    /** Whether enough log was applied since the last image, and no earlier image is still waiting to be written. */
    private boolean isImageDue() {
        return captureEveryBytes > 0
                && replica.bytesSinceImage() >= captureEveryBytes
                && mailboxes.captured.waitingCount() == 0;
    }

    /** Called between two batches. */
    private void captureIfDue() {
        if (isImageDue() || (mailboxes.isSnapshotWanted.get() && mailboxes.captured.waitingCount() == 0)) {
            mailboxes.isSnapshotWanted.set(false);
            CapturedImage captured = replica.capture();
            if (captured != null) {
                mailboxes.captured.offer(captured);
            }
        }
    }

    private void restore(SnapshotReader reader) {
        speculation.clear();
        try {
            replica.restore(reader);
        } catch (OperatingFault fault) {
            fail(fault);
            return;
        }
        pendingResults.skipTo(replica.appliedIndex());
        respondToReads();
        targetIndex = Math.max(targetIndex, replica.appliedIndex());
        restoredIndex = replica.appliedIndex();
        lastLogTimeMs = replica.logTimeMs();
        hasClosedSessions = replica.hasClosedSessions();
        isReportDue = true;
    }

    private void respond(ReadQueue.Batch batch) {
        if (mailboxes.failStop.isStopped()) {
            batch.refuse("this member has stopped after a fault");
        } else {
            batch.readable(replica.appliedIndex());
        }
        reads.giveBack(batch);
    }

    private void refuse(ReadQueue.Batch batch) {
        batch.refuse("this member could not confirm that it leads");
        reads.giveBack(batch);
    }

    private void onMessage(int type, DirectBuffer buffer, int offset, int length) {
        long first = NodeMailboxes.longAt(buffer, offset, 0);
        long second = NodeMailboxes.longAt(buffer, offset, 1);
        long third = NodeMailboxes.longAt(buffer, offset, 2);
        switch (type) {
            case NodeMailboxes.APPLY -> onApply(first);
            case NodeMailboxes.EXPECT -> pendingResults.expect((int) first, second, third);
            case NodeMailboxes.ABANDON -> pendingResults.abandonBehind(first);
            case NodeMailboxes.ROLE -> onRole(first, (int) second, third);
            case NodeMailboxes.READ -> onRead(reads.batch((int) first), second);
            default -> throw Invariant.broken("the apply agent received an unknown message: type", type);
        }
    }

    private void onApply(long index) {
        targetIndex = Math.max(targetIndex, index);
        reportPartialBatch();
    }

    /** A former leader that cannot publish a partial batch must not count as far behind: it would defer elections. */
    private void reportPartialBatch() {
        isReportDue |= isFollower && !speculation.isEmpty();
    }

    private void onRole(long term, int leaderId, long noOpIndex) {
        speculation.lead(0);
        isFollower = noOpIndex == 0;
        if (isFollower) {
            leadership = new Leadership(0, 0);
            roles.onFollower(term, leaderId);
            reportPartialBatch();
        } else {
            leadership = new Leadership(term, noOpIndex);
        }
    }

    private void onRead(ReadQueue.Batch batch, long readIndex) {
        batch.readIndex = readIndex;
        if (readIndex < 0) {
            refuse(batch);
        } else if (readIndex <= replica.appliedIndex()) {
            respond(batch);
        } else {
            waitingReads.addLast(batch);
        }
    }
}
