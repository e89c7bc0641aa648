package dev.steppe.cli.operator;

import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.model.placement.Restriction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Why allocations found no node, in a message for each group. */
final class PlacementFailures {
    private PlacementFailures() {}

    /** Prints the failures that an evaluation or a plan has by group; nothing if there are none. */
    static void print(Map<String, PlacementFailure> failures, ReportText text) {
        failures.forEach((group, failure) -> text.line(message(group, failure)));
    }

    private static String message(String group, PlacementFailure failure) {
        int unplacedCount = failure.coalescedFailures() + 1;
        List<String> reasons = new ArrayList<>();
        add(reasons, failure.constraintFiltered(), "");
        add(reasons, failure.dimensionExhausted(), "too little ");
        int evaluatedCount = failure.nodesEvaluated();
        String allocations = unplacedCount + (unplacedCount == 1 ? " allocation" : " allocations");
        List<String> waits = failure.dimensionExhausted().keySet().stream()
                .filter(reason -> !reason.startsWith(PlacementFailure.PLACE_IN_QUEUE))
                .toList();
        if (evaluatedCount == 0 && !waits.isEmpty()) { // No node was tried, as for a job that awaits others.
            return "group " + group + ": " + allocations + " not started: " + String.join(", ", waits);
        }
        String nodes = evaluatedCount == 0
                ? "no node is ready in its datacenters and pool"
                : "of " + evaluatedCount + " nodes: " + String.join(", ", reasons);
        return "group " + group + ": " + allocations
                + (failure.quotaExhausted().isEmpty()
                        ? " found no node (" + nodes + ")"
                        : " would exceed the quota of the namespace: "
                                + failure.quotaExhausted().get(0));
    }

    private static void add(List<String> reasons, Map<String, Integer> counts, String prefix) {
        counts.forEach((reason, count) -> {
            if (!reason.startsWith(PlacementFailure.PLACE_IN_QUEUE)) {
                boolean isPhrase = Restriction.ofReason(reason) instanceof Restriction.Claim || reason.contains(": ");
                reasons.add(count + " " + (isPhrase ? "" : prefix) + reason);
            }
        });
    }
}
