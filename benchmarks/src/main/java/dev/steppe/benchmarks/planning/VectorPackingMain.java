package dev.steppe.benchmarks.planning;

import dev.steppe.api.Planning;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.placement.PlannedWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The nodes that {@link Planning} needs for public instances of vector bin packing.
 *
 * <p>They are from "Classification and evaluation of the algorithms for vector bin packing".
 */
@Command(
        description = "Packs every instance in a directory, checks the result, and prints the nodes used.",
        footer = {
            "Instances in the format VBP, which Steppe does not contain. Those of the paper \"Classification"
                    + " and evaluation of the algorithms for vector bin packing\" are published at",
            VectorPackingMain.SOURCE
        })
@Positional("--directory")
public final class VectorPackingMain extends BenchmarkProgram {
    static final String SOURCE = "https://github.com/Vectorpack/experiments_vector_paper";

    @Option(names = "--directory", paramLabel = "DIR", required = true, description = "Has the files NAME.vbp.")
    private Path directory;

    @Option(names = "--effort", paramLabel = "N", description = "Of the search.")
    @Range(from = 0, to = SIZE_MAX)
    private int effort = Planning.DEFAULT_EFFORT;

    @Option(names = "--timefold", description = "Also give Timefold each instance, for the time that Steppe took.")
    private boolean withTimefold;

    VectorPackingMain() {}

    /** Runs the program, and exits. */
    public static void main(String[] arguments) {
        new VectorPackingMain().launch(arguments);
    }

    @Override
    protected void checkOptions() throws IOException {
        if (!Files.isDirectory(directory) || instances().isEmpty()) {
            throw usageError(directory + " has no file NAME.vbp: get some from " + SOURCE);
        }
    }

    private List<Path> instances() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".vbp"))
                    .sorted()
                    .toList();
        }
    }

    @Override
    protected void measure() throws IOException, OperatingFault {
        println("| instance | ms | Steppe | Timefold |");
        println("|---|--:|--:|--:|");
        long allMs = 0;
        long allOurs = 0;
        long allTheirs = 0;
        for (Path file : instances()) {
            Bins bins = Bins.read(file);
            long startNs = System.nanoTime();
            PlannedWork work =
                    Planning.builder(bins.nodes()).effort(effort).build().place(bins.jobs());
            Duration time = Duration.ofNanos(System.nanoTime() - startNs);
            int[] binOfItem = new int[bins.sizes.length];
            Arrays.fill(binOfItem, -1);
            work.assignments().forEach(each -> binOfItem[Bins.itemOf(each.slot())] = Integer.parseInt(each.nodeId()));
            int ours = bins.checkedLoads(binOfItem).length;
            int theirs = withTimefold ? bins.checkedLoads(Timefold.pack(bins, time)).length : 0;
            print(file.getFileName().toString(), time.toMillis(), ours, theirs);
            allMs += time.toMillis();
            allOurs += ours;
            allTheirs += theirs;
        }
        print("all", allMs, allOurs, allTheirs);
    }

    private void print(String name, long ms, long ours, long theirs) {
        printf("| %s | %d | %d | %s |%n", name, ms, ours, withTimefold ? Long.toString(theirs) : "");
    }
}
