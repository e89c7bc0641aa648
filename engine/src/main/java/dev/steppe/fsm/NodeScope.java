package dev.steppe.fsm;

import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** The nodes on whose behalf the sender of a request may act. Each check returns null if the sender may. */
public interface NodeScope {
    /** The state against which the request is checked. */
    StateView view();

    /** Checks a stored node; one that does not exist passes. */
    @Nullable
    Refusal checkNode(String nodeId);

    /** Checks the node of an allocation; an allocation that does not exist passes. */
    @Nullable
    Refusal checkAllocation(AllocationId id);

    /** Checks a node as it is to be stored, and the node that it replaces. */
    @Nullable
    Refusal checkRegistration(Node node);

    /** The refusal of a request that no node may send. */
    Refusal forbidden();
}
