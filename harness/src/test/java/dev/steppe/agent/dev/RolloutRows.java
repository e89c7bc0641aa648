package dev.steppe.agent.dev;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Abridges the response of {@code /v1/rollout/JOB} to a line for each region, such as {@code east running v1 2/2}. */
public final class RolloutRows {
    private RolloutRows() {}

    /** Each row has the region, its status, the versions that serve, and the healthy and desired allocations. */
    public static List<String> of(JsonNode rollout) {
        return rollout.path("Regions").valueStream().map(RolloutRows::row).toList();
    }

    private static String row(JsonNode part) {
        String status = part.path("Region").asText() + " " + part.path("Status").asText();
        JsonNode serving = part.path("Serving");
        if (!serving.isObject()) {
            return status;
        }
        List<String> versions = serving.findValuesAsText("JobVersion");
        String idle = serving.path("Stopped").asBoolean() ? "stopped" : "nothing";
        return status + " " + (versions.isEmpty() ? idle : "v" + String.join("+", versions)) + " "
                + serving.path("Healthy") + "/" + serving.path("Desired");
    }
}
