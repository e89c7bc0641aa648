package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.quorum.Membership;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The results of one step, in five parts with a fixed order: 1 term, vote and quarantine to force; 2 truncation, append
 * and snapshots for the log; 3 messages; 4 what may be applied; 5 results for the embedder. Part 3 may run in parallel
 * with 1 and 2 only as far as the conditions of each message allow: a message leaves once hard state
 * {@link Outgoing#afterHardState()} and log entry {@link Outgoing#afterForced()} are forced and the entries that it
 * carries can be read. One object, reused for every step by its owner.
 */
public final class RaftOutput {
    /** Source of the entries to append. */
    public enum AppendSource {
        NONE,
        /** One empty entry of a new leader. */
        NO_OP,
        /** One entry with {@link RaftOutput#appendMembership()}, created by the core. */
        MEMBERSHIP,
        /** The commands that were just proposed; only a leader that transfers no leadership appends them. */
        PROPOSED,
        /** The records of the message that just arrived, without the first {@link #skipCount()}. */
        ARRIVED
    }

    /** Result of a requested membership change. */
    public enum MembershipVerdict {
        NONE,
        /** Appended at the index of the append, and in force; committed once that index is. */
        ACCEPTED,
        NOT_LEADER,
        /** No entry of this leader's own term is committed yet (Ongaro's correction of 2015). */
        NOT_SETTLED,
        /** An earlier change is not committed yet, or leadership is being transferred. */
        IN_PROGRESS,
        /** More or less than one server added, removed, promoted, demoted or moved. */
        NOT_ONE_STEP,
        /** The learner to promote lacks committed entries, or does not count. */
        NOT_CAUGHT_UP,
        /** More voters or learners than allowed. */
        TOO_MANY,
        /** No majority of the resulting voters has been heard: the group could neither commit this nor undo it. */
        UNREACHABLE
    }

    /** Result of a requested leadership transfer. */
    public enum TransferVerdict {
        NONE,
        /** Started; its end is reported once. */
        ACCEPTED,
        NOT_LEADER,
        /** Another attempt, or a membership change, is in progress. */
        IN_PROGRESS,
        /** No such voter can take over, or it already leads. */
        NO_TARGET
    }

    /** Whether an accepted transfer ended in this step. */
    public enum TransferEnd {
        NONE,
        /** The target leads, or has this member's vote. */
        HANDED_OVER,
        /** This member still leads, or another one took over. */
        FAILED
    }

    private final HardPart hard = new HardPart();
    private final LogPart log = new LogPart();
    private Outgoing[] messages = newSlots(32);
    private int messageCount;
    private long applyUpTo;
    private boolean roleChanged;
    private boolean membershipChanged;
    private final Verdicts verdicts = new Verdicts();
    private long[] readIds = new long[64];
    private long[] readIndexes = new long[64];
    private int readCount;

    private static final class HardPart {
        private long sequence;
        private long term;
        private int votedFor;
        private Quarantine quarantine = Quarantine.NONE;
        private long incarnation;
    }

    private static final class LogPart {
        private long truncateFromIndex;
        private AppendSource source = AppendSource.NONE;
        private long firstIndex;
        private long lastIndex;
        private long term;
        private int skipCount;
        private @Nullable Membership membership;
        private boolean storesChunk;
        private long installIndex;
        private long installTerm;
        private boolean installKeepsSuffix;
    }

    /** Part 5, except the reads. */
    private static final class Verdicts {
        private MembershipVerdict membership = MembershipVerdict.NONE;
        private TransferVerdict transfer = TransferVerdict.NONE;
        private TransferEnd transferEnd = TransferEnd.NONE;
    }

    /** Clears all parts. */
    void clear() {
        hard.sequence = 0;
        log.truncateFromIndex = 0;
        log.source = AppendSource.NONE;
        log.membership = null;
        log.storesChunk = false;
        log.installIndex = 0;
        messageCount = 0;
        applyUpTo = 0;
        roleChanged = false;
        membershipChanged = false;
        verdicts.membership = MembershipVerdict.NONE;
        verdicts.transfer = TransferVerdict.NONE;
        verdicts.transferEnd = TransferEnd.NONE;
        readCount = 0;
    }

    /** Part 1: sequence of the term, vote and quarantine to force together, 0 if they have not changed. */
    public long hardSequence() {
        return hard.sequence;
    }

    /** Part 1: the term to force. */
    public long hardTerm() {
        return hard.term;
    }

    /** Part 1: this member's vote in that term, {@link CoreSettings#NOBODY} if none. */
    public int hardVotedFor() {
        return hard.votedFor;
    }

    /** Part 1: the quarantine to force. */
    public Quarantine hardQuarantine() {
        return hard.quarantine;
    }

    /** Part 1: the incarnation to force, 0 if this member still has the incarnation that it started with. */
    public long hardIncarnation() {
        return hard.incarnation;
    }

    /** Part 2: the first entry to remove, with all that follow; 0 = none. To be done before the append. */
    public long truncateFromIndex() {
        return log.truncateFromIndex;
    }

    /** Part 2: source of the entries to append; NONE = nothing to append. */
    public AppendSource appendSource() {
        return log.source;
    }

    /** Part 2: index of the first entry to append. */
    public long appendFirstIndex() {
        return log.firstIndex;
    }

    /** Part 2: index of the last entry to append. */
    public long appendLastIndex() {
        return log.lastIndex;
    }

    /** Part 2: term of all entries to append. */
    public long appendTerm() {
        return log.term;
    }

    /** Part 2: number of records at the start of the received run that are already in the log. */
    public int skipCount() {
        return log.skipCount;
    }

    /** Part 2: the membership in the entry to append; only with source MEMBERSHIP. */
    public Membership appendMembership() {
        if (log.membership == null) {
            throw Invariant.broken(
                    "a membership was requested from an append that has none: first index", log.firstIndex);
        }
        return log.membership;
    }

    /**
     * Part 2: whether to store the chunk of the {@link dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest} that
     * just arrived; a chunk at offset 0 starts a new file. Answered with {@link RaftInput.ChunkStored} or
     * {@link RaftInput.SnapshotReceived}.
     */
    public boolean storesChunk() {
        return log.storesChunk;
    }

    /**
     * Part 2: last entry of the received snapshot that must replace the log up to there, 0 if there is none. Answered
     * with {@link RaftInput.Installed}. The state machine must be restored from it before any later entry is applied.
     */
    public long installIndex() {
        return log.installIndex;
    }

    /** Part 2: term of that entry. */
    public long installTerm() {
        return log.installTerm;
    }

    /**
     * Part 2: whether the log contains that entry, so that later entries are kept; otherwise the whole log is replaced.
     */
    public boolean installKeepsSuffix() {
        return log.installKeepsSuffix;
    }

    /** Part 3: number of messages. */
    public int messageCount() {
        return messageCount;
    }

    /** Part 3: the {@code i}-th message, 0-based; valid until the next step. */
    public Outgoing message(int i) {
        return messages[i];
    }

    /** Part 4: entries up to this index may be applied, as far as they can be read here; 0 = no change. */
    public long applyUpTo() {
        return applyUpTo;
    }

    /** Part 5: whether role, term or known leader have changed; see the core. */
    public boolean roleChanged() {
        return roleChanged;
    }

    /** Part 5: whether the membership in force has changed; see the core. */
    public boolean membershipChanged() {
        return membershipChanged;
    }

    /** Part 5: result of the requested membership change; if ACCEPTED, its index and term are those of the append. */
    public MembershipVerdict membershipVerdict() {
        return verdicts.membership;
    }

    /** Part 5: result of the requested transfer. */
    public TransferVerdict transferVerdict() {
        return verdicts.transfer;
    }

    /** Part 5: how an accepted transfer ended; reported exactly once for each, perhaps in the step that accepted it. */
    public TransferEnd transferEnd() {
        return verdicts.transferEnd;
    }

    /** Part 5: number of answered reads. */
    public int readCount() {
        return readCount;
    }

    /** Part 5: the embedder's id of the {@code i}-th answered read. */
    public long readId(int i) {
        return readIds[i];
    }

    /**
     * Part 5: the read may proceed once this index is applied here; -1 = refused, because leadership was not confirmed.
     */
    public long readIndex(int i) {
        return readIndexes[i];
    }

    void hardState(MemberState memberState) {
        hard.sequence = memberState.hardSequence();
        hard.term = memberState.term();
        hard.votedFor = memberState.votedFor();
        hard.quarantine = memberState.quarantine();
        hard.incarnation = memberState.laterIncarnation();
    }

    void truncateFrom(long index) {
        log.truncateFromIndex = index;
    }

    void append(AppendSource source, long firstIndex, long lastIndex, long term, int skipCount) {
        log.source = source;
        log.firstIndex = firstIndex;
        log.lastIndex = lastIndex;
        log.term = term;
        log.skipCount = skipCount;
    }

    void appendMembership(long index, long term, Membership membership) {
        append(AppendSource.MEMBERSHIP, index, index, term, 0);
        log.membership = membership;
    }

    void storeChunk() {
        log.storesChunk = true;
    }

    void install(long index, long term, boolean keepsSuffix) {
        log.installIndex = index;
        log.installTerm = term;
        log.installKeepsSuffix = keepsSuffix;
    }

    AppendRequest appendRequest(int toMember, long afterHardState) {
        Outgoing slot = nextSlot(toMember, afterHardState, 0);
        slot.message = slot.request;
        return slot.request;
    }

    AppendReply appendReply(int toMember, long afterHardState, long afterForced) {
        Outgoing slot = nextSlot(toMember, afterHardState, afterForced);
        slot.message = slot.reply;
        return slot.reply;
    }

    void message(int toMember, long afterHardState, RaftMessage message) {
        nextSlot(toMember, afterHardState, 0).message = message;
    }

    void applyUpTo(long index) {
        applyUpTo = index;
    }

    void noteRoleChange() {
        roleChanged = true;
    }

    void noteMembershipChange() {
        membershipChanged = true;
    }

    void membership(MembershipVerdict verdict) {
        verdicts.membership = verdict;
    }

    void transfer(TransferVerdict verdict) {
        verdicts.transfer = verdict;
    }

    void transferEnded(boolean isHandedOver) {
        verdicts.transferEnd = isHandedOver ? TransferEnd.HANDED_OVER : TransferEnd.FAILED;
    }

    void read(long readId, long readIndex) {
        if (readCount == readIds.length) {
            readIds = Arrays.copyOf(readIds, 2 * readCount);
            readIndexes = Arrays.copyOf(readIndexes, 2 * readCount);
        }
        readIds[readCount] = readId;
        readIndexes[readCount++] = readIndex;
    }

    private Outgoing nextSlot(int toMember, long afterHardState, long afterForced) {
        if (messageCount == messages.length) {
            Outgoing[] more = newSlots(2 * messageCount);
            System.arraycopy(messages, 0, more, 0, messageCount);
            messages = more;
        }
        Outgoing slot = messages[messageCount++];
        slot.toMember = toMember;
        slot.afterHardState = afterHardState;
        slot.afterForced = afterForced;
        return slot;
    }

    private static Outgoing[] newSlots(int count) {
        Outgoing[] slots = new Outgoing[count];
        for (int i = 0; i < count; i++) {
            slots[i] = new Outgoing();
        }
        return slots;
    }

    /** One message and its conditions. Overwritten by the next step. */
    public static final class Outgoing {
        private final AppendRequest request = new AppendRequest();
        private final AppendReply reply = new AppendReply();
        private int toMember;
        private long afterHardState;
        private long afterForced;
        private @Nullable RaftMessage message;

        /** The receiver. */
        public int toMember() {
            return toMember;
        }

        /** Sequence of the hard state that must be forced first; 0 = no condition. */
        public long afterHardState() {
            return afterHardState;
        }

        /** Index of the log entry that must be forced first; 0 = no condition. */
        public long afterForced() {
            return afterForced;
        }

        public RaftMessage message() {
            return message == null ? request : message;
        }
    }
}
