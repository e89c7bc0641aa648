package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.replay.ReplayReport;
import dev.steppe.replay.VmReplayReport;
import java.util.List;
import java.util.Locale;

/**
 * The report of a replay, as text or as a JSON document. {@code engine/docs/reference/reports.md#replay} lists its
 * fields.
 */
final class ReplayDocument {
    /** Where the {@code fgd} policy gets its expected mix of requests from. */
    private static final String MIX = "learned from the jobs that the region has seen, in blocks";

    private static final String TENANT_POLICY = "binpack";

    private final ReplayReport report;
    private final long seed;
    private final String policy;

    ReplayDocument(ReplayReport report, long seed, String policy) {
        this.report = report;
        this.seed = seed;
        this.policy = policy;
    }

    /** The document, with fields in the documented order. */
    String text() {
        return members().toPrettyString();
    }

    /** The document of a replay with tenants, which has additional fields. */
    static String text(VmReplayReport report, long seed) {
        ObjectNode root = new ReplayDocument(report.replay(), seed, TENANT_POLICY).members();
        root.put("orders", report.orders());
        root.put("left", report.left());
        root.put("cpuTotal", report.vcpuTotal());
        root.put("elapsedMs", report.elapsedMs());
        return root.toPrettyString();
    }

    private ObjectNode members() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/replay/v1");
        root.put("seed", seed);
        root.put("policy", policy);
        if (policy.equals("fgd")) {
            root.put("requestMix", MIX);
        }
        root.put("durability", report.durability());
        root.put("pods", report.pods());
        root.put("placed", report.placed());
        root.put("rejected", report.pods() - report.placed());
        root.put("gpuTotalMilli", report.gpuTotalMilli());
        ArrayNode curve = root.putArray("curve");
        List<Double> rows = report.allocatedPct();
        for (int percent = 1; percent < rows.size(); percent++) {
            curve.addObject().put("arrivedPct", percent).put("allocatedPct", round(rows.get(percent)));
        }
        ReplayReport.Speed speed = report.speed();
        root.put("decisions", speed.decisions());
        root.put("decisionsPerCpuSecond", speed.perCpuSecond());
        root.put("plannerDecisionsPerCpuSecond", speed.plannerPerCpuSecond());
        root.put("decisionP50Ns", speed.p50Ns());
        root.put("decisionP99Ns", speed.p99Ns());
        root.put("planConflicts", report.planConflicts());
        root.put("violations", report.violations().size());
        root.put("stateHash", String.format(Locale.ROOT, "%016x", report.stateHash()));
        return root;
    }

    /** The report as text. */
    String screen() {
        List<Double> rows = report.allocatedPct();
        ReplayReport.Speed speed = report.speed();
        StringBuilder lines = new StringBuilder();
        line(lines, "seed %d, policy %s, %s", seed, policy, report.durability());
        if (policy.equals("fgd")) {
            line(lines, "request mix: %s", MIX);
        }
        line(lines, "%d pods: %d placed, %d rejected", report.pods(), report.placed(), report.pods() - report.placed());
        for (int percent = 10; percent < rows.size(); percent += 10) {
            line(lines, "asked for %3d %% of all GPUs: %.2f %% given away", percent, rows.get(percent));
        }
        line(
                lines,
                "%d decisions, %d conflicts, %d violations",
                speed.decisions(),
                report.planConflicts(),
                report.violations().size());
        line(
                lines,
                "%d decisions a CPU second, %d in the planner alone; p50 %d ns, p99 %d ns",
                speed.perCpuSecond(),
                speed.plannerPerCpuSecond(),
                speed.p50Ns(),
                speed.p99Ns());
        return lines.toString();
    }

    /** The report of a replay with tenants as text. */
    static String screen(VmReplayReport tenants, long seed) {
        ReplayReport report = tenants.replay();
        ReplayReport.Speed speed = report.speed();
        StringBuilder lines = new StringBuilder();
        line(lines, "seed %d, policy %s, %s", seed, TENANT_POLICY, report.durability());
        line(
                lines,
                "%d machines in %d orders: %d placed, %d without a node, %d ended after their lifetime",
                report.pods(),
                tenants.orders(),
                report.placed(),
                report.pods() - report.placed(),
                tenants.left());
        List<Double> rows = report.allocatedPct();
        for (int percent = 10; percent < rows.size(); percent += 10) {
            line(lines, "asked for %3d %% of all CPUs so far: %.2f %% in use", percent, rows.get(percent));
        }
        line(
                lines,
                "%d decisions, %d conflicts, %d violations, state %016x",
                speed.decisions(),
                report.planConflicts(),
                report.violations().size(),
                report.stateHash());
        line(
                lines,
                "%d ms; %d decisions a CPU second, %d in the planner alone; p50 %d ns, p99 %d ns",
                tenants.elapsedMs(),
                speed.perCpuSecond(),
                speed.plannerPerCpuSecond(),
                speed.p50Ns(),
                speed.p99Ns());
        return lines.toString();
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotations are not a dependency.
    private static void line(StringBuilder lines, String format, Object... values) {
        lines.append(String.format(Locale.ROOT, format, values)).append(System.lineSeparator());
    }

    private static double round(double percent) {
        return Math.round(percent * 1_000) / 1_000.0;
    }
}
