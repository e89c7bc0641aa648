package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.History;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An allocation with its job, resources and score. */
@Schema("Allocation")
public record ApiAllocation(
        @JsonUnwrapped Summary summary,
        @Schema("Job") JsonNode job,
        Resources resources,
        Map<String, TaskResources> taskResources,
        AllocatedResources allocatedResources,
        Address networkStatus,
        Metrics metrics,
        long allocModifyIndex) {
    /** The row of an allocation in a list. */
    @Schema("AllocationStub")
    public record Stub(
            @JsonUnwrapped Summary summary,
            String jobType,
            long jobVersion,
            @Omitted @Nullable AllocatedResources allocatedResources) {}

    /** The fields that an allocation shares with its row in a list. */
    public record Summary(
            String id,
            String evalId,
            String name,
            String namespace,
            String nodeId,
            String nodeName,
            String jobId,
            String taskGroup,
            String desiredStatus,
            String desiredDescription,
            Transition desiredTransition,
            String clientStatus,
            String clientDescription,
            @Schema(shape = ApiTaskState.class) @Nullable Map<String, JsonNode> taskStates,
            String deploymentId,
            @Nullable DeploymentHealth deploymentStatus,
            String followupEvalId,
            String previousAllocation,
            String nextAllocation,
            @Nullable RescheduleTracker rescheduleTracker,
            String preemptedByAllocation,
            long createIndex,
            long modifyIndex,
            long createTime,
            long modifyTime) {}

    /** What the next evaluation is to do with the allocation. */
    public record Transition(
            boolean migrate,
            boolean reschedule,
            boolean forceReschedule,
            boolean migrateDisablePlacement,
            boolean noShutdownDelay) {
        public static Transition of(History.Transition row) {
            return new Transition(
                    row.migrate(),
                    row.reschedule(),
                    row.forceReschedule(),
                    row.migrateDisablePlacement(),
                    row.noShutdownDelay());
        }
    }

    /** The allocation in its deployment; {@code healthy} is null until its health is known. */
    public record DeploymentHealth(
            @Nullable Boolean healthy, @Nullable String timestamp, boolean canary, long modifyIndex) {}

    /** The failed allocations that preceded this one. */
    public record RescheduleTracker(List<Reschedule> events) {}

    /** Times are in nanoseconds. */
    public record Reschedule(
            long rescheduleTime,
            String prevAllocId,
            String prevNodeId,
            @JsonProperty("Delay") long delayNanos) {}

    /** The total of all tasks. */
    public record Resources(
            @JsonProperty("CPU") long cpu,
            long memoryMb,
            long diskMb,
            @Nullable List<AllocatedResources.Network> networks) {}

    /** What one task requests. */
    public record TaskResources(
            @JsonProperty("CPU") long cpu, long memoryMb, long memoryMaxMb, long diskMb, List<Object> networks) {
        public static TaskResources of(Task task) {
            return new TaskResources(
                    task.cpuMhz(), task.memoryMb(), Math.max(0, task.needs().memoryMaxMb()), 0, List.of());
        }
    }

    /** The allocation's address in a network of its own; texts are empty without one. */
    @Schema("AllocationNetworkStatus")
    public record Address(
            String interfaceName,
            String address,
            @JsonProperty("AddressIPv6") String addressIpv6) {
        public static Address of(NetworkStatus status) {
            return new Address(status.interfaceName(), status.address(), status.addressIpv6());
        }
    }

    /** How the node was chosen. */
    public record Metrics(List<Score> scoreMetaData) {}

    /** The score of the chosen node. */
    public record Score(String nodeId, Map<String, Object> scores, double normScore) {}

    /** The response to a stop. */
    @Schema("AllocationStopped")
    public record Stopped(String evalId, long index) {}

    /** The latest result of a service check; {@code timestamp} is in Unix seconds. */
    public record Check(
            String id,
            String check,
            String service,
            String group,
            String mode,
            String status,
            String output,
            long timestamp) {}

    /** The checks of an allocation by id. */
    @Schema("AllocationChecks")
    public record Checks(@JsonValue Map<String, Check> checks) {}

    /** The response to a restart or a signal. */
    @Schema("ClientAnswer")
    public record Acknowledged(long index) {}
}
