package dev.steppe.queue;

import static dev.steppe.model.config.ReservationConfig.OFF;

import dev.steppe.claim.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.queue.Competitors.Cause;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which waiters reserve, and when they plan again ({@code engine/docs/jobs/queue.md#reservations}). Owned by
 * {@link CapacityMatcher}.
 *
 * <p>The goal is that a large job starts no later than it was promised, at a cost that follows the changes and not the
 * queue. {@link HolderChoice} names the few holders, {@link ReservationPlanner} finds their slots in the
 * {@link Calendar}, {@link ClaimCorrection} keeps their claims true as allocations begin and end, and
 * {@link HolderOrder} their order as shares change. A holder <em>must</em> plan again when it has lost slots or
 * {@linkplain LostNodes nodes}, or when an account has got or lost room. It <em>may</em> plan again when
 * {@link Improvements} finds a node that is free sooner than its own. {@link PlanningBudget} pays for both, the first
 * job first. Nothing is planned while nothing changes.
 *
 * <p>For example, a gang of six holds six nodes that are free by 10:00. Another node comes free at 8:00, so the gang
 * plans again. If only one of its nodes was busy after 9:00, it now holds the free node and starts at 9:00. If it must
 * wait until 10:00 anyway, it keeps the busy nodes and leaves the free one to any job.
 */
final class ReservationTracker {
    /** So many unplaceable jobs try again in one choice of holders. */
    private static final int RETRIES_MAX = 4;
    /** With more lines, a choice of holders costs more than the end of an allocation does otherwise. */
    private static final int WIDE_LINES = 32;

    private static final int NODELESS_MAX = 1_024;

    private final QueueSettings settings;
    private final QueueParts parts;
    private final Rivals rivals;
    private final ReservationPlanner planner;
    private final Improvements improvements;
    private final Holders holders;
    private final HolderPlaces places;
    private final HolderOrder order;
    private final ClaimCorrection claims;
    private final PlanningBudget budget = new PlanningBudget();
    private final Map<Competitors.Key, Competitors> groups = new LinkedHashMap<>();
    private final Map<JobKey, Candidate> candidates = new HashMap<>(); // look-up only, never iterated
    private final TreeSet<Candidate> notYetDue = new TreeSet<>(
            Comparator.comparingLong((Candidate candidate) -> candidate.dueMs).thenComparing(Candidate.ORDER));
    private final TreeSet<Competitors> unsettled =
            new TreeSet<>(Comparator.comparing(Competitors::cause).thenComparingLong(group -> group.number));
    /** Competitors with many lines, whose choice waits for credit. */
    private final Set<Competitors> postponed = new LinkedHashSet<>();
    /** Unplaceable candidates that amounts alone keep out, which the end of batch work does not change. */
    private final Retries tooLarge = new Retries();
    /** The other unplaceable candidates. Any end may satisfy their rules about siblings or volumes. */
    private final Retries ruledOut = new Retries();
    /** The competitors of which a candidate does not reserve, because a holder waits for the account. */
    private final Map<Account, Set<Competitors>> behindAccounts = new HashMap<>(); // look-up only

    private int lowestPriority = Integer.MAX_VALUE;
    private long lastNumber;
    private long nowMs;
    private boolean haveTurnsChanged;
    private boolean hasGrown;

    ReservationTracker(QueueSettings settings, QueueParts parts) {
        this.settings = settings;
        this.parts = parts;
        rivals = new Rivals(parts);
        planner = new ReservationPlanner(parts, rivals, budget);
        improvements = new Improvements(parts, planner, budget);
        holders = new Holders(planner, improvements, budget);
        places = new HolderPlaces(holders.withNodes(), budget);
        ReservationParts shared = new ReservationParts(parts, candidates, rivals, planner, budget);
        order = new HolderOrder(shared, holders);
        claims = new ClaimCorrection(shared, holders, improvements, this::onCorrected);
    }

    /** The waiter is new, or has new demands. It keeps its reservation while it still needs that much. */
    void update(Waiter waiter) {
        Demand first = waiter.demands.get(0);
        Candidate known = candidates.get(waiter.job);
        if (known == null || !known.lane.equals(first.lane) || !known.line.accounts.equals(waiter.accounts)) {
            remove(waiter);
            Job job = first.needs == null ? null : first.needs.job();
            add(waiter, job == null ? OFF : settings.reservationOf(waiter.job, job.nodePool()));
        } else if (known.isHolder) {
            boolean hasProgressed = known.plannedFor != waiter.allocationCount();
            if (waiter.allocationCount() < known.reservation.count()
                    || known.reservation.isSpent()
                    || !parts.reader().isPlain(waiter)
                    || (hasProgressed && rivals.hasShares())) {
                holders.replan(known);
                haveTurnsChanged |= hasProgressed && rivals.hasShares();
            } else if (hasProgressed && !known.reservation.awaitsAccount()) {
                improvements.add(known);
            }
        } else if (ruledOut.contains(known) || tooLarge.contains(known)) {
            tryAgain(known);
        }
    }

    /**
     * An unplaceable job may be woken with every end. Its plans must not use up the credit of the jobs behind it. A job
     * that has placed something since its last plan has proved that plan outdated, and needs no credit for the next.
     */
    private void tryAgain(Candidate candidate) {
        if (candidate.waiter.allocationCount() < candidate.plannedFor) {
            readmit(candidate);
        } else if (budget.allowsRetry()) {
            candidate.isRetrying = true;
            readmit(candidate);
        } else {
            (ruledOut.contains(candidate) ? ruledOut : tooLarge).onChange();
        }
    }

    private void add(Waiter waiter, ReservationConfig config) {
        if (config.equals(OFF) && !rivals.hasShares()) {
            return; // With shares, a waiter that reserves nothing is still a rival.
        }
        boolean hasWait = config.afterMs() != ReservationConfig.NEVER;
        Competitors group = groups.computeIfAbsent(
                Competitors.Key.of(waiter.demands.get(0).lane), key -> new Competitors(key, ++lastNumber));
        long dueMs = hasWait ? waiter.sinceMs + config.afterMs() : Long.MAX_VALUE;
        Candidate candidate = new Candidate(waiter, group, new JobReservation(waiter, parts, claims), dueMs);
        candidates.put(waiter.job, candidate);
        haveTurnsChanged |= rivals.add(candidate.namespace());
        if (hasWait) {
            notYetDue.add(candidate);
        }
        if (config.byPriority() && candidate.line.add(candidate)) {
            unsettle(candidate);
        }
    }

    void remove(Waiter waiter) {
        Candidate candidate = candidates.remove(waiter.job);
        if (candidate == null) {
            return;
        }
        Competitors group = candidate.competitors;
        Candidate before = candidate.line.all.lower(candidate);
        if (candidate.isHolder || (candidate.line.all.contains(candidate) && (before == null || before.isHolder))) {
            unsettle(candidate);
        }
        group.leave(candidate);
        holders.release(candidate);
        notYetDue.remove(candidate);
        tooLarge.remove(candidate);
        ruledOut.remove(candidate);
        haveTurnsChanged |= rivals.remove(candidate.namespace());
        if (group.lines().isEmpty()) {
            groups.remove(group.key);
            postponed.remove(group);
        }
    }

    /** The ordinals of the nodes that the waiter holds, ascending; read-only. */
    Set<Integer> nodesOf(Waiter waiter) {
        Candidate candidate = candidates.get(waiter.job);
        return candidate == null ? Set.of() : candidate.reservation.nodes();
    }

    /** A job of this priority wants capacity. Nodes are reserved by priority only once there is a job to keep off. */
    void notePriority(int priority) {
        if (priority < lowestPriority) {
            lowestPriority = priority;
            budget.beginAnew();
            haveTurnsChanged = true;
        }
    }

    /** See {@link Rivals#setExtending}. */
    void onExtensions(Set<String> namespaces) {
        haveTurnsChanged |= rivals.setExtending(namespaces);
    }

    void onView(StateView view) {
        budget.onRows(view.journal().rowCount());
        rivals.forgetExtremes();
        if (holders.withNodes().isEmpty() && holders.nodeless().isEmpty()) {
            return;
        }
        // Only the planner knows what a paused or failed deployment means for the slots of its job.
        for (long id : view.journal().deployments()) {
            Deployment deployment = view.deployment(id);
            Candidate candidate = deployment == null ? null : candidates.get(deployment.job());
            if (candidate != null && candidate.isHolder) {
                improvements.add(candidate);
            }
        }
    }

    /** The node is new, or has changed. */
    void onNode(int ordinal) {
        claims.onNode(ordinal);
        improvements.onSooner(ordinal);
        onGrowth();
    }

    /** There may be more than before when all batch work has ended. */
    void onGrowth() {
        hasGrown = true;
    }

    /** An allocation of the node is new, or may have freed something. */
    void onAllocation(AllocationCursor now, int ordinal, boolean isNew, boolean hasFreed) {
        claims.onChange(ordinal);
        rivals.onUse(now.job().namespace());
        Candidate candidate = isNew ? candidates.get(now.job()) : null;
        if (candidate != null) {
            candidate.reservation.onPlaced(ordinal, now.group());
        }
        if (isNew) {
            improvements.onBusier(ordinal);
            if (!holders.nodeless().isEmpty() && isLasting(now)) {
                claims.onLastingAllocation(ordinal);
            }
        }
        if (hasFreed) {
            improvements.onSooner(ordinal);
            budget.onEnd();
            ruledOut.onChange();
            haveTurnsChanged |= rivals.hasShares();
            JobVersion job = parts.view().job(now.job());
            hasGrown |= job == null || !now.isTerminal() || !job.spec().type().runsToCompletion();
            if (now.isServerTerminal()
                    && (job == null || (job.stopped() && job.spec().type() == JobType.SERVICE))) {
                planner.onServiceStop();
            }
        }
    }

    private boolean isLasting(AllocationCursor allocation) {
        JobVersion job = parts.view().job(allocation.job());
        return job != null && !job.spec().type().runsToCompletion();
    }

    /** Brings the claims up to date with the view, and lets as many waiters plan as the budget allows. */
    void settle(long newNowMs) {
        nowMs = newNowMs;
        budget.beginCycle(nowMs, parts.view().nodeCount());
        planner.at(nowMs);
        places.followBudget(claims.hasOutdatedNodes());
        dropSurplusHolders();
        followTime();
        order.followShares();
        if (!postponed.isEmpty() && budget.allowsWideChoice()) {
            postponed.forEach(this::unsettle);
            postponed.clear();
        }
        if (haveTurnsChanged && budget.allowsMore()) {
            haveTurnsChanged = false;
            groups.values().forEach(this::unsettle);
            budget.spend(2L * groups.size());
        }
        claims.correct();
        if (hasGrown) {
            hasGrown = false;
            tooLarge.onChange();
            ruledOut.onChange();
            holders.improveEmptyHolders();
        }
        if (budget.allowsMore()) {
            claims.followNarrowedNodes();
        }
        while (budget.allowsMore()
                && (replanNext()
                        || chooseNext()
                        || replanAtTheSide()
                        || order.breakCircle()
                        || improvements.find(holders.withNodes())
                        || improveNext()
                        || retryNext())) {
            claims.correct();
        }
    }

    /** Whether the last {@link #settle} has ended only because its duty cycle has. */
    boolean hasBacklog() {
        return budget.isCycleOver()
                && (!holders.displaced().isEmpty()
                        || !unsettled.isEmpty()
                        || haveTurnsChanged
                        || improvements.hasWork());
    }

    /** See {@link JobQueue#nextDeadlineMs}. */
    long nextDeadlineMs() {
        return Math.min(claims.nextExpiryMs(), notYetDue.isEmpty() ? Long.MAX_VALUE : notYetDue.first().dueMs);
    }

    long spentUnits() {
        return budget.spentUnits();
    }

    private void followTime() {
        while (!notYetDue.isEmpty() && notYetDue.first().dueMs <= nowMs) {
            Candidate candidate = Objects.requireNonNull(notYetDue.pollFirst());
            candidate.isDue = true;
            readmit(candidate);
        }
        claims.followTime(nowMs);
    }

    /** The competitors that a waiting holder has kept from the account may reserve once that wait ends. */
    private void onCorrected(Account account) {
        if (account.takeEndOfWait() && behindAccounts.containsKey(account)) {
            Objects.requireNonNull(behindAccounts.remove(account)).forEach(this::unsettle);
        }
    }

    /** Lets the first displaced holder plan again, unless a job ahead of it may be without a plan. */
    private boolean replanNext() {
        Candidate holder =
                holders.displaced().isEmpty() ? null : holders.displaced().first();
        Cause other = unsettled.isEmpty() ? null : unsettled.first().unsettledBy;
        if (holder == null || (other != null && other.compareTo(Cause.of(holder)) < 0)) {
            return false;
        }
        replan(holder);
        return true;
    }

    /** Lets a displaced holder plan again that is only behind jobs without a place. */
    private boolean replanAtTheSide() {
        Candidate holder = holders.displaced().isEmpty() ? null : places.firstPlaced(holders.displaced());
        if (holder != null) {
            replan(holder);
        }
        return holder != null;
    }

    private void replan(Candidate holder) {
        if (holder.reservation.awaitsAccount()
                || holder.line.accounts.stream()
                        .anyMatch(account -> account.isAwaitedBefore(holder.waiter, holder.reservation.precedence()))) {
            holders.displaced().remove(holder);
            unsettle(holder); // The next choice decides whether it may hold nodes.
        } else {
            planAgain(holder);
        }
    }

    /** Other candidates may reserve if it has lost its place, or no longer holds nodes; fewer if it does now. */
    private void planAgain(Candidate holder) {
        boolean wasAwaiting = holder.reservation.awaitsAccount();
        plan(holder);
        if (!holder.isHolder || wasAwaiting != holder.reservation.awaitsAccount()) {
            holder.competitors.holders.removeIf(other -> !other.isHolder);
            unsettle(holder);
        }
    }

    /** Chooses the holders of the first unsettled competitors; false if there are none. */
    private boolean chooseNext() {
        Competitors group = unsettled.isEmpty() ? null : places.firstWithPlace(unsettled);
        if (group == null) {
            return false;
        }
        unsettled.remove(group);
        group.unsettledBy = null;
        boolean isWide = group.lines().size() > WIDE_LINES;
        if (isWide && group.firstHolder() != null && !budget.allowsWideChoice()) {
            postponed.add(group);
            return true;
        }
        int roomCount = Math.max(0, places.byOrderMax() - holders.withNodes().size()) + group.withNodes.size();
        HolderChoice choice = new HolderChoice(group, rivals, lowestPriority, places.byOrderMax());
        Candidate next = choice.next();
        for (; next != null && mayGoOnWith(next, choice.holdingCount() < roomCount); next = choice.next()) {
            if (next.needsPlan) {
                plan(next);
                claims.correct();
            }
        }
        budget.spend(choice.units());
        budget.countAsWideChoice(isWide ? choice.units() : 0);
        List<Candidate> chosen = choice.holders();
        Set<Candidate> isChosen = new HashSet<>(chosen); // look-up only
        List<Candidate> dropped = new ArrayList<>();
        for (Candidate former : group.holders) {
            // The candidates that displace it may turn out to be unplaceable.
            boolean stays = next != null || (former.reservation.awaitsAccount() && !former.needsPlan);
            if (former.isHolder && !isChosen.contains(former)) {
                (stays ? chosen : dropped).add(former);
            }
        }
        group.setHolders(chosen);
        dropped.forEach(holders::release);
        for (Account account : choice.awaited()) {
            behindAccounts.computeIfAbsent(account, _ -> new LinkedHashSet<>()).add(group);
        }
        if (next != null) {
            unsettle(next);
        }
        dropSurplusHolders();
        return true;
    }

    private boolean mayGoOnWith(Candidate next, boolean hasRoom) {
        return !next.needsPlan
                || (budget.allowsMore() && (hasRoom || places.hasPlaceFor(Cause.of(next), next.competitors)));
    }

    /** Lets the first improvable holder plan again; false if there is none, or no credit for it. */
    private boolean improveNext() {
        Candidate holder = improvements.next();
        if (holder != null) {
            long before = budget.spentUnits();
            improvements.onPlan(holder);
            planAgain(holder);
            budget.countAsOptional(budget.spentUnits() - before);
        }
        return holder != null;
    }

    /** Lets the next few unplaceable candidates try again; false if none is due, or there is no credit for it. */
    private boolean retryNext() {
        Retries retries = tooLarge.hasDue() ? tooLarge : ruledOut;
        if (!retries.hasDue() || !budget.allowsRetry()) {
            return false;
        }
        long before = budget.spentUnits();
        for (int count = 0; count < RETRIES_MAX && retries.hasDue(); count++) {
            readmit(retries.take());
        }
        while (budget.allowsMore() && chooseNext()) {
            claims.correct();
        }
        budget.countAsRetry(1 + budget.spentUnits() - before);
        return true;
    }

    private void readmit(Candidate candidate) {
        tooLarge.remove(candidate);
        ruledOut.remove(candidate);
        candidate.needsPlan = true;
        if (candidate.line.add(candidate) || candidate.isHolder) {
            unsettle(candidate);
        }
    }

    private void unsettle(Candidate candidate) {
        Competitors group = candidate.competitors;
        Cause before = group.unsettledBy;
        Cause cause = Cause.of(candidate);
        if (before == null || cause.compareTo(before) < 0) {
            if (before != null) {
                unsettled.remove(group);
            }
            group.unsettledBy = cause;
            unsettled.add(group);
        }
    }

    private void unsettle(Competitors group) {
        if (!group.holders.isEmpty()) {
            unsettle(Objects.requireNonNullElse(group.firstHolder(), group.holders.get(0)));
        } else if (group.unsettledBy == null) {
            for (Competitors.Line line : group.lines()) {
                if (!line.all.isEmpty()) {
                    unsettle(line.all.first());
                }
            }
        }
    }

    /** The last holders wait for a place again. */
    private void dropSurplusHolders() {
        for (Candidate last = places.surplus(); last != null; last = places.surplus()) {
            drop(last);
            unsettle(last);
        }
        while (holders.nodeless().size() > NODELESS_MAX) {
            drop(holders.nodeless().last()); // If it were unsettled, it would come back at once.
        }
    }

    private void drop(Candidate holder) {
        holder.competitors.holders.remove(holder);
        holders.release(holder);
    }

    private void plan(Candidate candidate) {
        long before = budget.spentUnits();
        if (holders.plan(candidate, lowestPriority)) {
            candidate.waiter.hasTurn = rivals.hasShares();
            order.onPlan();
            claims.followExpiry(candidate, nowMs);
        } else {
            candidate.line.remove(candidate);
            (parts.reader().isPlain(candidate.waiter) ? tooLarge : ruledOut).add(candidate);
            budget.countAsRetry(candidate.isRetrying ? budget.spentUnits() - before : 0);
        }
        candidate.isRetrying = false;
    }
}
