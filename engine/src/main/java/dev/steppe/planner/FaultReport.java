package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.rank.ScorerException;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Concludes an evaluation that cannot be planned: an exception is thrown on every attempt, or its plan is too long for
 * the log.
 */
final class FaultReport {
    private static final int MESSAGE_MAX_CHARS = 500;
    /** The longest text of an exception; it leaves room in the message for the words before it. */
    private static final int EXCEPTION_MAX_CHARS = 485;

    private FaultReport() {}

    /**
     * The conclusion: each group fails with this one reason, and the job is evaluated again later. Null if the job
     * wants no allocations, so that there is nothing to report.
     */
    static Step.@Nullable Conclude of(Evaluation evaluation, StateView view, Throwable cause) {
        CodedReason reason = cause instanceof ScorerException
                ? CodedReason.ofText(cut(cause.getMessage(), MESSAGE_MAX_CHARS))
                : ReasonCode.PLANNING_THREW.with(cut(cause, EXCEPTION_MAX_CHARS));
        return of(evaluation, view.job(evaluation.job()), view, reason);
    }

    private static String cut(@Nullable Object value, int maxChars) {
        String text = String.valueOf(value);
        return text.substring(0, Math.min(maxChars, text.length()));
    }

    /** The plan can neither be written to the log nor be split: each group fails with this reason. */
    static PlanAttempt tooLong(
            Evaluation evaluation, @Nullable JobVersion job, StateView view, long sizeBytes, long bytesMax) {
        boolean allAtOnce = job != null && job.spec().allAtOnce();
        CodedReason reason =
                (allAtOnce ? ReasonCode.GANG_PLAN_TOO_LONG : ReasonCode.PLAN_TOO_LONG).with(sizeBytes, bytesMax);
        Step.Conclude end = of(evaluation, job, view, reason);
        return end == null
                ? PlanAttempt.nothing(view.index())
                : new PlanAttempt(view.index(), true, end.failures(), end.waiting(), end.status());
    }

    private static Step.@Nullable Conclude of(
            Evaluation evaluation, @Nullable JobVersion job, StateView view, CodedReason reason) {
        if (job == null || job.stopped()) {
            return null;
        }

        List<GroupFailure> failures = new ArrayList<>();
        job.spec().groups().forEach(group -> failures.add(failure(job, group, view, reason)));
        boolean isBlocked = evaluation.status() == Evaluation.Status.BLOCKED;
        return new Step.Conclude(
                isBlocked ? Evaluation.Status.BLOCKED : Evaluation.Status.COMPLETE,
                view.index(),
                failures,
                isBlocked ? Waiting.NONE : Waiting.FOR_CALM);
    }

    private static GroupFailure failure(JobVersion job, TaskGroup group, StateView view, CodedReason reason) {
        int readyCount = 0;
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            readyCount += view.nodeAt(ordinal).isReady() ? 1 : 0;
        }
        int liveCount = view.countOfJob(
                job.key(),
                allocation -> !allocation.isTerminal() && allocation.group().equals(group.name()));
        int wantedCount = job.spec().type().isOnEveryNode() ? readyCount : group.count();
        return GroupFailure.of(
                group.name(),
                Math.max(0, wantedCount - liveCount),
                readyCount,
                Map.of(reason, readyCount),
                Map.of(),
                GroupFailure.Detail.NONE);
    }
}
