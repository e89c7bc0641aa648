package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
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
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that dependencies connect with one job, in either direction, and whether they can be resumed
 * ({@code engine/docs/jobs/dependencies.md#resuming-a-pipeline}). Made for one state, which it reads in portions, and
 * used by one thread.
 *
 * <p>A resumed job gets a version with the same specification that continues its run. Planners count what has succeeded
 * under any version of a run, but failures only under the current one.
 */
public final class Pipeline {
    private static final List<Role> ROLES = List.of(Role.values());
    private static final int PAGE_COUNT = 256;

    private final StateReads state;
    private final JobKey given;
    private final SortedMap<JobKey, JobVersion> undone = new TreeMap<>();
    /** The jobs that are gone without having succeeded. */
    private final SortedSet<JobKey> lost = new TreeSet<>();

    private final Function<Job, @Nullable Refusal> admission;
    private final Set<JobKey> found = new HashSet<>(); // its order never matters
    private final ArrayDeque<Unread> unread = new ArrayDeque<>();
    private @Nullable Iterator<JobVersion> unchecked; // null until all jobs are found
    private @Nullable Refusal refusal;
    private long stepsLeft;

    /** The dependencies in which the job has this role, after the dependency with the job {@code afterId}. */
    private record Unread(JobKey job, Role role, String afterId) {}

    /** Starts at the given job, and reads no other job yet. {@code admission} checks each job that would run again. */
    public Pipeline(StateReads state, JobKey given, Function<Job, @Nullable Refusal> admission) {
        this.state = state;
        this.given = given;
        this.admission = admission;
        add(given);
    }

    /**
     * Continues reading for about {@code stepCount} steps; returns whether everything is read, so that the results are
     * valid.
     */
    public boolean read(int stepCount) {
        stepsLeft = stepCount == Integer.MAX_VALUE ? Long.MAX_VALUE : stepCount;
        while (stepsLeft > 0 && !unread.isEmpty()) {
            read(unread.removeFirst());
        }
        if (!unread.isEmpty()) {
            return false;
        } else if (unchecked == null) {
            unchecked = undone.values().iterator();
            refusal = refusalOfWhole();
        }
        while (stepsLeft > 0 && refusal == null && unchecked.hasNext()) {
            JobVersion job = unchecked.next();
            stepsLeft -= ApplyTx.JOB_STEPS + Dependency.allOf(job.spec()).size();
            refusal = refusalOf(job);
        }
        return refusal != null || !unchecked.hasNext();
    }

    private void read(Unread next) {
        List<Link> links = DependencyRows.after(state, next.job, next.role, next.afterId, PAGE_COUNT);
        stepsLeft -= links.size();
        for (Link link : links) {
            if (!found.contains(link.other())) {
                JobVersion dependent = state.job(next.role.isOfDependent() ? next.job : link.other());
                if (dependent == null || DependencyRows.isCurrent(link, dependent)) {
                    add(link.other());
                }
            }
        }
        if (links.size() == PAGE_COUNT) {
            unread.addFirst(new Unread(
                    next.job, next.role, links.get(PAGE_COUNT - 1).other().id()));
        } else if (ROLES.indexOf(next.role) + 1 < ROLES.size()) {
            unread.addFirst(new Unread(next.job, ROLES.get(ROLES.indexOf(next.role) + 1), ""));
        } else {
            classify(next.job);
            stepsLeft -= 1 + state.allocationCountOf(next.job) / ApplyTx.READS_PER_STEP;
        }
    }

    private void add(JobKey job) {
        found.add(job);
        unread.add(new Unread(job, ROLES.get(0), ""));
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

    /** Whether each job of the pipeline that exists meets the condition, whatever its outcome. */
    public boolean hasOnly(Predicate<Job> condition) {
        return found.stream().map(state::job).allMatch(job -> job == null || condition.test(job.spec()));
    }

    /** The jobs that would run again, ordered by key. */
    public SortedMap<JobKey, JobVersion> undone() {
        return Collections.unmodifiableSortedMap(undone);
    }

    /** The jobs of the resumption that entry {@code index} has ended, ordered by key; {@code state} has that entry. */
    public static List<JobKey> resumedBy(StateReads state, long index) {
        List<JobKey> jobs = new ArrayList<>(ResumptionPart.jobsEndedBy(state, index));
        if (!jobs.isEmpty()) {
            return jobs;
        }
        for (int place = 0; place < ApplyTx.IDS_MAX; place++) {
            Evaluation evaluation = state.evaluation(Evaluation.idAt(index, place));
            if (evaluation == null || evaluation.trigger() != Trigger.JOB_REGISTER) {
                break;
            }
            jobs.add(evaluation.job());
        }
        return jobs;
    }

    /** Why the pipeline cannot be resumed; null if it can. */
    public @Nullable Refusal refusal() {
        return refusal;
    }

    private @Nullable Refusal refusalOfWhole() {
        JobVersion job = state.job(given);
        if (job == null && RunOutcomes.row(state, given, null) == null && !DependencyRows.isInPipeline(state, given)) {
            return Refusal.of(RefusalCode.JOB_NOT_FOUND, given);
        } else if (job != null && !RunOutcomes.isFor(job)) {
            return notResumable(given, "it does not run to an end; name a batch job or one of its children");
        } else if (lost.contains(given) || (undone.isEmpty() && !lost.isEmpty())) {
            return Refusal.of(RefusalCode.STEP_GONE, lost.contains(given) ? given : lost.first());
        } else if (undone.size() > ApplyTx.IDS_MAX && !state.follows(ApplyRule.ENTRIES_ARE_BOUNDED)) {
            return Refusal.of(
                    RefusalCode.ENTRY_TOO_LARGE, undone.size(), "jobs", ApplyTx.IDS_MAX, "submit the jobs again");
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
        return admission.apply(job.spec());
    }

    private static Refusal notResumable(JobKey job, String reason) {
        return Refusal.of(RefusalCode.NOT_RESUMABLE, job, reason);
    }
}
