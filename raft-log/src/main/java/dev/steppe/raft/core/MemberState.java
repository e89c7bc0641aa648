package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.core.RaftCore.Recovered;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.quorum.Membership;
import org.jspecify.annotations.Nullable;

/**
 * State that the parts of the core share: term, vote, quarantine, role, known leader, membership, and the progress of
 * log and snapshots. Each change goes through a method that checks the invariants.
 */
final class MemberState {
    final CoreSettings settings;
    final LogTerms terms;
    final MembershipHistory memberships;
    final Snapshots snapshots;
    private final HardState hard;
    private Role role = Role.FOLLOWER;
    private int leaderId = CoreSettings.NOBODY;
    private long forcedIndex;
    private long truncationCount;
    private long commitIndex;
    private boolean isInstalling;
    private long electionMinNs;

    /** State that must be forced to disk before it takes effect, and how much of it has been forced. */
    private static final class HardState {
        private long term;
        private int votedFor;
        private Quarantine quarantine;
        private long sequence;
        private long forcedSequence;
        /** The end of the quarantine is durable once this sequence is forced. */
        private long quarantineEndSequence;
        /**
         * The incarnation that replaces the one in the settings if that turned out to have been used before; otherwise
         * 0.
         */
        private long laterIncarnation;

        HardState(long term, int votedFor, Quarantine quarantine) {
            this.term = term;
            this.votedFor = votedFor;
            this.quarantine = quarantine;
        }

        HardState copy() {
            HardState copy = new HardState(term, votedFor, quarantine);
            copy.sequence = sequence;
            copy.forcedSequence = forcedSequence;
            copy.quarantineEndSequence = quarantineEndSequence;
            copy.laterIncarnation = laterIncarnation;
            return copy;
        }
    }

    /** The local snapshots that can be sent: the newest, and the one before it while it exists. */
    static final class Snapshots {
        private @Nullable StoredSnapshot newest;
        private @Nullable StoredSnapshot older;

        @Nullable
        StoredSnapshot newest() {
            return newest;
        }

        long newestIndex() {
            return newest == null ? 0 : newest.index();
        }

        private long fold(long hash) {
            return StateHash.fold(StateHash.fold(hash, newestIndex()), older == null ? 0 : older.index());
        }
    }

    MemberState(CoreSettings settings, Recovered recovered) {
        LogTerms log = recovered.terms();
        if (recovered.term() < log.lastTerm()) {
            throw Invariant.broken(
                    "the log is ahead of the stored term: term, last term", recovered.term(), log.lastTerm());
        }
        this.settings = settings;
        electionMinNs = settings.times().initialMinNs();
        terms = log;
        memberships = recovered.memberships();
        snapshots = new Snapshots();
        hard = new HardState(recovered.term(), recovered.votedFor(), recovered.quarantine());
        forcedIndex = log.lastIndex();
        StoredSnapshot snapshot = recovered.snapshot();
        snapshots.newest = snapshot;
        if (snapshot != null && !log.has(snapshot.index(), snapshot.term())) {
            throw Invariant.broken(
                    "log does not continue the snapshot: snapshot, base, last",
                    snapshot.index(),
                    log.baseIndex(),
                    log.lastIndex());
        }
        if (memberships.latestIndex() > log.lastIndex() || log.baseIndex() > snapshots.newestIndex()) {
            throw Invariant.broken(
                    "log, snapshot and memberships contradict each other: base, snapshot, latest membership",
                    log.baseIndex(),
                    snapshots.newestIndex(),
                    memberships.latestIndex());
        }
        // What a snapshot contains was committed when it was taken.
        commitIndex = snapshots.newestIndex();
    }

    private MemberState(MemberState other) {
        settings = other.settings;
        terms = other.terms.copy();
        memberships = other.memberships.copy();
        snapshots = new Snapshots();
        snapshots.newest = other.snapshots.newest;
        snapshots.older = other.snapshots.older;
        hard = other.hard.copy();
        role = other.role;
        leaderId = other.leaderId;
        forcedIndex = other.forcedIndex;
        truncationCount = other.truncationCount;
        commitIndex = other.commitIndex;
        isInstalling = other.isInstalling;
        electionMinNs = other.electionMinNs;
    }

    /** The present sender fields of this member's messages. */
    Sender sender() {
        return new Sender(settings.memberId(), settings.directoryId(), incarnation(), hard.term);
    }

    /**
     * Incarnation of this member: the one that it started with, unless {@link #restored} has moved it to a later one.
     */
    long incarnation() {
        return hard.laterIncarnation == 0 ? settings.incarnation() : hard.laterIncarnation;
    }

    /** The incarnation to store with the hard state, 0 if the member still has the incarnation that it started with. */
    long laterIncarnation() {
        return hard.laterIncarnation;
    }

    MemberState copy() {
        return new MemberState(this);
    }

    long term() {
        return hard.term;
    }

    int votedFor() {
        return hard.votedFor;
    }

    Role role() {
        return role;
    }

    int leaderId() {
        return leaderId;
    }

    /**
     * Sequence of the latest term, vote and quarantine; 0 = as recovered. Messages that contain the term wait until it
     * is forced.
     */
    long hardSequence() {
        return hard.sequence;
    }

    long hardStateForced() {
        return hard.forcedSequence;
    }

    long forcedIndex() {
        return forcedIndex;
    }

    long truncationCount() {
        return truncationCount;
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Current shortest election time-out of this member. */
    long electionMinNs() {
        return electionMinNs;
    }

    /** Current longest election time-out of this member, exclusive. */
    long electionMaxNs() {
        return settings.times().longestWith(electionMinNs);
    }

    /** Sets the shortest election time-out. */
    void choose(long newElectionMinNs) {
        if (settings.times().bounded(newElectionMinNs) != newElectionMinNs) {
            throw Invariant.broken(
                    "the election timeout is out of bounds: chosen, minimum, maximum",
                    newElectionMinNs,
                    settings.times().electionMinNs(),
                    settings.times().electionMaxNs());
        }
        electionMinNs = newElectionMinNs;
    }

    /** The membership in force: the latest in the log, committed or not. */
    Membership membership() {
        return memberships.latest();
    }

    boolean isMembershipCommitted() {
        return memberships.latestIndex() <= commitIndex;
    }

    /** Whether this member is a voter in the membership in force. */
    boolean isVoter() {
        return membership().isVoter(settings.memberId(), settings.directoryId());
    }

    /**
     * Whether this member may be a candidate: as a voter, or if only the latest, uncommitted membership makes it a
     * non-voter. Until that is committed, it may be the only member whose log can win (Ongaro thesis §4.2.2). Never
     * while its log is being replaced, because the log that it promises in its vote requests may be gone when it wins.
     */
    boolean mayBeCandidate() {
        Membership previous = memberships.previous();
        boolean wasVoter = previous != null
                && !isMembershipCommitted()
                && previous.isVoter(settings.memberId(), settings.directoryId());
        return !isQuarantined() && !isInstalling && (isVoter() || wasVoter);
    }

    /** Whether the sender belongs to the group and uses the directory that may act as it. */
    boolean isOfMember(RaftMessage message) {
        return membership().admits(message.fromMember(), message.directoryId());
    }

    /** The quarantine to store. */
    Quarantine quarantine() {
        return hard.quarantine;
    }

    /** Whether this member neither votes nor counts; true until the end of the quarantine is forced. */
    boolean isQuarantined() {
        return hard.quarantine != Quarantine.NONE || hard.forcedSequence < hard.quarantineEndSequence;
    }

    /** Whether this directory has no entries and, as far as known, has never lost any. */
    boolean isEmpty() {
        boolean isSound = hard.quarantine == Quarantine.NONE || hard.quarantine == Quarantine.BLANK;
        return isSound && terms.lastIndex() == 0 && snapshots.newestIndex() == 0 && !isInstalling;
    }

    /** Enters a later term as a follower, without a vote and without a known leader. */
    void enterTerm(long laterTerm) {
        if (laterTerm <= hard.term) {
            throw Invariant.broken("a term must grow: current, entered", hard.term, laterTerm);
        }
        hard.term = laterTerm;
        hard.votedFor = CoreSettings.NOBODY;
        hard.sequence++;
        become(Role.FOLLOWER, CoreSettings.NOBODY);
    }

    /** Votes for a member; only one may get the vote of a term. */
    void vote(int memberId) {
        if (hard.votedFor == memberId) {
            return;
        }
        if (hard.votedFor != CoreSettings.NOBODY) {
            throw Invariant.broken("second vote in one term: term, first, second", hard.term, hard.votedFor, memberId);
        }
        hard.votedFor = memberId;
        hard.sequence++;
    }

    /**
     * Ends the quarantine as soon as the new hard state is forced. Votes for the known leader, so that no other
     * candidate gets the vote of this term.
     */
    void endQuarantine() {
        if (hard.quarantine == Quarantine.NONE) {
            throw Invariant.broken("quarantine ended twice: term", hard.term);
        }
        if (leaderId != CoreSettings.NOBODY && hard.votedFor == CoreSettings.NOBODY) {
            vote(leaderId);
        }
        hard.quarantine = Quarantine.NONE;
        hard.quarantineEndSequence = ++hard.sequence;
    }

    /**
     * Handles the discovery that the directory was replaced by an older copy: it has already been used up to
     * {@code knownIncarnation}, but has no record of that incarnation. The member moves to a new incarnation, and
     * counts again once a leader has restored it.
     */
    void restored(long knownIncarnation) {
        if (knownIncarnation <= incarnation()) {
            throw Invariant.broken(
                    "a restored member's incarnation must be below the known incarnation: own, known",
                    incarnation(),
                    knownIncarnation);
        }
        hard.laterIncarnation = knownIncarnation + 1;
        hard.quarantine = hard.quarantine == Quarantine.DAMAGED ? Quarantine.DAMAGED : Quarantine.RESTORED;
        hard.sequence++;
        if (role != Role.FOLLOWER) {
            become(Role.FOLLOWER, CoreSettings.NOBODY);
        }
    }

    void become(Role newRole, int newLeaderId) {
        role = newRole;
        leaderId = newLeaderId;
    }

    void hardStateForced(long sequence) {
        if (sequence > hard.sequence) {
            throw Invariant.broken(
                    "the forced hard state is newer than the latest hard state: forced, latest",
                    sequence,
                    hard.sequence);
        }
        hard.forcedSequence = Math.max(hard.forcedSequence, sequence);
    }

    /** Handles a notice of a force; true if more is forced than was known. */
    boolean forced(long index, long noticeTruncationCount) {
        if (noticeTruncationCount != truncationCount) {
            // The notice is from before the latest truncation: these indexes may have other entries now.
            return false;
        }
        if (index > terms.lastIndex()) {
            throw Invariant.broken(
                    "the forced index is beyond the end of the log: forced, last", index, terms.lastIndex());
        }
        boolean more = index > forcedIndex;
        forcedIndex = Math.max(forcedIndex, index);
        return more;
    }

    /** Removes entry {@code fromIndex} and all after it. Committed entries are never removed. */
    void truncateFrom(long fromIndex) {
        if (fromIndex <= commitIndex) {
            throw Invariant.broken("truncation of a committed entry: from, commit", fromIndex, commitIndex);
        }
        terms.truncateAfter(fromIndex - 1);
        memberships.truncateAfter(fromIndex - 1);
        forcedIndex = Math.min(forcedIndex, fromIndex - 1);
        truncationCount++;
    }

    /** Raises the commit index; a lower value changes nothing. */
    void commit(long index) {
        if (index > terms.lastIndex()) {
            throw Invariant.broken("commit beyond the log: commit, last", index, terms.lastIndex());
        }
        commitIndex = Math.max(commitIndex, index);
    }

    /** Adds a newer local snapshot; one that is not newer changes nothing. */
    void snapshotTaken(StoredSnapshot snapshot) {
        if (snapshot.index() > commitIndex) {
            throw Invariant.broken("snapshot beyond the commit: index, commit", snapshot.index(), commitIndex);
        }
        if (snapshot.index() > snapshots.newestIndex()) {
            snapshots.older = snapshots.newest;
            snapshots.newest = snapshot;
        }
    }

    /** A local snapshot cannot be read any more. */
    void snapshotUnavailable(long index) {
        if (snapshots.older != null && snapshots.older.index() == index) {
            snapshots.older = null;
        } else if (snapshots.newest != null && snapshots.newest.index() == index) {
            snapshots.newest = snapshots.older;
            snapshots.older = null;
        }
    }

    /** The entries up to {@code index} were removed; never more than a snapshot contains. */
    void compacted(long index) {
        if (index > snapshots.newestIndex()) {
            throw Invariant.broken("compacted beyond the snapshot: index, snapshot", index, snapshots.newestIndex());
        }
        if (index > terms.baseIndex()) {
            terms.compact(index);
            memberships.compact(index);
            // The content of a durable snapshot counts as forced.
            forcedIndex = Math.max(forcedIndex, index);
        }
    }

    /** Whether the log is being replaced by a snapshot. */
    boolean isInstalling() {
        return isInstalling;
    }

    /** The log is being replaced by a snapshot; {@link #install} follows. */
    void beginInstall() {
        isInstalling = true;
    }

    /** A received snapshot has replaced the log up to its last entry, or the whole log. */
    void install(StoredSnapshot snapshot, boolean keepsSuffix) {
        long index = snapshot.index();
        if (index <= commitIndex || (keepsSuffix && !terms.has(index, snapshot.term()))) {
            throw Invariant.broken(
                    "an installed snapshot is committed already, or does not match the log: index, commit, last",
                    index,
                    commitIndex,
                    terms.lastIndex());
        }
        if (snapshot.term() > hard.term) {
            throw Invariant.broken("the snapshot is from a later term: its term, current", snapshot.term(), hard.term);
        }
        if (keepsSuffix) {
            terms.compact(index);
            memberships.compact(index);
            forcedIndex = Math.max(forcedIndex, index);
        } else {
            terms.reset(index, snapshot.term());
            memberships.reset(index, snapshot.membership());
            forcedIndex = index;
            truncationCount++;
        }
        commitIndex = index;
        isInstalling = false;
        snapshotTaken(snapshot);
    }

    long fold(long hash) {
        long folded = memberships.fold(terms.fold(hash));
        folded = StateHash.fold(StateHash.fold(folded, hard.term), hard.votedFor);
        folded = StateHash.fold(StateHash.fold(folded, hard.sequence), hard.forcedSequence);
        folded = StateHash.fold(StateHash.fold(folded, hard.quarantine.name().hashCode()), hard.quarantineEndSequence);
        folded = StateHash.fold(StateHash.fold(folded, role.name().hashCode() + (isInstalling ? 1 : 0)), leaderId);
        folded = StateHash.fold(StateHash.fold(folded, electionMinNs), hard.laterIncarnation);
        return snapshots.fold(
                StateHash.fold(StateHash.fold(StateHash.fold(folded, forcedIndex), truncationCount), commitIndex));
    }
}
