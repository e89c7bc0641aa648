package dev.steppe.raft.node;

import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.log.LogPosition;

/** An event of the snapshot files, for the consensus agent. */
sealed interface SnapshotEvent {
    /** An input for the core. */
    public record Input(RaftInput input) implements SnapshotEvent {}

    /** A received snapshot is complete; the core's input about it follows. */
    public record Received(LogPosition position) implements SnapshotEvent {}

    /**
     * The log may be deleted up to {@code index}. If the disk is short of space, this includes entries kept for slow
     * followers and for learners.
     */
    public record Prefix(long index, boolean isUrgent) implements SnapshotEvent {}

    /** Whether the disk is short of space, and how many snapshots ran out of space since this member started. */
    public record Space(boolean isShort, long refusedCount, long missingBytes) implements SnapshotEvent {
        /** Creates the event for a member that can free enough space by itself. */
        public Space(boolean isShort, long refusedCount) {
            this(isShort, refusedCount, 0);
        }
    }

    /** A snapshot up to {@code index} has failed; {@code isForSpace} if the disk was full. */
    public record Failed(long index, String reason, boolean isForSpace) implements SnapshotEvent {}
}
