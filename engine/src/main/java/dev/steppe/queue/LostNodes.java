package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The nodes that one waiter has reserved and lost to jobs ahead of it, since it last placed something. Owned by its
 * {@link JobReservation}.
 *
 * <p>Without time limits the calendar cannot tell which node is free first, so a waiter stays where it is. If jobs
 * ahead take that node again and again, it would wait there for ever, while later jobs share another node that it could
 * hold. A node is <em>lost</em> when the waiter needs the end of an allocation that came after its claim, or leaves the
 * node because a job ahead has reserved it. The waiter then has to start over anyway, and does so on the node that it
 * has lost longest ago, or never.
 */
final class LostNodes {
    /** Before every log index. */
    static final long NEVER_LOST = -1;

    /** By ordinal, the log index of the latest loss. Look-up only. */
    private Map<Integer, Long> indexes = Map.of();

    /** When the node was last lost, or {@link #NEVER_LOST}. */
    long indexOf(int ordinal) {
        return indexes.isEmpty() ? NEVER_LOST : indexes.getOrDefault(ordinal, NEVER_LOST);
    }

    boolean contains(int ordinal) {
        return indexOf(ordinal) != NEVER_LOST;
    }

    /** Notes whether a claim for {@code need} that was made at {@code claimIndex} is lost, and returns that. */
    boolean check(int ordinal, NodeAmounts need, long claimIndex, Horizon horizon) {
        NodeOutlook older = horizon.outlook(ordinal)
                .with(ending -> isOfNewcomer(ending, claimIndex, horizon) ? Ending.NEVER : ending.endMs());
        boolean isLost = older.startMs(need, horizon.nowMs()) == Ending.NEVER;
        if (isLost) {
            add(ordinal, horizon);
        }
        return isLost;
    }

    /** Notes that the node is lost now. */
    void add(int ordinal, Horizon horizon) {
        indexes = indexes.isEmpty() ? new HashMap<>() : indexes;
        indexes.put(ordinal, horizon.parts().view().index());
    }

    private static boolean isOfNewcomer(Ending ending, long claimIndex, Horizon horizon) {
        return !ending.job().equals(horizon.waiter().job)
                && Objects.requireNonNull(horizon.parts().view().cursorAt(ending.id()))
                                .createIndex()
                        > claimIndex;
    }

    void clear() {
        indexes = Map.of();
    }
}
