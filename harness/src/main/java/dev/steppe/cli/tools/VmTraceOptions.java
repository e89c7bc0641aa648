package dev.steppe.cli.tools;

import dev.steppe.console.Range;
import dev.steppe.console.ReadableFile;
import dev.steppe.replay.VmReplay;
import dev.steppe.text.table.TableOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The tables of a trace of virtual machines, and the size of the fleet that it is replayed on. */
final class VmTraceOptions {
    @Option(
            names = "--arrivals",
            required = true,
            arity = "1..*",
            paramLabel = "CSV",
            converter = ReadableFile.class,
            description = "Tables in any order, optionally gzipped: time_s, batch_id, flavor, duration_bin, censored.")
    private List<Path> arrivals = new ArrayList<>();

    @Option(
            names = "--flavors",
            required = true,
            paramLabel = "CSV",
            converter = ReadableFile.class,
            description = "Resources of the machines: flavor, vcpu, memory_gb.")
    private Path flavors = Path.of("");

    @Option(
            names = "--durations",
            paramLabel = "CSV",
            converter = ReadableFile.class,
            description = {
                "Lifetimes of the machines: bin, min_s, max_s.",
                "Default: duration_bins.csv beside the flavors; without that file, the bins of the published trace."
            })
    private @Nullable Path durations;

    @Option(names = "--nodes", required = true, paramLabel = "N", description = "Number of nodes.")
    @Range(to = 1_000_000)
    private int nodeCount;

    VmReplay.Setup toSetup(int plannerCount, long seed, TableOptions tables) {
        Path bins = durations == null ? flavors.resolveSibling("duration_bins.csv") : durations;
        return new VmReplay.Setup(arrivals, flavors, bins, nodeCount, plannerCount, seed, tables);
    }
}
