package dev.steppe.leader;

import dev.steppe.claim.Claims;
import dev.steppe.leader.JobExaminer.Finding;
import dev.steppe.leader.JobExaminer.Report;
import dev.steppe.leader.JobExaminer.Slice;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs that need an evaluation and have none; see {@code engine/docs/jobs/jobs.md#the-sweep}. It paces the
 * slices that a {@link JobExaminer} plans, one at a time, and judges their findings. Owned by the leader agent; time is
 * log time.
 *
 * <p>A pass covers every job, whatever has changed, so the sweep relies on nothing that creates evaluations. A finding
 * counts only if a later pass repeats it and no planner has had the job in between: an evaluation may be on its way.
 */
final class JobSweep {
    /** The sweep's budget. A slice that exceeds its size because of one large job is followed by a longer pause. */
    static final int ROWS_PER_MS = 20;

    /** Beyond this cost, a pass gives way to evaluations: a slice that follows a lease has a longer pause. */
    private static final long PROMPT_ROWS = 40_000;

    /**
     * With more jobs or nodes than this, a pass in a busy region begins later, and gives way to evaluations from its
     * start.
     */
    private static final int PROMPT_COUNT = 1_000;

    static final int BUSY_PAUSE_FACTOR = 10;

    /** For how long after a lease or a hand-over the region counts as busy. */
    private static final long BUSY_MS = 1_000;

    /** The time from the start of a pass to the start of the next, if the state has changed. */
    private static final long PASS_MS = 2_000;
    /** The time between the starts of two passes, if only time has passed. */
    private static final long QUIET_PASS_MS = 300_000;

    private static final long GRACE_MS = 5_000;
    private static final long GRACE_MAX_MS = 3_600_000;
    private static final long UNCONFIRMED = Long.MAX_VALUE;

    private final Map<JobKey, Suspect> suspects = new HashMap<>(); // the order of its entries has no effect
    private int nextOrdinal = StateContent.NONE;
    private long notBeforeMs;
    private long busyUntilMs;
    private long passMs;
    private long passIndex;
    private long passRowCount;
    private boolean wasBusy; // with a lease or a hand-over since the last slice
    private @Nullable Claims passClaims;
    /** When a suspect needs the next pass, even if nothing changes. */
    private long firstDueMs = Long.MAX_VALUE;

    private @Nullable Slice open;

    private static final class Suspect {
        /** The time from which a repeated finding is repaired. */
        private long dueMs = UNCONFIRMED;
        /** Doubles with each repair, so that a job which evaluations do not help cannot fill the log. */
        private long graceMs = GRACE_MS;

        private boolean isFoundInPass;
    }

    /** Forgets everything; the first pass begins a little after {@code nowMs}. */
    void reset(long nowMs) {
        suspects.clear();
        nextOrdinal = StateContent.NONE;
        notBeforeMs = 0;
        passMs = nowMs;
        passIndex = -1;
        passClaims = null;
        firstDueMs = Long.MAX_VALUE;
        open = null;
    }

    /** Notes that a planner has leased an evaluation of the job, which voids an earlier finding. */
    void onLease(JobKey job) {
        wasBusy = true;
        Suspect suspect = suspects.isEmpty() ? null : suspects.get(job);
        if (suspect != null) {
            suspect.dueMs = UNCONFIRMED;
        }
    }

    /** Notes that freed room was handed on. A region can be as busy with hand-overs as with evaluations. */
    void onHandOver() {
        wasBusy = true;
    }

    /** The slice to examine now; null if none is due. No other follows until it is {@linkplain #judge judged}. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // The queue returns the same object while nothing changes.
    Slice next(AppendedView view, Claims claims, long nowMs) {
        StateView state = view.uncommitted();
        if (open != null
                || nowMs < notBeforeMs
                || !state.follows(ApplyRule.LEADERS_SWEEP_JOBS)
                || state.config().pausesPlanning()) {
            return null;
        }
        if (nextOrdinal == StateContent.NONE) {
            boolean isQuiet = state.index() == passIndex && claims == passClaims && nowMs < firstDueMs;
            long periodMs = wasBusy && isLarge(state) ? BUSY_PAUSE_FACTOR * PASS_MS : PASS_MS;
            if (nowMs - passMs < (isQuiet ? QUIET_PASS_MS : periodMs) || !state.hasJobs()) {
                return null;
            }
            nextOrdinal = 0;
            passRowCount = 0;
            passMs = nowMs;
            passIndex = state.index();
            passClaims = claims;
        }
        open = new Slice(view, claims, nextOrdinal, nowMs);
        return open;
    }

    /** Whether the report is for the open slice; false for a slice of an earlier leadership. */
    boolean awaits(Report report) {
        return report.slice().equals(open);
    }

    /**
     * Returns the findings to repair. Call it when the view of the slice is committed, and all that the leader has
     * proposed because of that view is applied.
     *
     * @param isPlanning whether an evaluation of a job is ready for a planner, or with one
     */
    List<Finding> judge(Report report, Predicate<JobKey> isPlanning, long nowMs) {
        open = null;
        nextOrdinal = report.nextOrdinal();
        busyUntilMs = wasBusy ? nowMs + BUSY_MS : busyUntilMs;
        boolean isLong =
                passRowCount > PROMPT_ROWS || isLarge(report.slice().view().uncommitted());
        boolean givesWay = nowMs < busyUntilMs && isLong;
        // A slice that real work has cut short counts as whole, or the planner would be woken for one after the other.
        long cost =
                givesWay ? BUSY_PAUSE_FACTOR * Math.max(JobExaminer.SLICE_ROWS, report.rowCount()) : report.rowCount();
        notBeforeMs = nowMs + Math.max(1, (cost + ROWS_PER_MS - 1) / ROWS_PER_MS);
        passRowCount += report.rowCount();
        wasBusy = false;
        List<Finding> repairs = new ArrayList<>();
        for (Finding finding : report.findings()) {
            Suspect suspect = suspects.computeIfAbsent(finding.job(), _ -> new Suspect());
            suspect.isFoundInPass = true;
            if (isPlanning.test(finding.job())) {
                suspect.dueMs = UNCONFIRMED;
            } else if (suspect.dueMs == UNCONFIRMED) {
                suspect.dueMs = nowMs + suspect.graceMs;
            } else if (report.slice().nowMs() >= suspect.dueMs) {
                repairs.add(finding);
                suspect.dueMs = UNCONFIRMED;
                suspect.graceMs = Math.min(GRACE_MAX_MS, 2 * suspect.graceMs);
            }
        }
        if (nextOrdinal == StateContent.NONE) {
            endPass();
        }
        return repairs;
    }

    private static boolean isLarge(StateView state) {
        return Math.max(state.jobCount(), state.nodeCount()) > PROMPT_COUNT;
    }

    private void endPass() {
        suspects.values().removeIf(suspect -> !suspect.isFoundInPass);
        firstDueMs = Long.MAX_VALUE;
        for (Suspect suspect : suspects.values()) {
            suspect.isFoundInPass = false;
            firstDueMs = Math.min(firstDueMs, suspect.dueMs == UNCONFIRMED ? 0 : suspect.dueMs);
        }
    }
}
