package dev.steppe.cli.tools;

import dev.steppe.console.Range;
import picocli.CommandLine.Option;

/** {@code --planners}: how many planners plan concurrently. */
final class PlannerOption {
    @Option(
            names = "--planners",
            paramLabel = "N",
            description = "Planners that plan concurrently. Default: 1; for load, half the processors, at most 8.")
    @Range(to = 64)
    private int count;

    PlannerOption(int defaultCount) {
        count = defaultCount;
    }

    int count() {
        return count;
    }
}
