package dev.steppe.benchmarks.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.replay.GpuReplay;
import dev.steppe.replay.GpuTrace;
import dev.steppe.replay.PodArrivals;
import dev.steppe.replay.ReplayReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Replays every GPU trace in a directory with policy {@code fgd} and prints, as a table, the share of GPUs left
 * unallocated, the published results for the same traces ({@code published_allocation.csv}), and the speed.
 */
@Command(
        description = "Replays every GPU trace in a directory with the policy fgd. Prints the share of GPUs that"
                + " remain unallocated, beside the published results, and the speed.",
        footer = {
            "Alibaba's GPU trace of 2023 and the expected_results of the paper on FGD (ATC 2023), which Steppe does not"
                    + " contain. Both are published at",
            PublishedMain.SOURCE
        })
@Positional({"--directory", "--seeds"})
public final class PublishedMain extends BenchmarkProgram {
    static final String SOURCE = "https://github.com/hkust-adsl/kubernetes-scheduler-simulator";
    private static final String NODES = "openb_node_list_gpu_node.csv";
    private static final String PODS = "openb_pod_list_";
    private static final String CSV = ".csv";
    private static final int ARRIVED_PCT = 130;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            required = true,
            description = "Has openb_node_list_gpu_node.csv and the traces openb_pod_list_NAME.csv. An optional"
                    + " published_allocation.csv has rows of NAME, policy (FGD), seeds and percent arrived (100,"
                    + " 130), and ends each row with the mean percent unallocated.")
    private Path directory;

    @Option(names = "--seeds", paramLabel = "N", description = "Seeds, from 1, for the order of the pods.")
    @Range(to = SIZE_MAX)
    private int seedCount = 10;

    @Option(names = "--warm-ups", paramLabel = "N", description = "Unmeasured replays of each trace.")
    @Range(from = 0, to = SIZE_MAX)
    private int warmUpCount = 5;

    PublishedMain() {}

    /** Mean percent of all GPUs left unallocated when 100 and 130 % are requested. */
    private record Unused(double at100Pct, double at130Pct) {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new PublishedMain().launch(arguments);
    }

    @Override
    protected void checkOptions() throws IOException {
        if (!Files.isReadable(directory.resolve(NODES)) || podTables().isEmpty()) {
            throw usageError(
                    directory + " lacks " + NODES + " or a trace " + PODS + "NAME" + CSV + ": get them from " + SOURCE);
        }
    }

    @Override
    protected void measure() throws IOException, OperatingFault {
        SortedMap<String, Unused> published = published(directory.resolve("published_allocation.csv"));
        println("| trace | published 100 % | here | published 130 % | here | decisions/CPU s | planner alone |");
        println("|---|--:|--:|--:|--:|--:|--:|");
        List<Unused> theirs = new ArrayList<>();
        List<Unused> ours = new ArrayList<>();
        for (Path pods : podTables()) { // so that all traces are measured with compiled code
            replay(trace(pods), new long[warmUpCount], new long[warmUpCount]);
        }
        for (Path pods : podTables()) {
            String name = pods.getFileName().toString();
            String workload = name.substring(PODS.length(), name.length() - CSV.length());
            GpuTrace trace = trace(pods);
            long[] speeds = new long[seedCount];
            long[] plannerSpeeds = new long[seedCount];
            Unused here = replay(trace, speeds, plannerSpeeds);
            Unused there = published.get(workload);
            if (there != null) {
                theirs.add(there);
                ours.add(here);
            }
            print(workload, there, here, format("%,d | %,d", median(speeds), median(plannerSpeeds)));
        }
        if (!ours.isEmpty()) {
            print("mean", mean(theirs), mean(ours), "|");
        }
    }

    private GpuTrace trace(Path pods) throws IOException, OperatingFault {
        return GpuTrace.read(directory.resolve(NODES), pods);
    }

    private List<Path> podTables() throws IOException {
        List<Path> tables = new ArrayList<>();
        try (var files = Files.newDirectoryStream(directory, PODS + "*" + CSV)) {
            files.forEach(tables::add);
        }
        tables.sort(null);
        return tables;
    }

    private static Unused replay(GpuTrace trace, long[] speeds, long[] plannerSpeeds) throws OperatingFault {
        List<Unused> outcomes = new ArrayList<>();
        for (int i = 0; i < speeds.length; i++) {
            ReplayReport report = GpuReplay.run(
                    trace,
                    PodArrivals.of(trace, ARRIVED_PCT, i + 1L),
                    new GpuReplay.Setup(SchedulerConfig.Algorithm.FGD, 1, null));
            if (!report.violations().isEmpty()) {
                throw new OperatingFault(
                        "seed " + (i + 1) + ": " + report.violations().get(0));
            }
            List<Double> allocatedPct = report.allocatedPct();
            outcomes.add(new Unused(100 - allocatedPct.get(100), 100 - allocatedPct.get(ARRIVED_PCT)));
            speeds[i] = report.speed().perCpuSecond();
            plannerSpeeds[i] = report.speed().plannerPerCpuSecond();
        }
        return mean(outcomes);
    }

    /** The results of FGD for the traces that have both figures. */
    private static SortedMap<String, Unused> published(Path table) throws IOException, OperatingFault {
        SortedMap<String, Double> at100Pct = new TreeMap<>();
        SortedMap<String, Double> at130Pct = new TreeMap<>();
        List<String> lines = Files.exists(table) ? Files.readAllLines(table) : List.of();
        for (int i = 0; i < lines.size(); i++) {
            String[] values = lines.get(i).split(",", -1); // workload, policy, seeds, arrived, …, mean unused
            if (values.length > 4
                    && values[1].equals("FGD")
                    && List.of("100", "130").contains(values[3])) {
                try {
                    (values[3].equals("100") ? at100Pct : at130Pct)
                            .put(values[0], Double.valueOf(values[values.length - 1]));
                } catch (NumberFormatException text) {
                    throw new OperatingFault(table + ", line " + (i + 1) + ": end the row with the percent of GPUs"
                            + " left unallocated, not with \"" + values[values.length - 1] + "\"");
                }
            }
        }
        SortedMap<String, Unused> outcomes = new TreeMap<>();
        at100Pct.forEach((workload, unusedPct) -> {
            Double laterPct = at130Pct.get(workload);
            if (laterPct != null) {
                outcomes.put(workload, new Unused(unusedPct, laterPct));
            }
        });
        return outcomes;
    }

    private static Unused mean(List<Unused> outcomes) {
        return new Unused(
                outcomes.stream().mapToDouble(Unused::at100Pct).average().orElse(0),
                outcomes.stream().mapToDouble(Unused::at130Pct).average().orElse(0));
    }

    private static long median(long[] values) {
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    private void print(String name, @Nullable Unused published, Unused here, String speeds) {
        printf(
                "| %s | %s | %.2f | %s | %.2f | %s |%n",
                name,
                published == null ? "" : format("%.2f", published.at100Pct()),
                here.at100Pct(),
                published == null ? "" : format("%.2f", published.at130Pct()),
                here.at130Pct(),
                speeds);
    }
}
