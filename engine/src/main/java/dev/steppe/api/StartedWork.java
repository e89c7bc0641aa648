package dev.steppe.api;

import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link WorkerSession} knows of one piece of work, from its start to its end. Owned by the session.
 *
 * <p>A service that returns is started again after 1 s, then 2 s, and so on up to a minute. A run of more than a minute
 * resets the delay. The service is failing from its return until it has been ready for its minimum healthy time again,
 * so that one which keeps returning never counts as serving.
 */
final class StartedWork {
    static final long NEVER = Long.MAX_VALUE;
    /** The message of a service that is failing. */
    private static final String RETURNED = "the service has returned, and is started again";

    private static final long RESTART_MIN_MS = 1_000;
    private static final long RESTART_MAX_MS = 60_000;

    private final Work work;
    private final long unhealthyMs;
    private WorkReport report;
    /** Why it is being stopped. Whatever a stopped task returns, it may not have done its work. */
    private @Nullable String stopReason;

    private long runMs;
    private long healthyMs = NEVER;
    private long restartMs = NEVER;
    private long restartDelayMs;

    StartedWork(Work work, long nowMs) {
        this.work = work;
        report = WorkReport.running(work.id());
        runMs = nowMs;
        unhealthyMs = work.healthyDeadlineMs() > 0 ? nowMs + work.healthyDeadlineMs() : NEVER;
    }

    Work work() {
        return work;
    }

    /** The current report of the running work. */
    WorkReport report() {
        return report;
    }

    /** How long it may run without an accepted call. */
    long silenceMaxMs(long leaseMs) {
        return work.stopAfterMs() > 0
                ? Math.min(leaseMs, work.stopAfterMs())
                : leaseMs + Math.min(work.lostAfterMs(), WorkerResponse.UNLIMITED);
    }

    void onProgress(String text) {
        report = report.toBuilder().progress(text).build();
    }

    void onReady(long nowMs) {
        healthyMs = nowMs + work.minHealthyTimeMs();
    }

    /** The service has returned; gives the delay until its next run. */
    long onReturn(long nowMs) {
        restartDelayMs = nowMs - runMs > RESTART_MAX_MS
                ? RESTART_MIN_MS
                : Math.min(RESTART_MAX_MS, Math.max(RESTART_MIN_MS, 2 * restartDelayMs));
        restartMs = nowMs + restartDelayMs;
        healthyMs = NEVER;
        report = report.toBuilder().failing(true).message(RETURNED).build();
        return restartDelayMs;
    }

    /** Whether it is a service between two runs. */
    boolean awaitsRestart() {
        return restartMs != NEVER;
    }

    /** Whether its next run is due; that run then counts as begun. */
    boolean restarts(long nowMs) {
        if (nowMs < restartMs) {
            return false;
        }
        restartMs = NEVER;
        runMs = nowMs;
        return true;
    }

    /** Returns whether the report has changed. A verdict on health is final, like the verdict of a client. */
    boolean judge(long nowMs) {
        if (nowMs >= healthyMs) {
            healthyMs = NEVER;
            Health health = awaitsVerdict() ? Health.HEALTHY : report.health();
            report =
                    report.toBuilder().health(health).failing(false).message("").build();
            return true;
        } else if (nowMs >= unhealthyMs && awaitsVerdict()) {
            report = report.toBuilder().health(Health.UNHEALTHY).build();
            return true;
        }
        return false;
    }

    private boolean awaitsVerdict() {
        return unhealthyMs != NEVER && report.health() == Health.UNKNOWN;
    }

    /** When it is to be judged or started again. */
    long dueMs() {
        return Math.min(Math.min(healthyMs, restartMs), awaitsVerdict() ? unhealthyMs : NEVER);
    }

    void onStop(String reason) {
        stopReason = reason;
        report = report.toBuilder().stopping(true).build();
    }

    /** The final report of work that is being stopped; otherwise null. */
    @Nullable
    WorkReport endAfterStop() {
        return stopReason == null ? null : WorkReport.ended(work.id(), Outcome.LOST, stopReason);
    }
}
