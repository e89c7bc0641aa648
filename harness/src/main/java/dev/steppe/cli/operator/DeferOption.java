package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --defer} of the commands that begin a rollout. */
final class DeferOption {
    @Option(
            names = {"--defer", "-defer"},
            paramLabel = "REGION",
            description = "Go on without this region of the job. It keeps serving, and catches up after the rollout.")
    private List<String> regions = new ArrayList<>();

    boolean contains(String region) {
        return regions.contains(region);
    }

    void addTo(ObjectNode body) {
        if (!regions.isEmpty()) {
            regions.forEach(body.putArray("DeferredRegions")::add);
        }
    }
}
