package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.queue.PlanningBudget.Option;
import java.util.BitSet;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the holders that may plan better than they have: on a node that is free sooner, on one where no service has to
 * end, on a busy node in place of an idle one, or away from a node whose last ports another job has taken. Their
 * reservations stay in force meanwhile. Owned by {@link ReservationTracker}.
 */
final class Improvements {
    /**
     * Holders in a circle would take the best node from each other until {@link HolderOrder} breaks it. After so many
     * plans in one view, a holder keeps its nodes until the state changes. Outside a circle it needs a few at most.
     */
    private static final int PLANS_MAX = 8;

    private final ReservationPlanner planner;
    private final PlanningBudget budget;
    private final QueueParts parts;
    private final TreeSet<Candidate> improvable = new TreeSet<>(Candidate.ORDER);
    /** Nodes that may be free sooner than before. */
    private final BitSet sooner = new BitSet();
    /** The same only for the holders behind {@link #firstReleaser}. */
    private final BitSet released = new BitSet();
    /** Nodes with a new allocation. */
    private final BitSet busier = new BitSet();

    private @Nullable Precedence firstReleaser;

    Improvements(QueueParts parts, ReservationPlanner planner, PlanningBudget budget) {
        this.parts = parts;
        this.planner = planner;
        this.budget = budget;
    }

    void onSooner(int ordinal) {
        sooner.set(ordinal);
    }

    void onBusier(int ordinal) {
        busier.set(ordinal);
    }

    /** Whether the node has got an allocation since the last {@link #find}. */
    boolean isBusier(int ordinal) {
        return busier.get(ordinal);
    }

    /** See {@link JobReservation.Listener#onRelease}. */
    void onRelease(int ordinal, Precedence holder) {
        released.set(ordinal);
        firstReleaser =
                firstReleaser == null || Precedence.ORDER.compare(holder, firstReleaser) < 0 ? holder : firstReleaser;
    }

    void add(Candidate holder) {
        if (!hasPlannedTooOften(holder)) {
            improvable.add(holder);
        }
    }

    private boolean hasPlannedTooOften(Candidate holder) {
        return parts.shares() != null
                && holder.improvedCount >= PLANS_MAX
                && holder.improvedIndex == parts.view().index();
    }

    /** The holder that {@link #next} has named plans now. */
    void onPlan(Candidate holder) {
        long index = parts.view().index();
        holder.improvedCount = holder.improvedIndex == index ? holder.improvedCount + 1 : 1;
        holder.improvedIndex = index;
    }

    void remove(Candidate holder) {
        improvable.remove(holder);
    }

    private boolean hasChangedNodes() {
        return !sooner.isEmpty() || !released.isEmpty() || !busier.isEmpty();
    }

    boolean hasWork() {
        return !improvable.isEmpty() || hasChangedNodes();
    }

    /** Compares the changed nodes with those of the holders; false if none has changed. */
    boolean find(Collection<Candidate> holders) {
        if (!hasChangedNodes()) {
            return false;
        }
        released.or(sooner);
        for (Candidate holder : holders) {
            if (!holder.needsPlan && !improvable.contains(holder) && mayGain(holder)) {
                add(holder);
            }
        }
        sooner.clear();
        released.clear();
        busier.clear();
        firstReleaser = null;
        return true;
    }

    private boolean mayGain(Candidate holder) {
        JobReservation reservation = holder.reservation;
        Horizon horizon = planner.horizonOf(holder, holder.gainsShare);
        boolean isBehind =
                firstReleaser != null && Precedence.ORDER.compare(firstReleaser, reservation.precedence()) < 0;
        BitSet changed = isBehind ? released : sooner;
        return anyOf(changed, ordinal -> reservation.mayGainFrom(ordinal, horizon))
                || (holder.reach == Horizon.Reach.SERVICES
                        && anyOf(changed, ordinal -> reservation.mayDoWithoutServicesOn(ordinal, horizon.nowMs())))
                || (holder.waiter.isAllAtOnce()
                        && anyOf(busier, ordinal -> reservation.mayLeaveIdleNodeFor(ordinal, horizon)))
                || hasLostParts(reservation);
    }

    private boolean hasLostParts(JobReservation reservation) {
        for (int ordinal = busier.nextSetBit(0); ordinal >= 0; ordinal = busier.nextSetBit(ordinal + 1)) {
            if (reservation.lacksPartsOn(ordinal)) {
                return true;
            }
        }
        return false;
    }

    private boolean anyOf(BitSet nodes, IntPredicate test) {
        for (int ordinal = nodes.nextSetBit(0); ordinal >= 0; ordinal = nodes.nextSetBit(ordinal + 1)) {
            budget.spend(3 + parts.view().liveCountOn(ordinal) / 4);
            if (test.test(ordinal)) {
                return true;
            }
        }
        return false;
    }

    /** The first holder that may plan better, and for which there is credit; null if there is none. */
    @Nullable
    Candidate next() {
        if (!budget.allows(Option.FIRST_IMPROVEMENT)) {
            return null;
        }
        for (Candidate holder : improvable) {
            if (!holder.waiter.isWoken
                    && (budget.allows(Option.IMPROVEMENT) || holder.equals(holder.competitors.firstHolder()))) {
                return holder;
            }
        }
        return null;
    }
}
