package dev.steppe.leader.retention;

import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the jobs that are only history, which an early pass may collect: work that was submitted once and has wholly
 * succeeded. Any other job can be started, retried, scaled or reverted, and then needs the jobs that it depends on.
 * Used for one pass, which first {@linkplain #noteDependencies notes the dependencies} of all jobs.
 */
final class FinishedJobs {
    private final Set<JobKey> needed = new HashSet<>(); // look-up only, never iterated

    /**
     * Notes the jobs that an unfinished job depends on. {@code versions} are the versions of that job, newest first.
     */
    void noteDependencies(StateView view, List<JobVersion> versions) {
        for (JobVersion version : versions) {
            List<String> ids = Dependency.allOf(version.spec());
            if (!ids.isEmpty() && !isFinished(view, versions)) {
                ids.forEach(id -> needed.add(new JobKey(version.key().namespace(), id)));
            }
        }
    }

    /** Whether the job is history, and has ended after the entry {@code sinceIndex}. */
    boolean isHistory(StateView view, List<JobVersion> versions, long sinceIndex) {
        JobKey key = versions.get(0).key();
        if (needed.contains(key) || !isFinished(view, versions)) {
            return false;
        }
        if (versions.get(0).spec().hasHandler() && versions.get(0).indexes().modifyIndex() > sinceIndex) {
            return true; // A canceled task may have no allocation.
        }
        for (AllocationCursor row = view.cursorOfJob(key); row.next(); ) {
            if (row.modifyIndex() > sinceIndex) {
                return true;
            }
        }
        return false;
    }

    private static boolean isFinished(StateView view, List<JobVersion> versions) {
        JobVersion job = versions.get(0);
        if (job.spec().hasHandler()) { // Nobody starts a task again, however it has ended.
            return ProgressReader.outcomeOf(view, job) != Progress.Outcome.UNFINISHED;
        }
        return versions.size() == 1
                && !job.stopped()
                && job.spec().totalCount() > 0
                && ProgressReader.outcomeOf(view, job) == Progress.Outcome.SUCCEEDED;
    }
}
