package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.model.placement.JobState;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a job is converged, is being planned, or waits. */
@Schema("JobState")
public record ApiJobState(
        long index,

        @JsonPropertyDescription("converged, planning or waiting")
        String phase,

        List<Wait> waits) {
    public static ApiJobState of(JobState state, long index) {
        return new ApiJobState(
                index,
                state.phase().text(),
                state.waits().stream().map(Wait::of).toList());
    }

    /** What a job waits for; {@code taskGroup} is empty for the whole job, and {@code until} null without a time. */
    public record Wait(
            String reason,
            String description,
            String taskGroup,
            int allocations,
            @Nullable String until) {
        static Wait of(JobState.Wait wait) {
            return new Wait(
                    wait.reason().text(),
                    wait.codedReason().text(),
                    wait.group(),
                    wait.allocationCount(),
                    wait.untilMs() == 0
                            ? null
                            : Instant.ofEpochMilli(wait.untilMs()).toString());
        }
    }
}
