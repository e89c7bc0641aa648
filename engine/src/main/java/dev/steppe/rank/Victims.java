package dev.steppe.rank;

import dev.steppe.model.placement.Allocation;
import java.util.List;

/**
 * Allocations to preempt for another allocation on one node. The nodes of a gang share the list of its members, so that
 * comparing them all costs no more than the gang has members.
 *
 * @param allocations the victims on the node, the least important first; at least one
 * @param gangs for each of their gangs with several members, these members on all nodes
 * @param term the {@code VictimTerm} of all these allocations
 * @param loss the {@link PreemptionLoss} of all these allocations
 * @param sinceMs when the oldest of them was placed
 */
public record Victims(List<Allocation> allocations, List<List<Allocation>> gangs, int term, long loss, long sinceMs) {
    /** Takes ordered copies; the lists of members must not be modified. */
    public Victims {
        allocations = List.copyOf(allocations);
        gangs = List.copyOf(gangs);
    }

    /** The members of the gangs on other nodes. */
    public List<Allocation> elsewhere() {
        String nodeId = allocations.get(0).nodeId();
        return gangs.isEmpty()
                ? List.of()
                : gangs.stream()
                        .flatMap(List::stream)
                        .filter(member -> !member.nodeId().equals(nodeId))
                        .toList();
    }
}
