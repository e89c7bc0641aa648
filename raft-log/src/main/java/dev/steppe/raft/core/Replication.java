package dev.steppe.raft.core;

import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;

/**
 * What a leader sends to a follower, and how it finds out where their logs agree. A follower whose next entry is no
 * longer in the leader's log gets a snapshot in chunks: the newest one at the start of the transfer, which continues
 * even if newer ones are taken. Meanwhile its heartbeats refer to index 0, where all logs agree. Stores only the
 * numbers of the current rounds.
 */
final class Replication {
    /** Number of heartbeats without progress after which lost entries are sent again. */
    private static final int STALL_HEARTBEATS = 3;

    private final MemberState memberState;
    private long roundId;
    private long settledRoundId;

    Replication(MemberState memberState) {
        this.memberState = memberState;
    }

    /**
     * Sets the last round that was started, and the last that a majority has confirmed, 0 if the leader is not settled.
     */
    void setRounds(long newRoundId, long newSettledRoundId) {
        roundId = newRoundId;
        settledRoundId = newSettledRoundId;
    }

    /** Asks a follower to confirm the round that was just started. */
    void sendRound(Progress progress, long nowNs, RaftOutput output) {
        if (progress.isStalled(nowNs, stallNs())) {
            progress.probeFrom(progress.matchIndex() + 1, nowNs);
        }
        progress.detectLostChunk(nowNs, stallNs());
        // Uses the prefix known to match, so that the follower accepts it whatever is still in flight.
        long prevIndex = progress.isStreaming() ? progress.matchIndex() : progress.nextIndex() - 1;
        newRequest(progress, prevIndex, output).round(roundId);
        progress.roundSent(roundId, memberState.commitIndex(), nowNs, memberState.electionMinNs());
    }

    /** Sends everything else that is due. */
    void send(Progress progress, long nowNs, RaftOutput output) {
        if (needsSnapshot(progress)) {
            sendSnapshot(progress, nowNs, output);
            return;
        }
        if (progress.snapshotTransfer().index() != 0) {
            // The follower has received the entries in another way.
            progress.snapshotTransfer().end();
        }
        if (progress.isStreaming()) {
            stream(progress, nowNs, output);
            sendCommit(progress, output);
        } else if (!progress.isProbeSent() && progress.nextIndex() <= memberState.terms.lastIndex()) {
            run(progress, progress.nextIndex(), memberState.terms.messageLastIndex(progress.nextIndex()), output)
                    .round(roundId);
            progress.probeSent(true);
        }
    }

    /** The logs do not agree at the index that the follower was sent. */
    void onRefusal(Progress progress, AppendReply reply, long nowNs) {
        if (!progress.concerns(reply.refusedPrevIndex())) {
            return;
        }
        long nextIndex = reply.conflictIndex();
        if (reply.conflictTerm() > 0) {
            long agreeable = memberState.terms.lastIndexOfTermUpTo(reply.conflictTerm());
            boolean termIsHere = memberState.terms.has(agreeable, reply.conflictTerm());
            nextIndex = termIsHere ? agreeable + 1 : Math.min(agreeable + 1, nextIndex);
        }
        progress.probeFrom(Math.min(nextIndex, reply.refusedPrevIndex()), nowNs);
    }

    private boolean needsSnapshot(Progress progress) {
        return progress.nextIndex() <= memberState.terms.baseIndex();
    }

    private void sendSnapshot(Progress progress, long nowNs, RaftOutput output) {
        SnapshotTransfer transfer = progress.snapshotTransfer();
        StoredSnapshot newest = memberState.snapshots.newest();
        if (newest == null || newest.index() < memberState.terms.baseIndex()) {
            // No snapshot reaches up to the log's first entry.
            return;
        }
        if (transfer.index() == 0 || (newest.index() > transfer.index() && isAbandoned(transfer, nowNs))) {
            transfer.begin(newest, nowNs);
        }
        if (!transfer.isDue(nowNs, stallNs())) {
            return;
        }
        if (transfer.offsetBytes() == 0
                && transfer.inFlightBytes() != 0
                && !transfer.isWanted()
                && newest.index() > transfer.index()) {
            transfer.replace(newest);
        }
        transfer.send(nowNs, memberState.settings.chunkMaxBytes());
        InstallSnapshotRequest request = new InstallSnapshotRequest(
                memberState.sender(),
                transfer.index(),
                transfer.term(),
                transfer.totalBytes(),
                transfer.offsetBytes(),
                transfer.inFlightBytes());
        output.message(progress.memberId(), memberState.hardSequence(), request);
    }

    /** Whether the follower seems to be away, and the log no longer continues the snapshot being sent. */
    private boolean isAbandoned(SnapshotTransfer transfer, long nowNs) {
        return transfer.index() < memberState.terms.baseIndex() && transfer.isSilent(nowNs, stallNs());
    }

    private void stream(Progress progress, long nowNs, RaftOutput output) {
        while (progress.nextIndex() <= memberState.terms.lastIndex()) {
            long lastIndex = memberState.terms.messageLastIndex(progress.nextIndex());
            long inFlightBytes = memberState.terms.bytesBetween(progress.matchIndex(), lastIndex);
            if (!progress.nothingInFlight() && inFlightBytes > memberState.settings.inFlightMaxBytes()) {
                return;
            }
            if (progress.nothingInFlight()) {
                progress.startWaiting(nowNs);
            }
            run(progress, progress.nextIndex(), lastIndex, output);
            progress.sentUpTo(lastIndex);
        }
    }

    /** Sends the commit index to an idle follower; a busy one receives it with the next entries. */
    private void sendCommit(Progress progress, RaftOutput output) {
        long commonIndex = Math.min(memberState.commitIndex(), progress.matchIndex());
        if (progress.nothingInFlight() && commonIndex > progress.sentCommitIndex()) {
            newRequest(progress, progress.matchIndex(), output);
        }
    }

    private AppendRequest run(Progress progress, long firstIndex, long lastIndex, RaftOutput output) {
        long entryTerm = memberState.terms.termAt(firstIndex);
        AppendRequest request = newRequest(progress, firstIndex - 1, output);
        request.entries(entryTerm, Math.toIntExact(lastIndex - firstIndex + 1), 0);
        progress.commitSent(Math.min(memberState.commitIndex(), lastIndex));
        return request;
    }

    private AppendRequest newRequest(Progress progress, long wantedPrevIndex, RaftOutput output) {
        CoreSettings own = memberState.settings;
        // The term of a removed entry may be unknown here, but all logs agree at index 0.
        long prevIndex = wantedPrevIndex < memberState.terms.baseIndex() ? 0 : wantedPrevIndex;
        progress.commitSent(Math.min(memberState.commitIndex(), prevIndex));
        return output.appendRequest(progress.memberId(), memberState.hardSequence())
                .from(own.memberId(), own.directoryId(), memberState.incarnation(), memberState.term())
                .after(prevIndex, memberState.terms.termAt(prevIndex), memberState.commitIndex())
                .to(
                        progress.peerIncarnation().incarnation(),
                        progress.peerIncarnation().isKnownBefore(settledRoundId));
    }

    private long stallNs() {
        return STALL_HEARTBEATS * memberState.settings.times().heartbeatNs();
    }
}
