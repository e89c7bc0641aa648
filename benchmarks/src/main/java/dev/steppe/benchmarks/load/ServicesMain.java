package dev.steppe.benchmarks.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.console.Range;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The profile {@code services} for builds whose {@code steppe load} lacks it: what a server spends when a new
 * allocation is reported healthy, and its rolling update replaces the next allocation or succeeds. Services have ten
 * allocations with two dynamic ports each, on 1,000 nodes.
 */
@CommandLine.Command(
        description = {
            "What a server spends when an allocation is reported healthy and its rolling update"
                    + " continues: the profile services, also for builds whose steppe load lacks it.",
            "Baseline: another build, through fixture.PairedMain."
        },
        footer = "Generated from a fixed seed: 1,000 nodes as steppe load has them, and services of ten"
                + " allocations with two dynamic ports each.")
@Positional({"--updates", "--deployments"})
public final class ServicesMain extends BenchmarkProgram {
    private static final long SEED = 1;
    private static final int NODE_COUNT = 1_000;
    private static final int JOB_SIZE = 10;
    private static final long DEADLINE_MS = TimeUnit.HOURS.toMillis(24);
    private static final Update ROLLING = new Update(1, 0, DEADLINE_MS / 2, DEADLINE_MS, false);
    private static final NetworkAsk PORTS = new NetworkAsk(
            "", List.of(new NetworkAsk.Port("http", 0, 0, "", false), new NetworkAsk.Port("admin", 0, 0, "", false)));

    @Option(names = "--updates", paramLabel = "N", description = "Measured updates, after as many unmeasured ones.")
    @Range(to = SIZE_MAX)
    private int updateCount = 3_000;

    @Option(names = "--deployments", paramLabel = "N", description = "Deployments that are open meanwhile.")
    @Range(to = SIZE_MAX)
    private int openCount = 1_500;

    ServicesMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ServicesMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, OperatingFault {
        try (InvokedServer server = new InvokedServer()) {
            print(server);
        }
    }

    private void print(InvokedServer server) {
        server.propose(new Command.RegisterNodes(new FleetGenerator(SEED, FleetGenerator.DENSE).nodes(NODE_COUNT)));
        server.runUntil(view -> view.nodeCount() == NODE_COUNT);
        IntStream.range(0, openCount - 1).forEach(number -> beginUpdate(server, keyOf(number)));
        long[] ns = new long[2 * updateCount];
        long[] bytes = new long[2 * updateCount];
        for (int number = 0; number < ns.length; number++) {
            JobKey oldest = keyOf(number);
            beginUpdate(server, keyOf(number + openCount - 1));
            long startNs = server.cpuNs();
            long startBytes = server.allocatedBytes();
            finishUpdate(server, oldest);
            ns[number] = server.cpuNs() - startNs;
            bytes[number] = server.allocatedBytes() - startBytes;
            server.view().allocationsOfJob(oldest).stream()
                    .filter(Allocation::isShuttingDown)
                    .forEach(replaced -> report(server, replaced, ClientStatus.COMPLETE));
        }
        println("| deployments | a health report, ns | B |\n|--:|--:|--:|");
        printf("| %,d | %,d | %,d |%n", openCount, perReport(ns), perReport(bytes));
    }

    /** The median of the second half of the updates. */
    private static long perReport(long[] costs) {
        Arrays.sort(costs, costs.length / 2, costs.length);
        return costs[costs.length * 3 / 4] / JOB_SIZE;
    }

    /** Starts a new service, and submits its second version once the first is healthy. */
    private static void beginUpdate(InvokedServer server, JobKey key) {
        server.submit(service(key, 1));
        server.runUntil(view -> unreported(view, key).size() == JOB_SIZE);
        unreported(server.view(), key).forEach(allocation -> report(server, allocation, ClientStatus.RUNNING));
        server.runUntil(view -> isDeployed(view, key));
        server.submit(service(key, 2));
        server.runUntil(view -> !unreported(view, key).isEmpty());
    }

    private static void finishUpdate(InvokedServer server, JobKey key) {
        for (int i = 0; i < JOB_SIZE; i++) {
            report(server, unreported(server.view(), key).get(0), ClientStatus.RUNNING);
            server.runUntil(view -> !unreported(view, key).isEmpty() || isDeployed(view, key));
        }
    }

    private static void report(InvokedServer server, Allocation allocation, ClientStatus status) {
        Report report = new Report(allocation.id(), status, Allocation.Health.HEALTHY);
        server.propose(new Command.ReportAllocations(allocation.nodeId(), List.of(report)));
    }

    private static JobKey keyOf(int number) {
        return JobKey.of("service-" + number);
    }

    private static Job service(JobKey key, int release) {
        TreeMap<String, String> environment = new TreeMap<>(Map.of("RELEASE", Integer.toString(release)));
        Task task = new Task("server", "exec", 50, 64, List.of(), environment, new TreeMap<>(), Opaque.NONE);
        TaskGroup group = TaskGroup.of("web", JOB_SIZE, task).toBuilder()
                .update(ROLLING)
                .needs(new GroupNeeds(PORTS, List.of(), false, false))
                .build();
        return Job.of(key.id(), group);
    }

    private static List<Allocation> unreported(StateView view, JobKey key) {
        return view.allocationsOfJob(key).stream()
                .filter(allocation -> allocation.status().client() == ClientStatus.PENDING)
                .toList();
    }

    private static boolean isDeployed(StateView view, JobKey key) {
        return view.deploymentsOfJob(key).stream()
                .allMatch(deployment -> deployment.status() == DeploymentStatus.SUCCESSFUL);
    }
}
