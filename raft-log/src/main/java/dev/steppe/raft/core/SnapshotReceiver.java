package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotReply;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import org.jspecify.annotations.Nullable;

/**
 * Receives a leader's snapshot. Chunks are stored one after the other, each answered with the offset that is needed
 * next; after the last one is stored and the file verified, the log is replaced. A snapshot that contains nothing new
 * is answered as done at once. For a snapshot of another leader, or another incarnation of it, the first chunk is
 * requested; if part of the same file is already stored, the response to that chunk is the offset after that part. A
 * file that was completed while this member was a candidate can be installed for any leader that offers the same or an
 * earlier position, because a snapshot contains only committed entries.
 */
final class SnapshotReceiver {
    private final MemberState memberState;
    private final FollowerState followerState;
    private int fromMember = CoreSettings.NOBODY;
    private long fromIncarnation;
    private long index;
    private long term;
    private long totalBytes;
    private long nextOffsetBytes;
    private boolean isStoring;
    /** A complete and verified file that is not installed yet. */
    private @Nullable StoredSnapshot complete;

    SnapshotReceiver(MemberState memberState, FollowerState followerState) {
        this.memberState = memberState;
        this.followerState = followerState;
    }

    SnapshotReceiver copy(MemberState stateCopy, FollowerState followerCopy) {
        SnapshotReceiver copy = new SnapshotReceiver(stateCopy, followerCopy);
        copy.fromMember = fromMember;
        copy.fromIncarnation = fromIncarnation;
        copy.index = index;
        copy.term = term;
        copy.totalBytes = totalBytes;
        copy.nextOffsetBytes = nextOffsetBytes;
        copy.isStoring = isStoring;
        copy.complete = complete;
        return copy;
    }

    /** Handles a chunk of this term or an earlier one. */
    void onInstallSnapshotRequest(InstallSnapshotRequest request, long nowNs, RaftOutput output) {
        if (request.term() < memberState.term()) {
            reply(request.fromMember(), request.incarnation(), request.snapshotIndex(), 0, false, output);
            return;
        }
        followerState.follow(request.fromMember(), request.incarnation(), nowNs);
        if (memberState.isInstalling()) {
            // Answered after the installation; until then the log is undefined.
            return;
        }
        if (isHere(request)) {
            memberState.commit(request.snapshotIndex());
            followerState.hasSnapshot(request.snapshotIndex(), nowNs);
            reply(
                    request.fromMember(),
                    request.incarnation(),
                    request.snapshotIndex(),
                    request.totalBytes(),
                    true,
                    output);
            return;
        }
        if (isStoring) {
            // A chunk is still being stored, and its result must not be mistaken for one about another file.
            return;
        }
        if (!isSame(request)) {
            begin(request);
        }
        if (complete != null && index <= complete.index()) {
            install(complete, output);
        } else if (request.offsetBytes() == nextOffsetBytes) {
            isStoring = true;
            output.storeChunk();
        } else {
            reply(fromMember, fromIncarnation, index, nextOffsetBytes, false, output);
        }
    }

    /** A chunk was handled; results for another snapshot are ignored. */
    void onChunkStored(RaftInput.ChunkStored stored, RaftOutput output) {
        if (!isStoring || stored.snapshotIndex() != index) {
            return;
        }
        isStoring = false;
        nextOffsetBytes = stored.nextOffsetBytes();
        if (isFromCurrentLeader()) {
            reply(fromMember, fromIncarnation, index, nextOffsetBytes, false, output);
        }
    }

    /** The file is complete; results for another snapshot are ignored. */
    void onReceived(RaftInput.SnapshotReceived received, RaftOutput output) {
        if (!isStoring || received.index() != index || received.term() != term) {
            return;
        }
        isStoring = false;
        nextOffsetBytes = totalBytes;
        if (index <= memberState.commitIndex()) {
            if (isFromCurrentLeader()) {
                reply(fromMember, fromIncarnation, index, totalBytes, true, output);
            }
            // The store keeps the file, and deletes the older files and the entries that it replaces.
            memberState.snapshotTaken(new StoredSnapshot(index, term, totalBytes, received.membership()));
            forget();
        } else {
            complete = new StoredSnapshot(index, term, totalBytes, received.membership());
            install(complete, output);
        }
    }

    /** The log has been replaced. */
    void onInstalled(RaftInput.Installed installed, long nowNs, RaftOutput output) {
        StoredSnapshot snapshot = complete;
        if (!memberState.isInstalling() || snapshot == null || installed.index() != snapshot.index()) {
            throw Invariant.broken(
                    "installed a snapshot that was not requested: installed, received", installed.index(), index);
        }
        memberState.install(snapshot, memberState.terms.has(snapshot.index(), snapshot.term()));
        followerState.hasSnapshot(snapshot.index(), nowNs);
        if (isFromCurrentLeader()) {
            reply(fromMember, fromIncarnation, index, totalBytes, true, output);
        }
        forget();
    }

    long fold(long hash) {
        long folded = StateHash.fold(StateHash.fold(hash, fromMember), fromIncarnation);
        folded = StateHash.fold(StateHash.fold(folded, index), term);
        folded = StateHash.fold(StateHash.fold(folded, totalBytes), nextOffsetBytes);
        folded = StateHash.fold(folded, isStoring ? 1 : 0);
        return StateHash.fold(folded, complete == null ? 0 : complete.index());
    }

    /**
     * Whether the log has the snapshot's last entry. Snapshots contain only committed entries, so that entry is
     * committed.
     */
    private boolean isHere(InstallSnapshotRequest request) {
        return request.snapshotIndex() <= memberState.commitIndex()
                || memberState.terms.has(request.snapshotIndex(), request.snapshotTerm());
    }

    private boolean isSame(InstallSnapshotRequest request) {
        return index == request.snapshotIndex()
                && term == request.snapshotTerm()
                && fromMember == request.fromMember()
                && fromIncarnation == request.incarnation()
                && totalBytes == request.totalBytes();
    }

    private void begin(InstallSnapshotRequest request) {
        nextOffsetBytes = 0;
        fromMember = request.fromMember();
        fromIncarnation = request.incarnation();
        index = request.snapshotIndex();
        term = request.snapshotTerm();
        totalBytes = request.totalBytes();
    }

    private void forget() {
        fromMember = CoreSettings.NOBODY;
        fromIncarnation = 0;
        index = 0;
        term = 0;
        totalBytes = 0;
        nextOffsetBytes = 0;
        isStoring = false;
        complete = null;
    }

    /**
     * Replaces the log, unless this member is a candidate with its present log, or leads: a leader never replaces its
     * log.
     */
    private void install(StoredSnapshot snapshot, RaftOutput output) {
        if (memberState.role() == Role.FOLLOWER) {
            boolean keepsSuffix = memberState.terms.has(snapshot.index(), snapshot.term());
            memberState.beginInstall();
            output.install(snapshot.index(), snapshot.term(), keepsSuffix);
        }
    }

    private boolean isFromCurrentLeader() {
        return memberState.role() == Role.FOLLOWER
                && memberState.leaderId() == fromMember
                && followerState.leaderIncarnation() == fromIncarnation;
    }

    private void reply(
            int toMember, long toIncarnation, long snapshotIndex, long nextOffset, boolean isDone, RaftOutput output) {
        output.message(
                toMember,
                memberState.hardSequence(),
                new InstallSnapshotReply(memberState.sender(), toIncarnation, snapshotIndex, nextOffset, isDone));
    }
}
