package dev.steppe.pipeline;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.List;

/**
 * Decides whether a step of a joint submission runs again
 * ({@code engine/docs/jobs/dependencies.md#submitting-jobs-together}). A step arrives after the steps that it awaits,
 * and the decision compares only stored indexes. So a submission needs no record, and repeating it completes it.
 */
public final class JointSubmissionRules {
    private JointSubmissionRules() {}

    /**
     * Whether one of the jobs {@code togetherIds} has begun a run since it met the dependency of {@code job} on it; or,
     * if that dependency is new, since the run of {@code job} began. A staged run is younger than any other.
     *
     * <p>A resumption opens a met dependency again, which forgets when it was met. Work from before that counts as
     * outdated if the awaited run is younger than that of {@code job}.
     */
    public static boolean hasOutdatedInput(StateReads state, JobVersion job, List<String> togetherIds) {
        long ownIndex = beginIndexOf(state, job);
        long lastMetIndex = 0; // among the younger runs
        for (String id : togetherIds) {
            JobKey awaited = id.isEmpty() ? null : new JobKey(job.key().namespace(), id);
            if (awaited == null) {
                continue;
            }
            long metIndex = Long.MAX_VALUE;
            if (state.keyValue(Dependencies.keyOf(job.key(), Role.AWAITS, awaited)) == null) {
                KeyValue met = state.keyValue(Dependencies.keyOf(job.key(), Role.FOLLOWS, awaited));
                metIndex = met == null ? ownIndex : met.modifyIndex();
            }
            long beginIndex = awaitedBeginIndex(state, awaited);
            if (beginIndex > metIndex) {
                return true;
            } else if (beginIndex > ownIndex) {
                lastMetIndex = Math.max(lastMetIndex, metIndex);
            }
        }
        return lastMetIndex > 0 && keepsWorkFromBefore(state, job, lastMetIndex);
    }

    /**
     * The entry that began the current run of the awaited job; 0 if it has no run, and {@link Long#MAX_VALUE} if a run
     * is staged.
     */
    private static long awaitedBeginIndex(StateReads state, JobKey awaited) {
        if (DependencyBinding.stagedRunIndex(state, awaited) > 0) {
            return Long.MAX_VALUE;
        }
        JobVersion current = state.job(awaited);
        return current == null ? 0 : beginIndexOf(state, current);
    }

    private static boolean keepsWorkFromBefore(StateReads state, JobVersion job, long index) {
        BatchRun run = BatchRun.of(state, job);
        for (AllocationCursor row = state.cursorOfJob(job.key()); row.next(); ) {
            if (row.createIndex() < index && run.includes(job, row) && (row.hasSucceeded() || !row.isTerminal())) {
                return true;
            }
        }
        return false;
    }

    /** The entry that began the current run. The row of a run is not written again while the run lasts. */
    private static long beginIndexOf(StateReads state, JobVersion job) {
        KeyValue row = BatchRun.of(state, job).firstVersion() > 0 ? BatchRun.TABLE.stored(state, job.key()) : null;
        return row == null ? job.indexes().createIndex() : row.modifyIndex();
    }

    /**
     * Whether the job was canceled, and a new run would be canceled too. That run would repeat the steps that await its
     * end.
     */
    public static boolean staysCanceled(StateReads state, JobVersion job) {
        return job.stopped()
                && !JobGate.of(state, job.key()).failed().isEmpty()
                && DependencyRows.of(state, job.key(), Role.AWAITS).stream()
                        .anyMatch(link -> DependencyBinding.verdictOf(state, link.other(), link.kind())
                                == DependencyBinding.Verdict.FAILED);
    }
}
