package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that no job that can be started again is collected before its retention is over (PL27). */
final class RetentionChecker {
    private final Findings findings;
    private final long retentionMs;
    /** The log time at which each job was last submitted, scaled or stopped. */
    private final Map<JobKey, Long> changedMs = new TreeMap<>();

    RetentionChecker(Findings findings, long retentionMs) {
        this.findings = findings;
        this.retentionMs = retentionMs;
    }

    void check(AppliedEntry entry) {
        StateView after = entry.after();
        for (JobKey key : after.journal().jobs()) {
            JobVersion job = after.job(key);
            if (job != null && job.indexes().jobModifyIndex() == entry.index()) {
                changedMs.put(key, after.logTimeMs());
            }
        }
        // Nodes stay longer than jobs, unless an operator has asked for the pass.
        if (!(entry.command() instanceof Command.Collect collect)
                || collect.cutoffs().nodeIndex() >= collect.cutoffs().jobIndex()) {
            return;
        }
        for (JobKey key : collect.jobs()) {
            JobVersion job = entry.before().job(key);
            long ageMs = after.logTimeMs() - changedMs.getOrDefault(key, 0L);
            if (job != null && after.job(key) == null && ageMs < retentionMs) {
                findings.met(EngineMark.JOB_COLLECTED_EARLY);
                findings.check(isHistory(entry.before(), job), "PL27", "is collected before its time", job);
            }
        }
    }

    private static boolean isHistory(StateView view, JobVersion job) {
        List<Allocation> rows = view.allocationsOfJob(job.key());
        long succeededCount = rows.stream()
                .filter(row -> row.status().client() == ClientStatus.COMPLETE)
                .count();
        return !job.stopped()
                && job.spec().type().runsToCompletion()
                && view.jobVersions(job.key()).size() == 1
                && succeededCount
                        >= (job.spec().type().isOnEveryNode()
                                ? 1
                                : Math.max(1, job.spec().totalCount()));
    }
}
