package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.bench.place.PlaceWorld;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The CPU time of a placement by the planner and by Netflix Fenzo, with the same jobs and the same fleet, of which 75 %
 * is allocated ({@link PlaceWorld}). Fenzo schedules each job in one call on the last view: once evaluating every node,
 * and once accepting the first that would be nine tenths full. Counts all threads, measured in interleaved runs.
 */
@Command(
        description = {
            "The CPU time of a placement by the planner and by Netflix Fenzo, on a fleet with 75 %% of"
                    + " its memory allocated.",
            "Needs the class path in peers.classpath, beside benchmarks.jar. Takes minutes."
        },
        footer = "Generated from a fixed seed: nodes of 32, 64 and 96 cores, and batch jobs with allocations"
                + " of 40 sizes.")
@Positional({"--rounds", "--nodes", "--job-size"})
public final class FenzoMain extends BenchmarkProgram {
    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    @Range(to = SIZE_MAX)
    private int rounds = 3;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes of the fleet.")
    @Range(from = 50, to = SIZE_MAX)
    private int nodeCount = 10_000;

    @Option(names = "--job-size", paramLabel = "N", split = ",", description = "Allocations of a job; a row for each.")
    @Range(to = PlaceWorld.ROUND)
    private List<Integer> jobSizes = List.of(1, 64, 1_024);

    FenzoMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new FenzoMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| nodes | jobs of | planner, ns | Fenzo, every node | Fenzo, good enough"
                + " | every node : planner | good enough : planner |\n|--:|--:|--:|--:|--:|--:|--:|");
        for (int jobSize : jobSizes) {
            print(jobSize);
        }
    }

    private void print(int jobSize) {
        InterleavedRuns runs = FenzoComparison.run(new PlaceWorld(nodeCount, jobSize), rounds);
        printf(
                "| %,d | %,d | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |%n",
                nodeCount,
                jobSize,
                runs.ns("planner"),
                runs.ns("every node"),
                runs.ns("good enough"),
                runs.ratio("every node", "planner"),
                runs.ratio("good enough", "planner"));
    }
}
