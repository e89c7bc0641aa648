package dev.steppe.rebalance;

import dev.steppe.claim.KeptRoom;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.move.StoredMove;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gives back the {@link KeptRoom} once its job runs, is stopped, or has not come in time. A new leader counts that time
 * anew. Time is log time. Owned by the leader agent.
 */
public final class KeptRoomWatcher {
    /** The interval between checks, and so the time after which a deletion that no view shows is repeated. */
    private static final long POLL_MS = 1_000;

    private long nextMs;
    private long seenIndex;
    private long seenMs;

    /** Forgets everything. */
    public void stop() {
        nextMs = 0;
        seenIndex = 0;
    }

    /** Proposes what is due in the newest committed view. */
    public void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (nowMs < nextMs) {
            return;
        }
        nextMs = nowMs + POLL_MS;
        KeyValue stored = KeptRoom.TABLE.stored(view, "");
        KeptRoom room = KeptRoom.of(view);
        if (stored == null || room == null) {
            return;
        } else if (stored.modifyIndex() != seenIndex) {
            seenIndex = stored.modifyIndex();
            seenMs = nowMs;
        }
        if (nowMs - seenMs >= room.keptMs() || isServed(room.job(), seenIndex, view, nowMs)) {
            proposals.accept(new Command.WriteKeyValues(List.of(KeptRoom.TABLE.delete("", seenIndex))));
        }
    }

    /** Whether the job needs no more of the room that was requested for it in the entry {@code sinceIndex}. */
    static boolean isServed(JobKey key, long sinceIndex, StateView view, long nowMs) {
        JobVersion job = view.job(key);
        if (job == null || job.stopped()) {
            return job != null && job.indexes().modifyIndex() > sinceIndex; // A stop need not write a version.
        }
        return view.blockedEvaluationOf(key) == null
                && !MoveRunner.isBeingPlanned(key, view, nowMs)
                && view.cursorOfJob(key).hasLive(row -> row.createIndex() > sinceIndex && !isSuccessorOfMove(row, view))
                && !view.cursorOfJob(key).hasLive(row -> !row.origin().isOf(job));
    }

    private static boolean isSuccessorOfMove(AllocationCursor row, StateView view) {
        AllocationId previous = row.previous();
        return previous != null && StoredMove.of(view, previous) != null;
    }
}
