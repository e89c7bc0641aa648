package dev.steppe.agent.remote;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.PlacementFailure;
import java.util.Collection;
import java.util.List;

/**
 * How a change ended that {@link ChangeFollower} followed.
 *
 * @param evaluation the evaluation of the change; a missing node if it has none here
 * @param deployments by region in the order of the job; one without a region if the job has a single one, none if the
 *     change needed no deployment
 */
public record ChangeEnding(Outcome outcome, JsonNode evaluation, List<RegionDeployment> deployments) {
    /** What became of a change. */
    public enum Outcome {
        /** It is complete, with its deployment. */
        SUCCESSFUL,
        /** The evaluation or a deployment failed, or was cancelled. */
        FAILED,
        /** Every region is complete or has failed, and an operator may unblock the complete ones. */
        HELD,
        /** Without a deployment, some allocations found no node. */
        UNPLACED,
        /** No allocation is missing, but a higher time limit takes effect only later. */
        ACCEPTED;

        /** The outcome of an evaluation that has no deployment and at least one placement failure. */
        public static Outcome ofFailures(Collection<PlacementFailure> failures) {
            return failures.stream().allMatch(PlacementFailure::lacksOnlyTime) ? ACCEPTED : UNPLACED;
        }
    }

    /**
     * The deployment of one region.
     *
     * @param region empty if the job names no regions
     * @param json the deployment as received; a missing node if the region has none of this version
     */
    public record RegionDeployment(String region, JsonNode json) {
        public ApiDeployment deployment() {
            return ApiJson.read(json, ApiDeployment.class);
        }

        /** The status; {@code none} if there is no deployment. */
        public String status() {
            return json.isMissingNode() ? "none" : deployment().status();
        }

        boolean isEnded() {
            return switch (status()) {
                case "successful", "failed", "cancelled", "none" -> true;
                default -> false;
            };
        }
    }

    /** Takes a copy. */
    public ChangeEnding {
        deployments = List.copyOf(deployments);
    }
}
