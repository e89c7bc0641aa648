package dev.steppe.raft.core;

/**
 * Progress of sending a snapshot to one follower: one chunk at a time, the next after the reply to the last. A reply
 * advances the transfer only if it follows the last chunk; another offset is accepted only in reply to a chunk that was
 * sent again. A reply that names the chunk in flight belongs to a copy of the previous chunk. So a repeated reply never
 * causes a second chunk in flight.
 *
 * <p>The time-out for a reply adapts to the link: at least twice what the previous chunk took, and doubled after each
 * repetition. Otherwise the repetitions would saturate a link that needs longer than the time-out for one chunk.
 *
 * <p>A chunk that was lost also took long, so time alone would double the time-out with each loss. But a link keeps the
 * order of its messages: once the follower confirms a later round, the chunk is no longer on the link, and the time of
 * the previous chunk stops delaying its repetition.
 */
final class SnapshotTransfer {
    private static final int WAIT_MAX_STALLS = 8;
    /** Number of stalls without a reply after which a follower is considered away. */
    private static final int SILENCE_STALLS = 4 * WAIT_MAX_STALLS;

    private long index;
    private long term;
    private long totalBytes;
    private long offsetBytes;
    private int inFlightBytes;
    private long sentNs;
    private boolean isRepeated;
    /** Whether the follower has accepted chunks of this snapshot. */
    private boolean isWanted;

    /** When the chunk in flight was sent for the first time. */
    private long firstSentNs;
    /** Time from sending the previous chunk to its reply. */
    private long lastReplyNs;
    /** When the follower last advanced, or the transfer began. */
    private long advancedNs;
    /**
     * The time from which the chunk in flight counts as lost, because the follower has confirmed a later round;
     * otherwise {@code Long.MAX_VALUE}.
     */
    private long lostNs = Long.MAX_VALUE;

    SnapshotTransfer copy() {
        SnapshotTransfer copy = new SnapshotTransfer();
        copy.index = index;
        copy.term = term;
        copy.totalBytes = totalBytes;
        copy.offsetBytes = offsetBytes;
        copy.inFlightBytes = inFlightBytes;
        copy.sentNs = sentNs;
        copy.isRepeated = isRepeated;
        copy.isWanted = isWanted;
        copy.firstSentNs = firstSentNs;
        copy.lastReplyNs = lastReplyNs;
        copy.advancedNs = advancedNs;
        copy.lostNs = lostNs;
        return copy;
    }

    /** Ends the transfer. */
    void end() {
        index = 0;
        term = 0;
        totalBytes = 0;
        rewind();
    }

    /** Starts to send a snapshot from its beginning. */
    void begin(StoredSnapshot snapshot, long nowNs) {
        index = snapshot.index();
        term = snapshot.term();
        totalBytes = snapshot.totalBytes();
        rewind();
        advancedNs = nowNs;
    }

    /**
     * Starts again at the beginning of the same snapshot; a follower that still has part of it replies with a later
     * offset.
     */
    void restart(long nowNs) {
        offsetBytes = 0;
        inFlightBytes = 0;
        isRepeated = false;
        advancedNs = nowNs;
    }

    /** Replaces a first chunk that was not answered by the first chunk of a newer snapshot. */
    void replace(StoredSnapshot snapshot) {
        index = snapshot.index();
        term = snapshot.term();
        totalBytes = snapshot.totalBytes();
    }

    private void rewind() {
        isWanted = false;
        offsetBytes = 0;
        inFlightBytes = 0;
        sentNs = 0;
        isRepeated = false;
        firstSentNs = 0;
        lastReplyNs = 0;
        advancedNs = 0;
        lostNs = Long.MAX_VALUE;
    }

    /** Whether the follower has accepted chunks of this snapshot, in this incarnation or the one before. */
    boolean isWanted() {
        return isWanted;
    }

    /** Index of the snapshot being sent, 0 if none. */
    long index() {
        return index;
    }

    /** Term of the snapshot's last entry. */
    long term() {
        return term;
    }

    /** Length of the snapshot's file. */
    long totalBytes() {
        return totalBytes;
    }

    /** Offset of the chunk sent last. */
    long offsetBytes() {
        return offsetBytes;
    }

    /** Length of the chunk in flight; 0 if there is none. */
    int inFlightBytes() {
        return inFlightBytes;
    }

    /**
     * Whether a chunk may be sent: none is in flight, or the last one has not been answered within this link's
     * time-out, which is between {@code stallNs} and {@value #WAIT_MAX_STALLS} times that, or up to
     * {@value #SILENCE_STALLS} times if the previous chunk was as slow and this one may still be on the link.
     */
    boolean isDue(long nowNs, long stallNs) {
        long backOffNs = Math.min(Math.max(stallNs, sentNs - firstSentNs), WAIT_MAX_STALLS * stallNs);
        long timeoutNs = nowNs >= lostNs ? backOffNs : Math.max(backOffNs, expectedReplyNs(stallNs));
        return inFlightBytes == 0 || nowNs - sentNs >= timeoutNs;
    }

    /**
     * The follower has confirmed a round that was sent at {@code roundSentNs}. A round may overtake a chunk that the
     * leader still reads or the follower still stores, so each of the two disks is allowed one stall.
     */
    void roundConfirmed(long roundSentNs, long nowNs, long stallNs) {
        if (inFlightBytes != 0 && roundSentNs - sentNs >= stallNs) {
            lostNs = Math.min(lostNs, nowNs + stallNs);
        }
    }

    /**
     * Whether the follower has not advanced for so long that it is considered away. The silence counts from when its
     * reply was expected, so that a lost chunk is repeated first.
     */
    boolean isSilent(long nowNs, long stallNs) {
        return nowNs - advancedNs >= expectedReplyNs(stallNs) + SILENCE_STALLS * stallNs;
    }

    private long expectedReplyNs(long stallNs) {
        return Math.min(2 * lastReplyNs, SILENCE_STALLS * stallNs);
    }

    /** Sends a chunk of at most {@code chunkMaxBytes}: the next one, or the last one again. */
    void send(long nowNs, int chunkMaxBytes) {
        isRepeated = inFlightBytes != 0;
        firstSentNs = isRepeated ? firstSentNs : nowNs;
        inFlightBytes = (int) Math.min(chunkMaxBytes, totalBytes - offsetBytes);
        sentNs = nowNs;
        lostNs = Long.MAX_VALUE;
    }

    /** The follower has requested offset {@code nextOffsetBytes}; an implausible offset changes nothing. */
    void wants(long nextOffsetBytes, long nowNs) {
        boolean isProgress = inFlightBytes != 0 && nextOffsetBytes == offsetBytes + inFlightBytes;
        boolean isCorrection = isRepeated && nextOffsetBytes >= 0 && nextOffsetBytes != offsetBytes;
        boolean isResumption = offsetBytes == 0 && nextOffsetBytes > inFlightBytes && inFlightBytes != 0;
        // At the end of the file the follower is only verifying it: nothing to send unless it asks for an earlier
        // offset.
        if ((isProgress || isCorrection || isResumption) && nextOffsetBytes < totalBytes) {
            offsetBytes = nextOffsetBytes;
            inFlightBytes = 0;
            lastReplyNs = nowNs - firstSentNs;
            advancedNs = nowNs;
            isRepeated = false;
            isWanted = true;
        }
    }

    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, index), term);
        folded = StateHash.fold(StateHash.fold(folded, totalBytes), offsetBytes);
        folded = StateHash.fold(StateHash.fold(folded, inFlightBytes), sentNs);
        folded = StateHash.fold(StateHash.fold(folded, firstSentNs), lastReplyNs);
        folded = StateHash.fold(StateHash.fold(folded, advancedNs), lostNs);
        return StateHash.fold(folded, (isRepeated ? 1 : 0) + (isWanted ? 2 : 0));
    }
}
