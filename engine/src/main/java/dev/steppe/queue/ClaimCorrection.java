package dev.steppe.queue;

import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.Horizon.Reach;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Keeps the claims of the holders true between their plans, as nodes, accounts and time change. It moves no holder to
 * another node: a holder whose plan cannot be corrected has to plan again. Owned by {@link ReservationTracker}.
 *
 * <p>The claims of holders in a circle never settle. Two bounds end that work until {@link HolderOrder} has broken the
 * circle, which may have to wait for credit.
 */
final class ClaimCorrection implements JobReservation.Listener {
    /** A holder that loses its slots more often in one view holds nothing for the rest of it. */
    private static final int DISPLACEMENTS_MAX = 3;
    /** A claim on an account depends on those ahead. Outside a circle they settle in a few passes. */
    private static final int PASSES_MAX = 16;

    private final QueueParts parts;
    private final Map<JobKey, Candidate> candidates;
    private final ReservationPlanner planner;
    private final PlanningBudget budget;
    private final Holders holders;
    private final Improvements improvements;
    private final Consumer<Account> onCorrected;
    /** How often the current correction has passed each account; look-up only. */
    private final Map<Account, Integer> passCounts = new HashMap<>();
    /** Nodes whose claims have to be written again. */
    private final BitSet outdated = new BitSet();
    /** Nodes that may have less than before when all batch work has ended. */
    private final BitSet narrowed = new BitSet();

    private long nextExpiryMs = Long.MAX_VALUE;

    /** {@code onCorrected} sees each account whose reservations have changed. */
    ClaimCorrection(
            ReservationParts shared, Holders holders, Improvements improvements, Consumer<Account> onCorrected) {
        this.holders = holders;
        this.improvements = improvements;
        this.onCorrected = onCorrected;
        parts = shared.parts();
        candidates = shared.candidates();
        planner = shared.planner();
        budget = shared.budget();
    }

    @Override
    public void onChange(int ordinal) {
        outdated.set(ordinal);
    }

    @Override
    public void onRelease(int ordinal, Precedence holder) {
        improvements.onRelease(ordinal, holder);
    }

    /** The node is new, or has changed. */
    void onNode(int ordinal) {
        outdated.set(ordinal);
        narrowed.set(ordinal);
        for (NodeClaim.Reservation reservation : parts.claims().reservationsOn(ordinal)) {
            Candidate holder = holderOf(reservation.precedence().job());
            if (!holder.reservation.isSuitedBy(ordinal)) {
                holders.replan(holder);
            }
        }
    }

    /** The node has a new allocation that is no batch work. */
    void onLastingAllocation(int ordinal) {
        narrowed.set(ordinal);
    }

    boolean hasOutdatedNodes() {
        return !outdated.isEmpty();
    }

    long nextExpiryMs() {
        return nextExpiryMs;
    }

    /** Lets the holders plan again whose plans have expired. */
    void followTime(long nowMs) {
        if (nowMs >= nextExpiryMs) {
            nextExpiryMs = Long.MAX_VALUE;
            holders.withNodes().forEach(holder -> followExpiry(holder, nowMs));
            holders.nodeless().forEach(holder -> followExpiry(holder, nowMs));
        }
    }

    /** A plan expires when a promise passes that is known to be too early, and when the wait for services is over. */
    void followExpiry(Candidate holder, long nowMs) {
        long serviceMs = holder.reach == Reach.SERVICES ? planner.serviceWaitEndMs(holder) + 1 : Long.MAX_VALUE;
        long expiryMs = Math.min(serviceMs, holder.reservation.overtakenMs());
        if (nowMs >= expiryMs) {
            holders.replan(holder);
        } else {
            nextExpiryMs = Math.min(nextExpiryMs, expiryMs);
        }
    }

    /** A job that no node will take must keep neither an account nor its place among the holders. */
    void followNarrowedNodes() {
        if (narrowed.isEmpty()) {
            return;
        }
        for (Candidate holder : holders.nodeless()) {
            if (!holder.needsPlan && holder.reservation.hasLostDeferred(narrowed, planner.horizonOf(holder, false))) {
                holders.replan(holder);
            } else if (!holder.needsPlan && !holder.holdsAnything()) {
                improvements.add(holder);
            }
        }
        budget.spend(holders.nodeless().size());
        narrowed.clear();
    }

    /** Writes the claims on the nodes and accounts that have changed. A holder that has lost too much plans again. */
    void correct() {
        for (int ordinal = outdated.nextSetBit(0); ordinal >= 0; ordinal = outdated.nextSetBit(0)) {
            outdated.clear(ordinal);
            for (NodeClaim.Reservation reservation : parts.claims().reservationsOn(ordinal)) {
                correctOn(ordinal, holderOf(reservation.precedence().job()));
            }
        }
        Accounts accounts = parts.accounts();
        passCounts.clear();
        for (Account account = accounts.takeReservable(); account != null; account = accounts.takeReservable()) {
            if (passCounts.merge(account, 1, Integer::sum) <= PASSES_MAX) {
                correctOn(account);
            }
            onCorrected.accept(account);
        }
    }

    private void correctOn(int ordinal, Candidate holder) {
        JobReservation reservation = holder.reservation;
        Horizon horizon = planner.horizonOf(holder, false);
        boolean hasSlipped = reservation.claim(ordinal, horizon);
        budget.spend(JobReservation.UNITS_PER_CLAIM + parts.view().liveCountOn(ordinal) / 2);
        if (reservation.isSpent()
                || (improvements.isBusier(ordinal) && reservation.hasLostLastNode(ordinal, horizon))) {
            displace(holder);
        } else if (hasSlipped || (holder.gainsShare && !reservation.canFit(ordinal, planner.horizonOf(holder, true)))) {
            improvements.add(holder);
        }
        nextExpiryMs = Math.min(nextExpiryMs, reservation.overtakenMs());
    }

    private void correctOn(Account account) {
        for (Account.Reserved reserved : List.copyOf(account.reserved())) {
            Candidate holder = holderOf(reserved.waiter().job);
            budget.spend(
                    5L * JobReservation.UNITS_PER_CLAIM + account.reserved().size());
            if (!holder.needsPlan && !holder.reservation.followAccounts(planner.horizonOf(holder, false))) {
                displace(holder);
            }
            nextExpiryMs = Math.min(nextExpiryMs, holder.reservation.overtakenMs());
        }
    }

    private void displace(Candidate holder) {
        if (holder.needsPlan) {
            return;
        }
        long index = parts.view().index();
        holder.displacedCount = holder.displacedIndex == index ? holder.displacedCount + 1 : 1;
        holder.displacedIndex = index;
        if (holder.displacedCount <= DISPLACEMENTS_MAX) {
            holders.replan(holder);
        } else {
            holders.empty(holder);
        }
    }

    private Candidate holderOf(JobKey job) {
        return Objects.requireNonNull(candidates.get(job));
    }
}
