package dev.steppe.place.world;

import dev.steppe.feasible.SubmissionRules;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a document describes, as rows not yet loaded into a store.
 *
 * @param nowMs current time, Unix milliseconds
 * @param snapshotIndex index of the state; at least the highest index in any row
 * @param jobs every version in the document
 * @param allocations in document order, which is the order of their ids
 * @param deployments in order of creation, which is the order of their ids
 * @param evaluation the evaluation to answer; an unknown trigger becomes SCHEDULED, which no scheduler processes
 * @param ids maps the names in the document to row ids
 */
public record World(
        long nowMs,
        long snapshotIndex,
        SchedulerConfig config,
        List<NodePool> pools,
        List<Volume> volumes,
        List<NodeReading> nodes,
        List<JobVersion> jobs,
        List<Allocation> allocations,
        List<Deployment> deployments,
        Evaluation evaluation,
        WorldIds ids) {
    /** Takes ordered copies. */
    public World {
        pools = List.copyOf(pools);
        volumes = List.copyOf(volumes);
        nodes = List.copyOf(nodes);
        jobs = List.copyOf(jobs);
        allocations = List.copyOf(allocations);
        deployments = List.copyOf(deployments);
    }

    /** The version with the highest create index and version; null if the document does not contain the job. */
    public @Nullable JobVersion current(JobKey key) {
        return jobs.stream()
                .filter(row -> row.key().equals(key))
                .max(Comparator.comparingLong((JobVersion row) -> row.indexes().createIndex())
                        .thenComparingLong(JobVersion::version))
                .orElse(null);
    }

    /**
     * Why the submission that triggered the evaluation would be rejected; empty if it would be accepted, or if the
     * evaluation has another trigger: a job that a region already has is not validated again.
     */
    public String submissionRefusal() {
        JobVersion current = current(evaluation.job());
        if (current == null || current.stopped() || evaluation.trigger() != Evaluation.Trigger.JOB_REGISTER) {
            return "";
        }
        Job before = jobs.stream()
                .filter(row -> row.key().equals(current.key()) && row.version() < current.version())
                .max(Comparator.comparingLong(JobVersion::version))
                .map(JobVersion::spec)
                .orElse(null);
        return SubmissionRules.refusal(current.spec(), before);
    }
}
