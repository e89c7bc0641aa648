package dev.steppe.benchmarks.api;

import dev.steppe.benchmarks.api.JvmMeter.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures jobs that arrive one by one through HTTP, with one client at servers that it starts in turn.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.api.SubmissionsMain MEASURE KIND
 * PROGRAM...}. {@code KIND} is a {@link SubmissionKind}; for programs see {@link ServerProcess}. Each figure is also
 * given as a multiple of that of the first program. The measures:
 *
 * <ul>
 *   <li>{@code latency}: one connection, in the first ten seconds of a server without nodes;
 *   <li>{@code rate}: 64 connections to a server without nodes, for ten seconds after ten of warm-up;
 *   <li>{@code cost}: what a job costs the threads of a server, from its request to its end on a simulated node.
 * </ul>
 *
 * <p>{@code -Dseconds} and {@code -Djobs} change the length of warm-up and measurement.
 */
public final class SubmissionsMain {
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(Integer.getInteger("seconds", 10));
    private static final int JOB_COUNT = Integer.getInteger("jobs", 50_000);
    private static final int RATE_CONNECTIONS = 64;
    private static final int COST_CONNECTIONS = 32;
    private static final int NODE_COUNT = 2_000;
    private static final long SETTLED_MS = 500;

    /** Parts of the names of threads that belong to the simulated nodes, or to the measurement. */
    private static final List<String> FOREIGN_THREADS = List.of("nodes", "client", "RMI", "JMX", "Attach");

    private record Figure(String unit, double value) {}

    private SubmissionsMain() {}

    /** Takes the measure, the kind of submission, and the programs. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 3) {
            throw new IllegalArgumentException(
                    "usage: latency|rate|cost meta|unique|source|dispatch STEPPE_JAR|STEPPE|NOMAD...");
        }
        SubmissionKind kind = SubmissionKind.valueOf(arguments[1].toUpperCase(Locale.ROOT));
        List<Figure> first = List.of();
        for (String name : Arrays.copyOfRange(arguments, 2, arguments.length)) {
            System.out.println(name);
            Path program = Path.of(name);
            List<Figure> figures = switch (arguments[0]) {
                case "latency" -> latency(program, kind);
                case "rate" -> rate(program, kind);
                case "cost" -> cost(program, kind);
                default -> throw new IllegalArgumentException(arguments[0] + ": write latency, rate or cost");
            };
            first = first.isEmpty() ? figures : first;
            for (int i = 0; i < figures.size(); i++) {
                Figure figure = figures.get(i);
                double ratio = figure.value() / first.get(i).value();
                System.out.printf(Locale.ROOT, "  %,12.2f  x %5.2f  %s%n", figure.value(), ratio, figure.unit());
            }
        }
    }

    private static SubmissionLoop loop(ServerProcess server, SubmissionKind kind)
            throws IOException, InterruptedException {
        if (kind == SubmissionKind.DISPATCH) {
            server.calls().put("/v1/jobs", SubmissionKind.parent());
        }
        return new SubmissionLoop(server.calls().address(), kind);
    }

    private static List<Figure> latency(Path program, SubmissionKind kind) throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.withoutNodes(program)) {
            return timed(server, loop(server, kind), 1);
        }
    }

    private static List<Figure> rate(Path program, SubmissionKind kind) throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.withoutNodes(program)) {
            SubmissionLoop loop = loop(server, kind);
            SubmissionLoop.Result warmUp = loop.run(RATE_CONNECTIONS, Integer.MAX_VALUE, WINDOW_NS);
            return Stream.concat(
                            Stream.of(new Figure("jobs/s during the warm-up", warmUp.jobsPerSecond())),
                            timed(server, loop, RATE_CONNECTIONS).stream())
                    .toList();
        }
    }

    private static List<Figure> timed(ServerProcess server, SubmissionLoop loop, int connectionCount)
            throws IOException {
        long processorNs = server.processorNs();
        SubmissionLoop.Result result = loop.run(connectionCount, Integer.MAX_VALUE, WINDOW_NS);
        return List.of(
                new Figure("jobs/s", result.jobsPerSecond()),
                new Figure("ms p50", result.latencyMs(0.5)),
                new Figure("ms p99", result.latencyMs(0.99)),
                new Figure(
                        "us of processor time a job, whole process",
                        (server.processorNs() - processorNs) / 1e3 / result.jobCount()));
    }

    private static List<Figure> cost(Path program, SubmissionKind kind) throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.withNodes(program, NODE_COUNT);
                JvmMeter meter = new JvmMeter(server.pid())) {
            SubmissionLoop loop = loop(server, kind);
            runToEnd(server, loop);
            long firstIndex = runToEnd(server, loop);
            long liveBytes = meter.liveBytes();
            SortedMap<String, Usage> before = meter.usageByThread();
            long lastIndex = runToEnd(server, loop);
            Usage total = serverUsage(before, meter.usageByThread());
            return List.of(
                    new Figure("us of processor time a job", total.processorNs() / 1e3 / JOB_COUNT),
                    new Figure("bytes allocated a job", (double) total.allocatedBytes() / JOB_COUNT),
                    new Figure("bytes of heap kept a job", (double) (meter.liveBytes() - liveBytes) / JOB_COUNT),
                    new Figure("log entries a job", (double) (lastIndex - firstIndex) / JOB_COUNT));
        }
    }

    /** Submits jobs, and returns the index after which no allocation has changed for a while. */
    private static long runToEnd(ServerProcess server, SubmissionLoop loop) throws IOException, InterruptedException {
        loop.run(COST_CONNECTIONS, JOB_COUNT, Long.MAX_VALUE);
        long index = -1;
        for (long next = 0; next > index; ) {
            index = next;
            Thread.sleep(SETTLED_MS);
            next = server.calls().get("/v1/allocations?prefix=00000000").index();
        }
        return index;
    }

    /** Prints the share of each thread as well. */
    private static Usage serverUsage(SortedMap<String, Usage> before, SortedMap<String, Usage> after) {
        Usage total = Usage.NONE;
        for (Map.Entry<String, Usage> thread : after.entrySet()) {
            Usage used = thread.getValue().since(before.getOrDefault(thread.getKey(), Usage.NONE));
            if (FOREIGN_THREADS.stream().noneMatch(thread.getKey()::contains)) {
                total = total.plus(used);
                double us = used.processorNs() / 1e3 / JOB_COUNT;
                if (us >= 1) {
                    long bytes = used.allocatedBytes() / JOB_COUNT;
                    System.out.printf(Locale.ROOT, "    %6.1f us %,7d B  %s%n", us, bytes, thread.getKey());
                }
            }
        }
        return total;
    }
}
