package dev.steppe.agent.routes.job;

import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * What the verdict on a job needs to know of a region's nodes.
 *
 * @param nodeHash the hash of the nodes from which the traits were read
 * @param hasOtherNodes Steppe's client lists its drivers; a simulated node lists none, and takes every task
 */
record FleetTraits(long nodeHash, boolean hasConsul, boolean hasOtherNodes) {
    /** By the hash of the nodes, since an agent may serve several regions. */
    private static final AtomicReferenceArray<@Nullable FleetTraits> KNOWN = new AtomicReferenceArray<>(64);

    /** Reads the nodes only if they have changed. Any thread. */
    static FleetTraits of(StateView view) {
        int place = Math.floorMod(view.nodeHash(), KNOWN.length());
        FleetTraits traits = KNOWN.get(place);
        if (traits == null || traits.nodeHash != view.nodeHash()) {
            traits = read(view);
            KNOWN.set(place, traits);
        }
        return traits;
    }

    private static FleetTraits read(StateView view) {
        boolean hasConsul = false;
        boolean hasOtherNodes = false;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            hasConsul |= node.attributes().containsKey("consul.version");
            hasOtherNodes |= node.equipment().drivers().isEmpty();
        }
        return new FleetTraits(view.nodeHash(), hasConsul, hasOtherNodes);
    }
}
