package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.DependencyRows.Link;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateReads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that dependencies connect with one job, in either direction, and whether they can be resumed
 * ({@code engine/docs/jobs/dependencies.md#resuming-a-pipeline}). Made for one state, and used by one thread.
 *
 * <p>A resumed job gets a version with the same specification that continues its run. Planners count what has succeeded
 * under any version of a run, but failures only under the current one.
 */
public final class Pipeline {
    private final StateReads state;
    private final JobKey given;
    private final SortedMap<JobKey, JobVersion> undone = new TreeMap<>();
    /** The jobs that are gone without having succeeded. */
    private final SortedSet<JobKey> lost = new TreeSet<>();

    /** Reads all jobs and dependencies of the pipeline. */
    public Pipeline(StateReads state, JobKey given) {
        this.state = state;
        this.given = given;
        SortedSet<JobKey> found = new TreeSet<>(List.of(given));
        for (ArrayDeque<JobKey> open = new ArrayDeque<>(found); !open.isEmpty(); ) {
            JobKey key = open.removeFirst();
            classify(key);
            for (Role role : Role.values()) {
                for (Link link : DependencyRows.of(state, key, role)) {
                    if (isCurrent(link, role.isOfDependent() ? key : link.other()) && found.add(link.other())) {
                        open.add(link.other());
                    }
                }
            }
        }
    }

    /** A job may have the key of a purged one, whose met dependencies are still stored. */
    private boolean isCurrent(Link link, JobKey dependent) {
        JobVersion job = state.job(dependent);
        return job == null || link.index() >= job.indexes().createIndex();
    }

    private void classify(JobKey key) {
        JobVersion job = state.job(key);
        if (job == null) {
            Progress end = RunOutcomes.last(state, key);
            if (end != null && end.outcome() != Outcome.SUCCEEDED) {
                lost.add(key);
            }
        } else if (RunOutcomes.isFor(job) && hasUndoneWork(job)) {
            undone.put(key, job);
        }
    }

    private boolean hasUndoneWork(JobVersion job) {
        Progress progress = ProgressReader.of(state, job);
        return progress.outcome() == Outcome.UNFINISHED
                ? job.stopped()
                        || !progress.failed().isEmpty()
                        || !progress.drained().isEmpty()
                : progress.outcome() != Outcome.SUCCEEDED;
    }

    /** The jobs that would run again, ordered by key. */
    public SortedMap<JobKey, JobVersion> undone() {
        return Collections.unmodifiableSortedMap(undone);
    }

    /** The jobs that entry {@code index} has resumed, ordered by key; {@code state} must have that entry. */
    public static List<JobKey> resumedBy(StateReads state, long index) {
        List<JobKey> jobs = new ArrayList<>();
        for (int place = 0; place < ApplyTx.IDS_MAX; place++) {
            Evaluation evaluation = state.evaluation(Evaluation.idAt(index, place));
            if (evaluation == null || evaluation.trigger() != Trigger.JOB_REGISTER) {
                break;
            }
            jobs.add(evaluation.job());
        }
        return jobs;
    }

    /** Why the pipeline cannot be resumed; null if it can. {@code admission} checks each job that would run again. */
    public @Nullable Refusal refusal(Function<Job, @Nullable Refusal> admission) {
        JobVersion job = state.job(given);
        if (job == null && RunOutcomes.row(state, given, null) == null && !DependencyRows.isInPipeline(state, given)) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, given);
        } else if (job != null && !RunOutcomes.isFor(job)) {
            return notResumable(given, "it does not run to an end; name a batch job or one of its children");
        } else if (lost.contains(given) || (undone.isEmpty() && !lost.isEmpty())) {
            return Refusal.of(RefusalCode.STEP_GONE, lost.contains(given) ? given : lost.first());
        } else if (undone.size() > ApplyTx.IDS_MAX) {
            return Refusal.of(
                    RefusalCode.ENTRY_TOO_LARGE, undone.size(), "jobs", ApplyTx.IDS_MAX, "submit the jobs again");
        }
        for (JobVersion step : undone.values()) {
            Refusal refusal = refusalOf(step, admission);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable Refusal refusalOf(JobVersion job, Function<Job, @Nullable Refusal> admission) {
        for (Link link : DependencyRows.of(state, job.key(), Role.AWAITS)) {
            JobVersion awaited = state.job(link.other());
            if (awaited == null) {
                return Refusal.of(RefusalCode.STEP_GONE, link.other());
            } else if (!RunOutcomes.isFor(awaited)) {
                return Refusal.of(RefusalCode.DEPENDENCY_NEVER_ENDS, job.key(), link.other());
            }
        }
        if (job.spec().multiregion() != null) {
            return notResumable(job.key(), "it runs in several regions; submit it again, and then resume the others");
        } else if (job.stopped()
                && ProgressReader.derivedOf(state, job).succeededCount()
                        < ProgressReader.of(state, job).succeededCount()) {
            return notResumable(
                    job.key(), "its finished allocations were collected; submit it again, which repeats all its work");
        } else if (!job.stopped() && ProgressReader.outcomeOf(state, job) == Outcome.STOPPED) {
            return notResumable(
                    job.key(), "a group was scaled to 0 before its work was done; raise its count, and then resume");
        }
        return admission.apply(job.spec());
    }

    private static Refusal notResumable(JobKey job, String reason) {
        return Refusal.of(RefusalCode.NOT_RESUMABLE, job, reason);
    }
}
