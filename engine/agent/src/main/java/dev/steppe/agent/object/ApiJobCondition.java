package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How a job is doing. {@code reason}, {@code allocationId} and {@code faultTime} need the right to read the job. */
@Schema("JobCondition")
public record ApiJobCondition(
        String id,
        String namespace,
        String type,
        int priority,
        boolean periodic,
        boolean parameterizedJob,
        long submitTime,

        @JsonPropertyDescription("failed, degraded, waiting, running, complete or stopped")
        String condition,

        String reason,

        @JsonPropertyDescription("the allocation that shows what went wrong; empty if none does")
        String allocationId,

        @JsonPropertyDescription("when that allocation or the failed deployment last changed, in Unix nanoseconds")
        long faultTime,

        @JsonPropertyDescription("the next time of a periodic job's timetable") @Nullable
        String nextLaunch,

        @JsonPropertyDescription("the numbers of its children by condition")
        Map<String, Integer> launches,

        List<ApiJob.GroupCounts> groups,

        @JsonPropertyDescription("whether the job is kept from starting allocations until its release")
        boolean held,

        @JsonPropertyDescription(
                "whether its deployment or a drain waits for a person; /v1/jobs/attention says for what")
        boolean awaitsDecision) {
    /** Some jobs; {@code counts} has the numbers of all that match, by condition. */
    @Schema("JobConditions")
    public record Page(List<ApiJobCondition> jobs, Map<String, Integer> counts) {}
}
