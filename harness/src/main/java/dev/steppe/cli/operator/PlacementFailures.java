package dev.steppe.cli.operator;

import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Why allocations found no node, in a message for each group. */
final class PlacementFailures {
    private PlacementFailures() {}

    /** Prints the failures that an evaluation or a plan has by group; nothing if there are none. */
    static void print(Map<String, PlacementFailure> failures, ReportText text) {
        failures.forEach(
                (group, failure) -> messages(failure).forEach(line -> text.line("group " + group + ": " + line)));
    }

    static List<String> messages(PlacementFailure failure) {
        Map<String, Integer> dimensions = new LinkedHashMap<>(failure.dimensionExhausted());
        dimensions.keySet().removeIf(reason -> reason.startsWith(PlacementFailure.PLACE_IN_QUEUE));
        if (dimensions.remove(Claim.TIME_LIMIT.reason()) == null) {
            return List.of(unplaced(failure, dimensions));
        }
        String kept = "running allocations keep their time limit for now: "
                + ReasonCode.TIME_LIMIT_KEPT.reason().text();
        return failure.lacksOnlyTime() ? List.of(kept) : List.of(unplaced(failure, dimensions), kept);
    }

    private static String unplaced(PlacementFailure failure, Map<String, Integer> dimensions) {
        int unplacedCount = failure.coalescedFailures() + 1;
        int evaluatedCount = failure.nodesEvaluated();
        String allocations = unplacedCount + (unplacedCount == 1 ? " allocation" : " allocations");
        List<String> accounts = new ArrayList<>();
        failure.quotaExhausted().forEach(detail -> accounts.add("the quota of the namespace: " + detail));
        for (String reason : dimensions.keySet()) {
            if (Restriction.ofReason(reason) instanceof Restriction.Limit limit) {
                accounts.add("the limit " + limit.name() + " of the region");
            }
        }
        if (!accounts.isEmpty()) {
            boolean isClaimed = dimensions.containsKey(Claim.ACCOUNT.reason());
            return allocations + " would exceed " + String.join(", and ", accounts)
                    + (isClaimed ? "; " + ReasonCode.ACCOUNT_CLAIMED.reason().text() : "");
        }
        if (evaluatedCount == 0 && !dimensions.isEmpty()) { // No node was tried, as for a job that awaits others.
            return allocations + " not started: " + String.join(", ", dimensions.keySet());
        }
        List<String> reasons = new ArrayList<>();
        failure.constraintFiltered()
                .forEach((key, count) -> reasons.add(
                        count + " " + ReleasedSpelling.FILTERED.parse(key).text()));
        dimensions.forEach((key, count) -> reasons.add(count + " " + lack(ReleasedSpelling.EXHAUSTED.parse(key))));
        String nodes = evaluatedCount == 0
                ? "no node is ready in its datacenters and pool"
                : "of " + evaluatedCount + " nodes: " + String.join(", ", reasons);
        return allocations + " found no node (" + nodes + ")";
    }

    private static String lack(CodedReason lacked) {
        boolean isPhrase =
                Restriction.of(lacked) instanceof Claim || lacked.text().contains(": ");
        return (isPhrase ? "" : "too little ") + lacked.text();
    }
}
