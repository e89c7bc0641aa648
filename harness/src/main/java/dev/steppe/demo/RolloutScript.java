package dev.steppe.demo;

import java.util.List;
import java.util.SortedMap;

/**
 * A rollout as a text: the regions, what happens, and what they come to; see
 * {@code engine/docs/measure/demo.md#scripts}.
 *
 * @param file where it was read, for messages
 * @param regions names in list order
 * @param counts allocations of each region, by name
 * @param servers of each region: 1, 3, 5 or 7
 * @param nodes of each region
 * @param watcher durations of the rollout watcher that are not the default ones, in milliseconds
 * @param job settings of every submission
 */
public record RolloutScript(
        String file,
        List<String> regions,
        SortedMap<String, Integer> counts,
        int servers,
        int nodes,
        SortedMap<String, Long> watcher,
        SortedMap<String, String> job,
        List<ScriptStep> steps) {
    /** Takes an ordered copy. */
    public RolloutScript {
        regions = List.copyOf(regions);
        steps = List.copyOf(steps);
    }
}
