package dev.steppe.agent.event;

import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row was purged or collected. The event only identifies the row: one collection removes thousands of rows, and is
 * meant to free their memory.
 *
 * @param id of an allocation, evaluation, deployment or node; of a job, its key
 * @param deploymentId of an allocation or evaluation; 0 = none
 */
record Removal(Topic topic, @Nullable JobKey job, Object id, long deploymentId, long createIndex) implements Change {
    @Override
    public String key(PublicIds ids) {
        return switch (topic) {
            case JOB -> ((JobKey) id).id();
            case EVALUATION -> ids.evaluationText((Long) id);
            case ALLOCATION -> ids.text((AllocationId) id);
            case DEPLOYMENT -> ids.deploymentText((Long) id);
            default -> ids.nodeText((String) id);
        };
    }

    @Override
    public List<String> filterKeys(PublicIds ids) {
        return job == null || topic == Topic.JOB
                ? List.of()
                : ApiEvent.keys(job.id(), ids.deploymentText(deploymentId));
    }

    @Override
    public ApiEvent event(RegionRows rows, long index) {
        String key = key(rows.ids());
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("ID", key);
        if (job != null) {
            row.put("Namespace", job.namespace());
            if (topic != Topic.JOB) {
                row.put("JobID", job.id());
            }
        }
        row.put("CreateIndex", createIndex);
        row.put("ModifyIndex", index);
        Map<String, Object> payload = new LinkedHashMap<>();
        payload.put(topic.text(), row);
        payload.put("Deleted", true);
        String type = switch (topic) {
            case JOB -> "JobDeregistered";
            case NODE -> "NodeDeregistration";
            default -> topic.text() + "Deleted";
        };
        String namespace = job == null ? "" : job.namespace();
        return new ApiEvent(topic.text(), type, key, namespace, filterKeys(rows.ids()), index, payload);
    }
}
