package dev.steppe.reconcile;

import dev.steppe.model.job.OrderedCopy;
import java.util.List;
import java.util.SortedMap;

/**
 * The changes that bring a SYSTEM or SYSBATCH job to its desired state.
 *
 * @param reconcileResult contains no allocation that a constraint excludes from its node. Allocations for nodes without
 *     capacity are included, behind all others, so that placing them yields the reason for the failure
 * @param queued by group, the number of wanted allocations whose nodes lack capacity
 * @param ruledOut groups that run nowhere because constraints exclude every node, by name. They do not wait: a new node
 *     triggers an evaluation
 * @param blockedNodeId the first node without capacity for a wanted allocation; empty = none. One blocked evaluation
 *     waits for this node on behalf of all others
 */
public record SystemReconcileResult(
        ReconcileResult reconcileResult,
        SortedMap<String, Integer> queued,
        List<String> ruledOut,
        String blockedNodeId) {
    /** Takes ordered copies. */
    public SystemReconcileResult {
        queued = OrderedCopy.of(queued);
        ruledOut = List.copyOf(ruledOut);
    }
}
