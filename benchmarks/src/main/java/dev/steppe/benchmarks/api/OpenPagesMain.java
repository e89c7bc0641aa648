package dev.steppe.benchmarks.api;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.console.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what open web pages cost a server that places as fast as it can. */
@Command(
        description = "What open web pages cost placement: one server places jobs in turns with and without them."
                + " Expected: no ratio beyond 5 %%.",
        footer = "Batch jobs of one allocation (batch.json) on simulated nodes. The pages take the views of pages.txt"
                + " in turn; a test compares that file with what a browser requests.")
public final class OpenPagesMain extends BenchmarkProgram {
    private static final int CONNECTIONS = 32;
    private static final long POLL_MS = 20;
    private static final long SETTLE_MS = 1_000;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final String PLACEMENTS = "steppe_placements_total";

    @Option(
            names = "--program",
            paramLabel = "FILE",
            required = true,
            converter = AgentProgram.class,
            description = "A steppe.jar, or the launcher steppe of a package.")
    private Path program = Path.of("");

    @Option(names = "--pages", paramLabel = "N", description = "Open pages; 0 shows the noise of the comparison.")
    @Range(from = 0, to = 500)
    private int pageCount = 20;

    @Option(names = "--nodes", paramLabel = "N", description = "Simulated nodes.")
    @Range
    private int nodeCount = 1_000;

    @Option(names = "--pairs", paramLabel = "N", description = "Measured pairs of turns, after an unmeasured pair.")
    @Range(to = 1_000)
    private int pairCount = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "Length of a turn. Busy pages read every ten seconds.")
    @Range(from = 0, isAbove = true, to = 600)
    private double turnSeconds = 15;

    private record Turn(double placementsPerSecond, double processorUs, long requestCount, long bytes) {}

    private record Pair(Turn without, Turn with) {}

    OpenPagesMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new OpenPagesMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, InterruptedException, OperatingFault {
        List<Pair> pairs = new ArrayList<>();
        try (MeasuredAgent server = MeasuredAgent.withNodes(program, nodeCount)) {
            SubmissionLoop loop = new SubmissionLoop(server.api().address(), SubmissionKind.META);
            for (int number = 0; number <= pairCount; number++) {
                boolean arePagesFirst = number % 2 == 0;
                Turn first = turn(server, loop, arePagesFirst ? pageCount : 0);
                Turn second = turn(server, loop, arePagesFirst ? 0 : pageCount);
                Pair pair = arePagesFirst ? new Pair(second, first) : new Pair(first, second);
                printf(
                        "%-7s %,8.0f placements/s without pages, %,8.0f with them, which read %,d times and %,d KiB%n",
                        number == 0 ? "warm-up" : "pair " + number,
                        pair.without().placementsPerSecond(),
                        pair.with().placementsPerSecond(),
                        pair.with().requestCount(),
                        pair.with().bytes() >> 10);
                pairs.add(pair);
            }
        }
        pairs.remove(0);
        report("placements/s", pairs, Turn::placementsPerSecond);
        report("us of the server's processor time a placement", pairs, Turn::processorUs);
    }

    private void report(String unit, List<Pair> pairs, ToDoubleFunction<Turn> figure) {
        double[] ratios = pairs.stream()
                .mapToDouble(pair -> figure.applyAsDouble(pair.with()) / figure.applyAsDouble(pair.without()))
                .sorted()
                .toArray();
        double[] without =
                pairs.stream().map(Pair::without).mapToDouble(figure).sorted().toArray();
        printf(
                "%,10.1f %s without pages; with them x %.3f (median; from %.3f to %.3f)%n",
                without[pairCount / 2], unit, ratios[pairCount / 2], ratios[0], ratios[pairCount - 1]);
    }

    private Turn turn(MeasuredAgent server, SubmissionLoop loop, int openCount)
            throws IOException, InterruptedException, OperatingFault {
        AgentClient api = server.api();
        collect(api);
        OpenPage.Traffic traffic = new OpenPage.Traffic(new LongAdder(), new LongAdder());
        List<String> views = OpenPage.views();
        String nodesIndex = Long.toString(api.getText("/v1/nodes?per_page=1").index());
        List<OpenPage> pages = new ArrayList<>();
        try {
            for (int i = 0; i < openCount; i++) {
                pages.add(new OpenPage(api, views.get(i % views.size()).replace("NODES_INDEX", nodesIndex), traffic));
            }
            Thread.sleep(SETTLE_MS);
            traffic.requestCount().reset();
            traffic.bytes().reset();
            long placedBefore = placedCount(api);
            long startProcessorNs = server.processorNs();
            long startNs = System.nanoTime();
            int jobCount = loop.run(CONNECTIONS, Integer.MAX_VALUE, (long) (turnSeconds * 1e9))
                    .jobCount();
            for (long sinceNs = System.nanoTime(); placedCount(api) < placedBefore + jobCount; ) {
                pause(sinceNs, "not all jobs were placed: add --nodes");
            }
            return new Turn(
                    jobCount * 1e9 / (double) (System.nanoTime() - startNs),
                    (double) (server.processorNs() - startProcessorNs) / 1e3 / jobCount,
                    traffic.requestCount().sum(),
                    traffic.bytes().sum());
        } finally {
            for (OpenPage page : pages) {
                page.close();
            }
        }
    }

    /** Every turn begins without jobs. */
    private static void collect(AgentClient api) throws IOException, InterruptedException, OperatingFault {
        for (long sinceNs = System.nanoTime(); api.text("/v1/jobs?per_page=1").contains("ID"); ) {
            api.put("/v1/system/gc", "");
            Thread.sleep(SETTLE_MS);
            pause(sinceNs, "the jobs of the previous turn were not collected: lower --seconds");
        }
    }

    private static void pause(long sinceNs, String timeoutMessage)
            throws IOException, InterruptedException, OperatingFault {
        if (System.nanoTime() - sinceNs > TIMEOUT_NS) {
            throw new IOException(timeoutMessage);
        }
        Thread.sleep(POLL_MS);
    }

    private static long placedCount(AgentClient api) throws IOException, InterruptedException, OperatingFault {
        return api.text("/v1/metrics?format=prometheus&scope=process")
                .lines()
                .filter(line -> line.startsWith(PLACEMENTS))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
