package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.History;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An allocation with its job, resources and score. */
@Schema("Allocation")
public record ApiAllocation(
        @JsonUnwrapped Summary summary,
        @Schema("Job") JsonNode job,
        AllocatedResources allocatedResources,
        @JsonUnwrapped Details details) {
    /** The fields, other than its job, that the row of an allocation in a list never has. */
    @ConstantFields("'SigningKeyID': ''")
    public record Details(
            Resources resources,
            Resources sharedResources,
            Map<String, Resources> taskResources,
            Address networkStatus,
            Metrics metrics,
            long allocModifyIndex) {}

    /** An allocation in an event, which is without its job. */
    public record InEvent(
            @JsonUnwrapped Stub stub, @JsonUnwrapped Details details) {}

    /** The row of an allocation in a list. */
    @Schema("AllocationStub")
    public record Stub(
            @JsonUnwrapped Summary summary,
            String jobType,
            long jobVersion,
            @Omitted @Nullable AllocatedResources allocatedResources) {}

    /** The fields that an allocation shares with its row in a list. A live allocation has no {@code outcome}. */
    @ConstantFields("'PreemptedAllocations': null")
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
            @Omitted @Nullable String outcome,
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
            long modifyTime) {
        /** The client status, with the outcome where that alone would mislead: {@code complete (stopped)}. */
        public String statusInWords() {
            boolean isPlain = outcome == null || outcome.equals("succeeded") || outcome.equals(clientStatus);
            return isPlain ? clientStatus : clientStatus + " (" + outcome + ")";
        }
    }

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
    @ConstantFields("'Timestamp': '0001-01-01T00:00:00Z'")
    public record DeploymentHealth(@Nullable Boolean healthy, boolean canary, long modifyIndex) {}

    /** The failed allocations that preceded this one. */
    @ConstantFields("'LastReschedule': 'ok'")
    public record RescheduleTracker(List<Reschedule> events) {}

    /** Times are in nanoseconds. */
    public record Reschedule(
            long rescheduleTime,
            String prevAllocId,
            String prevNodeId,
            @JsonProperty("Delay") long delayNanos) {}

    /** The resources of one task, of the group, or of both together. */
    @ConstantFields("'IOPS': 0, 'Devices': null, 'NUMA': null")
    public record Resources(
            @JsonProperty("CPU") long cpu,
            long cores,
            long memoryMb,
            long memoryMaxMb,
            long secretsMb,
            long diskMb,
            @Nullable List<AllocatedResources.Network> networks) {
        /** What one task requests. */
        public static Resources of(Task task) {
            TaskNeeds needs = task.needs();
            return new Resources(
                    task.cpuMhz(),
                    needs.coreCount(),
                    task.memoryMb(),
                    Math.max(0, needs.memoryMaxMb()),
                    needs.secretsMb(),
                    /* diskMb= */ 0,
                    List.of());
        }

        /** What belongs to no task. */
        public static Resources of(AllocatedResources.Shared shared) {
            return new Resources(0, 0, 0, 0, 0, shared.diskMb(), shared.networks());
        }

        /** The total of {@code row}; a task without a maximum of memory counts with its memory. */
        public static Resources of(Allocation row, Collection<Resources> tasks, AllocatedResources.Shared shared) {
            long memoryMaxMb = tasks.stream()
                    .mapToLong(task -> Math.max(task.memoryMb(), task.memoryMaxMb()))
                    .sum();
            return new Resources(
                    row.resources().cpuMhz(),
                    tasks.stream().mapToLong(Resources::cores).sum(),
                    row.resources().memoryMb(),
                    Math.max(row.resources().memoryMb(), memoryMaxMb),
                    tasks.stream().mapToLong(Resources::secretsMb).sum(),
                    shared.diskMb(),
                    shared.networks());
        }
    }

    /** The allocation's address in a network of its own; texts are empty without one. */
    @Schema("AllocationNetworkStatus")
    @ConstantFields("'DNS': null")
    public record Address(
            String interfaceName,
            String address,
            @JsonProperty("AddressIPv6") String addressIpv6) {
        public static Address of(NetworkStatus status) {
            return new Address(status.interfaceName(), status.address(), status.addressIpv6());
        }
    }

    /** How the node was chosen; the counts of the search are not stored. */
    @ConstantFields("""
            'AllocationTime': 0, 'CoalescedFailures': 0, 'NodesEvaluated': 0, 'NodesFiltered': 0,
            'NodesExhausted': 0, 'NodesInPool': 0, 'NodesAvailable': {}, 'ClassFiltered': null,
            'ConstraintFiltered': null, 'ClassExhausted': null, 'DimensionExhausted': null,
            'QuotaExhausted': null, 'ResourcesExhausted': null, 'Scores': null
            """)
    public record Metrics(String nodePool, List<Score> scoreMetaData) {}

    /** The score of the chosen node. */
    public record Score(String nodeId, Map<String, Object> scores, double normScore) {}

    /** The response to a stop. */
    @Schema("AllocationStopped")
    public record Stopped(String evalId, long index) {}

    /**
     * The latest result of a service check.
     *
     * @param statusCode of the response to an HTTP check; else 0
     * @param timestamp Unix seconds
     */
    public record Check(
            String id,
            String check,
            String service,
            String group,
            String mode,
            String status,
            int statusCode,
            String output,
            long timestamp) {}

    /** The checks of an allocation by id. */
    @Schema("AllocationChecks")
    public record Checks(@JsonValue Map<String, Check> checks) {}

    /** The response to a restart or a signal. */
    @Schema("ClientAnswer")
    public record Acknowledged(long index) {}
}
