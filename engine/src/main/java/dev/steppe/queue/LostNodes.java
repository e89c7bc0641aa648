package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The nodes that one waiter has reserved and lost to jobs ahead of it, since it last placed something. Immutable.
 *
 * <p>Without time limits the calendar cannot tell which node is free first, so a waiter stays where it is. If jobs
 * ahead take that node again and again, it would wait there for ever, while later jobs share another node that it could
 * hold. A node is <em>lost</em> when the waiter needs the end of an allocation that came after its claim, or leaves the
 * node because a job ahead has reserved it. The waiter then has to start over anyway, and does so on the node that it
 * has lost longest ago, or never.
 *
 * @param indexes by node id, the log index of the latest loss; look-up only
 */
record LostNodes(Map<String, Long> indexes) {
    static final LostNodes NONE = new LostNodes(Map.of());

    /** Before every log index. */
    static final long NEVER_LOST = -1;

    /** When the node was last lost, or {@link #NEVER_LOST}. */
    long indexOf(int ordinal, StateView view) {
        return indexes.isEmpty()
                ? NEVER_LOST
                : indexes.getOrDefault(view.nodeAt(ordinal).node().id(), NEVER_LOST);
    }

    /** A copy that also records the loss of the node in this view. */
    LostNodes plus(String nodeId, StateView view) {
        Map<String, Long> more = new HashMap<>(indexes);
        more.put(nodeId, view.index());
        return new LostNodes(more);
    }

    /** Whether the holder has lost the node. Work that its claim has let backfill does not count as a loss. */
    static boolean isLost(NodeBooking node, Horizon horizon) {
        NodeBooking before = horizon.previous().on(node.ordinal());
        Reservation claim = before == null ? null : before.claim();
        long backfillEndMs = claim == null ? 0 : claim.startMs() + BookingDraft.LATE_PLAN_MS;
        NodeOutlook older = horizon.outlook(node.ordinal())
                .with(ending -> ending.endMs() > backfillEndMs && isOfNewcomer(ending, node.sinceIndex(), horizon)
                        ? Ending.NEVER
                        : ending.endMs());
        return older.startMs(node.slots().getFirst().amounts(), horizon.nowMs()) == Ending.NEVER;
    }

    private static boolean isOfNewcomer(Ending ending, long claimIndex, Horizon horizon) {
        return !ending.job().equals(horizon.waiter().job)
                && ending.priority() > horizon.victimPriorityMax()
                && Objects.requireNonNull(horizon.parts().view().cursorAt(ending.id()))
                                .createIndex()
                        > claimIndex;
    }
}
