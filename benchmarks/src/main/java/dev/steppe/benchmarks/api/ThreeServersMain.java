package dev.steppe.benchmarks.api;

import dev.steppe.bench.Median;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.meter.ProcessorMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures distinct jobs that arrive through HTTP at the leader of three processes, for several programs in turn.
 *
 * <p>It measures them cold, warm, in bulk, and beside subscribers and filters, with the heap of the servers and the
 * rate that would fill the busiest thread.
 */
@Command(
        description = {
            "Submits distinct jobs through HTTP to three servers that it starts for each program in turn. Each figure"
                    + " is the median of the rounds, and is also given as a multiple of that of the first program.",
            "latency: one connection to new servers without nodes.",
            "cost: 64 connections to Steppe, with the simulated nodes of the first program: cold and warm, by"
                    + " thread, and the heap. STEPPE_JAVA_OPTIONS=-XX:ActiveProcessorCount=32 gives the threads of a"
                    + " large server. The heap of a job includes its events until their buffer is full: -Xmx1g there"
                    + " makes the warm-up fill it.",
            "load: the same, and beside subscribers and filters, with services, and in bulk."
        },
        footer = "A batch job of one allocation with every field, and a service of three (batch.json and service.json"
                + " in this jar). Each job has its own environment.")
@Positional({"--measure", "--program"})
public final class ThreeServersMain extends BenchmarkProgram {
    private static final int CONNECTIONS = 64;
    private static final int BULK_CONNECTIONS = 6;
    private static final int BULK_JOBS = 64;
    private static final int SUBSCRIBERS = 10;
    private static final long FILTER_START_MS = 50;
    /** Threads that take less for a job are not shown. */
    private static final double THREAD_MIN_US = 5;

    private enum Measure {
        LATENCY,
        COST,
        LOAD
    }

    @Option(names = "--measure", paramLabel = "MEASURE", required = true, description = "What to measure.")
    private Measure measure;

    @Option(
            names = "--program",
            paramLabel = "FILE",
            required = true,
            converter = AgentProgram.class,
            description = AgentProgram.DESCRIPTION)
    private List<Path> programs = List.of();

    @Option(names = "--rounds", paramLabel = "N", description = "Turns of each program.")
    @Range
    private int roundCount = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "The time of each measurement.")
    @Range(from = 0, isAbove = true, to = SIZE_MAX)
    private double windowSeconds = 15;

    @Option(
            names = "--warm-up-jobs",
            paramLabel = "N",
            description = "cost, load: batch jobs before the warm figures, and a tenth as many services.")
    @Range
    private int warmUpCount = 100_000;

    @Option(names = "--nodes", paramLabel = "N", description = "cost, load: simulated nodes.")
    @Range
    private int nodeCount = 5_000;

    /** The values of all rounds of the program that has its turn, by unit. */
    private Map<String, List<Double>> figures = Map.of();

    ThreeServersMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new ThreeServersMain().launch(arguments);
    }

    @Override
    protected void checkOptions() {
        if (measure == Measure.LATENCY) {
            rejectFor(measure, "--warm-up-jobs", "--nodes");
        } else if (programs.stream().anyMatch(program -> program.endsWith("nomad"))) {
            throw usageError("simulated nodes cannot join Nomad: measure its latency");
        }
    }

    @Override
    protected void measure() throws Exception {
        List<Map<String, List<Double>>> byProgram = new ArrayList<>();
        programs.forEach(program -> byProgram.add(new LinkedHashMap<>()));
        for (int turn = 0; turn < roundCount * programs.size(); turn++) {
            figures = byProgram.get(turn % programs.size());
            play(programs.get(turn % programs.size()));
        }
        for (int i = 0; i < programs.size(); i++) {
            println(programs.get(i).toString());
            byProgram.get(i).forEach((unit, values) -> {
                double first = median(byProgram.get(0).getOrDefault(unit, List.of(0.0)));
                if (first == 0) {
                    printf("  %,12.2f            %s%n", median(values), unit);
                } else {
                    printf("  %,12.2f  x %6.3f  %s%n", median(values), median(values) / first, unit);
                }
            });
        }
    }

    private static double median(List<Double> values) {
        return Median.of(values, Double::doubleValue);
    }

    private void note(String unit, double value) {
        figures.computeIfAbsent(unit, _ -> new ArrayList<>()).add(value);
    }

    private void play(Path program) throws Exception {
        Path directory = Files.createTempDirectory("steppe-servers-");
        TemporaryDirectories.add(directory);
        try (RegionUnderLoad region = new RegionUnderLoad(program, directory)) {
            region.start();
            if (measure == Measure.LATENCY) {
                note("ms p50", window(region.loop(SubmissionKind.UNIQUE, 1), 1).latencyMs(0.5));
            } else {
                region.addNodes(programs.get(0), nodeCount);
                load(region);
            }
        } finally {
            TemporaryDirectories.delete(directory);
        }
    }

    private SubmissionLoop.Result window(SubmissionLoop loop, int connectionCount) throws IOException {
        return loop.run(connectionCount, Integer.MAX_VALUE, (long) (windowSeconds * 1e9));
    }

    private void load(RegionUnderLoad region) throws Exception {
        SubmissionLoop loop = region.loop(SubmissionKind.UNIQUE, 1);
        note("jobs/s, cold", window(loop, CONNECTIONS).jobsPerSecond());
        ProcessorMeter meter = region.leaderMeter();
        warmUp(region, loop, warmUpCount);
        ProcessorMeter.Sample before = meter.sample();
        SubmissionLoop.Result warm = cost(region, loop, "batch job");
        noteThreads(meter.sample().since(before), warm.jobCount());
        note("jobs/s, warm", warm.jobsPerSecond());
        if (measure == Measure.LOAD) {
            besideReaders(region, loop, warm);
        }
        // A full collection shrinks the heap, so no window follows it without a warm-up.
        long liveBytes = meter.liveBytes();
        int keptCount = Math.max(1, warmUpCount / 4);
        warmUp(region, loop, keptCount);
        note("bytes of the leader's heap a batch job", (double) (meter.liveBytes() - liveBytes) / keptCount);
        if (measure == Measure.LOAD) {
            otherRequests(region);
        }
    }

    private void noteThreads(ProcessorMeter.Sample used, long jobCount) {
        used.byName().forEach((thread, usage) -> {
            double us = usage.cpuNs() / 1e3 / jobCount;
            if (us >= THREAD_MIN_US) {
                note("us of that on the leader's " + thread, us);
            }
        });
        long busiestNs = used.threads().values().stream()
                .mapToLong(thread -> thread.usage().cpuNs())
                .max()
                .orElseThrow();
        note("jobs/s at which its busiest thread fills a processor (calculated)", 1e9 * jobCount / busiestNs);
    }

    private void besideReaders(RegionUnderLoad region, SubmissionLoop loop, SubmissionLoop.Result warm)
            throws Exception {

        region.startReaders(SUBSCRIBERS, "/v1/event/stream");
        window(loop, CONNECTIONS);
        double followed = window(loop, CONNECTIONS).jobsPerSecond();
        note("streams of ten that fell behind and ended", region.stopReaders());
        note(
                "of the rate with ten subscribers",
                2 * followed / (warm.jobsPerSecond() + window(loop, CONNECTIONS).jobsPerSecond()));

        region.awaitEvaluations();
        region.startReaders(2, "/v1/jobs?filter=Name%20%3D%3D%20%22none%22");
        Thread.sleep(FILTER_START_MS);
        note("ms for a submission beside two filters", loop.run(1, 1, 0).latencyMs(1));
        note("filters that had ended by then", region.stopReaders());
    }

    private void otherRequests(RegionUnderLoad region) throws Exception {
        warmUp(region, region.loop(SubmissionKind.UNIQUE, 1), 1); // Waits out an election.
        region.findLeader(); // A full collection may last longer than an election timeout.
        SubmissionLoop services = region.loop(SubmissionKind.SERVICE, 1);
        warmUp(region, services, warmUpCount / 10);
        cost(region, services, "service");

        long startNs = System.nanoTime();
        if (region.command("job status " + RegionUnderLoad.FIRST_JOB).start().waitFor() != 0) {
            throw new IOException("job status failed");
        }
        note("s for job status", (System.nanoTime() - startNs) / 1e9);
        if (region.hasBulkRoute()) { // Last, as its jobs would make the state larger than that of other programs.
            SubmissionLoop bulk = region.loop(SubmissionKind.UNIQUE, BULK_JOBS);
            window(bulk, BULK_CONNECTIONS);
            note("jobs/s in bulk", BULK_JOBS * window(bulk, BULK_CONNECTIONS).jobsPerSecond());
        }
    }

    private static void warmUp(RegionUnderLoad region, SubmissionLoop loop, int jobCount) throws Exception {
        loop.run(CONNECTIONS, jobCount, Long.MAX_VALUE);
        region.awaitEvaluations();
    }

    private SubmissionLoop.Result cost(RegionUnderLoad region, SubmissionLoop loop, String kind) throws Exception {
        long startNs = region.processorNs();
        SubmissionLoop.Result result = window(loop, CONNECTIONS);
        region.awaitEvaluations();
        note("us of the servers' processor time a " + kind, (region.processorNs() - startNs) / 1e3 / result.jobCount());
        return result;
    }
}
