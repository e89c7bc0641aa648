package dev.steppe.benchmarks.api;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.console.Range;
import dev.steppe.jobspec.Jackson;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.meter.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what a full catalog with waiting readers costs the placement of other jobs. Two development agents run the
 * same allocations, of which only one agent registers the services; both place further jobs in turn.
 */
@Command(
        description = "How long an agent takes to place jobs with and without many registrations and blocking queries"
                + " for them, and what its threads use meanwhile. Expected: a ratio of at most 1.1.",
        footer = "Generated: service jobs with one port, on simulated nodes.")
public final class CatalogMain extends BenchmarkProgram {
    private static final String JOB = """
            {"Job": {"ID": "%s", "TaskGroups": [{"Name": "g", "Count": %d, "Update": {"MaxParallel": 0},
              "Networks": [{"DynamicPorts": [{"Label": "http"}]}], "Services": [%s],
              "EphemeralDisk": {"SizeMB": 110},
              "Tasks": [{"Name": "t", "Driver": "exec", "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}}
            """;
    private static final String SERVICE = """
            {"Name": "%s", "Provider": "%s", "PortLabel": "http", "Tags": ["traefik.enable=true", "%s"]}""";
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final int WARM_UP_TURNS = 2;
    private static final long SETTLE_MS = 300;
    private static final long SHOWN_MIN_NS = 1_000_000;

    @Option(
            names = "--program",
            required = true,
            paramLabel = "FILE",
            converter = AgentProgram.class,
            description = "A steppe.jar.")
    private Path program = Path.of("");

    @Option(names = "--services", paramLabel = "N", description = "Registered services.")
    @Range
    private int serviceCount = 1_000;

    @Option(names = "--instances", paramLabel = "N", description = "Allocations of each job.")
    @Range
    private int instanceCount = 100;

    @Option(names = "--readers", paramLabel = "N", description = "Blocking queries, spread over the services.")
    @Range
    private int readerCount = 1_000;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Simulated nodes; each has room for about 900 allocations.")
    @Range
    private int nodeCount = 500;

    @Option(names = "--turns", paramLabel = "N", description = "Measured turns of each agent.")
    @Range
    private int turnCount = 15;

    @Option(names = "--jobs", paramLabel = "N", description = "Jobs of a turn, each submitted when the last is placed.")
    @Range
    private int jobsPerTurn = 50;

    CatalogMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new CatalogMain().launch(arguments);
    }

    /** One of the two agents, and what was measured of it. */
    private static final class Side {
        private final AgentClient agent;
        private final ProcessorMeter meter;
        private final List<Double> turnsMs = new ArrayList<>();
        private final SortedMap<String, Usage> byThread = new TreeMap<>();

        Side(MeasuredAgent process) throws IOException {
            agent = process.api();
            meter = process.meter();
        }
    }

    @Override
    protected void measure() throws IOException, InterruptedException, OperatingFault {
        try (MeasuredAgent left = MeasuredAgent.withNodes(program, nodeCount);
                MeasuredAgent right = MeasuredAgent.withNodes(program, nodeCount);
                HeldConnections readers = new HeldConnections(right.api().address())) {
            Side empty = new Side(left);
            Side full = new Side(right);
            fill(empty.agent, "consul"); // Simulated nodes have no Consul.
            fill(full.agent, "nomad");
            hold(readers, full.agent);
            printf(
                    "%,d registrations, %,d readers; heap in MB: without %.0f, with %.0f%n",
                    (long) serviceCount * instanceCount,
                    readerCount,
                    empty.meter.liveBytes() / 1e6,
                    full.meter.liveBytes() / 1e6);
            for (int turn = -WARM_UP_TURNS; turn < turnCount; turn++) {
                turn(turn % 2 == 0 ? empty : full, turn);
                turn(turn % 2 == 0 ? full : empty, turn);
            }
            report(empty, full);
            int early = readers.receive(readerCount, SETTLE_MS);
            place(full.agent, "service-0", SERVICE.formatted("service-0", "nomad", "changed"));
            printf(
                    "readers woken: by the placements %d, by a change of one service %d (it has %d)%n",
                    early,
                    readers.receive(readerCount, TimeUnit.SECONDS.toMillis(3)),
                    (readerCount + serviceCount - 1) / serviceCount);
        }
    }

    private void fill(AgentClient agent, String provider) throws IOException, InterruptedException, OperatingFault {
        for (int i = 0; i < serviceCount; i++) {
            place(agent, "service-" + i, SERVICE.formatted("service-" + i, provider, "live"));
        }
        for (int i = 0; i < serviceCount; i++) {
            awaitRunning(agent, "service-" + i);
        }
    }

    private void hold(HeldConnections readers, AgentClient agent)
            throws IOException, InterruptedException, OperatingFault {
        long[] indexes = new long[serviceCount];
        for (int i = 0; i < serviceCount; i++) {
            indexes[i] = await(agent, "/v1/service/service-" + i, rows -> rows.size() == instanceCount);
        }
        for (int i = 0; i < readerCount; i++) {
            readers.sendRequest(
                    "/v1/service/service-" + i % serviceCount + "?wait=5m&index=" + indexes[i % serviceCount]);
        }
    }

    /** The threads are measured until the allocations run, so their reports count too. */
    private void turn(Side side, int turn) throws IOException, InterruptedException, OperatingFault {
        ProcessorMeter.Sample before = side.meter.sample();
        long startNs = System.nanoTime();
        for (int i = 0; i < jobsPerTurn; i++) {
            place(side.agent, "job-" + turn + "-" + i, "");
        }
        double tookMs = (System.nanoTime() - startNs) / 1e6;
        awaitRunning(side.agent, "job-" + turn + "-" + (jobsPerTurn - 1));
        Thread.sleep(SETTLE_MS);
        if (turn >= 0) {
            side.turnsMs.add(tookMs);
            side.meter
                    .sample()
                    .since(before)
                    .byName()
                    .forEach((thread, usage) -> side.byThread.merge(thread, usage, Usage::plus));
        }
    }

    private void report(Side empty, Side full) {
        List<Double> ratios = new ArrayList<>();
        for (int turn = 0; turn < turnCount; turn++) {
            ratios.add(full.turnsMs.get(turn) / empty.turnsMs.get(turn));
        }
        printf(
                "ms to place %,d allocations, median: without %.0f, with %.0f;"
                        + " ratio of turns: median %.2f, quartiles %.2f and %.2f%n",
                (long) jobsPerTurn * instanceCount,
                quantile(empty.turnsMs, 0.5),
                quantile(full.turnsMs, 0.5),
                quantile(ratios, 0.5),
                quantile(ratios, 0.25),
                quantile(ratios, 0.75));
        println("thread: processor ms and allocated MB of a turn, without and with");
        full.byThread.forEach((thread, with) -> {
            Usage without = empty.byThread.getOrDefault(thread, Usage.NONE);
            if (with.cpuNs() >= SHOWN_MIN_NS * turnCount && !thread.startsWith("RMI ")) {
                printf(
                        "  %-40s %7.1f %7.1f ms %7.1f %7.1f MB%n",
                        thread,
                        without.cpuNs() / 1e6 / turnCount,
                        with.cpuNs() / 1e6 / turnCount,
                        without.allocatedBytes() / 1e6 / turnCount,
                        with.allocatedBytes() / 1e6 / turnCount);
            }
        });
    }

    private void place(AgentClient agent, String id, String service)
            throws IOException, InterruptedException, OperatingFault {
        String evaluation = agent.put("/v1/jobs", format(JOB, id, instanceCount, service))
                .path("EvalID")
                .asText();
        await(
                agent,
                "/v1/evaluation/" + evaluation,
                row -> row.path("Status").asText().equals("complete"));
    }

    private void awaitRunning(AgentClient agent, String id) throws IOException, InterruptedException, OperatingFault {
        await(
                agent,
                "/v1/job/" + id + "/summary",
                row -> row.at("/Summary/g/Running").asInt() == instanceCount);
    }

    /** Returns the index of the response that is as wanted. */
    private static long await(AgentClient agent, String path, Predicate<JsonNode> isWanted)
            throws IOException, InterruptedException, OperatingFault {
        long startNs = System.nanoTime();
        AgentClient.TextReply reply = agent.getText(path);
        while (!isWanted.test(Jackson.MAPPER.readTree(reply.text()))) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw measuredNothing(path + " does not change; give the agents more --nodes");
            }
            reply = agent.getText(path + "?wait=10s&index=" + reply.index());
        }
        return reply.index();
    }

    private static double quantile(List<Double> figures, double share) {
        return figures.stream().sorted().toList().get((int) Math.round(share * (figures.size() - 1)));
    }
}
