package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;

/** Commands that create and complete evaluations. */
final class EvaluationCommands {
    private EvaluationCommands() {}

    static CommandOutcome create(EntryTx entry, Command.CreateEvaluations command) {
        if (command.asked().size() > EntryTx.IDS_MAX) {
            return entry.refused(
                    RefusalCode.ENTRY_TOO_LARGE,
                    command.asked().size(),
                    "evaluations",
                    EntryTx.IDS_MAX,
                    "split the request");
        }
        for (Command.CreateEvaluations.Asked request : command.asked()) {
            JobVersion job = entry.state().job(request.job());
            if (job != null) {
                entry.createEvaluation(job, request.trigger(), request.waitUntilMs(), request.deploymentId());
            }
        }
        return entry.done();
    }

    /** Stores the conclusions of evaluations. Skips a conclusion that would leave its evaluation pending. */
    static CommandOutcome conclude(EntryTx entry, Command.ConcludeEvaluations command) {
        if (command.term() != entry.term()) {
            return entry.refused(RefusalCode.TERM_OVER, "concluded", command.term(), entry.term());
        }
        if (command.conclusions().size() > EntryTx.IDS_MAX) {
            return entry.refused(
                    RefusalCode.ENTRY_TOO_LARGE,
                    command.conclusions().size(),
                    "conclusions",
                    EntryTx.IDS_MAX,
                    "conclude in parts");
        }
        for (Conclusion conclusion : command.conclusions()) {
            Evaluation evaluation = entry.state().evaluation(conclusion.evalId());
            boolean isConclusion = conclusion.status() != Evaluation.Status.PENDING;
            if (isConclusion && evaluation != null && !evaluation.status().isTerminal()) {
                conclude(entry, evaluation, conclusion);
                TaskCommands.afterConclusion(entry, evaluation.job());
            }
        }
        return entry.done();
    }

    /** Completes the evaluation of a fully committed plan, which was made on the view at {@code snapshotIndex}. */
    static void complete(EntryTx entry, long evalId, long snapshotIndex) {
        entry.state().completeEvaluation(evalId, snapshotIndex, entry.index());
    }

    /**
     * Stores one conclusion. An evaluation that stays blocked keeps its row; an evaluation that ends may be followed by
     * a new blocked evaluation.
     */
    private static void conclude(EntryTx entry, Evaluation evaluation, Conclusion conclusion) {
        Waiting waiting = conclusion.waiting();
        boolean waits = conclusion.status() == Evaluation.Status.BLOCKED || waiting.trigger() != null;
        Blockage blockage = waiting.blockage().withSince(waits ? since(entry, evaluation) : Blockage.Since.UNKNOWN);
        Evaluation answered = evaluation.withStatus(
                conclusion.status(), conclusion.snapshotIndex(), failures(conclusion), entry.index());
        entry.state()
                .putEvaluation(
                        conclusion.status() == Evaluation.Status.BLOCKED
                                ? answered.withBlockage(blockage, waiting.nodeId())
                                : answered.withBlockage(Blockage.NONE, evaluation.nodeId()));
        Evaluation.Trigger trigger = waiting.trigger();
        if (trigger != null && conclusion.status().isTerminal()) {
            EntryTx.EvaluationRequest request = EntryTx.EvaluationRequest.after(evaluation, trigger, entry.state())
                    .on(waiting.nodeId());
            entry.block(request, blockage, conclusion.snapshotIndex(), conclusion.failures());
        }
    }

    /**
     * Since when the job waits. A job that is already blocked keeps its age; otherwise its wait begins with
     * {@code answered}.
     */
    private static Blockage.Since since(EntryTx entry, Evaluation answered) {
        if (!entry.state().follows(ApplyRule.WAITING_JOBS_KEEP_THEIR_AGE)) {
            return Blockage.Since.UNKNOWN;
        }
        Evaluation blocked = entry.state().blockedEvaluationOf(answered.job());
        if (blocked == null) {
            return new Blockage.Since(answered.id(), entry.nowMs());
        }
        Blockage.Since since = blocked.blockage().since();
        return since.equals(Blockage.Since.UNKNOWN) ? new Blockage.Since(blocked.id(), entry.nowMs()) : since;
    }

    private static List<GroupFailure> failures(Conclusion conclusion) {
        return switch (conclusion.status()) {
            case COMPLETE, BLOCKED -> conclusion.failures();
            case PENDING, FAILED, CANCELED -> List.of();
        };
    }
}
