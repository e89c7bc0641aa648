package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** What serves of a job in one region now, whatever has become of its rollouts. */
@Schema("Serving")
public record ApiServing(
        boolean stopped,

        @JsonPropertyDescription("running allocations of any version that are not unhealthy or still on trial")
        int healthy,

        @JsonPropertyDescription("how many the region is meant to run")
        int desired,

        @JsonPropertyDescription("the versions of the healthy allocations, newest first")
        List<Version> versions) {
    /** The healthy allocations of one version. Those of a rollback count for the version that it has restored. */
    @Schema("ServingVersion")
    public record Version(long jobVersion, int healthy) {}
}
