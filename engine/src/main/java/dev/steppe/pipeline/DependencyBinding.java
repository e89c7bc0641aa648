package dev.steppe.pipeline;

import dev.steppe.backlog.Backlog;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One dependency of a version that is about to become current, judged by the run that it refers to
 * ({@code engine/docs/jobs/dependencies.md#which-run-is-awaited}). Apply and dry runs use the same rules.
 *
 * @param wasMet whether the dependency is met because it was met for the previous version
 */
public record DependencyBinding(JobKey awaited, Dependency kind, Verdict verdict, boolean wasMet) {
    /** What the run of the awaited job means for a dependency. */
    public enum Verdict {
        OPEN,
        MET,
        /** The dependent is canceled. The dependency stays unmet, and the success of a later attempt meets it. */
        FAILED
    }

    /**
     * The dependencies of {@code next}, which replaces the current version of {@code state}, if there is one.
     *
     * @param resumed the jobs that the same entry runs again, and that are therefore awaited in any case
     */
    public static List<DependencyBinding> allOf(StateReads state, Job next, boolean isNewRun, Set<JobKey> resumed) {
        Map<JobKey, Dependency> met = metBy(state, next.key());
        List<DependencyBinding> bindings = new ArrayList<>();
        kindsOf(next).forEach((awaited, kind) -> {
            boolean wasMet = met.get(awaited) == kind || met.get(awaited) == Dependency.SUCCESS;
            if (resumed.contains(awaited)) {
                bindings.add(new DependencyBinding(awaited, kind, Verdict.OPEN, false));
            } else if (wasMet && (!isNewRun || isUnknown(state, awaited))) {
                bindings.add(new DependencyBinding(awaited, kind, Verdict.MET, true));
            } else {
                bindings.add(new DependencyBinding(awaited, kind, verdictOf(state, awaited, kind), false));
            }
        });
        return bindings;
    }

    /** The jobs that {@code job} names, in its order. A job that it names in both ways has to succeed. */
    public static Map<JobKey, Dependency> kindsOf(Job job) {
        Map<JobKey, Dependency> kinds = new LinkedHashMap<>();
        if (job.type() == JobType.BATCH) {
            for (Dependency kind : List.of(Dependency.SUCCESS, Dependency.END)) {
                kind.of(job)
                        .forEach(id -> kinds.putIfAbsent(new JobKey(job.key().namespace(), id), kind));
            }
        }
        return kinds;
    }

    /** The dependencies of the job's current version that are met; none if the job does not exist. */
    public static Map<JobKey, Dependency> metBy(StateReads state, JobKey key) {
        JobVersion job = state.job(key);
        if (job == null) {
            return Map.of();
        }
        Set<JobKey> open = new HashSet<>(); // look-up only
        DependencyRows.of(state, key, Role.AWAITS).forEach(link -> open.add(link.other()));
        Map<JobKey, Dependency> kinds = kindsOf(job.spec());
        kinds.keySet().removeIf(open::contains);
        return kinds;
    }

    /** Whether the state has neither the job, nor an outcome of it, nor a staged run, nor a waiting task. */
    public static boolean isUnknown(StateReads state, JobKey key) {
        return state.job(key) == null
                && RunOutcomes.row(state, key, null) == null
                && stagedRunIndex(state, key) == 0
                && !Backlog.hasTask(state, key);
    }

    /**
     * The first entry that has staged a version which will begin a run of the job; 0 if there is none. A submission to
     * several regions is accepted before they start it, and a dependent must not mistake the previous run for its
     * input.
     */
    public static long stagedRunIndex(StateReads state, JobKey key) {
        long index = 0;
        StagedSpec newest = state.follows(ApplyRule.RUNS_HAVE_OUTCOMES) ? state.staged(key) : null;
        for (StagedSpec staged = newest; staged != null; staged = staged.covered()) {
            JobVersion current = state.job(key);
            Job next = staged.spec();
            if (next.type().runsToCompletion()
                    && !next.lineage().isParent()
                    && (current == null || !BatchRun.continues(state, current, next))) {
                index = staged.stagedIndex();
            }
        }
        return index;
    }

    /** The verdict by the staged, current or last run of {@code awaited}. A job without any run counts as stopped. */
    public static Verdict verdictOf(StateReads state, JobKey awaited, Dependency kind) {
        if (stagedRunIndex(state, awaited) > 0) {
            return Verdict.OPEN;
        }
        JobVersion job = state.job(awaited);
        if (job == null && Backlog.hasTask(state, awaited)) {
            return Verdict.OPEN;
        } else if (job == null || !RunOutcomes.isFor(job)) {
            Progress end = RunOutcomes.valueOf(RunOutcomes.row(state, awaited, job));
            return verdictOf(end == null ? Outcome.STOPPED : end.outcome(), kind);
        }
        Outcome outcome = ProgressReader.outcomeOf(state, job);
        if (JobGate.isDecisive(outcome)) {
            return verdictOf(outcome, kind);
        }
        // A stop cancels at once, or the result would depend on whether a submission comes before the tasks have ended.
        return job.stopped() && kind == Dependency.SUCCESS ? Verdict.FAILED : Verdict.OPEN;
    }

    /** The verdict by a run that is over. */
    public static Verdict verdictOf(Outcome outcome, Dependency kind) {
        return kind == Dependency.END || outcome == Outcome.SUCCEEDED ? Verdict.MET : Verdict.FAILED;
    }
}
