package dev.steppe.planner;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.reconcile.ReconcileInput;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** The stored versions of a job, including those of earlier incarnations. */
record KeptVersions(StateView view, JobKey key, @Nullable JobVersion submitted) implements ReconcileInput.Versions {
    @Override
    public @Nullable JobVersion version(long version) {
        return submitted != null && submitted.version() == version ? submitted : view.jobVersion(key, version);
    }

    @Override
    public @Nullable JobVersion earlier(long createIndex, long version) {
        return view.jobVersion(key, createIndex, version);
    }
}
