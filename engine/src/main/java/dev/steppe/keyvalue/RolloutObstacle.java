package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateReads;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Other regions that keep a rollout from going on, as the leader of this region last read them. The leader writes the
 * row, so that every server can show it; apply does not read it.
 *
 * @param deploymentId this region's deployment of the rollout
 * @param regions in the order of their names
 */
public record RolloutObstacle(long deploymentId, Cause cause, List<String> regions) {
    /** By the job, whose deployments own the row. */
    public static final KeyValueTable<JobKey, RolloutObstacle> TABLE = new KeyValueTable<>(
            "rollout-obstacle/",
            KeyCodec.JOB,
            RowCodec.json(
                    1,
                    obstacle -> new JsonFields()
                            .put("DeploymentID", obstacle.deploymentId)
                            .put("Cause", obstacle.cause.name())
                            .putUnlessEmpty("Regions", obstacle.regions),
                    fields -> new RolloutObstacle(
                            fields.number("DeploymentID"),
                            Cause.valueOf(fields.text("Cause")),
                            fields.texts("Regions"))),
            (state, job, row) -> state.deploymentsOfJob(job).stream()
                    .noneMatch(deployment -> deployment.createIndex() <= row.modifyIndex()));

    /** Stored by name. */
    public enum Cause {
        /** They take part in the rollout or were deferred by it, and do not respond. */
        UNREACHABLE,
        /**
         * They were deferred, and keep another version: their own, or because their catch-up was denied or has failed.
         */
        DIVERGED
    }

    /** Takes an ordered copy. */
    public RolloutObstacle {
        regions = regions.stream().sorted().toList();
    }

    /** The regions that hinder {@code deployment} for this cause; none if the row is unreadable. */
    public static List<String> regionsOf(StateReads state, Deployment deployment, Cause cause) {
        RolloutObstacle obstacle = of(state, deployment.job());
        return obstacle != null && obstacle.deploymentId == deployment.id() && obstacle.cause == cause
                ? obstacle.regions
                : List.of();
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
