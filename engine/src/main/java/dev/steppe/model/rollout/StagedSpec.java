package dev.steppe.model.rollout;

import dev.steppe.model.job.Job;
import org.jspecify.annotations.Nullable;

/**
 * A job version that is registered in this region but not active until its rollout starts here
 * ({@code engine/docs/jobs/rollouts.md#a-copy-for-each-region}).
 *
 * @param spec the region's interpolated copy
 * @param version job version that it gets when it starts
 * @param specHash hash of {@code spec}
 * @param rolloutId rollout that staged it
 * @param deploymentId its pending deployment
 * @param submitTimeMs wall clock of the submission, for display only
 * @param stagedIndex entry that staged it; part of the check index
 * @param covered the version that was staged before it, and is staged again if this one is withdrawn; null if none
 */
public record StagedSpec(
        Job spec,
        long version,
        long specHash,
        String rolloutId,
        long deploymentId,
        long submitTimeMs,
        long stagedIndex,
        @Nullable StagedSpec covered) {
    /** Covers no other version. */
    public StagedSpec(
            Job spec,
            long version,
            long specHash,
            String rolloutId,
            long deploymentId,
            long submitTimeMs,
            long stagedIndex) {
        this(spec, version, specHash, rolloutId, deploymentId, submitTimeMs, stagedIndex, null);
    }

    /** A copy that covers {@code older}. */
    public StagedSpec covering(@Nullable StagedSpec older) {
        return new StagedSpec(spec, version, specHash, rolloutId, deploymentId, submitTimeMs, stagedIndex, older);
    }

    /** The version that deployment {@code id} waits for: this one, or one that it covers; null if there is none. */
    public @Nullable StagedSpec of(long id) {
        StagedSpec staged = this;
        while (staged != null && staged.deploymentId != id) {
            staged = staged.covered;
        }
        return staged;
    }

    /** What stays staged without the version of deployment {@code id}; null if nothing does. */
    public @Nullable StagedSpec without(long id) {
        if (deploymentId == id) {
            return covered;
        }
        return covered == null ? this : covering(covered.without(id));
    }

    /** The versions that were staged after the one of deployment {@code id}; null if there are none. */
    public @Nullable StagedSpec above(long id) {
        if (deploymentId == id) {
            return null;
        }
        return covered == null ? this : covering(covered.above(id));
    }
}
