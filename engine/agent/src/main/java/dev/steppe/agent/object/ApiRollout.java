package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The newest rollout of a job in all its regions; {@code problem} is why a command was not carried out. */
@Schema("Rollout")
public record ApiRollout(
        String namespace,
        String jobId,
        String id,
        long jobVersion,
        String problem,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Part> regions) {
    /** The rollout in one region; see {@link RegionPart}. */
    public record Part(
            String region,
            String status,
            String statusDescription,
            long jobVersion,
            int healthy,
            int desired,
            long sinceMs,
            long dueMs,
            String waitsFor,
            long ageMs,

            @JsonPropertyDescription(
                    "absent if the region cannot be read with this token, or runs release 1.1 or older")
            @Nullable
            ApiServing serving) {
        static Part of(RegionPart row, @Nullable ApiServing serving) {
            return new Part(
                    row.region(),
                    row.status(),
                    new PublicIds(row.region()).description(row.description()),
                    row.version(),
                    row.healthyCount(),
                    row.desiredCount(),
                    row.sinceMs(),
                    row.dueMs(),
                    row.waitsFor(),
                    row.ageMs(),
                    serving);
        }
    }

    /** {@code serving} has the regions that could be read, by name. */
    public static ApiRollout of(RolloutReport report, String problem, Map<String, ApiServing> serving) {
        List<Part> regions = report.regions().stream()
                .map(row -> Part.of(row, serving.get(row.region())))
                .toList();
        return new ApiRollout(
                report.job().namespace(), report.job().id(), report.rolloutId(), report.version(), problem, regions);
    }
}
