package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.fsm.TimeLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes to stop the allocations that run beyond their {@link TimeLimits}. The deadlines follow from stored rows, so
 * every leader computes the same deadlines. Time is log time. Owned by the leader agent.
 */
public final class TimeLimitWatcher {
    private static final int IDS_MAX = 256;

    /** An allocation that still runs this long after its deadline is looked at again. */
    private static final long REPEAT_MS = 2_000;

    private final DeadlineQueue<AllocationId> deadlines = new DeadlineQueue<>();

    // The limit that was looked up last: neighbours mostly have the same.
    private @Nullable JobKey latestJob;
    private Allocation.@Nullable Origin latestOrigin;
    private String latestGroup = "";
    private long latestLimitMs;

    /** This server leads, or has missed views. */
    public void start(StateView view) {
        stop();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            read(view.liveCursorOn(ordinal), view);
        }
        view.forEachShuttingDown(rows -> read(rows, view));
    }

    public void stop() {
        deadlines.clear();
        latestJob = null;
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        read(view.journal().allocationCursor(), view);
    }

    private void read(AllocationCursor row, StateView view) {
        while (row.next()) {
            long limitMs = TimeLimits.isRunning(row) ? limitMs(row, view) : 0;
            if (limitMs > 0) {
                deadlines.set(row.id(), TimeLimits.dueMs(view, row, limitMs));
            } else if (TimeLimits.isEnding(row)) {
                deadlines.set(row.id(), TimeLimits.hungMs(view, row));
            } else if (deadlines.nextMs() != DeadlineQueue.NEVER) {
                deadlines.remove(row.id());
            }
        }
    }

    private long limitMs(AllocationCursor row, StateView view) {
        if (!row.origin().equals(latestOrigin)
                || !row.job().equals(latestJob)
                || !row.group().equals(latestGroup)) {
            latestJob = row.job();
            latestOrigin = row.origin();
            latestGroup = row.group();
            latestLimitMs = TimeLimits.limitMs(view, row);
        }
        return latestLimitMs;
    }

    /** Proposes what is due in the newest committed view. */
    public void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (nowMs < deadlines.nextMs() || !view.follows(ApplyRule.SERVERS_ENFORCE_TIME_LIMITS)) {
            return;
        }
        List<AllocationId> due = new ArrayList<>();
        for (AllocationId id : deadlines.takeDue(nowMs)) {
            AllocationCursor row = view.cursorAt(id);
            if (row != null && (TimeLimits.isRunning(row) || TimeLimits.isEnding(row))) {
                deadlines.set(id, nowMs + REPEAT_MS);
                if (TimeLimits.isDue(view, row, nowMs)) {
                    due.add(id);
                }
            }
        }
        for (int from = 0; from < due.size(); from += IDS_MAX) {
            proposals.accept(new Command.TimeOutAllocations(due.subList(from, Math.min(due.size(), from + IDS_MAX))));
        }
    }

    /** Log time at which the next limit ends; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return deadlines.nextMs();
    }
}
