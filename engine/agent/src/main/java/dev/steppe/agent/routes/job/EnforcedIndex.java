package dev.steppe.agent.routes.job;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;

/**
 * The {@code EnforceIndex} of a submission, where the comparison by apply is not enough: a rollout ignores the index,
 * and the refusal of a leader of an older build has no code from which Nomad's words could be made.
 */
final class EnforcedIndex {
    private EnforcedIndex() {}

    /** Refuses the job if it was read at another index than the one in this server's state; negative = any index. */
    static void check(Region region, Job job, long wanted) {
        RegionState state = region.feed().state();
        boolean hasCodes = RefusalCode.JOB_INDEX_CONFLICT.isKnownAt(state.view().level());
        if (wanted < 0 || (hasCodes && job.multiregion() == null)) {
            return;
        }
        JobVersion current = new JobWriter(state.rows()).newest(job.key());
        long index = current == null ? 0 : current.indexes().jobModifyIndex();
        if (index != wanted) {
            throw region.refused(Refusal.of(RefusalCode.JOB_INDEX_CONFLICT, job.key(), wanted, index), Operation.OTHER);
        }
    }
}
