package dev.steppe.region.spi;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a watcher may request. It chooses the request ids, unique since its last start. Requests to the own region work
 * like those to other regions.
 */
public sealed interface RolloutIntent {
    /** The id of the request, which the response repeats. */
    long requestId();

    /**
     * Requests a linearizable view of each region, answered by {@link RolloutEvent.Looked} once all have answered or
     * timed out.
     *
     * @param rolloutId whose deployment the views show; empty: the job's newest of any rollout (a probe)
     * @param regions queried in parallel
     */
    record Look(long requestId, JobKey job, String rolloutId, List<String> regions) implements RolloutIntent {
        /**
         * A value in place of a rollout's id, which selects the newest rollout that has started in the region. Release
         * 1.1.0 finds none.
         */
        public static final String NEWEST_STARTED = "newest-started";

        /** Takes an ordered copy. */
        public Look {
            regions = List.copyOf(regions);
        }
    }

    /**
     * Registers a version in a region without starting it; answered by {@link RolloutEvent.Answered}.
     *
     * @param checkIndex {@link RegionView#checkIndex()} of the region's last view
     */
    record Stage(
            long requestId,
            String region,
            Job spec,
            long version,
            long checkIndex,
            RolloutMembership membership,
            long submitTimeMs)
            implements RolloutIntent {}

    /** Changes a region's part of the rollout; answered by {@link RolloutEvent.Answered}. */
    record Move(
            long requestId,
            String region,
            RolloutVerb verb,
            String rolloutId,
            JobKey job,
            long version,
            StatusReason reason)
            implements RolloutIntent {}

    /** Another region made progress: restarts the stall time of the own deployment; not answered. */
    record RefreshStall(long requestId, String rolloutId, JobKey job) implements RolloutIntent {}

    /**
     * The response to a submission ({@link RolloutEvent.Submitted}); {@code requestId} is its ticket.
     *
     * @param refusal empty if the version is registered everywhere and started; else a message
     * @param rolloutId empty if refused, or if the submission changed nothing
     */
    record Reply(long requestId, String refusal, String rolloutId, long version) implements RolloutIntent {}

    /**
     * The response to an operator's command ({@link RolloutEvent.Commanded}); {@code requestId} is its ticket.
     *
     * @param refusal what was not done; empty if all was
     * @param report the rollout afterwards; null if there is none
     */
    record Report(long requestId, String refusal, @Nullable RolloutReport report) implements RolloutIntent {}
}
