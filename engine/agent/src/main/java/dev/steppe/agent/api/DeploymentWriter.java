package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Writes deployments. */
public final class DeploymentWriter {
    private final RegionRows rows;

    public DeploymentWriter(RegionRows rows) {
        this.rows = rows;
    }

    public ObjectNode deployment(Deployment row) {
        JobVersion own = rows.view()
                .jobVersion(
                        row.job(), row.version().jobCreateIndex(), row.version().jobVersion());
        ObjectNode node = RegionRows.object();
        node.put("ID", rows.ids().deploymentText(row.id()));
        node.put("Namespace", row.job().namespace());
        node.put("JobID", row.job().id());
        node.put("JobVersion", row.version().jobVersion());
        if (own != null) {
            node.put("JobModifyIndex", own.indexes().jobModifyIndex());
            node.put("JobSpecModifyIndex", own.indexes().jobModifyIndex());
            node.put("EvalPriority", own.spec().priority());
        }
        node.put("JobCreateIndex", row.version().jobCreateIndex());
        node.put("IsMultiregion", row.membership() != null);
        ObjectNode groups = node.putObject("TaskGroups");
        row.groups().forEach(group -> group(groups.putObject(group.group()), group, row.modifyIndex()));
        node.put("Status", row.status().text());
        node.put("StatusDescription", rows.ids().description(description(row)));
        node.put("CreateIndex", row.createIndex());
        node.put("ModifyIndex", row.modifyIndex());
        node.put("CreateTime", rows.times().appliedNanos(row.createIndex()));
        node.put("ModifyTime", rows.times().appliedNanos(row.modifyIndex()));
        return node;
    }

    private void group(ObjectNode node, Deployment.GroupState group, long modifyIndex) {
        node.put("AutoRevert", group.autoRevert());
        node.put("AutoPromote", group.canaries().autoPromote());
        node.put("ProgressDeadline", group.progressDeadlineMs() * Times.NANOS_PER_MILLI);
        if (group.requireProgressByMs() == 0) {
            node.put("RequireProgressBy", Times.text(0));
        } else {
            // A group of a rollout without a deadline of its own has the stall time.
            long wallMs = group.progressDeadlineMs() == 0
                    ? rows.times().expectedMs(group.requireProgressByMs(), modifyIndex)
                    : rows.times().deadlineMs(group.requireProgressByMs(), group.progressDeadlineMs());
            node.put("RequireProgressBy", Instant.ofEpochMilli(wallMs).toString());
        }
        node.put("Promoted", group.canaries().promoted());
        ArrayNode placed = node.putArray("PlacedCanaries");
        group.canaries().placed().forEach(id -> placed.add(rows.ids().text(id)));
        node.put("DesiredCanaries", group.canaries().desiredCount());
        node.put("DesiredTotal", group.desiredTotal());
        node.put("PlacedAllocs", group.placedCount());
        node.put("HealthyAllocs", group.healthyCount());
        node.put("UnhealthyAllocs", group.unhealthyCount());
    }

    /** The reason that the row has; without one, what the deployment does or waits for. */
    private static String description(Deployment row) {
        if (!row.description().isEmpty()) {
            return row.description();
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
