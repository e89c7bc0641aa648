package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the precedences of the holders in line with the shares, and free of circles. Idle without weights. Owned by
 * {@link ReservationTracker}.
 *
 * <p>A {@linkplain CircleSearch circle} is broken in two steps. First its members drop the margins by which they have
 * kept their places, which orders all that compete for the same nodes. Members with different requirements measure
 * shares on different nodes, and may still disagree: A is below B on the nodes of A, B below C on those of B, and C
 * below A on those of C. Then the member that has reserved last, among those ahead of another namespace, yields to that
 * namespace until shares change. Priority and age are an order, so every circle has such a member; and while nothing
 * changes, concessions only add up. A queue at rest therefore has no circle.
 */
final class HolderOrder {
    private final QueueParts parts;
    private final Map<JobKey, Candidate> candidates;
    private final Holders holders;
    private final Rivals rivals;
    private final ReservationPlanner planner;
    private final PlanningBudget budget;
    /** Whether a holder has planned, or followed the shares, since a search last found no circle. */
    private boolean mayHaveCircle;

    HolderOrder(ReservationParts shared, Holders holders) {
        this.holders = holders;
        parts = shared.parts();
        candidates = shared.candidates();
        rivals = shared.rivals();
        planner = shared.planner();
        budget = shared.budget();
    }

    /** A holder has planned. */
    void onPlan() {
        mayHaveCircle |= rivals.hasShares();
    }

    /** Corrects the precedences after the latest changes of use. */
    void followShares() {
        if (!rivals.hasChanges()) {
            return;
        }
        holders.withNodes().forEach(planner::followShares);
        Set<Candidate> concerned = new LinkedHashSet<>();
        if (!holders.nodeless().isEmpty()) {
            for (Account account : parts.accounts().openTo(rivals.changed())) {
                account.reserved().forEach(each -> concerned.add(candidates.get(each.waiter().job)));
            }
        }
        concerned.removeIf(holder -> !holder.reservation.awaitsAccount());
        concerned.forEach(planner::followShares);
        budget.spend(5L * (holders.withNodes().size() + concerned.size()));
        rivals.clearChanges();
        mayHaveCircle = true;
    }

    /** Breaks one circle, whose members plan again. False if there is none, or no credit for the search. */
    boolean breakCircle() {
        if (!mayHaveCircle || !budget.allowsCircleSearch()) {
            return false;
        }
        CircleSearch search = new CircleSearch(parts.claims(), candidates);
        List<Candidate> circle = search.from(holders.withNodes());
        circle = circle.isEmpty() ? search.from(holders.nodeless()) : circle;
        budget.spendOnCircleSearch(search.units());
        mayHaveCircle = !circle.isEmpty();
        if (mayHaveCircle && !takePresentShares(circle)) {
            concede(circle);
        }
        circle.forEach(holders::replan);
        return mayHaveCircle;
    }

    /** Returns whether that has changed any precedence. */
    private boolean takePresentShares(List<Candidate> circle) {
        boolean hasChanged = false;
        for (Candidate holder : circle) {
            hasChanged |= planner.takePresentShares(holder);
        }
        return hasChanged;
    }

    /** Each member of the circle is ahead of the one before it. */
    private void concede(List<Candidate> circle) {
        int latest = -1;
        for (int i = 0; i < circle.size(); i++) {
            boolean isAheadByShare = !circle.get(i).namespace().equals(namespaceBehind(i, circle));
            if (isAheadByShare && (latest < 0 || turnOf(circle.get(i)) > turnOf(circle.get(latest)))) {
                latest = i;
            }
        }
        rivals.concede(circle.get(latest), namespaceBehind(latest, circle));
        planner.takePresentShares(circle.get(latest));
    }

    private static String namespaceBehind(int place, List<Candidate> circle) {
        return circle.get(Math.floorMod(place - 1, circle.size())).namespace();
    }

    private static long turnOf(Candidate holder) {
        return holder.reservation.precedence().turn();
    }
}
