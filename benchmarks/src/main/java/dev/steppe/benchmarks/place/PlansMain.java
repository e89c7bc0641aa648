package dev.steppe.benchmarks.place;

import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether two builds make the same plans, by the checksums of {@link RandomPlanning}. */
@Command(
        description = "A checksum of the plans for random work. Two builds that print the same make the same plans.",
        footer = "Generated from each seed: 260 to 499 nodes, and new and changed jobs with preferences,"
                + " distinct constraints, ports, canaries and preemption.")
@Positional({"--seeds", "--rounds"})
public final class PlansMain extends BenchmarkProgram {
    @Option(names = "--seeds", paramLabel = "N", description = "Seeds, from 0; a row for each.")
    @Range
    private int seedCount = 12;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds of four jobs for each seed.")
    @Range
    private int rounds = 60;

    PlansMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new PlansMain().launch(arguments);
    }

    @Override
    protected void measure() {
        println("| seed | placements | stops | evictions | checksum |\n|--:|--:|--:|--:|--:|");
        for (int seed = 0; seed < seedCount; seed++) {
            RandomPlanning planning = new RandomPlanning(seed);
            for (int round = 0; round < rounds; round++) {
                planning.runRound();
            }
            RandomPlanning.Totals totals = planning.totals();
            if (totals.placeCount() == 0) {
                throw measuredNothing("seed " + seed + " placed no allocation; raise --rounds");
            }
            printf(
                    "| %d | %d | %d | %d | %d |%n",
                    seed, totals.placeCount(), totals.stopCount(), totals.evictionCount(), totals.checksum());
        }
    }
}
