package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The regions of an open rollout that do not respond, as the leader of this region last read them. The leader writes
 * the row, so that every server can show it; apply does not read it.
 *
 * @param deploymentId this region's deployment of the rollout
 * @param regions in the order of their names
 */
public record RolloutObstacle(long deploymentId, List<String> regions) {
    /** The obstacles, keyed by the job, whose deployments own the row. */
    public static final KeyValueTable<JobKey, RolloutObstacle> TABLE = new KeyValueTable<>(
            "rollout-obstacle/",
            KeyCodec.JOB,
            RowCodec.json(
                    1,
                    obstacle -> new JsonFields()
                            .put("DeploymentID", obstacle.deploymentId)
                            .putUnlessEmpty("Regions", obstacle.regions),
                    fields -> new RolloutObstacle(fields.number("DeploymentID"), fields.texts("Regions"))),
            RolloutObstacle::hasOutlivedDeployments);

    /** Takes an ordered copy. */
    public RolloutObstacle {
        regions = regions.stream().sorted().toList();
    }

    /** The regions that hinder {@code deployment}; none if the row is unreadable. */
    public static List<String> regionsOf(StateReads state, Deployment deployment) {
        RolloutObstacle obstacle = of(state, deployment.job());
        return obstacle != null && obstacle.deploymentId == deployment.id() ? obstacle.regions : List.of();
    }

    /** Whether all deployments of the job that existed when the row was written are gone. */
    static boolean hasOutlivedDeployments(StateReads state, JobKey job, KeyValue row) {
        return state.deploymentsOfJob(job).stream()
                .noneMatch(deployment -> deployment.createIndex() <= row.modifyIndex());
    }

    private static @Nullable RolloutObstacle of(StateReads state, JobKey job) {
        KeyValue row = TABLE.stored(state, job);
        try {
            return row == null ? null : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }
}
