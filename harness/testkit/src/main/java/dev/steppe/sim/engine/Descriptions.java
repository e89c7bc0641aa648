package dev.steppe.sim.engine;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import java.util.Collection;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Short descriptions of the subjects of violations. The full text of a row fills a screen. */
final class Descriptions {
    private static final int LISTED_MAX = 5;

    private Descriptions() {}

    /** Describes a row, a plan, or a collection of them. Any other subject has its own text. */
    static String describe(@Nullable Object subject) {
        return switch (subject) {
            case Allocation row ->
                "allocation " + row.slot().name() + " (" + row.id() + ") on node " + row.nodeId() + ", desired "
                        + Findings.label(row.status().desired()) + ", "
                        + Findings.label(row.status().client());
            case Evaluation row ->
                "evaluation " + row.id() + " of job " + row.job().id() + ", " + Findings.label(row.status());
            case Deployment row ->
                "deployment " + row.id() + " of job " + row.job().id() + ", " + Findings.label(row.status());
            case JobVersion job ->
                "job " + job.key().id() + ", version " + job.version() + (job.stopped() ? ", stopped" : "");
            case NodeRow row ->
                "node " + row.node().id() + ", " + Findings.label(row.status()) + ", "
                        + Findings.label(row.eligibility());
            case Plan plan ->
                "the plan of evaluation " + plan.evalId() + " of job "
                        + plan.job().id();
            case Collection<?> subjects -> {
                String end = subjects.size() > LISTED_MAX ? "; and " + (subjects.size() - LISTED_MAX) + " more]" : "]";
                yield subjects.stream()
                        .limit(LISTED_MAX)
                        .map(Descriptions::describe)
                        .collect(Collectors.joining("; ", "[", end));
            }
            case null, default -> String.valueOf(subject);
        };
    }
}
