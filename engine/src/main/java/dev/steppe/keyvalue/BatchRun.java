package dev.steppe.keyvalue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current run of a batch or sysbatch job: the versions that share their finished work
 * ({@code engine/docs/jobs/jobs.md#running-a-batch-job-again}). It is stored because the versions that would tell are
 * soon dropped, and because a version that an earlier release accepted must not begin to run.
 *
 * @param firstVersion the version that began the run
 */
public record BatchRun(long firstVersion) {
    /** In place of the first version of a job without a row: all its versions are one run. */
    public static final long UNRECORDED = -1;

    /** By the job, which owns the row. A job gets it with its second specification. */
    public static final KeyValueTable<JobKey, BatchRun> TABLE = new KeyValueTable<>(
            "batch-run/",
            ScalingHistory.TABLE.keys(),
            RowCodec.json(
                    1,
                    run -> new JsonFields().put("FirstVersion", run.firstVersion()),
                    fields -> new BatchRun(fields.number("FirstVersion"))),
            (state, job, row) -> !ScalingHistory.isOwned(state, job, row));

    /** The first version of the run of {@code current}; {@link #UNRECORDED} if it has no readable row. */
    public static long firstVersion(StateReads state, JobVersion current) {
        KeyValue row = hasRuns(state, current) ? TABLE.stored(state, current.key()) : null;
        try {
            return row == null || !ScalingHistory.isOwned(state, current.key(), row)
                    ? UNRECORDED
                    : TABLE.decode(row).firstVersion();
        } catch (UnreadableRow unreadable) {
            return UNRECORDED;
        }
    }

    /** The same once {@code next} has replaced the current version of {@code state}. */
    public static long firstVersionWith(StateReads state, JobVersion next) {
        JobVersion before = hasRuns(state, next) ? state.job(next.key()) : null;
        if (before == null) {
            return UNRECORDED;
        }
        if (before.equals(next)) {
            return firstVersion(state, before);
        }
        return continues(before, next.spec()) ? Math.max(0, firstVersion(state, before)) : next.version();
    }

    /** The run of {@code current} as far as the stored versions tell; null if they are all one run. */
    public static @Nullable BatchRun implied(StateReads state, JobVersion current) {
        List<JobVersion> versions = hasRuns(state, current) ? state.jobVersions(current.key()) : List.of();
        for (int i = 1; i < versions.size(); i++) {
            if (!continues(versions.get(i), versions.get(i - 1).spec())) {
                return new BatchRun(versions.get(i - 1).version());
            }
        }
        return null;
    }

    /** Whether a version with the specification {@code next} would continue the run of {@code before}. */
    public static boolean continues(JobVersion before, Job next) {
        return !before.stopped() && work(before.spec()).equals(work(next));
    }

    private static boolean hasRuns(StateReads state, JobVersion job) {
        return job.spec().type().runsToCompletion()
                && !job.spec().lineage().isParent()
                && state.follows(ApplyRule.BATCH_WORK_RUNS_AGAIN);
    }

    /** The job without priority and counts. What its regions add besides counts is already part of this copy. */
    private static Job work(Job job) {
        return job.toBuilder()
                .priority(0)
                .multiregion(null)
                .groups(job.groups().stream().map(BatchRun::work).toList())
                .build();
    }

    private static TaskGroup work(TaskGroup group) {
        GroupPolicies own = group.policies();
        return group.toBuilder()
                .count(0)
                .policies(new GroupPolicies(
                        own.reschedule(), own.migrate(), own.disconnect(), own.maxRunDurationMs(), null))
                .build();
    }
}
