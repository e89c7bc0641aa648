package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes deployments. */
public final class DeploymentWriter {
    private final RegionRows rows;

    public DeploymentWriter(RegionRows rows) {
        this.rows = rows;
    }

    /** A deployment with two values of its version of the job, which are 0 if that is not kept. */
    public record Joined(Deployment row, long jobModifyIndex, int priority) {}

    /** Looks up the version. */
    public Joined join(Deployment row) {
        long createIndex = row.version().jobCreateIndex();
        long version = row.version().jobVersion();
        JobVersion own = rows.view().jobVersion(row.job(), createIndex, version);
        return own == null
                ? new Joined(row, 0, 0)
                : new Joined(row, own.indexes().jobModifyIndex(), own.spec().priority());
    }

    public ApiDeployment deployment(Deployment row) {
        return deployment(join(row));
    }

    /** The same without reading any row of the view. */
    public ApiDeployment deployment(Joined joined) {
        Deployment row = joined.row();
        long jobModifyIndex = joined.jobModifyIndex();
        Map<String, ApiDeployment.Group> groups = new LinkedHashMap<>();
        for (Deployment.GroupState group : row.groups()) {
            groups.put(
                    group.group(), ApiDeployment.Group.of(group, deadline(group, row.modifyIndex()), rows.ids()::text));
        }
        return new ApiDeployment(
                rows.ids().deploymentText(row.id()),
                row.job().namespace(),
                row.job().id(),
                row.version().jobVersion(),
                jobModifyIndex,
                /* jobSpecModifyIndex= */ jobModifyIndex,
                joined.priority(),
                row.version().jobCreateIndex(),
                row.membership() != null,
                groups,
                row.status().text(),
                rows.ids().description(description(row)),
                row.createIndex(),
                row.modifyIndex(),
                rows.times().appliedNanos(row.createIndex()),
                rows.times().appliedNanos(row.modifyIndex()),
                history(row.membership()));
    }

    private @Nullable List<ApiDeployment.StatusChange> history(@Nullable RolloutMembership membership) {
        return membership == null || membership.history().isEmpty()
                ? null
                : membership.history().stream()
                        .map(change -> new ApiDeployment.StatusChange(
                                change.status().text(), rows.times().wallNanos(change.atMs())))
                        .toList();
    }

    private String deadline(Deployment.GroupState group, long modifyIndex) {
        if (group.requireProgressByMs() == 0) {
            return Times.text(0);
        }
        // A group of a rollout without a deadline of its own has the stall time.
        long wallMs = group.progressDeadlineMs() == 0
                ? rows.times().expectedMs(group.requireProgressByMs(), modifyIndex)
                : rows.times().deadlineMs(group.requireProgressByMs(), group.progressDeadlineMs());
        return Instant.ofEpochMilli(wallMs).toString();
    }

    /** The reason that the row has; without one, what the deployment does or waits for. */
    private static String description(Deployment row) {
        if (!row.description().isEmpty()) {
            return row.codedReason().text();
        }
        if (row.isHeld()) {
            return row.status().text() + ", paused by an operator";
        }
        boolean isWaiting = row.groups().stream()
                .anyMatch(group ->
                        group.canaries().isWaiting() && !group.canaries().autoPromote());
        return switch (row.status()) {
            case PENDING -> "registered, waits for its turn" + before(row.membership());
            case RUNNING -> isWaiting ? "running, waits for its canaries to be promoted" : "running";
            case PAUSED -> "paused by an operator";
            case BLOCKED -> "complete in this region, waits for the other regions";
            case UNBLOCKING -> "complete in every region, releasing them";
            case SUCCESSFUL -> "completed successfully";
            case FAILED, CANCELLED -> row.reason().text();
        };
    }

    private static String before(@Nullable RolloutMembership membership) {
        int position = membership == null ? 0 : membership.position();
        return membership == null || position == 0
                ? ""
                : " after region " + membership.regions().get(position - 1);
    }
}
