package dev.steppe.check.scheduling;

import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tests whether a {@link FeasibilityCheck} keeps the contract that planners rely on. */
public final class FeasibilityContract {
    private static final int REASON_MAX_CHARS = 128;

    private FeasibilityContract() {}

    /**
     * The violations of the contract that {@code check} shows on a fleet generated from {@code seed}, each once: a
     * reason that is empty or too long to be counted; an answer that changes between calls; different answers for nodes
     * that differ only in unique properties, although the check is not unique; more than {@link Violations#BYTES_MAX}
     * allocated per answer; or an exception. Takes some milliseconds.
     */
    public static List<String> breaches(FeasibilityCheck check, long seed) {
        Violations violations = new Violations();
        violations.unlessThrown(() -> exercise(check, new SampleFleet(seed), violations));
        return violations.found();
    }

    private static void exercise(FeasibilityCheck check, SampleFleet fleet, Violations violations) {
        boolean isUnique = check.isUnique();
        List<Node> nodes = fleet.nodes();
        for (JobVersion version : fleet.jobs()) {
            Job job = version.spec();
            TaskGroup group = job.groups().get(0);
            List<@Nullable String> reasons = new ArrayList<>();
            for (Node node : nodes) {
                String reason = check.refusal(node, job, group);
                reasons.add(reason);
                violations.addIf(reason != null && reason.isBlank(), "a reason says nothing");
                violations.addIf(
                        reason != null && reason.length() > REASON_MAX_CHARS,
                        "a reason has more than " + REASON_MAX_CHARS + " characters");
            }
            for (int i = nodes.size() - 1; i >= 0; i--) {
                String again = check.refusal(nodes.get(i), job, group);
                violations.addIf(!Objects.equals(again, reasons.get(i)), "the same question gets another answer");
                boolean isLikeTwin = Objects.equals(reasons.get(i), reasons.get(i ^ 1));
                violations.addIf(
                        !isUnique && !isLikeTwin,
                        "machines of one class are answered differently, and isUnique() is false");
            }
        }
        violations.addIf(isUnique != check.isUnique(), "isUnique() changes");
        Job job = fleet.jobs().get(0).spec();
        violations.addIfCostly(
                () -> check.refusal(nodes.get(0), job, job.groups().get(0)));
    }
}
