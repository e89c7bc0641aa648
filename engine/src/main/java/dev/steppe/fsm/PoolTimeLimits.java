package dev.steppe.fsm;

import dev.steppe.fsm.Admission.Request;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Gives batch work the default time limit of its node pool, and finds the jobs that exceed the pool's highest limit
 * ({@code engine/docs/jobs/jobs.md#default-and-highest-time-limits}). Owned by one thread.
 *
 * <p>The default becomes part of the stored job, so that the queue, clients and workers need not know the setting.
 * Apply writes it, since apply also makes the children of periodic and parameterized jobs.
 */
final class PoolTimeLimits {
    // Jobs of one template share their groups. This cache lets them share the limited groups too.
    private List<TaskGroup> lastGroups = List.of();
    private long lastLimitMs;
    private List<TaskGroup> lastLimited = List.of();

    /** The job as it is stored when it is submitted, dispatched or launched; the same object if it gets no default. */
    @SuppressWarnings("ReferenceEquality") // Equal groups only cost another copy.
    Job withDefault(Job job, StateReads state) {
        if (!job.type().runsToCompletion() || job.lineage().isParent() || job.multiregion() != null) {
            return job;
        }
        TimeLimitPolicy policy = TimeLimitSettings.in(state, job.nodePool());
        long limitMs = policy.defaultLimitMs() == 0 ? policy.maxLimitMs() : policy.defaultLimitMs();
        if (limitMs == 0 || job.groups().stream().allMatch(PoolTimeLimits::hasLimit)) {
            return job;
        }
        if (job.groups() != lastGroups || limitMs != lastLimitMs) {
            lastGroups = job.groups();
            lastLimitMs = limitMs;
            lastLimited = List.copyOf(lastGroups.stream()
                    .map(group -> hasLimit(group) ? group : group.withMaxRunDuration(Duration.ofMillis(limitMs)))
                    .toList());
        }
        return job.withGroups(lastLimited);
    }

    private static boolean hasLimit(TaskGroup group) {
        return group.policies().maxRunDurationMs() != 0;
    }

    /** Why the job may run longer than its pool allows; null if it may not. For a child, {@code job} is its parent. */
    static @Nullable Refusal check(Job job, StateReads state, Request request) {
        boolean startsWork = request != Request.SCALE_DOWN && request != Request.ADOPT;
        long maxMs = startsWork && job.type().runsToCompletion()
                ? TimeLimitSettings.in(state, job.nodePool()).maxLimitMs()
                : 0;
        boolean getsDefault = request == Request.SUBMIT || job.lineage().isParent();
        for (int i = 0; maxMs != 0 && i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            long limitMs = group.policies().maxRunDurationMs();
            if (limitMs > maxMs || (limitMs == 0 && !getsDefault)) {
                return Refusal.of(
                        RefusalCode.TIME_LIMIT_TOO_HIGH,
                        group.name(),
                        job.key().id(),
                        limitMs == 0 ? "without a time limit" : "for " + text(limitMs),
                        job.nodePool().isEmpty() ? Job.DEFAULT_POOL : job.nodePool(),
                        text(maxMs));
            }
        }
        return null;
    }

    /** Formats a duration, for example as {@code 1h30m}. */
    private static String text(long timeMs) {
        return Duration.ofMillis(timeMs).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
