package dev.steppe.raft.core;

import dev.steppe.base.Invariant;

/**
 * A leader's view of one follower. While probing, one message is in flight and waits for a reply; while streaming,
 * messages are pipelined and {@code nextIndex} runs ahead of {@code matchIndex}. Always {@code matchIndex < nextIndex},
 * and {@code matchIndex} never decreases within one leadership and one incarnation of the follower.
 *
 * <p>One round at a time is <i>timed</i>, until the follower confirms it or a later one. A link keeps the order of its
 * messages, so that reply shows whether earlier entries were lost and whether the follower keeps up, however many
 * rounds have started meanwhile.
 */
final class Progress {
    private final int memberId;
    private final PeerIncarnation incarnation;
    private final SnapshotTransfer transfer;
    private boolean streaming;
    private boolean probeSent;
    private long nextIndex;
    private long matchIndex;
    private long storedIndex;
    private long sentCommitIndex;
    private long confirmedRoundId;
    private long wantedIndex;
    private long timedRoundId;
    private long timedNs;
    /** The commit index when the timed round started; {@code Long.MAX_VALUE} once the round's confirmation is late. */
    private long timedCommitIndex;
    /** The last entry that was streamed before the timed round; 0 if probing has intervened. */
    private long timedSentIndex;

    private long contactNs;
    private long progressNs;
    /**
     * Last entry and length of the snapshot sent last, until the follower has caught up with the entries after it;
     * otherwise 0.
     */
    private long restoredIndex;

    private long restoredBytes;

    Progress(int memberId) {
        this.memberId = memberId;
        incarnation = new PeerIncarnation();
        transfer = new SnapshotTransfer();
    }

    private Progress(Progress other) {
        memberId = other.memberId;
        incarnation = other.incarnation.copy();
        transfer = other.transfer.copy();
        streaming = other.streaming;
        probeSent = other.probeSent;
        nextIndex = other.nextIndex;
        matchIndex = other.matchIndex;
        storedIndex = other.storedIndex;
        sentCommitIndex = other.sentCommitIndex;
        confirmedRoundId = other.confirmedRoundId;
        wantedIndex = other.wantedIndex;
        timedRoundId = other.timedRoundId;
        timedNs = other.timedNs;
        timedCommitIndex = other.timedCommitIndex;
        timedSentIndex = other.timedSentIndex;
        contactNs = other.contactNs;
        progressNs = other.progressNs;
        restoredIndex = other.restoredIndex;
        restoredBytes = other.restoredBytes;
    }

    Progress copy() {
        return new Progress(this);
    }

    /** A new leadership begins: nothing is known except that a majority has just voted. */
    void begin(long firstNextIndex, long nowNs) {
        incarnation.begin();
        confirmedRoundId = 0;
        timedRoundId = 0;
        contactNs = nowNs;
        nextIndex = firstNextIndex;
        transfer.end();
        forget(nowNs);
    }

    /** The follower has a new incarnation: discards what was known of the old one. */
    void forget(long nowNs) {
        // Part of the snapshot may still be on its disk.
        transfer.restart(nowNs);
        streaming = false;
        probeSent = false;
        matchIndex = 0;
        storedIndex = 0;
        sentCommitIndex = 0;
        wantedIndex = Long.MAX_VALUE;
        timedCommitIndex = Long.MAX_VALUE;
        timedSentIndex = 0;
        progressNs = nowNs;
    }

    int memberId() {
        return memberId;
    }

    /** The follower's incarnation. */
    PeerIncarnation peerIncarnation() {
        return incarnation;
    }

    /** The transfer of a snapshot to the follower. */
    SnapshotTransfer snapshotTransfer() {
        return transfer;
    }

    /** Next entry to send. */
    long nextIndex() {
        return nextIndex;
    }

    /** Last entry known to be forced on the follower. */
    long matchIndex() {
        return matchIndex;
    }

    /** Last round that the follower has confirmed. */
    long confirmedRoundId() {
        return confirmedRoundId;
    }

    /** When the follower was last heard; only messages that show it can count are considered. */
    long contactNs() {
        return contactNs;
    }

    /** Whether messages are pipelined. */
    boolean isStreaming() {
        return streaming;
    }

    /** Whether a probe is in flight. */
    boolean isProbeSent() {
        return probeSent;
    }

    /** Sets whether a probe is in flight. */
    void probeSent(boolean isSent) {
        probeSent = isSent;
    }

    /** The last commit index sent to the follower. */
    long sentCommitIndex() {
        return sentCommitIndex;
    }

    /** Records the commit index of a message to the follower. */
    void commitSent(long index) {
        sentCommitIndex = Math.max(sentCommitIndex, index);
    }

    /** Whether everything that was sent is known to be forced on the follower. */
    boolean nothingInFlight() {
        return nextIndex == matchIndex + 1;
    }

    /** Something is being sent although nothing was in flight: the time-out for a reply starts now. */
    void startWaiting(long nowNs) {
        progressNs = nowNs;
    }

    /** Entries up to {@code index} were sent. */
    void sentUpTo(long index) {
        nextIndex = index + 1;
    }

    /**
     * A round is being sent. If the follower has confirmed the timed round, a probe may be repeated. If the timed round
     * has been unconfirmed for {@code lateNs}, the follower no longer counts as caught up.
     */
    void roundSent(long roundId, long commitIndex, long nowNs, long lateNs) {
        if (confirmedRoundId >= timedRoundId) {
            probeSent = false;
            timedRoundId = roundId;
            timedNs = nowNs;
            timedCommitIndex = commitIndex;
            timedSentIndex = streaming ? nextIndex - 1 : 0;
        } else if (nowNs - timedNs >= lateNs) {
            timedCommitIndex = Long.MAX_VALUE;
            wantedIndex = Long.MAX_VALUE;
        }
    }

    /**
     * The follower has replied to a round, 0 for none. Only a follower that counts keeps its leader from stepping down.
     *
     * @param lastRoundId the last round that was started
     * @param lastCommitIndex the commit index when that round started
     */
    void heard(long roundId, long lastRoundId, long lastCommitIndex, long nowNs) {
        if (incarnation.counts()) {
            contactNs = nowNs;
        }
        if (roundId > confirmedRoundId) {
            if (roundId == lastRoundId) {
                wantedIndex = lastCommitIndex;
            } else if (confirmedRoundId < timedRoundId && roundId >= timedRoundId) {
                wantedIndex = timedCommitIndex;
            }
            confirmedRoundId = roundId;
        }
    }

    /**
     * Records an accepted append; true if the follower has forced more than was known. An older reply changes nothing.
     */
    boolean matched(long index, long newStoredIndex, long nowNs) {
        boolean more = index > matchIndex;
        if (more || newStoredIndex > storedIndex) {
            progressNs = nowNs;
        }
        storedIndex = newStoredIndex;
        matchIndex = Math.max(matchIndex, index);
        if (!streaming) {
            streaming = true;
            nextIndex = Math.max(nextIndex, newStoredIndex + 1);
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        if (restoredIndex != 0 && isCaughtUp()) {
            restoredIndex = 0;
            restoredBytes = 0;
        }
        return more;
    }

    /**
     * Length of the snapshot from which the follower is being restored, from the first chunk until it has caught up
     * with the entries after that snapshot; 0 if there is none.
     */
    long restoringBytes() {
        return transfer.index() == 0 ? restoredBytes : transfer.totalBytes();
    }

    /** While the follower is being restored: index after which it needs the log's entries. */
    long restoringIndex() {
        return transfer.index() == 0 ? Math.max(restoredIndex, matchIndex) : transfer.index();
    }

    /** The follower has everything up to {@code index} from a snapshot: probing continues after it. */
    void hasSnapshot(long index, long nowNs) {
        restoredIndex = index;
        restoredBytes = transfer.totalBytes();
        transfer.end();
        if (index >= nextIndex) {
            nextIndex = index + 1;
            streaming = false;
            probeSent = false;
        }
        progressNs = nowNs;
    }

    /** Returns to probing at {@code index}, but not below what is known to match. */
    void probeFrom(long index, long nowNs) {
        if (index > nextIndex) {
            throw Invariant.broken(
                    "a probe must not begin beyond the follower's next index: next, requested", nextIndex, index);
        }
        nextIndex = Math.max(index, matchIndex + 1);
        timedSentIndex = 0;
        streaming = false;
        probeSent = false;
        progressNs = nowNs;
    }

    /** Whether a refusal at {@code prevIndex} can be about the latest message, not about an older one. */
    boolean concerns(long prevIndex) {
        return streaming ? prevIndex > matchIndex && prevIndex < nextIndex : prevIndex == nextIndex - 1;
    }

    /**
     * Whether the follower has confirmed a round but lacks entries that were sent before that round, and has made no
     * progress for {@code stallNs}. Time alone proves no loss: on a slow link, repetitions would displace the entries
     * themselves.
     */
    boolean isStalled(long nowNs, long stallNs) {
        boolean hasLost = confirmedRoundId >= timedRoundId && storedIndex < timedSentIndex;
        return streaming && hasLost && nowNs - progressNs >= stallNs;
    }

    /** Lets the snapshot transfer detect a lost chunk, if the follower has confirmed the timed round. */
    void detectLostChunk(long nowNs, long stallNs) {
        if (timedRoundId != 0 && confirmedRoundId >= timedRoundId) {
            transfer.roundConfirmed(timedNs, nowNs, stallNs);
        }
    }

    /**
     * Whether the follower counts and has stored everything that was committed when the latest round that it confirmed
     * in time started.
     */
    boolean isCaughtUp() {
        return streaming && incarnation.counts() && storedIndex >= wantedIndex;
    }

    long fold(long hash) {
        long flags = (streaming ? 1L : 0L) + (probeSent ? 2L : 0L);
        long folded = transfer.fold(incarnation.fold(StateHash.fold(StateHash.fold(hash, memberId), flags)));
        folded = StateHash.fold(StateHash.fold(folded, nextIndex), matchIndex);
        folded = StateHash.fold(StateHash.fold(folded, storedIndex), sentCommitIndex);
        folded = StateHash.fold(StateHash.fold(folded, confirmedRoundId), wantedIndex);
        folded = StateHash.fold(StateHash.fold(folded, restoredIndex), restoredBytes);
        folded = StateHash.fold(StateHash.fold(folded, timedRoundId), timedNs);
        folded = StateHash.fold(StateHash.fold(folded, timedCommitIndex), timedSentIndex);
        return StateHash.fold(StateHash.fold(folded, contactNs), progressNs);
    }
}
