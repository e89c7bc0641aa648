package dev.steppe.place;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.FailureWriter;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.place.world.World;
import java.util.List;

/**
 * Failed groups and deployments in the JSON format of {@code steppe place}; see {@code engine/docs/measure/place.md}.
 */
final class FailureDocument {
    private final World world;

    FailureDocument(World world) {
        this.world = world;
    }

    void failure(ObjectNode node, GroupFailure failure) {
        JobVersion current = world.current(world.evaluation().job());
        FailureWriter.write(node, failure, current == null ? null : current.spec());
    }

    void deployment(ObjectNode node, Deployment deployment) {
        JobVersion current = world.current(deployment.job());
        long jobModifyIndex = current == null ? 0 : current.indexes().jobModifyIndex();
        node.put("ID", world.ids().deploymentText(deployment.id()));
        node.put("Namespace", deployment.job().namespace());
        node.put("JobID", deployment.job().id());
        node.put("JobVersion", deployment.version().jobVersion());
        node.put("JobModifyIndex", current == null ? 0 : current.indexes().modifyIndex());
        node.put("JobSpecModifyIndex", jobModifyIndex);
        node.put("JobCreateIndex", deployment.version().jobCreateIndex());
        node.put("IsMultiregion", current != null && current.spec().multiregion() != null);
        ObjectNode groups = node.putObject("TaskGroups");
        deployment.groups().forEach(group -> group(groups.putObject(group.group()), group));
        node.put("Status", deployment.status().text());
        node.put("StatusDescription", deployment.description());
        node.put("EvalPriority", world.evaluation().priority());
        node.put("CreateIndex", deployment.createIndex());
        node.put("ModifyIndex", deployment.modifyIndex());
        node.put("CreateTime", world.nowMs() * Times.NANOS_PER_MILLI);
        node.put("ModifyTime", world.nowMs() * Times.NANOS_PER_MILLI);
    }

    private void group(ObjectNode node, Deployment.GroupState group) {
        node.put("AutoRevert", group.autoRevert());
        node.put("AutoPromote", group.canaries().autoPromote());
        node.put("ProgressDeadline", group.progressDeadlineMs() * Times.NANOS_PER_MILLI);
        node.put("RequireProgressBy", Times.text(group.requireProgressByMs()));
        node.put("Promoted", group.canaries().promoted());
        ArrayNode placed = node.putArray("PlacedCanaries");
        List.copyOf(group.canaries().placed())
                .forEach(id -> placed.add(world.ids().text(id)));
        node.put("DesiredCanaries", group.canaries().desiredCount());
        node.put("DesiredTotal", group.desiredTotal());
        node.put("PlacedAllocs", group.placedCount());
        node.put("HealthyAllocs", group.healthyCount());
        node.put("UnhealthyAllocs", group.unhealthyCount());
    }
}
