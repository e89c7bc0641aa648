package dev.steppe.place;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.jobspec.Times;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.place.world.World;

/** Failed groups and deployments in the JSON format that {@link PlaceDocument} describes. */
final class FailureDocument {
    private final World world;

    FailureDocument(World world) {
        this.world = world;
    }

    void failure(ObjectNode node, GroupFailure failure) {
        JobVersion current = world.current(world.evaluation().job());
        PlacementFailure fields = PlacementFailure.of(failure, current == null ? null : current.spec(), null);
        node.setAll((ObjectNode) ApiJson.tree(fields));
        JsonNode last = node.remove("CoalescedFailures");
        node.put("AllocationTime", 0).set("CoalescedFailures", last);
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
        for (Deployment.GroupState group : deployment.groups()) {
            String deadline = Times.text(group.requireProgressByMs());
            groups.set(group.group(), ApiJson.tree(ApiDeployment.Group.of(group, deadline, world.ids()::text)));
        }
        node.put("Status", deployment.status().text());
        node.put("StatusDescription", deployment.description());
        node.put("EvalPriority", world.evaluation().priority());
        node.put("CreateIndex", deployment.createIndex());
        node.put("ModifyIndex", deployment.modifyIndex());
        node.put("CreateTime", world.nowMs() * Times.NANOS_PER_MILLI);
        node.put("ModifyTime", world.nowMs() * Times.NANOS_PER_MILLI);
    }
}
