package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The course of a simulated rollout. Times are simulated, and count from the submission. */
@Schema("Rehearsal")
public record ApiRehearsal(
        @JsonPropertyDescription("successful, held or failed")
        String outcome,

        long elapsedMs,
        List<Region> regions,
        List<Event> events) {
    /** The end of a region's deployment; {@code revertStatus} is that of its rollback, or null. */
    @Schema("RehearsalRegion")
    public record Region(
            String name,
            String status,
            String statusDescription,
            int desired,
            int healthy,
            @Nullable String revertStatus) {}

    /** Either the new status of a region, or a fault. */
    @Schema("RehearsalEvent")
    public record Event(
            long atMs,
            String region,
            @Omitted @Nullable String status,
            @Omitted @Nullable String fault,
            String detail) {}

    /** Whether an agent rehearses, and how much; tasks are counted over all allocations and regions. */
    @Schema("RehearsalLimits")
    public record Limits(
            boolean available,
            int regionsMax,
            int nodesMax,
            int tasksMax,
            int faultsMax,
            long waitMaxMs,
            long computeMaxMs) {}
}
