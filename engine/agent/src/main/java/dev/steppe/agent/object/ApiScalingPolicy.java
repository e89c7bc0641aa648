package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;

/**
 * The {@code scaling} block of a group, as autoscalers read it.
 *
 * @param enabled false also while the job is stopped
 * @param policy as it was submitted
 */
@Schema("ScalingPolicy")
public record ApiScalingPolicy(
        String id,
        boolean enabled,
        String type,
        Target target,
        int min,
        int max,
        @Schema(keywords = "'type': 'object'") @Nullable Object policy,
        @JsonUnwrapped Indexes indexes) {
    /** The group that is scaled. */
    public record Target(String namespace, String job, String group) {}

    /** The row of a list. */
    @Schema("ScalingPolicyStub")
    public record Stub(
            String id,
            boolean enabled,
            String type,
            Target target,
            @JsonUnwrapped Indexes indexes) {}

    public Stub stub() {
        return new Stub(id, enabled, type, target, indexes);
    }

    public ApiScalingPolicy withIndexes(Indexes newIndexes) {
        return new ApiScalingPolicy(id, enabled, type, target, min, max, policy, newIndexes);
    }

    /** Whether both are equal but for their indexes. */
    public boolean hasContentOf(ApiScalingPolicy other) {
        return withIndexes(other.indexes).equals(other);
    }
}
