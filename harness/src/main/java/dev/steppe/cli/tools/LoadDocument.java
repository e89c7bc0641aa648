package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.doctor.Build;
import dev.steppe.load.LoadOptions;
import dev.steppe.load.LoadProfile;
import dev.steppe.load.LoadReport;
import dev.steppe.load.MixedOutcome;
import dev.steppe.load.Objective;
import dev.steppe.load.Operations;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The report of a load run as a JSON document. {@code engine/docs/measure/load.md#results} explains the stages.
 *
 * <ul>
 *   <li>{@code submitted}, {@code placed} and {@code unplaced} count allocations. {@code elapsedMs} and
 *       {@code placementsPerSecond} cover the time from the first submission to the last apply.
 *   <li>Each of {@code stages} has {@code name}, {@code count}, {@code meanUs}, {@code p50Us}, {@code p90Us},
 *       {@code p99Us}, {@code p999Us} and {@code maxUs}.
 *   <li>{@code cpuSeconds}, {@code heapUsedMb}, {@code maxPauseMs} and the garbage collector's {@code pauses}
 *       ({@code count}, {@code totalMs}, {@code maxMs}) cover the whole process. {@code clientCpuSeconds} is the share
 *       of the simulated clients and the submitter.
 *   <li>{@code cpuUsPerPlacement} divides the processor time among {@code leader}, {@code followers}, {@code network}
 *       (the event loop for requests, which all servers share), {@code api}, {@code clients}, {@code compiler},
 *       {@code collector} and {@code other}.
 *   <li>{@code operation} has the {@code name} and {@code count} of the profile's operations, and their means:
 *       {@code logEntries}, {@code elapsedUs}, {@code leaderCpuUs}, the allocated {@code leaderBytes} and, through
 *       HTTP, {@code apiCpuUs} and {@code apiBytes}. In {@code backlog} and {@code services}, only this field excludes
 *       the submissions between rounds, and a job's wait in the queue or for its turn.
 *   <li>{@code via}, {@code count}, {@code clients}, {@code waiting} and {@code deployments} repeat the options, the
 *       last two only in their profiles.
 *   <li>{@code arrivals.shape} is {@code accepted}, {@code steady}, {@code burst}, {@code trace} or {@code closed}.
 *   <li>{@code plans} counts all plans. {@code plansRejected} and {@code conflictPct} count the plans that lost a race
 *       wholly or partly.
 *   <li>{@code logBytesPerPlacement}, {@code forces} and {@code forcePerPlacement} show what the leader wrote, and how
 *       often it waited for its disk.
 *   <li>{@code broadcastP999Us}, {@code electionTimeoutMs} and {@code elections} show how close the group came to an
 *       election.
 *   <li>{@code violations} counts the violated invariants, and {@code stateHash} is equal on all servers. Runs with an
 *       equal {@code environment.fingerprint} are comparable.
 *   <li>{@code cold} and {@code warm} each have {@code placed}, {@code elapsedMs}, {@code placementsPerSecond},
 *       {@code cpuUsPerPlacement} and {@code stages}, or are null if there was no such phase. {@code cold} covers all
 *       that was placed, the warm-up included, until the JIT compiler had used less than 5% of the processor time in
 *       each of three seconds. {@code compilerQuietAfterMs} is the JVM's age then, or null.
 *   <li>{@code slo}, with that option, has the {@code objective}, the measured percentile as {@code objectiveUs}, and
 *       {@code kept}.
 *   <li>{@code ramp} has the {@code objective}, the {@code steps}, and {@code kneePerSecond}, which is null if no rate
 *       met the objective.
 * </ul>
 *
 * <p>The profile {@code mixed} has {@code jobs} and {@code jobsPerSecond} in place of {@code count}, {@code submitted}
 * and {@code unplaced}, and its {@code placed} includes the allocations of updates and drains. Its field {@code mixed}
 * counts each job once, as {@code placed}, {@code waitingForQuota}, {@code waitingForNodes} or {@code periodic}, and
 * {@code updates} and {@code nodeEvents} apart.
 *
 * <p>With {@code --address}, the document has those fields that can be measured from outside. {@code placed} is read
 * from the summaries of the jobs, and {@code environment} describes the machine of the command. It adds:
 *
 * <ul>
 *   <li>{@code address}; {@code jobs} and {@code jobsPerSecond}, which count accepted submissions; and each stage's
 *       {@code source}, {@code submitter} or {@code servers}.
 *   <li>{@code serversMeasured}, the number of servers whose metrics were read. {@code cpuUsPerPlacement} has their
 *       whole processes, as {@code leader} and {@code followers}.
 * </ul>
 */
final class LoadDocument {
    private final LoadReport report;
    private final Objective.@Nullable Verdict verdict;

    LoadDocument(LoadReport report, Objective.@Nullable Verdict verdict) {
        this.report = report;
        this.verdict = verdict;
    }

    /** The document, with fields in the documented order. */
    String text() {
        return root().toPrettyString();
    }

    /** The same with the curves and intervals that the charts of a report need. */
    ObjectNode withCurves() {
        ObjectNode root = root();
        LoadPhases.curves(root, report);
        return root;
    }

    private ObjectNode root() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/load/v1");
        root.put("seed", report.options().seed());
        root.put("profile", report.options().profile());
        root.put("durability", report.durability());
        root.put("replicas", report.options().servers().replicas());
        root.put("nodes", report.options().nodes());
        root.put("planners", report.options().servers().planners());
        root.put("layout", report.options().servers().layout().name().toLowerCase(Locale.ROOT));
        root.put("prefillPct", report.options().prefillPct());
        root.put("warmUpJobs", report.options().warmUpJobs());
        root.put("via", report.options().via().name().toLowerCase(Locale.ROOT));
        root.put("clients", report.options().clients().name().toLowerCase(Locale.ROOT));
        root.put("count", report.options().count());
        operations(root);
        outcome(root, report.outcome());
        MixedOutcome mixed = report.outcome().mixed();
        if (mixed != null) {
            root.put("jobs", report.options().jobs());
            root.put(
                    "jobsPerSecond",
                    rounded(report.options().jobs() * 1e9 / report.outcome().elapsedNs()));
            mixed(root, mixed, true);
        }
        use(root);
        LoadPhases.add(root, report);
        slo(root, verdict);
        ObjectNode environment = root.putObject("environment");
        report.environment().forEach(environment::put);
        environment.put("build", Build.describe());
        return root;
    }

    /** Adds what became of the jobs, in place of the fields that assume jobs of one size that all fit. */
    static void mixed(ObjectNode root, MixedOutcome mixed, boolean hasNodes) {
        root.remove(List.of("count", "submitted", "unplaced"));
        ObjectNode node = root.putObject("mixed");
        if (hasNodes) {
            node.put("placed", mixed.placed());
            node.put("waitingForQuota", mixed.waitingForQuota());
            node.put("waitingForNodes", mixed.waitingForNodes());
        }
        node.put("periodic", mixed.periodic());
        node.put("updates", mixed.updates());
        node.put("nodeEvents", mixed.nodeEvents());
        mixed.leftOut().forEach(node.putArray("leftOut")::add);
    }

    private void operations(ObjectNode root) {
        LoadOptions options = report.options();
        if (options.kind().hasRounds()) {
            root.put(options.kind() == LoadProfile.BACKLOG ? "waiting" : "deployments", options.standingCount());
        }
        Operations all = report.operations();
        if (all == null) {
            root.putNull("operation");
            return;
        }
        ObjectNode node = root.putObject("operation");
        node.put("name", all.name());
        node.put("count", all.count());
        node.put("elapsedUs", rounded(all.each(all.elapsedNs()) / 1_000));
        node.put("logEntries", Math.round(all.each(all.logEntries()) * 10_000) / 10_000.0);
        node.put("leaderCpuUs", rounded(all.each(all.leader().cpuNs()) / 1_000));
        node.put("leaderBytes", Math.round(all.each(all.leader().allocatedBytes())));
        if (options.via() == LoadOptions.Via.HTTP && !options.kind().hasRounds()) {
            node.put("apiCpuUs", rounded(all.each(all.api().cpuNs()) / 1_000));
            node.put("apiBytes", Math.round(all.each(all.api().allocatedBytes())));
        }
    }

    private void outcome(ObjectNode root, LoadReport.Outcome outcome) {
        root.put("submitted", outcome.submitted());
        root.put("placed", outcome.placed());
        root.put("unplaced", outcome.submitted() - outcome.placed());
        root.put("elapsedMs", outcome.elapsedNs() / 1_000_000);
        root.put("placementsPerSecond", rounded(outcome.placementsPerSecond()));
        root.put("cpuSeconds", rounded(report.health().cpuSeconds()));
        root.put("clientCpuSeconds", rounded(report.health().clientCpuSeconds()));
        ArrayNode stages = root.putArray("stages");
        report.stages().forEach(stage -> stage(stages.addObject(), stage));
        root.put("plans", outcome.plans());
        root.put("plansRejected", outcome.plansRejected());
        root.put("conflictPct", ratio(100 * outcome.plansRejected(), outcome.plans()));
    }

    private void use(ObjectNode root) {
        LoadReport.Outcome outcome = report.outcome();
        LoadReport.Health health = report.health();
        root.put("logBytesPerPlacement", ratio(report.log().bytes(), outcome.placed()));
        root.put("forces", report.log().forces());
        root.put(
                "forcePerPlacement",
                outcome.placed() == 0 ? 0 : (double) report.log().forces() / outcome.placed());
        root.put("broadcastP999Us", rounded(health.broadcastP999Us()));
        root.put("electionTimeoutMs", health.electionTimeoutMs());
        root.put("elections", health.elections());
        root.put("maxPauseMs", health.maxPauseMs());
        root.put("heapUsedMb", health.heapUsedMb());
        root.put("stateHash", String.format(Locale.ROOT, "%016x", outcome.stateHash()));
        root.put("violations", outcome.violations().size());
    }

    static void slo(ObjectNode root, Objective.@Nullable Verdict verdict) {
        if (verdict != null) {
            ObjectNode node = root.putObject("slo");
            node.put("objective", verdict.objective().text());
            node.put("percentile", verdict.objective().percentile());
            node.put("limitMs", verdict.objective().limitMs());
            node.put("objectiveUs", rounded(verdict.observedNs() / 1e3));
            node.put("kept", verdict.isKept());
        }
    }

    static void stage(ObjectNode node, LoadReport.Stage stage) {
        Histogram spent = stage.nanoseconds();
        node.put("name", stage.name());
        node.put("count", spent.getTotalCount());
        node.put("meanUs", rounded(spent.getTotalCount() == 0 ? 0 : spent.getMean() / 1_000));
        node.put("p50Us", us(spent, 50));
        node.put("p90Us", us(spent, 90));
        node.put("p99Us", us(spent, 99));
        node.put("p999Us", us(spent, 99.9));
        node.put("maxUs", us(spent, 100));
    }

    /** Microseconds; 0 if nothing was recorded. */
    static double us(Histogram spent, double percentile) {
        return rounded(spent.getValueAtPercentile(percentile) / 1_000.0);
    }

    static double ratio(long amount, long count) {
        return count == 0 ? 0 : rounded((double) amount / count);
    }

    static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
