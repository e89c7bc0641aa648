package dev.steppe.raft.message;

/**
 * Messages between two servers of a group. Each message identifies its sender by member, data directory and
 * incarnation, and carries the sender's term. Replies repeat the incarnation of the requester, so that a reply to an
 * earlier incarnation is never counted.
 */
public sealed interface RaftMessage {
    /** Member id of the sender. */
    int fromMember();

    /** Id of the sender's data directory: drawn when the directory was formatted, never 0. */
    long directoryId();

    /** Incarnation of the sender: increases with each start from one directory. */
    long incarnation();

    /** Current term of the sender. */
    long term();

    /** The sender of a message, as every message contains it. */
    record Sender(int memberId, long directoryId, long incarnation, long term) {}

    /** Messages that are rare enough to be records. */
    sealed interface ControlMessage extends RaftMessage {
        /** The sender. */
        Sender sender();

        @Override
        default int fromMember() {
            return sender().memberId();
        }

        @Override
        default long directoryId() {
            return sender().directoryId();
        }

        @Override
        default long incarnation() {
            return sender().incarnation();
        }

        @Override
        default long term() {
            return sender().term();
        }
    }

    /**
     * Requests a vote. With {@code preVote} the sender has not raised its term yet and asks whether it would get a vote
     * for {@code term + 1} (Ongaro thesis §9.6); otherwise it is a candidate in {@code term}.
     *
     * @param transfer the leader itself asked the sender to start an election: members may vote although they hear from
     *     that leader
     * @param ballotId number of the round, never reused within the incarnation
     * @param lastIndex last entry in the sender's log, 0 if empty
     * @param lastTerm term of that entry, 0 if empty
     */
    record VoteRequest(Sender sender, boolean preVote, boolean transfer, long ballotId, long lastIndex, long lastTerm)
            implements ControlMessage {}

    /**
     * Replies to a {@link VoteRequest}.
     *
     * @param requesterIncarnation incarnation of the requester
     * @param ballotId round of the requester
     * @param quarantined the sender may not vote at all until a leader has restored it
     */
    record VoteReply(Sender sender, long requesterIncarnation, long ballotId, boolean granted, boolean quarantined)
            implements ControlMessage {}

    /** The leader of the term asks a voter that has the whole log to start an election at once (thesis §3.10). */
    record TimeoutNow(Sender sender) implements ControlMessage {}

    /**
     * The leader of the term sends a chunk of a snapshot file, because its log no longer has the entries that the
     * receiver needs. The chunk follows the message.
     *
     * @param snapshotIndex last entry that the snapshot contains
     * @param snapshotTerm term of that entry
     * @param totalBytes length of the file
     * @param offsetBytes offset of the chunk in the file
     * @param chunkBytes length of the chunk, at least 1
     */
    record InstallSnapshotRequest(
            Sender sender, long snapshotIndex, long snapshotTerm, long totalBytes, long offsetBytes, int chunkBytes)
            implements ControlMessage {
        /** Whether this is the last chunk of the file. */
        public boolean isLast() {
            return offsetBytes + chunkBytes == totalBytes;
        }

        /** Returns a copy of this request whose chunk is shortened to {@code newChunkBytes}. */
        public InstallSnapshotRequest shortened(int newChunkBytes) {
            return new InstallSnapshotRequest(
                    sender, snapshotIndex, snapshotTerm, totalBytes, offsetBytes, newChunkBytes);
        }
    }

    /**
     * Replies to an {@link InstallSnapshotRequest} with the offset that the sender needs next, so that an interrupted
     * transfer can resume.
     *
     * @param requesterIncarnation incarnation of the requester
     * @param snapshotIndex last entry of the snapshot
     * @param nextOffsetBytes where the next chunk should begin; the length of the file while it is only being verified
     * @param done no more is needed: the snapshot is installed, or the sender already had all of its entries
     */
    record InstallSnapshotReply(
            Sender sender, long requesterIncarnation, long snapshotIndex, long nextOffsetBytes, boolean done)
            implements ControlMessage {}

    /**
     * Reports the hash of the sender's state to the leader.
     *
     * @param index last applied entry
     * @param stateHash hash of the state at that entry
     * @param hashKind how the state was hashed; values other than 0 are supported from build version 1 on
     */
    record HashReport(Sender sender, long index, long stateHash, long hashKind) implements ControlMessage {
        /** Creates a report whose hash is of kind 0. */
        public HashReport(Sender sender, long index, long stateHash) {
            this(sender, index, stateHash, 0);
        }
    }

    /**
     * Tells a member that its state differs from that of a majority.
     *
     * @param requesterIncarnation incarnation of the member when it reported its hash
     * @param index last applied entry
     * @param majorityHash hash of the majority's state
     * @param reportedHash hash that the member reported
     */
    record HashMismatch(Sender sender, long requesterIncarnation, long index, long majorityHash, long reportedHash)
            implements ControlMessage {}

    /**
     * A member with a blank directory asks a voter whether its log is empty.
     *
     * @param requestId number of the request, from 1; increases within the incarnation
     */
    record BootstrapRequest(Sender sender, long requestId) implements ControlMessage {}

    /**
     * Replies to a {@link BootstrapRequest}.
     *
     * @param requesterDirectoryId directory of the requester
     * @param requesterIncarnation incarnation of the requester
     * @param requestId number of the request
     * @param isEmpty the sender's log has no entries and, as far as known, has never lost any
     */
    record BootstrapReply(
            Sender sender, long requesterDirectoryId, long requesterIncarnation, long requestId, boolean isEmpty)
            implements ControlMessage {}

    /**
     * Reports an election time-out. The leader of the term sends the shortest time-out that it has chosen, and repeats
     * the message from time to time. A follower sends its leader the shortest time-out that it ever uses, so that no
     * lease lasts longer.
     *
     * @param electionMinNs above 0; the receiver applies its own bounds
     */
    record ElectionTimeoutReport(Sender sender, long electionMinNs) implements ControlMessage {}

    /**
     * Tells the leader that the sender's state machine is far behind, so that it should not become leader. Repeated
     * while this is so; supported from build version 1 on.
     *
     * @param appliedIndex last applied entry, 0 if none
     */
    record ApplyLag(Sender sender, long appliedIndex) implements ControlMessage {}

    /**
     * A leader tells a server that it does not belong to the group; supported from build version 1 on.
     *
     * @param membershipIndex the committed entry with the membership
     */
    record Removal(Sender sender, long membershipIndex) implements ControlMessage {}

    /**
     * The leader of {@code term} sends its commit index and a run of entries of one term that follow {@code prevIndex};
     * without entries it is a heartbeat or a probe. Mutable, reused by its owner.
     */
    final class AppendRequest implements RaftMessage {
        private int fromMember;
        private long directoryId;
        private long incarnation;
        private long term;
        private long prevIndex;
        private long prevTerm;
        private long entryTerm;
        private int entryCount;
        private int entryBytes;
        private long commitIndex;
        private long roundId;
        private long toIncarnation;
        private boolean isSettled;

        /** Resets all other fields: no entries, no round, unknown receiver, leader not settled. */
        public AppendRequest from(int newFromMember, long newDirectoryId, long newIncarnation, long newTerm) {
            fromMember = newFromMember;
            directoryId = newDirectoryId;
            incarnation = newIncarnation;
            term = newTerm;
            roundId = 0;
            toIncarnation = 0;
            isSettled = false;
            return entries(0, 0, 0);
        }

        /** Incarnation of the receiver, 0 if unknown, and whether the leader is settled with respect to it. */
        public AppendRequest to(long newToIncarnation, boolean newIsSettled) {
            toIncarnation = newToIncarnation;
            isSettled = newIsSettled;
            return this;
        }

        /** The entry before the run, and the commit index for the receiver. */
        public AppendRequest after(long newPrevIndex, long newPrevTerm, long newCommitIndex) {
            prevIndex = newPrevIndex;
            prevTerm = newPrevTerm;
            commitIndex = newCommitIndex;
            return this;
        }

        /** The run, all of one term. {@code newEntryBytes} counts whole records; 0 until the records have been read. */
        public AppendRequest entries(long newEntryTerm, int newEntryCount, int newEntryBytes) {
            entryTerm = newEntryTerm;
            entryCount = newEntryCount;
            entryBytes = newEntryBytes;
            return this;
        }

        /** Requests a reply that repeats this number; 0 = no reply needed. */
        public AppendRequest round(long newRoundId) {
            roundId = newRoundId;
            return this;
        }

        /** Copies all fields of {@code other}. */
        public AppendRequest set(AppendRequest other) {
            return from(other.fromMember, other.directoryId, other.incarnation, other.term)
                    .after(other.prevIndex, other.prevTerm, other.commitIndex)
                    .entries(other.entryTerm, other.entryCount, other.entryBytes)
                    .to(other.toIncarnation, other.isSettled)
                    .round(other.roundId);
        }

        @Override
        public int fromMember() {
            return fromMember;
        }

        @Override
        public long directoryId() {
            return directoryId;
        }

        @Override
        public long incarnation() {
            return incarnation;
        }

        @Override
        public long term() {
            return term;
        }

        /** Index of the entry before the run, 0 at the start of the log. */
        public long prevIndex() {
            return prevIndex;
        }

        /** Term of the entry before the run, 0 at the start of the log. */
        public long prevTerm() {
            return prevTerm;
        }

        /** Term of every entry of the run; 0 without entries. */
        public long entryTerm() {
            return entryTerm;
        }

        /** How many entries the run has; 0 in heartbeats and probes. */
        public int entryCount() {
            return entryCount;
        }

        /** Length of the run in bytes, headers included. */
        public int entryBytes() {
            return entryBytes;
        }

        /** Index of the last entry of the run; {@link #prevIndex()} without entries. */
        public long lastIndex() {
            return prevIndex + entryCount;
        }

        /** The leader's commit index. */
        public long commitIndex() {
            return commitIndex;
        }

        /** Number of the round to confirm, or 0. */
        public long roundId() {
            return roundId;
        }

        /** The receiver's incarnation as far as the leader knows it; 0 = unknown. */
        public long toIncarnation() {
            return toIncarnation;
        }

        /**
         * Whether an entry of the leader's own term is committed, and a majority has confirmed the leader in a round
         * that began after it had learned of the incarnation {@link #toIncarnation()}.
         */
        public boolean isSettled() {
            return isSettled;
        }

        @Override
        public String toString() {
            return "AppendRequest[from=" + fromMember + ", term=" + term + ", prev=" + prevIndex + "@" + prevTerm
                    + ", entries=" + entryCount + "@" + entryTerm + ", commit=" + commitIndex + ", round=" + roundId
                    + ", to=" + toIncarnation + (isSettled ? ", settled]" : "]");
        }
    }

    /**
     * Replies to an {@link AppendRequest}, or reports without a request that more entries have been forced. Mutable,
     * reused by its owner.
     */
    final class AppendReply implements RaftMessage {
        private int fromMember;
        private long directoryId;
        private long incarnation;
        private long term;
        private long requesterIncarnation;
        private long roundId;
        private boolean accepted;
        private long matchIndex;
        private long storedIndex;
        private long refusedPrevIndex;
        private long conflictIndex;
        private long conflictTerm;
        private boolean counts;

        /** Resets all other fields: a reply to one incarnation of a leader, for no round, from a sender that counts. */
        public AppendReply from(
                int newFromMember,
                long newDirectoryId,
                long newIncarnation,
                long newTerm,
                long newRequesterIncarnation) {
            fromMember = newFromMember;
            directoryId = newDirectoryId;
            incarnation = newIncarnation;
            term = newTerm;
            requesterIncarnation = newRequesterIncarnation;
            roundId = 0;
            counts = true;
            return this;
        }

        /** Whether the sender counts towards a majority; false while it is quarantined. */
        public AppendReply counting(boolean newCounts) {
            counts = newCounts;
            return this;
        }

        /** The round that this reply confirms. */
        public AppendReply round(long newRoundId) {
            roundId = newRoundId;
            return this;
        }

        /**
         * The logs agree: entries are forced up to {@code newMatchIndex} and stored, though perhaps not forced, up to
         * {@code newStoredIndex}.
         */
        public AppendReply accepting(long newMatchIndex, long newStoredIndex) {
            accepted = true;
            matchIndex = newMatchIndex;
            storedIndex = newStoredIndex;
            refusedPrevIndex = 0;
            conflictIndex = 0;
            conflictTerm = 0;
            return this;
        }

        /**
         * The logs do not agree at {@code newRefusedPrevIndex}. The hint is the first entry here of
         * {@code newConflictTerm} or, with term 0, the first index missing here.
         */
        public AppendReply refusing(long newRefusedPrevIndex, long newConflictIndex, long newConflictTerm) {
            accepted = false;
            matchIndex = 0;
            storedIndex = 0;
            refusedPrevIndex = newRefusedPrevIndex;
            conflictIndex = newConflictIndex;
            conflictTerm = newConflictTerm;
            return this;
        }

        /** Copies all fields of {@code other}. */
        public AppendReply set(AppendReply other) {
            from(other.fromMember, other.directoryId, other.incarnation, other.term, other.requesterIncarnation)
                    .counting(other.counts)
                    .round(other.roundId);
            return other.accepted
                    ? accepting(other.matchIndex, other.storedIndex)
                    : refusing(other.refusedPrevIndex, other.conflictIndex, other.conflictTerm);
        }

        @Override
        public int fromMember() {
            return fromMember;
        }

        @Override
        public long directoryId() {
            return directoryId;
        }

        @Override
        public long incarnation() {
            return incarnation;
        }

        @Override
        public long term() {
            return term;
        }

        /** Incarnation of the leader that sent the request. */
        public long requesterIncarnation() {
            return requesterIncarnation;
        }

        /** Number of the confirmed round, or 0. */
        public long roundId() {
            return roundId;
        }

        /** Whether the sender counts towards a majority. */
        public boolean counts() {
            return counts;
        }

        /** Whether the logs agree at the entry before the run. */
        public boolean accepted() {
            return accepted;
        }

        /** Forced here and equal to the leader's log up to this index; 0 in a refusal. */
        public long matchIndex() {
            return matchIndex;
        }

        /** Stored here and equal to the leader's log up to this index, perhaps not forced; 0 in a refusal. */
        public long storedIndex() {
            return storedIndex;
        }

        /** The entry before the run that was refused; 0 if accepted. */
        public long refusedPrevIndex() {
            return refusedPrevIndex;
        }

        /** Where the leader should probe next; 0 if accepted. */
        public long conflictIndex() {
            return conflictIndex;
        }

        /** Term of the entry at the refused index, 0 if there is none or the request was accepted. */
        public long conflictTerm() {
            return conflictTerm;
        }

        @Override
        public String toString() {
            return "AppendReply[from=" + fromMember + ", term=" + term + ", round=" + roundId
                    + (accepted
                            ? ", match=" + matchIndex + ", stored=" + storedIndex
                            : ", refused=" + refusedPrevIndex + ", look=" + conflictIndex + "@" + conflictTerm)
                    + (counts ? "]" : ", does not count]");
        }
    }
}
