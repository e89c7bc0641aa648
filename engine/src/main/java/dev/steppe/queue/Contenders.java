package dev.steppe.queue;

import dev.steppe.queue.PlanningBudget.Extra;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the candidates by their {@link Competitors}, and makes the first few of each the {@link Holders}. Owned by
 * {@link ReservationTracker}.
 */
final class Contenders {
    /** So many unplaceable jobs try again in one choice. */
    private static final int RETRIES_MAX = 4;

    /** The approximate cost of the choices that a failed retry causes. */
    private static final int RETRY_UNITS = 60;

    /** With more lines, a choice costs more than the end of an allocation does otherwise. */
    private static final int WIDE_LINES = 32;

    private final QueueParts parts;
    private final Rivals rivals;
    private final PlanningBudget budget;
    private final Map<Competitors.Key, Competitors> groups = new LinkedHashMap<>();
    /** The competitors whose holders may have to change. */
    private final Set<Competitors> unsettled = new LinkedHashSet<>();
    /** The unsettled competitors whose choice waits for credit. */
    private final Set<Competitors> postponed = new LinkedHashSet<>();
    /** Unplaceable candidates that amounts alone keep out, which the end of batch work does not change. */
    private final Retries tooLarge = new Retries();
    /** The other unplaceable candidates. Any end may satisfy their rules about siblings or volumes. */
    private final Retries ruledOut = new Retries();
    /** The competitors of which a candidate does not reserve, because a holder waits for the account. */
    private final Map<Account, Set<Competitors>> behindAccounts = new HashMap<>(); // look-up only

    private boolean areAllUnsettled;
    /**
     * The choices that are left of the last round of all competitors. The next round waits for them, or beginning
     * rounds could use up all credit.
     */
    private int roundLeft;

    Contenders(QueueParts parts, Rivals rivals, PlanningBudget budget) {
        this.parts = parts;
        this.rivals = rivals;
        this.budget = budget;
    }

    Competitors groupOf(Waiter waiter) {
        return groups.computeIfAbsent(Competitors.Key.of(waiter.demands.getFirst().lane), Competitors::new);
    }

    /** The candidate may reserve from now on, or again. */
    void admit(Candidate candidate) {
        tooLarge.remove(candidate);
        ruledOut.remove(candidate);
        if (candidate.line.add(candidate) || candidate.isHolder) {
            unsettled.add(candidate.competitors);
        }
    }

    /** Call it before the candidate leaves the {@link Holders}. */
    void remove(Candidate candidate) {
        Competitors group = candidate.competitors;
        Candidate before = candidate.line.all.lower(candidate);
        if (candidate.isHolder || (candidate.line.all.contains(candidate) && (before == null || before.isHolder))) {
            unsettled.add(group);
        }
        group.leave(candidate);
        tooLarge.remove(candidate);
        ruledOut.remove(candidate);
        if (group.lines().isEmpty()) {
            groups.remove(group.key);
            unsettled.remove(group);
            postponed.remove(group);
        }
    }

    /**
     * The planner of a candidate that is no holder has answered. An unplaceable job may be woken with every end, and
     * must not use up the credit of the jobs behind it. A job that has placed something needs no credit.
     */
    void onAnswer(Candidate candidate, boolean hasPlaced) {
        Retries retries = ruledOut.contains(candidate) ? ruledOut : tooLarge;
        if (retries.contains(candidate) && (hasPlaced || budget.hasAllowance(Extra.RETRY))) {
            admit(candidate);
        } else if (retries.contains(candidate)) {
            retries.onChange();
        }
    }

    /** Shares or priorities have changed, by which any candidate may get or lose its place. */
    void unsettleAll() {
        areAllUnsettled = true;
    }

    /** An allocation has ended. */
    void onEnd() {
        ruledOut.onChange();
    }

    /** There may be more room than before when all batch work has ended. */
    void onGrowth() {
        tooLarge.onChange();
        ruledOut.onChange();
    }

    void onFinding(Finding finding) {
        switch (finding) {
            case Finding.Booked(Candidate holder) -> onBooked(holder);
            case Finding.Unplaceable(Candidate candidate, long units) -> onUnplaceable(candidate, units);
            case Finding.BehindAccount(Candidate candidate) -> onReleased(candidate);
            case Finding.EndOfWait(Account account) -> onEndOfWait(account);
        }
    }

    /** See {@link Finding.Booked}. */
    void onBooked(Candidate holder) {
        holder.isRetrying = false;
        unsettled.add(holder.competitors);
    }

    private void onUnplaceable(Candidate candidate, long units) {
        onReleased(candidate);
        candidate.line.remove(candidate);
        (parts.reader().isPlain(candidate.waiter) ? tooLarge : ruledOut).add(candidate);
        budget.charge(Extra.RETRY, candidate.isRetrying ? units + RETRY_UNITS : 0);
        candidate.isRetrying = true;
    }

    private void onReleased(Candidate candidate) {
        candidate.competitors.holders.remove(candidate);
        unsettled.add(candidate.competitors);
    }

    private void onEndOfWait(Account account) {
        Set<Competitors> behind = behindAccounts.remove(account);
        if (behind != null) {
            behind.stream().filter(group -> !group.lines().isEmpty()).forEach(unsettled::add);
        }
    }

    /** Whether a choice is due. */
    boolean hasBacklog() {
        return !unsettled.isEmpty() || areAllUnsettled;
    }

    /** Makes the choices that are due, as far as the budget goes. Returns whether it has made any. */
    boolean choose(Holders holders, int lowestPriority) {
        if (areAllUnsettled && (roundLeft == 0 || unsettled.isEmpty()) && budget.allowsMore()) {
            areAllUnsettled = false;
            unsettled.addAll(groups.values());
            roundLeft = unsettled.size();
            budget.spend(2L * groups.size());
        }
        if (!postponed.isEmpty() && budget.allows(Extra.WIDE_CHOICE)) {
            unsettled.addAll(postponed);
            postponed.clear();
        }
        boolean hasChosen = false;
        // Half of a duty cycle is left to the pass, or the choices of many competitors could keep all from reserving.
        while (!unsettled.isEmpty() && budget.allowsMore() && (!hasChosen || budget.hasHalfOfCycle())) {
            Competitors group = unsettled.iterator().next();
            unsettled.remove(group);
            roundLeft = Math.max(0, roundLeft - 1);
            boolean isWide = group.lines().size() > WIDE_LINES;
            if (isWide && group.hasNodeHolder() && !budget.allows(Extra.WIDE_CHOICE)) {
                postponed.add(group);
            } else {
                long units = choose(group, holders, lowestPriority);
                budget.spend(units);
                budget.charge(Extra.WIDE_CHOICE, isWide ? units : 0);
                hasChosen = true;
            }
        }
        return hasChosen;
    }

    /** Returns the cost. */
    private long choose(Competitors group, Holders holders, int lowestPriority) {
        HolderChoice choice = new HolderChoice(group, rivals, lowestPriority);
        List<Candidate> chosen = new ArrayList<>(choice.holders());
        Set<Candidate> isChosen = new HashSet<>(chosen); // look-up only
        // A newcomer may turn out to be unplaceable, so it displaces nobody before it has searched.
        boolean hasNewcomer = chosen.stream().anyMatch(holder -> !holder.booking.hasSearched());
        List<Candidate> dropped = new ArrayList<>();
        for (Candidate former : group.holders) {
            if (!isChosen.contains(former)) {
                boolean stays = former.booking.hasSearched()
                        && (hasNewcomer || (former.booking.awaitsAccount() && former.urgency != Urgency.MUST_SEARCH));
                (stays ? chosen : dropped).add(former);
            }
        }
        group.holders = chosen;
        dropped.forEach(holders::remove);
        chosen.stream().filter(holder -> !holder.isHolder).forEach(holders::add);
        for (Account account : choice.awaited()) {
            behindAccounts.computeIfAbsent(account, _ -> new LinkedHashSet<>()).add(group);
        }
        return choice.units();
    }

    /** Lets the next few unplaceable candidates try again; false if none is due, or there is no credit for it. */
    boolean retry() {
        Retries retries = tooLarge.hasDue() ? tooLarge : ruledOut;
        if (!retries.hasDue() || !budget.hasAllowance(Extra.RETRY)) {
            return false;
        }
        for (int count = 0; count < RETRIES_MAX && retries.hasDue(); count++) {
            admit(retries.take());
        }
        budget.spend(RETRIES_MAX);
        return true;
    }
}
