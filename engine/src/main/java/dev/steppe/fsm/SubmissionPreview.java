package dev.steppe.fsm;

import dev.steppe.codec.JobCodec;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;

/** What apply would do with the submission of a job of one region, for dry runs. Stateless, any thread. */
public final class SubmissionPreview {
    private SubmissionPreview() {}

    /** Why the job would be refused although it breaks no rule itself, one sentence; empty if it would be stored. */
    public static String refusal(StateView state, Job job) {
        Refusal refusal = state.config().rejectsJobs()
                ? Refusal.of(RefusalCode.JOBS_REJECTED)
                : JobCommands.kindChange(state.job(job.key()), job);
        return refusal == null ? "" : refusal.message();
    }

    /** The row that would be current afterwards: the stored one if the specification is unchanged. */
    public static JobVersion version(StateView state, Job job) {
        JobVersion current = state.job(job.key());
        Job next = current == null ? job : Interpolation.successor(current.spec(), job);
        long hash = new JobCodec().specHash(next);
        if (current != null && JobCommands.isUnchanged(current, hash)) {
            return current;
        }
        long version = EntryTx.nextVersion(state, job.key());
        return JobRows.next(current, next, version, version, hash, state.index() + 1);
    }
}
