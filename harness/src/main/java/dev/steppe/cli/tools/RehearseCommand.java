package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.demo.DemoNodes;
import dev.steppe.demo.DemoReport;
import dev.steppe.demo.DemoRun;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.sim.QuietLog;
import dev.steppe.sim.region.Rehearsal;
import dev.steppe.sim.region.Rehearsal.Fault;
import dev.steppe.sim.region.Rehearsal.Planned;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code steppe rehearse}: what the rollout of a job comes to under named failures, in simulated regions. */
@Command(
        name = "rehearse",
        description = "Simulates the rollout of a job over its regions, under failures that you name.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class RehearseCommand implements Callable<Integer> {
    private static final List<DeploymentStatus> STATES = List.of(
            DeploymentStatus.PENDING, DeploymentStatus.RUNNING, DeploymentStatus.BLOCKED, DeploymentStatus.UNBLOCKING);

    @Spec
    private CommandSpec spec;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private JobFileArgument file = new JobFileArgument();

    @Mixin
    private SeedOption seed = new SeedOption(1L);

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of each region.")
    @Range(to = 1_000)
    private int nodes = 20;

    @Option(
            names = "--fail",
            paramLabel = "REGION@STATE",
            description = "From this state on the new version is unhealthy in the region: pending, running, blocked"
                    + " or unblocking. May be repeated, like --cut and --kill-leader.")
    private List<String> failing = new ArrayList<>();

    @Option(
            names = "--cut",
            paramLabel = "REGION@STATE",
            description = "In this state the region loses its connections with the others, for good.")
    private List<String> cut = new ArrayList<>();

    @Option(
            names = "--kill-leader",
            paramLabel = "REGION@STATE",
            description = "In this state the region loses its leader, and another server takes over.")
    private List<String> leaderless = new ArrayList<>();

    @Override
    public Integer call() throws OperatingFault, IOException {
        Job job = file.read().job();
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            throw usage("the job names no regions: add a multiregion block");
        }
        DemoRun.hindrance(job).ifPresent(message -> {
            throw usage(message);
        });
        List<Planned> faults = new ArrayList<>();
        failing.forEach(text -> faults.add(planned("--fail", Fault.FAIL, text, multiregion)));
        cut.forEach(text -> faults.add(planned("--cut", Fault.CUT, text, multiregion)));
        leaderless.forEach(text -> faults.add(planned("--kill-leader", Fault.KILL_LEADER, text, multiregion)));
        long seedUsed = seed.choose();
        long startNs = System.nanoTime();
        Rehearsal.Result result = runQuietly(new Rehearsal(job, DemoNodes.byRegion(job, nodes), faults, seedUsed));
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        output.print(() -> document(result, seedUsed, elapsedMs), out -> print(out, result));
        return 0;
    }

    private Planned planned(String option, Fault fault, String text, Multiregion multiregion) {
        int at = text.indexOf('@');
        String region = at < 0 ? text : text.substring(0, at);
        String state = at < 0 ? "" : text.substring(at + 1);
        if (!multiregion.regionNames().contains(region)) {
            throw usage(option + " " + text + ": the job has no region '" + region + "'; it has "
                    + String.join(", ", multiregion.regionNames()));
        }
        return STATES.stream()
                .filter(status -> status.text().equals(state))
                .findFirst()
                .map(status -> new Planned(fault, region, status))
                .orElseThrow(() -> usage(
                        option + " " + text + ": write " + region + "@ and pending, running, blocked or unblocking"));
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private static Rehearsal.Result runQuietly(Rehearsal rehearsal) throws OperatingFault {
        QuietLog quiet = new QuietLog();
        try {
            return rehearsal.run(() -> false);
        } finally {
            quiet.restore();
        }
    }

    private static String document(Rehearsal.Result result, long seed, long elapsedMs) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/rehearse/v1");
        root.put("seed", seed);
        root.put("elapsedMs", elapsedMs);
        root.put("virtualElapsedMs", result.elapsedMs());
        root.put("outcome", result.outcome());
        for (Rehearsal.Part part : result.parts()) {
            DemoDocument.region(root.withArrayProperty("regions").addObject(), DemoReport.Region.of(part));
        }
        for (Rehearsal.Event event : result.events()) {
            root.withArrayProperty("events")
                    .addObject()
                    .put("atMs", event.atMs())
                    .put("region", event.region())
                    .put("event", event.event())
                    .put("detail", event.detail());
        }
        return root.toPrettyString();
    }

    private static void print(PrintWriter out, Rehearsal.Result result) {
        for (Rehearsal.Event event : result.events()) {
            out.printf(
                    Locale.ROOT,
                    "%9.2f s  %-12s %-11s %s%n",
                    event.atMs() / 1000.0,
                    event.region(),
                    event.event(),
                    event.detail());
        }
        out.printf(Locale.ROOT, "%n%s after %.0f s%n", result.outcome(), result.elapsedMs() / 1000.0);
        for (Rehearsal.Part part : result.parts()) {
            DemoScreen.print(out, DemoReport.Region.of(part));
        }
    }
}
