package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.placement.DrainObstacle;

/** Why an allocation is still on a draining node. */
@Schema("DrainObstacle")
public record ApiDrainObstacle(
        String allocId,
        String namespace,
        String name,

        @JsonPropertyDescription("the reason as a code, such as no-place, max-parallel or successor-starting")
        String code,

        String reason) {

    /** The obstacle as the API shows it. */
    public static ApiDrainObstacle of(DrainObstacle obstacle, PublicIds ids) {
        return new ApiDrainObstacle(
                ids.text(obstacle.allocation()),
                obstacle.slot().job().namespace(),
                obstacle.slot().name(),
                obstacle.codedReason().code().toString(),
                obstacle.reason());
    }
}
