package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobKey;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A gang is as important as its most important member. An allocation can therefore become evictable although nothing
 * happens on its node: when a member of another version leaves, or the job ceases to be a gang. Stateless, any thread.
 */
public final class GangChanges {
    private GangChanges() {}

    /** Visits the live allocations that may have lost such protection in {@code after}, the view that follows. */
    public static void forEachExposed(StateView before, StateView after, Consumer<AllocationCursor> visitor) {
        Set<JobKey> gangs = new TreeSet<>();
        for (JobKey key : after.journal().jobs()) {
            if (PreemptionSearch.isEvictedWhole(key, before) && !PreemptionSearch.isEvictedWhole(key, after)) {
                gangs.add(key);
            }
        }
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor old = change.before();
            boolean hasLeft = old != null
                    && !old.isTerminal()
                    && (change.now().isTerminal()
                            || !old.origin().equals(change.now().origin()));
            if (old != null && hasLeft && !gangs.contains(old.job()) && hasProtected(old, before, after)) {
                gangs.add(old.job());
            }
        }
        for (JobKey key : gangs) {
            for (AllocationCursor row = after.cursorOfJob(key); row.nextLive(row.position() + 1); ) {
                visitor.accept(row);
            }
        }
    }

    /** Whether the member's gang has only less important members left. The first member usually decides that. */
    private static boolean hasProtected(AllocationCursor member, StateView before, StateView after) {
        if (!PreemptionSearch.isEvictedWhole(member.job(), before)) {
            return false;
        }
        int priority = ProposedNeighbours.priorityOf(member, before);
        return !after.cursorOfJob(member.job()).hasLive(row -> ProposedNeighbours.priorityOf(row, after) >= priority);
    }
}
