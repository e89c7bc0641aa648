package dev.steppe.planner;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Usage;
import java.util.List;
import java.util.Map;

/**
 * A later state of a view, in which a waiting job is planned to find out what it should reserve.
 *
 * @param ended the allocations that are gone by then
 * @param claimed for each node that the job may use, by ordinal, what jobs ahead of it will have taken
 * @param quotaChange how the usage of the job's quota differs by then
 */
public record FutureView(List<Allocation> ended, Map<Integer, NodeAmounts> claimed, Usage quotaChange) {
    /** What the job must leave of the node. */
    NodeAmounts claimedOn(int ordinal) {
        return claimed.getOrDefault(ordinal, NodeAmounts.ALL);
    }
}
