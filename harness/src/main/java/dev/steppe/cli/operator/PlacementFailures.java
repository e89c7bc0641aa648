package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.FailureWriter;
import dev.steppe.planner.Claims;
import java.util.ArrayList;
import java.util.List;

/** Why allocations found no node, in a sentence for each group. */
final class PlacementFailures {
    private PlacementFailures() {}

    /** Prints the failures that an evaluation or a plan has by group; nothing if there are none. */
    static void print(JsonNode failures, ReportText text) {
        failures.properties().forEach(group -> text.line(sentence(group.getKey(), group.getValue())));
    }

    private static String sentence(String group, JsonNode failure) {
        int unplacedCount = failure.path("CoalescedFailures").asInt() + 1;
        List<String> reasons = new ArrayList<>();
        add(reasons, failure.path("ConstraintFiltered"), "");
        add(reasons, failure.path("DimensionExhausted"), "too little ");
        int evaluatedCount = failure.path("NodesEvaluated").asInt();
        String nodes = evaluatedCount == 0
                ? "no node is ready in its datacenters and pool"
                : "of " + evaluatedCount + " nodes: " + String.join(", ", reasons);
        JsonNode quotaLimit = failure.path("QuotaExhausted").path(0);
        return "group " + group + ": " + unplacedCount + (unplacedCount == 1 ? " allocation" : " allocations")
                + (quotaLimit.isMissingNode()
                        ? " found no node (" + nodes + ")"
                        : " would exceed the quota of the namespace: " + quotaLimit.asText());
    }

    private static void add(List<String> reasons, JsonNode counts, String prefix) {
        counts.properties().stream()
                .filter(one -> !one.getKey().startsWith(FailureWriter.PLACE_IN_QUEUE))
                .forEach(one -> reasons.add(
                        one.getValue().asInt() + " " + (Claims.isReason(one.getKey()) ? "" : prefix) + one.getKey()));
    }
}
