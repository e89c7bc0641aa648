package dev.steppe.agent.object;

import dev.steppe.api.DryRun.Change;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the submission of a job would do.
 *
 * @param waitsFor what the job would wait for, in the words of the queue; null if it would not wait
 * @param unplaced null unless the request wants an explanation
 * @param checkIndex what {@code CheckIndexes} of a later submission must have for this region
 */
@Schema("JobPlan")
public record JobPlan(
        long jobModifyIndex,
        @Nullable Object createdEvals,
        @Nullable JobDiff diff,
        Annotations annotations,
        @Nullable Map<String, PlacementFailure> failedTgAllocs,
        @Omitted ApiQueue.@Nullable Place queue,
        @Omitted @Nullable List<String> waitsFor,
        @Omitted @Nullable List<ApiPlacement.Group> unplaced,
        @Nullable String nextPeriodicLaunch,
        String warnings,
        long index,
        long checkIndex) {
    /** The effects on allocations. */
    public record Annotations(
            @Schema(shape = Updates.class) Map<String, Object> desiredTgUpdates,
            List<ApiAllocation.Stub> preemptedAllocs) {}

    /** The numbers of a group's allocations by what would happen to them. */
    @Schema("DesiredUpdates")
    public record Updates(
            int ignore,
            int place,
            int migrate,
            int stop,
            int inPlaceUpdate,
            int destructiveUpdate,
            int canary,
            int preemptions,
            int disconnect,
            int reconnect,
            int rescheduleNow,
            int rescheduleLater) {
        public static Updates of(Map<Change, Integer> counts) {
            return new Updates(
                    counts.getOrDefault(Change.IGNORE, 0),
                    counts.getOrDefault(Change.PLACE, 0),
                    counts.getOrDefault(Change.MIGRATE, 0),
                    counts.getOrDefault(Change.STOP, 0),
                    counts.getOrDefault(Change.IN_PLACE_UPDATE, 0),
                    counts.getOrDefault(Change.DESTRUCTIVE_UPDATE, 0),
                    counts.getOrDefault(Change.CANARY, 0),
                    counts.getOrDefault(Change.PREEMPT, 0),
                    counts.getOrDefault(Change.DISCONNECT, 0),
                    counts.getOrDefault(Change.RECONNECT, 0),
                    counts.getOrDefault(Change.RESCHEDULE_NOW, 0),
                    counts.getOrDefault(Change.RESCHEDULE_LATER, 0));
        }
    }
}
