package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.BatchRun;
import dev.steppe.keyvalue.DependencyRows;
import dev.steppe.keyvalue.DependencyRows.Link;
import dev.steppe.keyvalue.DependencyRows.Role;
import dev.steppe.keyvalue.ProgressReader;
import dev.steppe.keyvalue.RunOutcomes;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that dependencies connect with one job, in either direction, and the command that resumes them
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
    Pipeline(StateReads state, JobKey given) {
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
    Collection<JobVersion> undone() {
        return undone.values();
    }

    /** The jobs that entry {@code index} has resumed, ordered by key; {@code state} must have that entry. */
    public static List<JobKey> resumedBy(StateReads state, long index) {
        List<JobKey> jobs = new ArrayList<>();
        for (int place = 0; place < EntryTx.IDS_MAX; place++) {
            Evaluation evaluation = state.evaluation(Evaluation.idAt(index, place));
            if (evaluation == null || evaluation.trigger() != Trigger.JOB_REGISTER) {
                break;
            }
            jobs.add(evaluation.job());
        }
        return jobs;
    }

    /** Resumes all jobs with undone work, or none. */
    static CommandOutcome resume(EntryTx entry, Command.ResumePipeline command) {
        StateReads state = entry.state();
        Pipeline pipeline = new Pipeline(state, command.job());
        Refusal refusal = pipeline.refusal();
        if (refusal != null) {
            return entry.refused(refusal);
        }
        for (JobVersion job : pipeline.undone()) {
            Opaque source = JobRecords.sourceOf(entry, job.key(), job.version());
            JobVersion next = JobCommands.nextVersion(
                    entry, job.spec(), job.specVersion(), job.specHash(), command.submitTimeMs());
            JobRecords.putCurrent(entry, next, BatchRun.of(state, job).recorded(), pipeline.undone.keySet());
            JobRecords.putSource(entry, job.key(), next.version(), source);
            entry.createEvaluation(next, Trigger.JOB_REGISTER, 0, 0);
        }
        return entry.done();
    }

    private @Nullable Refusal refusal() {
        JobVersion job = state.job(given);
        if (job == null && RunOutcomes.row(state, given, null) == null && !DependencyRows.isInPipeline(state, given)) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, given);
        } else if (job != null && !RunOutcomes.isFor(job)) {
            return notResumable(given, "it does not run to an end; name a batch job or one of its children");
        } else if (lost.contains(given) || (undone.isEmpty() && !lost.isEmpty())) {
            return Refusal.of(RefusalCode.STEP_GONE, lost.contains(given) ? given : lost.first());
        } else if (undone.size() > EntryTx.IDS_MAX) {
            return Refusal.of(
                    RefusalCode.ENTRY_TOO_LARGE, undone.size(), "jobs", EntryTx.IDS_MAX, "submit the jobs again");
        }
        for (JobVersion step : undone.values()) {
            Refusal refusal = refusalOf(step);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable Refusal refusalOf(JobVersion job) {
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
        return Admission.check(state, job.spec(), Admission.Request.SCALE_UP);
    }

    private static Refusal notResumable(JobKey job, String reason) {
        return Refusal.of(RefusalCode.NOT_RESUMABLE, job, reason);
    }
}
