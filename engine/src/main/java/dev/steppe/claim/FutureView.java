package dev.steppe.claim;

import dev.steppe.model.placement.Allocation;
import java.util.List;
import java.util.Map;

/**
 * A later state of a view, in which a waiting job is planned to find out what it should reserve. The plan ignores
 * quotas and limits: the planner would count what it stops or evicts a second time.
 *
 * @param ended the allocations that are gone by then
 * @param claimed for each node that the job may use, by ordinal, what jobs ahead of it will have taken
 */
public record FutureView(List<Allocation> ended, Map<Integer, NodeAmounts> claimed) {
    /** What the job must leave of the node. */
    public NodeAmounts claimedOn(int ordinal) {
        return claimed.getOrDefault(ordinal, NodeAmounts.ALL);
    }
}
