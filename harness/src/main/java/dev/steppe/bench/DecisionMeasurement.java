package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.bench.place.InterleavedRuns;
import dev.steppe.bench.place.PlaceWorld;
import java.util.List;

/** The planner's processor time for a placement, by size of fleet and job, beside a plain loop over the same nodes. */
final class DecisionMeasurement {
    static final List<Integer> JOB_SIZES = List.of(1, 64, 1_024);

    /** Unmeasured rounds of the planner for each measured one: it needs the JIT compiler longer than the loop. */
    private static final int WARMING_FACTOR = 8;

    private static final String LOOP = "loop";

    private DecisionMeasurement() {}

    static ObjectNode measure(int roundCount, List<Integer> nodeCounts) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        ArrayNode fleets = document.putArray("fleets");
        nodeCounts.forEach(nodeCount -> measure(fleets.addObject(), nodeCount, roundCount));
        return document;
    }

    private static void measure(ObjectNode fleet, int nodeCount, int roundCount) {
        List<PlaceWorld> worlds = JOB_SIZES.stream()
                .map(jobSize -> new PlaceWorld(nodeCount, jobSize))
                .toList();
        InterleavedRuns runs = InterleavedRuns.ofManyRounds();
        for (int i = 0; i < worlds.size(); i++) {
            runs.with(String.valueOf(JOB_SIZES.get(i)), worlds.get(i)::plan);
        }
        runs.run(WARMING_FACTOR * roundCount, 0);
        // The sum of the nodes found is used, so that the compiler cannot drop the search.
        runs.with(LOOP, () -> worlds.get(0).loop(true) == Long.MIN_VALUE ? 1 : PlaceWorld.ROUND);
        runs.run(1, roundCount);
        fleet.put("nodes", nodeCount);
        fleet.put("loopUs", runs.ns(LOOP) / 1_000);
        ArrayNode planner = fleet.putArray("planner");
        JOB_SIZES.forEach(jobSize ->
                planner.addObject().put("jobSize", jobSize).put("cpuUs", runs.ns(String.valueOf(jobSize)) / 1_000));
    }
}
