package dev.steppe.rank;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.node.Node;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The devices that the live allocations of each node leave, so that a pass over the fleet reads no allocation. A node
 * is read again once it or its allocations have changed. Owned by one search.
 */
final class FreeDeviceCache {
    private @Nullable Entry[] byOrdinal = {};

    /** The free devices of a node; for {@code liveMark}, see {@link StateView#liveMarkOn}. */
    private record Entry(Node node, Object liveMark, DeviceCapacity free) {}

    /** Lets go of the rows that it has read. */
    void clear() {
        Arrays.fill(byOrdinal, null);
    }

    /** The node's free devices, read-only; null if the plan has changed the node. */
    @SuppressWarnings("ReferenceEquality") // An equal node in another object only costs another read.
    @Nullable
    DeviceCapacity on(Node node, int ordinal, ProposedState proposal) {
        if (proposal.isChangedOn(ordinal)) {
            return null;
        }
        if (ordinal >= byOrdinal.length) {
            byOrdinal = Arrays.copyOf(byOrdinal, 2 * proposal.view().nodeCount());
        }
        Object liveMark = proposal.view().liveMarkOn(ordinal);
        Entry known = byOrdinal[ordinal];
        if (known == null || known.node != node || known.liveMark != liveMark) {
            Occupancy taken = new Occupancy(node);
            proposal.heldOn(ordinal).forEach(taken::take);
            known = new Entry(node, liveMark, DeviceCapacity.of(node, taken));
            byOrdinal[ordinal] = known;
        }
        return known.free;
    }
}
