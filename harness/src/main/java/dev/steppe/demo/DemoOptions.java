package dev.steppe.demo;

import dev.steppe.model.job.OnFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Options of a demo run.
 *
 * @param regions in order; the job's list if it has one
 * @param servers servers of each region: 1, 3, 5 or 7
 * @param nodes nodes of each region, from 1
 * @param maxParallel overrides the job's
 * @param onFailure overrides the job's
 * @param failing the region whose clients report version 1 as unhealthy
 * @param speed divides the job's durations, from 1
 * @param directory where data is stored; deleted at the end unless the operator chose it
 * @param seed of all random choices
 */
public record DemoOptions(
        List<String> regions,
        int servers,
        int nodes,
        Optional<Integer> maxParallel,
        Optional<OnFailure> onFailure,
        Optional<String> failing,
        double speed,
        Path directory,
        long seed) {
    /** Takes an ordered copy; rejects a failing region that is not in the list. */
    public DemoOptions {
        regions = List.copyOf(regions);
        if (failing.isPresent() && !regions.contains(failing.get())) {
            throw new IllegalArgumentException(
                    "--fail names region " + failing.get() + ", which is not one of " + regions);
        }
    }

    DemoOptions withSpeed(double newSpeed) {
        return new DemoOptions(regions, servers, nodes, maxParallel, onFailure, failing, newSpeed, directory, seed);
    }
}
