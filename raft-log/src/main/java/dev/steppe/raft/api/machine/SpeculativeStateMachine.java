package dev.steppe.raft.api.machine;

import org.agrona.DirectBuffer;

/**
 * A state machine that applies the commands of its own leadership as soon as they are appended, so that the leader can
 * derive further commands from them before they are committed. Each command is still applied once.
 *
 * <p>Uncommitted commands come in batches: calls of {@link #applyUncommitted}, then {@link #appended}. A later call of
 * {@link #applied} names the end of such a batch, and commits it together with the batches before it. While a batch is
 * open, {@link #apply} is not called, {@link #stateHash} and {@link #capture} describe the state of the last call of
 * {@link #applied}, and {@link #restore} discards all open batches. Proposers and readers are served only after the
 * commit; the state machine must hold back its other effects itself.
 *
 * @param <R> result of a command, for its proposer
 */
public interface SpeculativeStateMachine<R> extends StateMachine<R> {
    /** As {@link #apply}, with the same result, for a command that may never be committed. */
    R applyUncommitted(EntryPosition at, DirectBuffer buffer, int offset, int length);

    /**
     * Whether the commands since the last end of a batch have cost so much that the batch should end now, committed or
     * not. Agents that share the thread then get their turn. Need not be deterministic. By default only the number of
     * entries ends a batch.
     */
    default boolean isBatchFull() {
        return false;
    }

    /** A batch of uncommitted commands ends with entry {@code index}. */
    void appended(long index, long logTimeMs);

    /**
     * Returns to the state of the last call of {@link #applied}. Called only after another leader has replaced an entry
     * of an open batch; may take as long as a restore.
     */
    void rollBack();
}
