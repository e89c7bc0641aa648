package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.jobspec.Times;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A deployment. The indexes of its version of the job and the priority are 0 if that is no longer kept. */
@Schema("Deployment")
public record ApiDeployment(
        String id,
        String namespace,
        String jobId,
        long jobVersion,
        long jobModifyIndex,
        long jobSpecModifyIndex,
        int evalPriority,
        long jobCreateIndex,
        boolean isMultiregion,
        Map<String, Group> taskGroups,
        String status,
        String statusDescription,
        long createIndex,
        long modifyIndex,
        long createTime,
        long modifyTime,

        @JsonPropertyDescription("the stored changes of the status in a rollout, oldest first; a hold counts as paused")
        @Omitted
        @Nullable
        List<StatusChange> statusHistory) {
    /** {@code time} is in Unix nanoseconds, by the clock of the deployment's region. */
    @Schema("DeploymentStatusChange")
    public record StatusChange(String status, long time) {}

    /** The progress of one group; {@code progressDeadline} is in nanoseconds. */
    public record Group(
            boolean autoRevert,
            boolean autoPromote,
            long progressDeadline,
            String requireProgressBy,
            boolean promoted,
            List<String> placedCanaries,
            int desiredCanaries,
            int desiredTotal,
            int placedAllocs,
            int healthyAllocs,
            int unhealthyAllocs) {
        public static Group of(
                Deployment.GroupState row, String requireProgressBy, Function<AllocationId, String> ids) {
            return new Group(
                    row.autoRevert(),
                    row.canaries().autoPromote(),
                    row.progressDeadlineMs() * Times.NANOS_PER_MILLI,
                    requireProgressBy,
                    row.canaries().promoted(),
                    row.canaries().placed().stream().map(ids).toList(),
                    row.canaries().desiredCount(),
                    row.desiredTotal(),
                    row.placedCount(),
                    row.healthyCount(),
                    row.unhealthyCount());
        }
    }

    /** The response to a change. */
    @Schema("DeploymentWritten")
    public record Changed(
            String evalId,
            long evalCreateIndex,
            long deploymentModifyIndex,
            @Nullable Long revertedJobVersion,
            long index) {}
}
