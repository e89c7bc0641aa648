package dev.steppe.raft.api.machine;

import dev.steppe.base.OperatingFault;
import java.util.OptionalLong;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The embedder's state machine: a total, deterministic function of the log. All methods are called by the server's
 * apply agent. After a restart it starts empty, is restored from the newest snapshot if there is one, and receives
 * every committed entry after it, or from index 1.
 *
 * @param <R> result of a command, for its proposer
 */
public interface StateMachine<R> {
    /**
     * Applies one committed command. The log's own entries, such as no-ops, are not passed on, so indexes have gaps.
     *
     * @param at index (1-based), term and log time of the entry; reused, valid during the call only
     * @param buffer the mapped log; read only, valid during the call only
     * @return the result for the proposer; a refusal is a result. Must not throw for a command that it can decode; an
     *     exception stops the server
     */
    R apply(EntryPosition at, DirectBuffer buffer, int offset, int length);

    /** All entries up to {@code index} that are committed so far have been applied: publish the state for readers. */
    void applied(long index, long logTimeMs);

    /**
     * Highest state level that this build of the state machine supports, 0 or more, if the meaning of commands depends
     * on a level that the state holds. It is sent to the other members, so that they know when all of them support a
     * higher level ({@link dev.steppe.raft.api.RaftServer#membersLevel()}). Called once, when the server is opened.
     */
    default int newestLevel() {
        return 0;
    }

    /** Hash of the whole state at the last applied index; equal on every replica for equal logs. O(1). */
    long stateHash();

    /**
     * Version of the algorithm of {@link #stateHash()}, 0 or more. A release that hashes the same state differently,
     * because of a new field or another function, returns a version that no earlier release has used. Hashes of
     * different versions are never compared, neither between members nor with the one in a snapshot. Called once, when
     * the server is opened.
     */
    default int hashVersion() {
        return 0;
    }

    /**
     * Hash of the present state as an earlier release computed it. Called after the state was restored from a snapshot
     * of that release; may take as long as the restore.
     *
     * @param version the earlier release's {@link #hashVersion()}
     * @return empty, the default, if this release does not support that version: then only the checksums of the
     *     snapshot protect it
     */
    default OptionalLong formerStateHash(int version) {
        return OptionalLong.empty();
    }

    /**
     * An image of the whole state at the last applied index, for the snapshot agent. Called right after
     * {@link #applied}, O(1); the state machine continues at once. Null, the default, if the state machine does not
     * support snapshots: its log then keeps every entry.
     */
    default @Nullable SnapshotImage capture() {
        return null;
    }

    /**
     * Replaces the whole state by the content of an image, of which every byte has been verified. Afterwards the server
     * compares {@link #stateHash()} with the hash recorded at the capture, and stops if they differ; if the snapshot
     * has another {@link #hashVersion()}, it compares {@link #formerStateHash}. Then it calls {@link #applied} with the
     * index and log time of the snapshot.
     *
     * @throws OperatingFault with a message, if this version cannot read the image; the state is then invalid and the
     *     server stops
     */
    default void restore(SnapshotSource source) throws OperatingFault {
        throw new OperatingFault("this state machine keeps no snapshots, and was given one");
    }
}
