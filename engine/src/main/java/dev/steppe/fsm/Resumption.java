package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.Pipeline;
import dev.steppe.state.StateReads;

/** Stores the versions with which the jobs of a {@link Pipeline} run again. */
final class Resumption {
    private Resumption() {}

    /** Resumes all jobs with undone work, or none. */
    static CommandOutcome resume(EntryTx entry, Command.ResumePipeline command) {
        StateReads state = entry.state();
        Pipeline pipeline = new Pipeline(state, command.job());
        Refusal refusal = pipeline.refusal(job -> Admission.check(state, job, Admission.Request.SCALE_UP));
        if (refusal != null) {
            return entry.refused(refusal);
        }
        for (JobVersion job : pipeline.undone().values()) {
            Opaque source = JobRecords.sourceOf(entry, job.key(), job.version());
            JobVersion next = JobCommands.nextVersion(
                    entry, job.spec(), job.specVersion(), job.specHash(), command.submitTimeMs());
            JobRecords.putCurrent(
                    entry,
                    next,
                    BatchRun.of(state, job).recorded(),
                    pipeline.undone().keySet());
            JobRecords.putSource(entry, job.key(), next.version(), source);
            entry.createEvaluation(next, Trigger.JOB_REGISTER, 0, 0);
        }
        return entry.done();
    }
}
