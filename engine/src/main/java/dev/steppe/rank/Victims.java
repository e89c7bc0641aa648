package dev.steppe.rank;

import dev.steppe.model.placement.Allocation;
import java.util.List;

/**
 * Allocations to preempt for another allocation on one node.
 *
 * @param allocations those on the node, the least important first; at least one
 * @param elsewhere the members of their gangs on other nodes
 * @param priorities one for each of all these allocations
 * @param loss the {@link PreemptionLoss} of all
 */
public record Victims(List<Allocation> allocations, List<Allocation> elsewhere, List<Integer> priorities, long loss) {
    /** Takes ordered copies. */
    public Victims {
        allocations = List.copyOf(allocations);
        elsewhere = List.copyOf(elsewhere);
        priorities = List.copyOf(priorities);
    }
}
