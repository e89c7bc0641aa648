package dev.steppe.state;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import org.jspecify.annotations.Nullable;

/** Determines the group counts that a version of a multi-region job has when it starts in this region. */
public final class ScaledCounts {
    private ScaledCounts() {}

    /** {@code next}, a version that replaces {@code current}, with the counts to which operators scaled the job. */
    public static Job keep(StateReads state, @Nullable JobVersion current, Job next) {
        if (current == null) {
            return next;
        }
        ApplyRule rule = current.stopped() ? ApplyRule.STOPPED_JOBS_KEEP_THEIR_SCALE : ApplyRule.SCALING_KEEPS_VERSIONS;
        return state.follows(rule) ? Interpolation.keepingScale(current.spec(), next) : next;
    }
}
