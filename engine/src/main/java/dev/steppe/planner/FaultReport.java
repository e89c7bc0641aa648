package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.rank.ScorerException;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Concludes an evaluation that cannot be planned: an exception is thrown on every attempt, or its plan is too long for
 * the log.
 */
final class FaultReport {
    private static final int REASON_MAX_CHARS = 500;

    private FaultReport() {}

    /**
     * The conclusion: each group fails with this one reason, and the job is evaluated again later. Null if the job
     * wants no allocations, so that there is nothing to report.
     */
    static Step.@Nullable Conclude of(Evaluation evaluation, StateView view, Throwable cause) {
        String said = cause instanceof ScorerException ? String.valueOf(cause.getMessage()) : "planning threw " + cause;
        return of(evaluation, view.job(evaluation.job()), view, said);
    }

    /** The plan can neither be written to the log nor be split: each group fails with this reason. */
    static PlanAttempt tooLong(
            Evaluation evaluation, @Nullable JobVersion job, StateView view, long sizeBytes, long bytesMax) {
        boolean allAtOnce = job != null && job.spec().allAtOnce();
        String reason = "the plan may take " + sizeBytes + " bytes of the log, and an entry has room for " + bytesMax
                + (allAtOnce ? "; ask for fewer allocations, or leave out AllAtOnce" : "");
        Step.Conclude end = of(evaluation, job, view, reason);
        return end == null
                ? PlanAttempt.nothing(view.index())
                : new PlanAttempt(view.index(), true, end.failures(), end.waiting(), end.status());
    }

    private static Step.@Nullable Conclude of(
            Evaluation evaluation, @Nullable JobVersion job, StateView view, String said) {
        if (job == null || job.stopped()) {
            return null;
        }
        String reason = said.substring(0, Math.min(REASON_MAX_CHARS, said.length()));
        List<GroupFailure> failures = new ArrayList<>();
        job.spec().groups().forEach(group -> failures.add(failure(job, group, view, reason)));
        boolean isBlocked = evaluation.status() == Evaluation.Status.BLOCKED;
        return new Step.Conclude(
                isBlocked ? Evaluation.Status.BLOCKED : Evaluation.Status.COMPLETE,
                view.index(),
                failures,
                isBlocked ? Waiting.NONE : Waiting.FOR_CALM);
    }

    private static GroupFailure failure(JobVersion job, TaskGroup group, StateView view, String reason) {
        int readyCount = 0;
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            readyCount += view.nodeAt(ordinal).isReady() ? 1 : 0;
        }
        int liveCount = view.countOfJob(
                job.key(),
                allocation -> !allocation.isTerminal() && allocation.group().equals(group.name()));
        int wantedCount = job.spec().type().isOnEveryNode() ? readyCount : group.count();
        TreeMap<String, Integer> reasons = new TreeMap<>();
        reasons.put(reason, readyCount);
        return new GroupFailure(
                group.name(),
                Math.max(0, wantedCount - liveCount),
                readyCount,
                readyCount,
                0,
                reasons,
                new TreeMap<>());
    }
}
