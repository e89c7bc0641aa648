package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.rollout.RolloutReport;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import java.util.List;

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
            long ageMs) {
        static Part of(RegionPart row) {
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
                    row.ageMs());
        }
    }

    public static ApiRollout of(RolloutReport report, String problem) {
        List<Part> regions = report.regions().stream().map(Part::of).toList();
        return new ApiRollout(
                report.job().namespace(), report.job().id(), report.rolloutId(), report.version(), problem, regions);
    }
}
