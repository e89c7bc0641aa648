package dev.steppe.queue;

import dev.steppe.queue.Competitors.Cause;
import java.util.Iterator;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Who may hold nodes if the {@link PlanningBudget} does not pay for all. The first few jobs have places by their order.
 * Behind them, the first of each {@link Competitors} has a <em>side place</em>, so that a crowd that waits for one pool
 * does not leave the jobs of another without any reservation. Owned by {@link ReservationTracker}.
 */
final class HolderPlaces {
    private final NavigableSet<Candidate> holders;
    private final PlanningBudget budget;
    private int byOrderMax;
    private int allMax;

    /** {@code holders}: those with nodes; only read. */
    HolderPlaces(NavigableSet<Candidate> holders, PlanningBudget budget) {
        this.holders = holders;
        this.budget = budget;
    }

    /** Takes the numbers of places from the credit; they fall only if something {@code hasChanged}. */
    void followBudget(boolean hasChanged) {
        byOrderMax = budget.holdersMax(hasChanged);
        allMax = byOrderMax + budget.sideHoldersMax(hasChanged);
    }

    int byOrderMax() {
        return byOrderMax;
    }

    /** Whether a further holder of the competitors has a place at this position, if need be that of a later one. */
    boolean hasPlaceFor(Cause cause, Competitors group) {
        return isAmongFirst(byOrderMax, cause) || (isFirstOf(group, cause) && isAmongFirst(allMax, cause));
    }

    /** The first of the competitors, which are in the order of their causes, that has a place; null if none has. */
    @Nullable
    Competitors firstWithPlace(NavigableSet<Competitors> unsettled) {
        for (Competitors group : unsettled) {
            Cause cause = group.cause();
            if (hasPlaceFor(cause, group)) {
                return group;
            }
            if (!isAmongFirst(allMax, cause)) {
                break;
            }
        }
        return null;
    }

    /** The last holder that has no place; null if all have one. */
    @Nullable
    Candidate surplus() {
        if (holders.size() <= byOrderMax) {
            return null;
        }
        Iterator<Candidate> fromLast = holders.descendingIterator();
        for (int count = holders.size(); count > byOrderMax; count--) {
            Candidate holder = fromLast.next();
            if (!isFirstOf(holder.competitors, Cause.of(holder))) {
                return holder;
            }
        }
        return holders.size() > allMax ? holders.last() : null;
    }

    /** The first of the holders that has nodes, or a place for some; null if there is none. */
    @Nullable
    Candidate firstPlaced(NavigableSet<Candidate> wanted) {
        for (Candidate holder : wanted) {
            Cause cause = Cause.of(holder);
            if (holders.contains(holder) || hasPlaceFor(cause, holder.competitors)) {
                return holder;
            }
            if (!isAmongFirst(allMax, cause)) {
                break;
            }
        }
        return null;
    }

    private static boolean isFirstOf(Competitors group, Cause cause) {
        return group.withNodes.isEmpty() || cause.compareTo(Cause.of(group.withNodes.first())) <= 0;
    }

    /** Whether fewer than {@code count} holders are ahead. */
    private boolean isAmongFirst(int count, Cause cause) {
        if (holders.size() < count) {
            return true;
        }
        Iterator<Candidate> fromLast = holders.descendingIterator();
        for (int rest = holders.size(); rest > count; rest--) {
            fromLast.next();
        }
        return cause.compareTo(Cause.of(fromLast.next())) <= 0;
    }
}
