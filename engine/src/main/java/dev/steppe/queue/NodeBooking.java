package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.model.node.NodeRow;
import dev.steppe.queue.FuturePlan.Slot;
import dev.steppe.queue.Horizon.Opening;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The slots of a {@link Booking} on one node.
 *
 * @param sinceIndex the log index since which the holder waits there, or {@link #LOST}
 * @param claim null while the holder awaits an account
 */
record NodeBooking(
        int ordinal,
        String nodeId,
        List<Slot> slots,
        long sinceIndex,
        Starts starts,
        @Nullable Reservation claim) {

    /** The holder has {@linkplain LostNodes lost} the node. */
    static final long LOST = -1;

    /**
     * When the node has room.
     *
     * @param all what the slots need together
     * @param ofFirst when the holder can start there; a gang needs all its slots for that
     * @param promisedMs the start that it was promised there
     */
    record Starts(NodeAmounts all, Opening ofAll, Opening ofFirst, long promisedMs) {}

    /** Like {@link java.util.Collections#binarySearch}, in a list that is sorted by ordinal. */
    static int placeOf(int ordinal, List<NodeBooking> nodes) {
        int low = 0;
        for (int high = nodes.size() - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            int other = nodes.get(middle).ordinal;
            if (other == ordinal) {
                return middle;
            }
            low = other < ordinal ? middle + 1 : low;
            high = other < ordinal ? high : middle - 1;
        }
        return -1 - low;
    }

    static NodeAmounts sumOf(List<Slot> slots) {
        NodeAmounts sum = slots.getFirst().amounts();
        for (int i = 1; i < slots.size(); i++) {
            sum = sum.plus(slots.get(i).amounts());
        }
        return sum;
    }

    /** Whether the holder plans to start there only after a holder ahead has ended. */
    boolean followsAnother() {
        return starts.ofAll.afterMs() != 0;
    }

    NodeBooking with(long promisedMs, @Nullable Reservation newClaim) {
        Starts promised = new Starts(starts.all, starts.ofAll, starts.ofFirst, promisedMs);
        return new NodeBooking(ordinal, nodeId, slots, sinceIndex, promised, newClaim);
    }

    NodeBooking with(Precedence precedence) {
        if (claim == null) {
            return this;
        }
        Precedence spared = precedence.sparing(claim.precedence().sparedPriority());
        return with(
                starts.promisedMs,
                new Reservation(spared, claim.amounts(), claim.awaited(), claim.startMs(), claim.span()));
    }

    /** See {@link Booking#carriedInto}; null if the node is gone. */
    @Nullable
    NodeBooking carriedInto(StateView view) {
        NodeRow row = view.node(nodeId);
        if (row == null) {
            return null;
        }
        List<Slot> moved = slots.stream().map(slot -> slot.on(row.ordinal())).toList();
        return new NodeBooking(row.ordinal(), nodeId, moved, sinceIndex, starts, null);
    }
}
