package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.claim.QueueSettings;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.state.StateView;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How a region schedules.
 *
 * @param queuePolicy null below its apply level, so that what was read can be written to an older leader
 * @param timeLimits null below their apply level, for the same reason
 */
public record SchedulerConfiguration(
        String schedulerAlgorithm,
        PreemptionConfig preemptionConfig,
        boolean memoryOversubscriptionEnabled,
        boolean rejectJobRegistration,
        boolean pauseEvalBroker,
        ApiQueue.Reservation reservation,
        @Omitted ApiQueue.@Nullable Policy queuePolicy,
        @Omitted ApiQueue.@Nullable TimeLimits timeLimits,
        long createIndex,
        long modifyIndex) {
    /** The types of jobs that may preempt others. */
    public record PreemptionConfig(
            boolean systemSchedulerEnabled,
            boolean sysBatchSchedulerEnabled,
            boolean batchSchedulerEnabled,
            boolean serviceSchedulerEnabled) {}

    /** The response to a read. */
    @Schema("SchedulerConfigurationAnswer")
    public record Response(
            SchedulerConfiguration schedulerConfig,
            @JsonUnwrapped ReadMeta meta) {}

    /** The response to a write; not updated if {@code cas} did not match. */
    @Schema("SchedulerConfigurationWritten")
    public record Changed(boolean updated, long index) {}

    public static SchedulerConfiguration of(StateView view, long modifyIndex) {
        SchedulerConfig config = view.config();
        var preemption = config.preemption();
        QueueSettings queue = QueueSettings.of(view);
        return new SchedulerConfiguration(
                config.algorithm().name().toLowerCase(Locale.ROOT),
                new PreemptionConfig(
                        preemption.system(), preemption.sysbatch(), preemption.batch(), preemption.service()),
                config.memoryOversubscription(),
                config.rejectsJobs(),
                config.pausesPlanning(),
                ApiQueue.Reservation.of(queue.region()),
                view.follows(ApplyRule.QUEUE_HAS_A_POLICY) ? ApiQueue.Policy.of(queue.policy()) : null,
                view.follows(ApplyRule.POOLS_LIMIT_TIME)
                        ? ApiQueue.TimeLimits.of(TimeLimitSettings.in(view, ""))
                        : null,
                Indexes.of(Tables.SCHEDULER_CONFIGURED.stored(view, "")).createIndex(),
                modifyIndex);
    }
}
