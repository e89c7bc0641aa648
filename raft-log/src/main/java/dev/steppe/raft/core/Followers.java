package dev.steppe.raft.core;

import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.quorum.QuorumValue;
import org.jspecify.annotations.Nullable;

/**
 * The members that a leader replicates to, according to the membership in force, and the progress of a majority of its
 * voters. The leader counts only if it is a voter itself; learners never count, nor does a voter that has not confirmed
 * in its present incarnation that it counts.
 */
final class Followers {
    private final int ownId;
    private final QuorumValue quorum = new QuorumValue(Membership.VOTERS_MAX);
    private Membership membership;
    /** The progress of each member, by its ordinal in the membership; the leader's own element is unused. */
    private Progress[] peers = new Progress[0];

    /** Creates the followers of the leader {@code ownId}; {@link #begin} must be called first. */
    Followers(int ownId, Membership membership) {
        this.ownId = ownId;
        this.membership = membership;
    }

    private Followers(Followers other) {
        ownId = other.ownId;
        membership = other.membership;
        peers = new Progress[other.peers.length];
        for (int i = 0; i < peers.length; i++) {
            peers[i] = other.peers[i].copy();
        }
    }

    /** An independent copy. */
    Followers copy() {
        return new Followers(this);
    }

    /** A leadership begins with {@code newMembership}. */
    void begin(Membership newMembership, long firstNextIndex, long nowNs) {
        peers = new Progress[0];
        change(newMembership, firstNextIndex, nowNs);
    }

    /**
     * Applies another membership: keeps the progress of remaining members and probes new ones at
     * {@code firstNextIndex}.
     */
    void change(Membership newMembership, long firstNextIndex, long nowNs) {
        Progress[] next = new Progress[newMembership.serverCount()];
        for (int i = 0; i < next.length; i++) {
            Progress known = find(newMembership.memberId(i));
            if (known == null) {
                known = new Progress(newMembership.memberId(i));
                known.begin(firstNextIndex, nowNs);
            }
            next[i] = known;
        }
        peers = next;
        membership = newMembership;
    }

    /** Number of members, the leader included. */
    int count() {
        return peers.length;
    }

    /** The progress of the member at {@code ordinal}. */
    Progress peer(int ordinal) {
        return peers[ordinal];
    }

    /** Whether {@code ordinal} is the leader's own. */
    boolean isSelf(int ordinal) {
        return peers[ordinal].memberId() == ownId;
    }

    /** The progress of the member with that id; null if there is none. */
    @Nullable
    Progress find(int memberId) {
        for (Progress progress : peers) {
            if (progress.memberId() == memberId) {
                return progress;
            }
        }
        return null;
    }

    /** Whether the leader is the only voter. */
    boolean isAlone() {
        return membership.voterCount() == 1 && membership.memberId(0) == ownId;
    }

    /** Highest index forced on a majority of voters, given the leader's own {@code ownForcedIndex}. */
    long forcedByMajority(long ownForcedIndex) {
        int voterCount = beginCount();
        for (int i = 0; i < voterCount; i++) {
            Progress progress = peers[i];
            long theirs = progress.peerIncarnation().counts() ? progress.matchIndex() : 0;
            quorum.set(i, progress.memberId() == ownId ? ownForcedIndex : theirs);
        }
        return quorum.reachedByMajority();
    }

    /**
     * The last round that a majority of voters has confirmed; the leader itself counts as having confirmed
     * {@code ownRoundId}.
     */
    long roundOfMajority(long ownRoundId) {
        int voterCount = beginCount();
        for (int i = 0; i < voterCount; i++) {
            Progress progress = peers[i];
            long theirs = progress.peerIncarnation().counts() ? progress.confirmedRoundId() : 0;
            quorum.set(i, progress.memberId() == ownId ? ownRoundId : theirs);
        }
        return quorum.reachedByMajority();
    }

    /** The latest time since which a majority of voters has been heard; the leader itself always counts as heard. */
    long contactOfMajorityNs() {
        int voterCount = beginCount();
        for (int i = 0; i < voterCount; i++) {
            quorum.set(i, peers[i].memberId() == ownId ? Long.MAX_VALUE : peers[i].contactNs());
        }
        return quorum.reachedByMajority();
    }

    /** Whether a majority of the voters of {@code other} has been heard after {@code sinceNs}, this leader included. */
    boolean hearsMajorityOf(Membership other, long sinceNs) {
        int heardCount = 0;
        for (int i = 0; i < other.voterCount(); i++) {
            Progress progress = find(other.memberId(i));
            boolean isSelf = other.memberId(i) == ownId;
            boolean isHeard = progress != null && progress.peerIncarnation().counts() && progress.contactNs() > sinceNs;
            heardCount += isSelf || isHeard ? 1 : 0;
        }
        return heardCount >= other.majorityCount();
    }

    /**
     * The counting voter, other than the leader, with the highest forced index; the smallest id among equals; null if
     * there is none.
     */
    @Nullable
    Progress best() {
        Progress best = null;
        for (int i = 0; i < membership.voterCount(); i++) {
            Progress progress = peers[i];
            boolean isEligible =
                    progress.memberId() != ownId && progress.peerIncarnation().counts();
            if (isEligible && (best == null || progress.matchIndex() > best.matchIndex())) {
                best = progress;
            }
        }
        return best;
    }

    /** Folds all fields into {@code hash}. */
    long fold(long hash) {
        long folded = StateHash.fold(hash, membership.fingerprint());
        for (Progress progress : peers) {
            folded = progress.fold(folded);
        }
        return folded;
    }

    private int beginCount() {
        int voterCount = membership.voterCount();
        quorum.voters(voterCount);
        return voterCount;
    }
}
