package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An evaluation, with the reasons why it left allocations unplaced. */
@Schema("Evaluation")
@ConstantFields("'PlanAnnotations': null")
public record ApiEvaluation(
        @JsonUnwrapped Stub stub,
        @Omitted @Nullable Long jobModifyIndex,
        long snapshotIndex,
        @Omitted @Nullable Map<String, PlacementFailure> failedTgAllocs,

        @JsonPropertyDescription("the quota that kept allocations from being placed; absent if none did")
        @Omitted
        @Nullable
        String quotaLimitReached,

        @Nullable Map<String, Integer> queuedAllocations,
        @Omitted @Nullable Map<String, Boolean> classEligibility,
        boolean escapedComputedClass,
        @Omitted @Nullable List<Stub> relatedEvals) {
    /** The failures by group; empty if everything was placed. */
    public Map<String, PlacementFailure> failures() {
        return failedTgAllocs == null ? Map.of() : failedTgAllocs;
    }

    /** An evaluation without the reasons. */
    @Schema("EvaluationStub")
    public record Stub(
            String id,
            String namespace,
            int priority,
            String type,
            String triggeredBy,
            String jobId,
            String nodeId,
            String deploymentId,
            String status,
            String statusDescription,
            @Nullable String waitUntil,
            String nextEval,
            String previousEval,
            String blockedEval,
            long createIndex,
            long modifyIndex,
            long createTime,
            long modifyTime) {}

    /** The number of evaluations that a request selects. */
    @Schema("EvaluationCount")
    public record Count(long count, @JsonUnwrapped ReadMeta meta) {}

    /** The response to a deletion. */
    @Schema("EvaluationsDeleted")
    public record Deleted(int count, long index) {}
}
