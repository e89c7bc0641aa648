package dev.steppe.raft.core;

import dev.steppe.base.Invariant;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.quorum.Membership;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of the core. Frequent inputs are mutable and reused by their owner, so that a step allocates nothing; the
 * core keeps no reference to them after the step.
 */
public sealed interface RaftInput {
    /** A message from another member. */
    final class Arrived implements RaftInput {
        private RaftMessage message;
        private long[] membershipIndexes = new long[2];
        private @Nullable Membership[] memberships = new Membership[2];
        private int membershipCount;

        /** An input with its first message. */
        public Arrived(RaftMessage message) {
            this.message = message;
        }

        /** Sets another message, without memberships. */
        public Arrived set(RaftMessage newMessage) {
            message = newMessage;
            membershipCount = 0;
            return this;
        }

        /** Adds the membership in the entry at {@code index} of the received run; ascending. */
        public Arrived with(long index, Membership membership) {
            if (membershipCount == membershipIndexes.length) {
                membershipIndexes = Arrays.copyOf(membershipIndexes, 2 * membershipCount);
                memberships = Arrays.copyOf(memberships, 2 * membershipCount);
            }
            membershipIndexes[membershipCount] = index;
            memberships[membershipCount++] = membership;
            return this;
        }

        RaftMessage message() {
            return message;
        }

        int membershipCount() {
            return membershipCount;
        }

        long membershipIndex(int i) {
            return membershipIndexes[i];
        }

        Membership membership(int i) {
            Membership membership = memberships[i];
            if (membership == null) {
                throw Invariant.broken(
                        "the received entries have no membership at this position: position, count",
                        i,
                        membershipCount);
            }
            return membership;
        }
    }

    /** The embedder has proposed a run of commands. */
    final class Proposed implements RaftInput {
        private int entryCount;
        private int entryBytes;

        /** Sets the number of commands, at least one, and their length, record headers included. */
        public Proposed set(int newEntryCount, int newEntryBytes) {
            entryCount = newEntryCount;
            entryBytes = newEntryBytes;
            return this;
        }

        /** Number of commands. */
        int entryCount() {
            return entryCount;
        }

        /** Length of the commands in bytes, record headers included. */
        int entryBytes() {
            return entryBytes;
        }
    }

    /** The log has forced entries. */
    final class Forced implements RaftInput {
        private long forcedIndex;
        private long truncationCount;

        /**
         * Sets the last forced index, as seen by a log that had carried out the first {@code newTruncationCount}
         * truncations. A notice from before the latest truncation is ignored, because its entries may have been
         * replaced.
         */
        public Forced set(long newForcedIndex, long newTruncationCount) {
            forcedIndex = newForcedIndex;
            truncationCount = newTruncationCount;
            return this;
        }

        /** Last forced entry. */
        long forcedIndex() {
            return forcedIndex;
        }

        /** Number of truncations that the log had carried out. */
        long truncationCount() {
            return truncationCount;
        }
    }

    /**
     * Term and vote are forced.
     *
     * @param hardSequence the sequence that was output with them; covers all earlier ones
     */
    record HardStateForced(long hardSequence) implements RaftInput {}

    /** The embedder requests a linearizable read. */
    final class ReadRequested implements RaftInput {
        private long readId;
        private boolean mayUseLease;

        /** Sets the embedder's id of the read, which is returned with the response. */
        public ReadRequested set(long newReadId) {
            return set(newReadId, true);
        }

        /**
         * Sets the embedder's id of the read, and whether a lease may answer it. If not, the read needs a round even
         * while the leader has a lease.
         */
        public ReadRequested set(long newReadId, boolean newMayUseLease) {
            readId = newReadId;
            mayUseLease = newMayUseLease;
            return this;
        }

        boolean mayUseLease() {
            return mayUseLease;
        }

        /** The embedder's id of the read. */
        long readId() {
            return readId;
        }
    }

    /**
     * The embedder requests another membership. The result is {@link RaftOutput#membershipVerdict()}.
     *
     * @param membership one step away from the one in force
     */
    record MembershipRequested(Membership membership) implements RaftInput {}

    /**
     * The embedder requests another leader. The result is {@link RaftOutput#transferVerdict()}; an accepted attempt
     * ends, successful or not, with {@link RaftOutput#transferEnd()}.
     *
     * @param targetId a voter that counts, or 0 for the one with the highest forced index
     */
    record TransferRequested(int targetId) implements RaftInput {}

    /**
     * A local snapshot file is durable and verified. It remains readable until {@link SnapshotUnavailable}.
     *
     * @param index last entry that it contains, committed here
     * @param term term of that entry
     * @param totalBytes length of the file
     * @param membership the one in force at that entry: {@link RaftCore#membershipAt}
     */
    record SnapshotTaken(long index, long term, long totalBytes, Membership membership) implements RaftInput {}

    /**
     * A local snapshot file cannot be read any more: it is damaged, or was deleted because there are two newer ones.
     *
     * @param index last entry that it contained
     */
    record SnapshotUnavailable(long index) implements RaftInput {}

    /**
     * The log's entries up to {@code index} were removed.
     *
     * @param index never beyond the newest local snapshot
     */
    record Compacted(long index) implements RaftInput {}

    /**
     * The chunk that {@link RaftOutput#storesChunk()} requested was stored, or could not be. Each such request gets
     * exactly one reply, this or {@link SnapshotReceived}.
     *
     * @param snapshotIndex which snapshot
     * @param nextOffsetBytes offset of the next chunk needed: after this one; the same again if there was no disk
     *     space; 0 if the file turned out to be damaged
     */
    record ChunkStored(long snapshotIndex, long nextOffsetBytes) implements RaftInput {}

    /**
     * The last chunk of a snapshot was stored, and the whole file is durable and valid.
     *
     * @param index last entry that it contains
     * @param term term of that entry
     * @param membership the membership in its header
     */
    record SnapshotReceived(long index, long term, Membership membership) implements RaftInput {}

    /**
     * The log was durably replaced, as {@link RaftOutput#installIndex()} requested.
     *
     * @param index last entry of the snapshot
     */
    record Installed(long index) implements RaftInput {}

    /**
     * This member, or its leader, has chosen another shortest election time-out. It takes effect at once: a follower's
     * time-out starts again. Only if {@link CoreSettings.Times#isChosen()}.
     *
     * @param electionMinNs within {@link CoreSettings.Times#bounded}
     */
    record ElectionTimeoutChosen(long electionMinNs) implements RaftInput {}

    /**
     * Another member has reported its lower bound of the election time-out. No lease of this leader lasts longer than
     * the lowest bound reported since it was elected, because a member may have confirmed a round of this leader before
     * it changed its time-out. Ignored in any other role.
     *
     * @param electionMinNs the shortest time-out that it ever uses, above 0
     */
    record ElectionTimeoutReported(long electionMinNs) implements RaftInput {}

    /** Inputs without content. */
    enum Signal implements RaftInput {
        /** Only time has passed. */
        TIME_PASSED,
        /** This member is about to stop: a leader steps down and asks the voter with the longest log to take over. */
        STEP_DOWN,
        /**
         * This follower should leave the next election to others: its time-out starts again. Ignored in any other role.
         * If every member keeps doing so, nobody is elected.
         */
        DEFER_ELECTION,
        /**
         * More time may have passed than the times of the inputs show, because the machine was suspended. Everything
         * that this member derived from earlier replies becomes invalid: a leader's lease and a candidate's votes.
         */
        SUSPENDED
    }
}
