package dev.steppe.queue;

import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The candidates that reserve, among all competitors, and which of them have to plan again. Owned by
 * {@link ReservationTracker}.
 */
final class Holders {
    private final ReservationPlanner planner;
    private final Improvements improvements;
    private final PlanningBudget budget;
    private final TreeSet<Candidate> withNodes = new TreeSet<>(Candidate.ORDER);
    private final TreeSet<Candidate> nodeless = new TreeSet<>(Candidate.ORDER);
    private final TreeSet<Candidate> displaced = new TreeSet<>(Candidate.ORDER);

    Holders(ReservationPlanner planner, Improvements improvements, PlanningBudget budget) {
        this.planner = planner;
        this.improvements = improvements;
        this.budget = budget;
    }

    /** The holders of nodes; read-only. */
    NavigableSet<Candidate> withNodes() {
        return withNodes;
    }

    /**
     * The holders that reserve accounts alone, or to which the reservations ahead leave no node; read-only. The start
     * and end of batch work on a node cost nothing for these holders.
     */
    NavigableSet<Candidate> nodeless() {
        return nodeless;
    }

    /** The holders whose plans are no longer valid, and that wait for their turn to plan. */
    NavigableSet<Candidate> displaced() {
        return displaced;
    }

    /** The holder's plan is no longer valid. */
    void replan(Candidate holder) {
        holder.needsPlan = true;
        displaced.add(holder);
    }

    /** Lets the candidate plan. Returns false, and releases it, if nothing can come free for it. */
    boolean plan(Candidate candidate, int lowestPriority) {
        candidate.needsPlan = false;
        displaced.remove(candidate);
        improvements.remove(candidate);
        boolean hasHeld = candidate.holdsAnything();
        boolean isPlaceable = planner.plan(candidate, lowestPriority);
        if (hasHeld && !candidate.holdsAnything()) {
            onGivenBack(candidate);
        }
        if (isPlaceable) {
            candidate.isHolder = true;
            classify(candidate);
        } else {
            release(candidate);
        }
        return isPlaceable;
    }

    /** The holder gives back all that it holds, and stays a holder. */
    void empty(Candidate holder) {
        if (hasSlots(holder)) {
            planner.empty(holder);
        }
        classify(holder);
    }

    /** The candidate is no holder any more. The caller removes it from the holders of its competitors. */
    void release(Candidate candidate) {
        candidate.isHolder = false;
        candidate.waiter.hasTurn = false;
        candidate.needsPlan = true;
        withNodes.remove(candidate);
        candidate.competitors.withNodes.remove(candidate);
        nodeless.remove(candidate);
        displaced.remove(candidate);
        improvements.remove(candidate);
        if (hasSlots(candidate)) {
            planner.empty(candidate);
            onGivenBack(candidate);
        }
    }

    /** Also slots that are used up. */
    private static boolean hasSlots(Candidate candidate) {
        return candidate.holdsAnything() || candidate.reservation.isSpent();
    }

    /** The holders behind the giver have waited for this. The next competitor must not miss it. */
    private void onGivenBack(Candidate giver) {
        for (Candidate holder : giver.competitors.holders) {
            if (holder.isHolder && !holder.holdsAnything() && !holder.equals(giver)) {
                replan(holder);
                break;
            }
        }
        improveEmptyHolders();
    }

    /** The holders that have found nothing to hold may try again. */
    void improveEmptyHolders() {
        for (Candidate holder : nodeless) {
            if (!holder.holdsAnything() && !holder.needsPlan) {
                improvements.add(holder);
            }
        }
        budget.spend(nodeless.size() / 4);
    }

    private void classify(Candidate holder) {
        boolean hasNodes = !holder.reservation.nodes().isEmpty();
        (hasNodes ? nodeless : withNodes).remove(holder);
        (hasNodes ? withNodes : nodeless).add(holder);
        if (hasNodes) {
            holder.competitors.withNodes.add(holder);
        } else {
            holder.competitors.withNodes.remove(holder);
        }
    }
}
