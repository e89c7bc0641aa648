package dev.steppe.fsm;

import dev.steppe.codec.JobCodec;
import dev.steppe.command.Command;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** What apply would do with the submission of a job of one region, for dry runs. Stateless, any thread. */
public final class SubmissionPreview {
    private SubmissionPreview() {}

    /** Why the job would be refused although it breaks no rule itself; null if it would be stored. */
    public static @Nullable Refusal check(StateView state, Job job) {
        Refusal refusal = new JobPolicy().checkRules(job, state);
        refusal = refusal != null ? refusal : JobCommands.kindChange(state.job(job.key()), job);
        Command submission = new Command.Submit(job, Command.ANY_INDEX, 0);
        refusal = refusal != null ? refusal : CommandRules.levelOf(submission, state, state.level());
        Admission.Request request = job.multiregion() == null ? Admission.Request.SUBMIT : Admission.Request.STAGE;
        refusal = refusal != null ? refusal : JobPolicy.checkRegion(job, state, request);
        return refusal != null ? refusal : Admission.check(state, job, request);
    }

    /** The job with the default time limit that a submission would give it. */
    public static Job withDefaults(StateView state, Job job) {
        return new PoolTimeLimits().withDefault(job, state);
    }

    /** The row that would be current afterwards: the stored one if the specification is unchanged. */
    public static JobVersion version(StateView state, Job job) {
        JobVersion current = state.job(job.key());
        Job limited = withDefaults(state, job);
        Job next = current == null ? limited : Interpolation.successor(current.spec(), limited);
        long hash = new JobCodec().specHash(next);
        if (current != null && JobCommands.isUnchanged(current, hash)) {
            return current;
        }
        long version = EntryTx.nextVersion(state, job.key());
        return JobRows.next(current, next, version, version, hash, state.index() + 1);
    }
}
