package dev.steppe.agent.object;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.model.job.JobVersion;
import java.util.List;
import java.util.Map;

/** An event of the event stream; {@code filterKeys} are other ids by which it can be subscribed to. */
@Schema("Event")
public record ApiEvent(
        String topic,
        String type,
        String key,
        String namespace,
        List<String> filterKeys,
        long index,
        Map<String, Object> payload) {
    /** One line of the stream: the events of a log entry. */
    @Schema("EventLine")
    public record Line(long index, List<ApiEvent> events) {}

    /** The last line of a stream that has missed events. */
    public record Notice(String err) {}

    public static ApiEvent ofJob(String type, JobVersion row, JsonNode job, long index) {
        return new ApiEvent("Job", type, row.key().id(), row.key().namespace(), List.of(), index, Map.of("Job", job));
    }

    public static ApiEvent of(ApiEvaluation evaluation, long index) {
        ApiEvaluation.Stub row = evaluation.stub();
        List<String> keys = keys(row.jobId(), row.deploymentId());
        Map<String, Object> payload = Map.of("Evaluation", evaluation);
        return new ApiEvent("Evaluation", "EvaluationUpdated", row.id(), row.namespace(), keys, index, payload);
    }

    public static ApiEvent of(ApiAllocation.InEvent allocation, boolean isNew, long index) {
        ApiAllocation.Summary row = allocation.stub().summary();
        String type = isNew ? "PlanResult" : "AllocationUpdated";
        List<String> keys = keys(row.jobId(), row.deploymentId());
        Map<String, Object> payload = Map.of("Allocation", allocation);
        return new ApiEvent("Allocation", type, row.id(), row.namespace(), keys, index, payload);
    }

    public static ApiEvent of(ApiDeployment row, long index) {
        String type = "DeploymentStatusUpdate";
        List<String> keys = List.of(row.jobId());
        Map<String, Object> payload = Map.of("Deployment", row);
        return new ApiEvent("Deployment", type, row.id(), row.namespace(), keys, index, payload);
    }

    public static ApiEvent of(ApiNode node, boolean isNew, long index) {
        String type = isNew ? "NodeRegistration" : "NodeEvent";
        return new ApiEvent("Node", type, node.summary().id(), "", List.of(), index, Map.of("Node", node));
    }

    public static ApiEvent of(ApiService row, boolean isRemoved, long index) {
        String type = isRemoved ? "ServiceDeregistration" : "ServiceRegistration";
        List<String> keys = List.of(row.jobId(), row.serviceName());
        return new ApiEvent("Service", type, row.id(), row.namespace(), keys, index, Map.of("Service", row));
    }

    /** The filter keys of a row of a job; {@code deploymentId} is empty if it has none. */
    public static List<String> keys(String jobId, String deploymentId) {
        return deploymentId.isEmpty() ? List.of(jobId) : List.of(jobId, deploymentId);
    }
}
