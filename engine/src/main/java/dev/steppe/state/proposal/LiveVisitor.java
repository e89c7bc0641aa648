package dev.steppe.state.proposal;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;

/** Counts the live allocations of a job without their records. Allocations whose node was removed are not visited. */
@FunctionalInterface
public interface LiveVisitor {

    /** Reports that one more ({@code change} 1) or one fewer (-1) allocation of the group would be live on the node. */
    void visit(String group, Allocation.Origin origin, NodeRow node, int change);
}
