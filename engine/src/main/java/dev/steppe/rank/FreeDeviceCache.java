package dev.steppe.rank;

import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * How many devices the live allocations of each node leave, whatever the models. That refuses a full node without a
 * look at its allocations. A node is read again once it or its allocations have changed. Owned by one search.
 */
final class FreeDeviceCache {
    private @Nullable Counts[] byOrdinal = {};

    /** {@code liveMark}: see {@link StateView#liveMarkOn}. */
    private record Counts(Node node, Object liveMark, int wholeCount, int thousandths) {}

    /** Lets go of the rows that it has read. */
    void clear() {
        Arrays.fill(byOrdinal, null);
    }

    /** True only if the node has fewer free devices than {@code needs} requests. Says nothing of a changed node. */
    boolean hasTooFew(GroupRequest needs, Node node, int ordinal, ProposedState proposal) {
        if (proposal.isChangedOn(ordinal)) {
            return false;
        }
        Counts free = countsOn(node, ordinal, proposal);
        return free.wholeCount < needs.wholeDeviceCount() || free.thousandths < needs.deviceThousandths();
    }

    @SuppressWarnings("ReferenceEquality") // An equal node in another object only costs another read.
    private Counts countsOn(Node node, int ordinal, ProposedState proposal) {
        if (ordinal >= byOrdinal.length) {
            byOrdinal = Arrays.copyOf(byOrdinal, 2 * proposal.view().nodeCount());
        }
        Object liveMark = proposal.view().liveMarkOn(ordinal);
        Counts known = byOrdinal[ordinal];
        if (known == null || known.node != node || known.liveMark != liveMark) {
            DeviceCapacity free =
                    DeviceCapacity.of(node, new int[node.equipment().devices().size()]);
            for (Held held : proposal.heldOn(ordinal)) {
                free.take(held);
            }
            known = new Counts(node, liveMark, free.wholeCount(), free.freeThousandths());
            byOrdinal[ordinal] = known;
        }
        return known;
    }
}
