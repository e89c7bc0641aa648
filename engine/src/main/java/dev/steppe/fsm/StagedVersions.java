package dev.steppe.fsm;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * Makes room for a rollback below the staged versions of a job. Versions only ascend, and a rollback is a version. If
 * version 1 fails while version 2 is staged, the rollback is version 3, and the staged version becomes 4 in this
 * region. Its rollout goes on, since requests name a rollout by its id.
 */
final class StagedVersions {
    private StagedVersions() {}

    /** Numbers the staged versions, their deployments and their sources anew, the oldest with {@code firstVersion}. */
    static void numberFrom(EntryTx entry, JobKey job, long firstVersion) {
        ArrayDeque<StagedSpec> oldestFirst = new ArrayDeque<>();
        for (StagedSpec staged = entry.state().staged(job); staged != null; staged = staged.covered()) {
            oldestFirst.push(staged);
        }
        TreeMap<Long, Opaque> sources = new TreeMap<>();
        StagedSpec newest = null;
        for (StagedSpec staged : oldestFirst) {
            long version = firstVersion + sources.size();
            sources.put(version, JobRecords.sourceOf(entry, job, staged.version()));
            renumber(entry, staged, version);
            newest = new StagedSpec(
                    staged.spec(),
                    version,
                    staged.specHash(),
                    staged.rolloutId(),
                    staged.deploymentId(),
                    staged.submitTimeMs(),
                    staged.stagedIndex(),
                    newest);
        }
        if (newest != null) {
            entry.state().putStaged(newest);
            sources.forEach((version, source) -> JobRecords.putSource(entry, job, version, source));
        }
    }

    private static void renumber(EntryTx entry, StagedSpec staged, long version) {
        Deployment pending = entry.pendingOf(staged);
        if (pending != null) {
            entry.state()
                    .putDeployment(pending.toBuilder()
                            .version(new Deployment.Version(pending.version().jobCreateIndex(), version))
                            .modifyIndex(entry.index())
                            .build());
        }
    }
}
