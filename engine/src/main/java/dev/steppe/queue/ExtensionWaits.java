package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.KeptTimeLimits;
import dev.steppe.planner.Shortfall;
import dev.steppe.planner.TimeExtensions;
import dev.steppe.state.StateView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The jobs whose higher time limit would delay a reservation. They compete for nothing, so they get no grants. After a
 * change of the claims this class applies the planners' own rule, and wakes a job only if one of its allocations may
 * have the new limit, or has ended. Owned by {@link JobQueue}.
 */
final class ExtensionWaits {
    /** Reading so many allocations delays the next look by a millisecond, which bounds the share of the thread. */
    private static final int ALLOCATIONS_PER_MS = 16;

    private final Map<JobKey, Wait> waits = new LinkedHashMap<>();
    private int lowestPriority = Integer.MAX_VALUE;
    private @Nullable Claims seen; // by all waits; null after an addition
    private long nextMs;

    private static final class Wait {
        private final Evaluation row;
        /** The allocations that have not got the new limit; empty if the planner has answered an earlier leader. */
        private final List<AllocationId> heldBack;

        private final @Nullable Claims failedUnder;
        private boolean isWoken;

        Wait(Evaluation row, List<AllocationId> heldBack, @Nullable Claims failedUnder) {
            this.row = row;
            this.heldBack = heldBack;
            this.failedUnder = failedUnder;
        }
    }

    /** See {@link JobQueue#add}; returns whether the job waits for nothing else. */
    boolean add(Evaluation blocked, @Nullable Shortfall shortfall, @Nullable Claims failedUnder) {
        if (!KeptTimeLimits.isWaitOf(blocked)) {
            remove(blocked.job());
            return false;
        }
        List<AllocationId> heldBack = shortfall == null ? List.of() : shortfall.heldBack();
        waits.put(blocked.job(), new Wait(blocked, heldBack, failedUnder));
        lowestPriority = Math.min(lowestPriority, blocked.priority());
        seen = null;
        return shortfall == null
                ? KeptTimeLimits.isOnlyWaitOf(blocked)
                : !heldBack.isEmpty() && shortfall.groups().isEmpty();
    }

    void remove(JobKey job) {
        if (!waits.isEmpty() && waits.remove(job) != null && waits.isEmpty()) {
            clear();
        }
    }

    void clear() {
        waits.clear();
        lowestPriority = Integer.MAX_VALUE;
        seen = null;
        nextMs = 0;
    }

    /** The job is about to be planned; returns whether it waits for a higher time limit. */
    boolean woken(JobKey job) {
        Wait wait = waits.get(job);
        if (wait != null) {
            wait.isWoken = true;
        }
        return wait != null;
    }

    /** No job here has a lower priority. Reservations by priority exist only while there is a job to keep off. */
    int lowestPriority() {
        return lowestPriority;
    }

    /**
     * The position of the job by the wait that its evaluation records; null if it does not wait for a higher time
     * limit.
     */
    @Nullable
    QueuePosition positionOf(QueuePosition byAge, Job job, Claims claims) {
        Wait wait = waits.get(job.key());
        if (wait == null) {
            return null;
        }
        Blockage.Since since = wait.row.blockage().since();
        return claims.positionOf(byAge, job, since.evalId() == 0 ? Long.MAX_VALUE : since.logTimeMs());
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /** Wakes the jobs whose planners would now answer otherwise. */
    @SuppressWarnings("ReferenceEquality") // Each view and each change of a claim has a new object.
    void wake(
            StateView view,
            Claims claims,
            Function<Evaluation, QueuePosition> positions,
            LongConsumer wake,
            long nowMs) {
        if (claims == seen || nowMs < nextMs) {
            return;
        }
        seen = claims;
        long readCount = 0;
        for (Wait wait : waits.values()) {
            if (wait.isWoken || claims == wait.failedUnder) {
                continue;
            }
            readCount += wait.heldBack.size();
            if (mayBeAnsweredOtherwise(wait, view, claims, positions)) {
                wake.accept(wait.row.id());
            }
        }
        nextMs = nowMs + readCount / ALLOCATIONS_PER_MS;
    }

    private static boolean mayBeAnsweredOtherwise(
            Wait wait, StateView view, Claims claims, Function<Evaluation, QueuePosition> positions) {
        JobVersion job = view.job(wait.row.job());
        if (job == null || wait.heldBack.isEmpty()) {
            return true;
        }
        TimeExtensions rule = new TimeExtensions(claims, job, positions.apply(wait.row), view);
        return rule.heldBack(wait.heldBack).size() < wait.heldBack.size();
    }
}
