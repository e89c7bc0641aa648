package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.AppendVerdict;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.log.RaftLog;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.node.flight.MemberEvents;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the log and the hard state file, and executes the consensus agent's writes in order. Everything queued at the
 * start of a duty cycle becomes one batch. It is written, reported as readable, and forced only one duty cycle later,
 * so that a leader's entries are on their way to the followers while its own disk works. The first fault stops the
 * agent.
 */
final class LogAgent implements WakeableAgent {
    private static final int DRAIN_COUNT = 1 << 12;
    private static final int NO_MESSAGE = -1;
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    private final OpenLog open;
    private final RaftLog log;
    private final NodeMailboxes mailboxes;
    private final SegmentSupply supply;
    private final NanoClock clock;
    private final MemberEvents events;
    private final LogForcing forcing;
    private final MessageWriter toConsensus;
    private final ControlledMessageHandler handler = this::onMessage;
    /**
     * The anchor of the log time: that of the running leadership, or else the time of the last entry when the
     * leadership ended.
     */
    private final Published<TimeAnchor> anchor = new Published<>(new TimeAnchor(0, 0, false));

    private long leaderTerm;
    private long batchTimeMs;
    private long truncationCount;
    private long hardStateSequence;
    private long urgentPrefixIndex;
    private boolean progressDue = true;
    private boolean isReportedFull;
    private @Nullable OperatingFault fault;
    private @Nullable LogPosition resetDue;
    private @Nullable LogPosition baseDue;
    private boolean isBaseNew;

    /**
     * Log time as the leader computes it: the previous entry's value plus the time elapsed on its monotonic clock.
     *
     * @param logTimeMs log time of the last entry before the leadership
     * @param atNs when the leadership began, in the node's monotonic time
     * @param isRunning false before and after a leadership
     */
    record TimeAnchor(long logTimeMs, long atNs, boolean isRunning) {
        long logTimeMs(long nowNs) {
            return isRunning ? logTimeMs + TimeUnit.NANOSECONDS.toMillis(nowNs - atNs) : logTimeMs;
        }
    }

    /** The clock of the agent, and the events that it records. */
    record Watch(NanoClock clock, MemberEvents events) {}

    LogAgent(OpenLog open, NodeMailboxes mailboxes, SupplyAgent supply, Watch watch) {
        this.open = open;
        log = open.log();
        this.mailboxes = mailboxes;
        clock = watch.clock();
        this.supply = new SegmentSupply(log, mailboxes, supply, clock);
        events = watch.events();
        forcing = new LogForcing(log, clock, events);
        toConsensus = new MessageWriter(mailboxes.progress);
    }

    /** Lets {@code forceAgent} perform the forces that take long. Must be called before the first duty cycle. */
    void delegateForcesTo(LogForcing.ForceAgent forceAgent) {
        forcing.delegateTo(forceAgent);
    }

    Published<TimeAnchor> anchor() {
        return anchor;
    }

    @Override
    public int doWork() {
        if (fault != null) {
            return 0;
        }
        try {
            return work();
        } catch (OperatingFault first) {
            fault = first;
            mailboxes.faults.offer(first);
            return 1;
        }
    }

    /**
     * Forces what was written; the directory stays locked, since the supply agent may still be creating a file in it.
     */
    @Override
    public void onClose() {
        try {
            log.close();
        } catch (OperatingFault last) {
            mailboxes.faults.offer(last);
        }
    }

    @Override
    public WakeupSignal wakeupSignal() {
        return mailboxes.logSignal;
    }

    @Override
    public String roleName() {
        return "log";
    }

    /** When this agent must run although nothing arrives, as a reading of the clock. */
    long nextDeadlineNs() {
        return fault == null ? supply.nextDeadlineNs() : Long.MAX_VALUE;
    }

    /** Forces what was written and releases the directory. Idempotent; any thread, once every agent has ended. */
    void close() {
        try {
            open.close();
        } catch (OperatingFault last) {
            // The log cannot continue; what was not forced was never acknowledged.
            mailboxes.faults.offer(last);
        }
    }

    private int work() throws OperatingFault {
        int workCount = forcing.work();
        progressDue |= workCount > 0;
        workCount += dropUrgentPrefix() + supply.work();
        storeHardState();
        workCount += drain();
        write();
        resetIfDue();
        if (progressDue
                && toConsensus.offer(
                        NodeMailboxes.LOG_PROGRESS,
                        log.lastIndex(),
                        log.forcedIndex(),
                        truncationCount,
                        hardStateSequence)) {
            progressDue = false;
            workCount++;
        }
        reportBase();
        reportWhetherFull();
        return workCount;
    }

    /**
     * Half of the last segment is reserved: for commands under way, for entries of other leaders and for the first
     * entry of a leadership.
     */
    private void reportWhetherFull() {
        boolean isTailShort = !log.isNextPrepared() && log.tailSpaceBytes() < log.tailSegmentBytes() / 2;
        boolean isFull = supply.isRefused() && (isTailShort || supply.isAwaited());
        if (isFull != isReportedFull && toConsensus.offer(NodeMailboxes.DISK_FULL, isFull ? 1 : 0, 0, 0, 0)) {
            isReportedFull = isFull;
            events.diskFull(isFull);
        }
    }

    /** A message that does not fit into the available segments stays queued, with all messages behind it. */
    private int drain() throws OperatingFault {
        if (supply.isAwaited() || resetDue != null) {
            return 0;
        }
        int drainedCount = mailboxes.log.drainWhile(handler, DRAIN_COUNT);
        if (fault != null) {
            throw fault;
        }
        return drainedCount;
    }

    private Action onMessage(int type, DirectBuffer buffer, int offset, int length) {
        try {
            // The message may depend on the term and vote that were published before it.
            storeHardState();
            if (!hasSpaceFor(type, length) || waitsForApply(type)) {
                return Action.ABORT;
            }
            switch (type) {
                case NodeMailboxes.COMMAND -> appendEntry(NodeMailboxes.KIND_COMMAND, buffer, offset, length);
                case NodeMailboxes.SESSION_COMMAND ->
                    appendEntry(NodeMailboxes.KIND_SESSION_COMMAND, buffer, offset, length);
                case NodeMailboxes.SESSION_OPEN -> appendEntry(NodeMailboxes.KIND_SESSION_OPEN, buffer, offset, length);
                case NodeMailboxes.SESSION_CLOSE ->
                    appendEntry(NodeMailboxes.KIND_SESSION_CLOSE, buffer, offset, length);
                case NodeMailboxes.MEMBERSHIP -> appendEntry(NodeMailboxes.KIND_MEMBERSHIP, buffer, offset, length);
                case NodeMailboxes.DROP_PREFIX -> dropPrefix(NodeMailboxes.longAt(buffer, offset, 0));
                case NodeMailboxes.RESET ->
                    reset(new LogPosition(
                            NodeMailboxes.longAt(buffer, offset, 0),
                            NodeMailboxes.longAt(buffer, offset, 1),
                            (int) NodeMailboxes.longAt(buffer, offset, 2),
                            NodeMailboxes.longAt(buffer, offset, 3)));
                case NodeMailboxes.RECORDS -> appendRecords(buffer, offset, length);
                case NodeMailboxes.NO_OP -> beginLeadership(NodeMailboxes.longAt(buffer, offset, 0));
                case NodeMailboxes.TRUNCATE -> truncateFrom(NodeMailboxes.longAt(buffer, offset, 0));
                default -> throw Invariant.broken("the log agent received an unknown message: type", type);
            }
        } catch (OperatingFault first) {
            fault = first;
        }
        return fault == null && resetDue == null ? Action.CONTINUE : Action.BREAK;
    }

    private boolean hasSpaceFor(int type, int length) throws OperatingFault {
        int recordBytes = switch (type) {
            case NodeMailboxes.DROP_PREFIX, NodeMailboxes.RESET -> NO_MESSAGE;
            case NodeMailboxes.TRUNCATE -> 0;
            case NodeMailboxes.NO_OP -> RecordLayout.HEADER_BYTES;
            case NodeMailboxes.RECORDS -> length;
            default -> RecordLayout.recordBytes(length);
        };
        if (recordBytes == NO_MESSAGE || log.hasSpaceFor(recordBytes)) {
            return true;
        }
        // Writing the batch now may make the records fit into the next segment.
        write();
        if (log.hasSpaceFor(recordBytes)) {
            return true;
        }
        supply.await(recordBytes);
        return false;
    }

    /** Entries are not removed while the apply agent copies an uncommitted one; the next duty cycle tries again. */
    private boolean waitsForApply(int type) throws OperatingFault {
        if (type != NodeMailboxes.TRUNCATE && type != NodeMailboxes.RESET) {
            return false;
        }
        endLeadership();
        boolean isWithdrawn = mailboxes.uncommittedTail.tryWithdraw();
        progressDue |= !isWithdrawn; // The report counts as work, so this agent does not sleep.
        return !isWithdrawn;
    }

    private void storeHardState() throws OperatingFault {
        NodeMailboxes.HardState newest = mailboxes.hardState.get();
        if (newest.sequence() != hardStateSequence) {
            open.hardStateFile()
                    .store(
                            newest.term(),
                            newest.votedFor(),
                            hardStateQuarantineOf(newest.quarantine()),
                            newest.incarnation());
            hardStateSequence = newest.sequence();
            progressDue = true;
        }
    }

    private static QuarantineReason hardStateQuarantineOf(dev.steppe.raft.core.Quarantine quarantine) {
        return switch (quarantine) {
            case NONE -> QuarantineReason.NONE;
            case DOUBTFUL -> QuarantineReason.DOUBTFUL;
            case DAMAGED -> QuarantineReason.DAMAGED;
            case RESTORED -> QuarantineReason.RESTORED;
            case BLANK -> QuarantineReason.BLANK;
        };
    }

    private int dropUrgentPrefix() throws OperatingFault {
        long index = mailboxes.urgentPrefixIndex.get();
        if (index == urgentPrefixIndex) {
            return 0;
        }
        urgentPrefixIndex = index;
        dropPrefix(index);
        return 1;
    }

    private void dropPrefix(long index) throws OperatingFault {
        log.truncatePrefix(index);
        supply.prefixWent();
        // An unreported new base keeps its flag: the core waits for it.
        isBaseNew &= baseDue != null;
        baseDue = log.base();
    }

    private void reset(LogPosition position) throws OperatingFault {
        resetDue = position;
        resetIfDue();
    }

    /** The log restarts in the next segment, which may not exist yet; until then it accepts nothing. */
    private void resetIfDue() throws OperatingFault {
        if (resetDue != null && !forcing.isDelegated() && log.reset(resetDue) == AppendVerdict.APPENDED) {
            resetDue = null;
            truncationCount++;
            progressDue = true;
            baseDue = log.base();
            isBaseNew = true;
        }
    }

    private void reportBase() {
        LogPosition base = baseDue;
        if (base != null
                && toConsensus.offer(
                        NodeMailboxes.BASE, base.index(), base.chainCrc(), isBaseNew ? 1 : 0, base.term())) {
            baseDue = null;
        }
    }

    private void beginLeadership(long term) throws OperatingFault {
        write();
        leaderTerm = term;
        batchTimeMs = log.logTimeAt(log.lastIndex());
        anchor.publish(new TimeAnchor(batchTimeMs, clock.nanoTime(), true));
        appendEntry(NodeMailboxes.KIND_NO_OP, NOTHING, 0, 0);
    }

    private void appendEntry(int kind, DirectBuffer buffer, int offset, int length) throws OperatingFault {
        if (log.batchBytes() == 0) {
            // An entry never has an earlier time than the one before, whatever the clock shows.
            batchTimeMs = Math.max(batchTimeMs, anchor.own().logTimeMs(clock.nanoTime()));
            log.beginBatch(leaderTerm, batchTimeMs);
        }
        AppendVerdict verdict = log.appendEntry(kind, buffer, offset, length);
        if (verdict == AppendVerdict.BATCH_FULL) {
            write();
            verdict = log.appendEntry(kind, buffer, offset, length);
        }
        if (verdict != AppendVerdict.APPENDED) {
            throw Invariant.broken("the log could not append an entry: " + verdict + ", length", length);
        }
    }

    private void appendRecords(DirectBuffer buffer, int offset, int length) throws OperatingFault {
        if (leaderTerm != 0) {
            endLeadership();
            log.beginRecords();
        }
        AppendVerdict verdict = log.appendRecords(buffer, offset, length);
        if (verdict == AppendVerdict.BATCH_FULL) {
            write();
            verdict = log.appendRecords(buffer, offset, length);
        }
        if (verdict != AppendVerdict.APPENDED) {
            // The core treats these entries as stored. Continuing without them would acknowledge missing entries.
            throw new OperatingFault("the leader's entries do not continue this log after entry " + log.batchLastIndex()
                    + " (" + verdict + "); compare the two servers' logs");
        }
    }

    private void truncateFrom(long index) throws OperatingFault {
        AppendVerdict verdict = log.truncateFrom(index);
        if (verdict != AppendVerdict.APPENDED) {
            throw Invariant.broken("the log could not be truncated: " + verdict + ", index", index);
        }
        truncationCount++;
        progressDue = true;
    }

    private void endLeadership() throws OperatingFault {
        write();
        if (leaderTerm != 0) {
            leaderTerm = 0;
            anchor.publish(new TimeAnchor(log.logTimeAt(log.lastIndex()), 0, false));
        }
    }

    private void write() throws OperatingFault {
        if (log.batchBytes() > 0) {
            int byteCount = log.batchBytes();
            forcing.wrote(byteCount);
            supply.wrote(byteCount);
            events.written(log.writeBatch(), byteCount);
            progressDue = true;
            if (leaderTerm != 0) {
                mailboxes.uncommittedTail.extendTo(log.lastIndex());
            }
        }
    }
}
