package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.Attempt;
import dev.steppe.model.placement.History.Tracker;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * When a failed allocation is rescheduled, and which attempts its replacement remembers; see
 * {@code engine/docs/jobs/rescheduling.md}.
 */
public final class Rescheduling {
    /** The result of {@link #dueMs} if the allocation is not rescheduled. */
    static final long NEVER = Long.MAX_VALUE;

    /** The number of attempts to remember under an unlimited policy. */
    private static final int REMEMBERED_MAX = 5;

    private Rescheduling() {}

    /**
     * The policy that decides about the replacement of {@code allocation}, whose group has the policy {@code stated}.
     *
     * <p>An interval limits the rate of attempts, so work that fails slowly would start again for ever. With one
     * attempt in 24 hours, a job that always fails after 30 hours has never had an attempt within the interval.
     * Therefore the interval has no end for batch work that has timed out, or has lasted for
     * {@link Reschedule#LONG_RUN_MS}.
     */
    public static Reschedule policyFor(
            Allocation allocation, Reschedule stated, JobType type, Predicate<ApplyRule> rules) {
        if (!wasLong(allocation) || !type.runsToCompletion() || !rules.test(ApplyRule.LONG_WORK_COUNTS_ALL_ATTEMPTS)) {
            return stated;
        }
        return new Reschedule(
                stated.attempts(),
                Long.MAX_VALUE,
                stated.delayMs(),
                stated.growth(),
                stated.maxDelayMs(),
                stated.unlimited());
    }

    /** Whether the failed allocation has timed out, or has lasted for {@link Reschedule#LONG_RUN_MS}. */
    public static boolean wasLong(Allocation allocation) {
        return allocation.status().endedAs(Allocation.Outcome.TIMED_OUT)
                || failedAtMs(allocation) - allocation.history().createTimeMs() >= Reschedule.LONG_RUN_MS;
    }

    /** When the allocation failed: the end of its last task, or the last change of the row if that is unknown. */
    public static long failedAtMs(Allocation allocation) {
        History history = allocation.history();
        return history.tasks().finishedAtMs() != 0 ? history.tasks().finishedAtMs() : history.modifyTimeMs();
    }

    /** The delay before the next attempt after a failure at {@code failedAtMs}. */
    static long nextDelayMs(Reschedule policy, List<Attempt> attempts, long failedAtMs) {
        if (attempts.isEmpty()) {
            return policy.delayMs();
        }
        Attempt last = attempts.get(attempts.size() - 1);
        long nextMs = switch (policy.growth()) {
            case CONSTANT -> policy.delayMs();
            case EXPONENTIAL -> saturated(last.delayMs(), last.delayMs());
            case FIBONACCI -> fibonacci(policy, attempts);
        };
        if (policy.maxDelayMs() <= 0 || nextMs <= policy.maxDelayMs()) {
            return nextMs;
        }
        // After running for longer than the maximum delay, the delay starts over.
        return failedAtMs - last.atMs() > policy.maxDelayMs() ? policy.delayMs() : policy.maxDelayMs();
    }

    private static long fibonacci(Reschedule policy, List<Attempt> attempts) {
        if (attempts.size() < 2) {
            return policy.delayMs();
        }
        long lastMs = attempts.get(attempts.size() - 1).delayMs();
        long beforeMs = attempts.get(attempts.size() - 2).delayMs();
        boolean hasRestarted = beforeMs == policy.maxDelayMs() && lastMs == policy.delayMs();
        return hasRestarted ? policy.delayMs() : saturated(lastMs, beforeMs);
    }

    private static long saturated(long left, long right) {
        return left > Long.MAX_VALUE - right ? Long.MAX_VALUE : left + right;
    }

    /** Whether the policy allows another attempt after a failure at {@code failedAtMs}. */
    static boolean hasAttemptLeft(Reschedule policy, List<Attempt> attempts, long failedAtMs) {
        if (policy.unlimited()) {
            return true;
        }
        if (policy.attempts() <= 0 || attempts.isEmpty()) {
            return policy.attempts() > 0;
        }
        long recentCount = attempts.stream()
                .filter(attempt -> failedAtMs - attempt.atMs() < policy.intervalMs())
                .count();
        return recentCount < policy.attempts() && nextDelayMs(policy, attempts, failedAtMs) < policy.intervalMs();
    }

    /**
     * Log time at which the allocation is due for rescheduling; {@link #NEVER} if it did not fail or has no attempt
     * left.
     */
    public static long dueMs(Reschedule policy, Allocation allocation, boolean runsToCompletion) {
        Allocation.Status status = allocation.status();
        Tracker tracker = allocation.history().tracker();
        boolean isRetried = tracker.last() == History.Last.FOUND_NO_NODE;
        boolean hasEnded = status.client() == ClientStatus.FAILED || status.client() == ClientStatus.LOST;
        boolean isRequested =
                runsToCompletion && allocation.history().transition().reschedule();
        if ((allocation.isServerTerminal() && !isRetried) || !(hasEnded || isRequested) || isFinal(allocation)) {
            return NEVER;
        }
        return dueMs(policy, tracker.attempts(), failedAtMs(allocation));
    }

    /**
     * Log time of the next attempt under the stated policy, or {@link #NEVER}. Also covers an allocation that was
     * stopped at its time limit and still runs.
     */
    public static long nextAttemptMs(
            Reschedule stated, Allocation allocation, JobType type, Predicate<ApplyRule> rules) {
        Reschedule policy = policyFor(allocation, stated, type, rules);
        return allocation.status().overdue() && !isFinal(allocation)
                ? dueMs(policy, allocation.history().tracker().attempts(), failedAtMs(allocation))
                : dueMs(policy, allocation, type.runsToCompletion());
    }

    /** Whether the policy does not allow a replacement of this allocation, should it fail or have failed. */
    public static boolean isLastAttempt(
            Reschedule stated, Allocation allocation, JobType type, Predicate<ApplyRule> rules) {
        return isLastAttempt(policyFor(allocation, stated, type, rules), allocation);
    }

    /**
     * Whether {@code policy} allows no replacement; it is the result of {@link #policyFor}, or the policy of a service.
     */
    static boolean isLastAttempt(Reschedule policy, Allocation allocation) {
        return isFinal(allocation)
                || !hasAttemptLeft(policy, allocation.history().tracker().attempts(), failedAtMs(allocation));
    }

    /**
     * Whether the allocation's worker has reported that another attempt is of no use, or the allocation hangs. The job
     * of a hung allocation may have ended as failed while that still ran, which its late end must not undo.
     */
    private static boolean isFinal(Allocation allocation) {
        Allocation.Status status = allocation.status();
        return status.cause() == StopCause.HUNG || status.description().equals(ReasonCode.FAILED_FOR_GOOD.code());
    }

    /** Log time of the next attempt after a failure at {@code failedAtMs}; {@link #NEVER} if no attempt is left. */
    static long dueMs(Reschedule policy, List<Attempt> attempts, long failedAtMs) {
        return hasAttemptLeft(policy, attempts, failedAtMs)
                ? saturated(failedAtMs, nextDelayMs(policy, attempts, failedAtMs))
                : NEVER;
    }

    /** The attempts that the replacement of {@code previous}, placed at {@code nowMs}, remembers. */
    public static Tracker carriedOver(Reschedule policy, Allocation previous, long nowMs) {
        List<Attempt> before = previous.history().tracker().attempts();
        List<Attempt> kept = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            boolean isRecent = policy.attempts() > 0
                    ? nowMs - before.get(i).atMs() <= policy.intervalMs()
                    : i >= before.size() - REMEMBERED_MAX;
            if (isRecent) {
                kept.add(before.get(i));
            }
        }
        long delayMs = nextDelayMs(policy, before, failedAtMs(previous));
        kept.add(new Attempt(nowMs, previous.id(), previous.nodeId(), delayMs));
        return new Tracker(kept, History.Last.PLACED);
    }
}
