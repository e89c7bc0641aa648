package dev.steppe.queue;

import static dev.steppe.model.config.ReservationConfig.OFF;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.Precedence;
import dev.steppe.queue.Competitors.Cause;
import dev.steppe.queue.Horizon.Reach;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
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
 * {@link Calendar}, and each {@link JobReservation} keeps its claims true as allocations begin and end. A holder
 * <em>must</em> plan again when it has lost slots or {@linkplain LostNodes nodes}, or when an account has got or lost
 * room. It <em>may</em> plan again when {@link Improvements} finds a node that is free sooner than its own.
 * {@link PlanningBudget} pays for both, the first job first. Nothing is planned while nothing changes.
 *
 * <p>For example, a gang of six holds six nodes that are free by 10:00. Another node comes free at 8:00, so the gang
 * plans again. If only one of its nodes was busy after 9:00, it now holds the free node and starts at 9:00. If it must
 * wait until 10:00 anyway, it keeps the busy nodes and leaves the free one to any job.
 */
final class ReservationTracker implements JobReservation.Listener {
    /** Shares of different nodes can order holders in a circle, in which they would displace each other for ever. */
    private static final int DISPLACEMENTS_MAX = 3;
    /**
     * A claim on an account depends on those ahead, so in such a circle the claims never settle. Elsewhere they do in a
     * few passes. After so many, they stay as they are until the circle is broken.
     */
    private static final int PASSES_MAX = 16;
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
    private final PlanningBudget budget = new PlanningBudget();
    private final Map<Competitors.Key, Competitors> groups = new LinkedHashMap<>();
    private final Map<JobKey, Candidate> candidates = new HashMap<>(); // look-up only, never iterated
    private final TreeSet<Candidate> notYetDue = new TreeSet<>(
            Comparator.comparingLong((Candidate candidate) -> candidate.dueMs).thenComparing(Candidate.ORDER));
    private final TreeSet<Competitors> unsettled =
            new TreeSet<>(Comparator.comparing((Competitors group) -> Objects.requireNonNull(group.unsettledBy))
                    .thenComparingLong(group -> group.number));
    /** Competitors with many lines, whose choice waits for credit. */
    private final Set<Competitors> postponed = new LinkedHashSet<>();
    /** The holders of nodes among all competitors. */
    private final TreeSet<Candidate> holders = new TreeSet<>(Candidate.ORDER);
    /**
     * The holders that reserve no node: they reserve accounts alone, or the reservations ahead leave them no node. The
     * start and end of batch work on a node cost nothing for these holders.
     */
    private final TreeSet<Candidate> nodeless = new TreeSet<>(Candidate.ORDER);
    /** Holders whose plans are no longer valid. */
    private final TreeSet<Candidate> displaced = new TreeSet<>(Candidate.ORDER);
    /** Unplaceable candidates that amounts alone keep out, which the end of batch work does not change. */
    private final Retries tooLarge = new Retries();
    /** The other unplaceable candidates. Any end may satisfy their rules about siblings or volumes. */
    private final Retries ruledOut = new Retries();
    /** The competitors of which a candidate does not reserve, because a holder waits for the account. */
    private final Map<Account, Set<Competitors>> behindAccounts = new HashMap<>(); // look-up only
    /** How often the current correction has passed each account; look-up only. */
    private final Map<Account, Integer> passCounts = new HashMap<>();
    /** Nodes whose claims have to be written again. */
    private final BitSet outdated = new BitSet();
    /** Nodes that may have less than before when all batch work has ended. */
    private final BitSet narrowed = new BitSet();

    private int lowestPriority = Integer.MAX_VALUE;
    private int holdersMax;
    private long lastNumber;
    private long nextExpiryMs = Long.MAX_VALUE;
    private long nowMs;
    private boolean haveTurnsChanged;
    private boolean hasGrown;
    /** Whether a holder has planned, or followed the shares, since a {@link CircleSearch} last found nothing to do. */
    private boolean mayHaveCircle;

    ReservationTracker(QueueSettings settings, QueueParts parts) {
        this.settings = settings;
        this.parts = parts;
        rivals = new Rivals(parts);
        planner = new ReservationPlanner(parts, rivals, budget);
        improvements = new Improvements(parts, planner, budget);
    }

    @Override
    public void onChange(int ordinal) {
        outdated.set(ordinal);
    }

    @Override
    public void onRelease(int ordinal, Precedence holder) {
        improvements.onRelease(ordinal, holder);
    }

    /** The waiter is new, or has new demands. It keeps its reservation while it still needs that much. */
    void update(Waiter waiter) {
        Demand first = waiter.demands.get(0);
        Candidate known = candidates.get(waiter.job);
        if (known == null || !known.lane.equals(first.lane) || !known.line.accounts.equals(waiter.accounts)) {
            remove(waiter);
            Job job = first.needs == null ? null : first.needs.job();
            add(waiter, job == null ? OFF : settings.reservationIn(job.nodePool()));
        } else if (known.isHolder) {
            boolean hasProgressed = known.plannedFor != waiter.allocationCount();
            if (waiter.allocationCount() < known.reservation.count()
                    || known.reservation.isSpent()
                    || !parts.reader().isPlain(waiter)
                    || (hasProgressed && rivals.hasShares())) {
                replan(known);
                haveTurnsChanged |= hasProgressed && rivals.hasShares();
            } else if (hasProgressed && !known.reservation.awaitsAccount()) {
                improvements.add(known);
            }
        } else if (ruledOut.remove(known) || tooLarge.remove(known)) {
            readmit(known);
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
        Candidate candidate = new Candidate(waiter, group, new JobReservation(waiter, parts, this), dueMs);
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
        release(candidate);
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

    void onView(StateView view) {
        budget.onRows(view.journal().rowCount());
        rivals.forgetExtremes();
        if (holders.isEmpty() && nodeless.isEmpty()) {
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
        outdated.set(ordinal);
        narrowed.set(ordinal);
        improvements.onSooner(ordinal);
        onGrowth();
        for (NodeClaim.Reservation reservation : parts.claims().reservationsOn(ordinal)) {
            Candidate holder = Objects.requireNonNull(
                    candidates.get(reservation.precedence().job()));
            if (!holder.reservation.isSuitedBy(ordinal)) {
                replan(holder);
            }
        }
    }

    /** There may be more than before when all batch work has ended. */
    void onGrowth() {
        hasGrown = true;
    }

    /** An allocation of the node is new, or may have freed something. */
    void onAllocation(AllocationCursor now, int ordinal, boolean isNew, boolean hasFreed) {
        outdated.set(ordinal);
        rivals.onUse(now.job().namespace());
        Candidate candidate = isNew ? candidates.get(now.job()) : null;
        if (candidate != null) {
            candidate.reservation.onPlaced(ordinal, now.group());
        }
        if (isNew) {
            improvements.onBusier(ordinal);
            if (!nodeless.isEmpty() && isLasting(now)) {
                narrowed.set(ordinal);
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
        holdersMax = budget.holdersMax(!outdated.isEmpty());
        dropSurplusHolders();
        followTime();
        if (rivals.hasChanges()) {
            followShares();
        }
        if (!postponed.isEmpty() && budget.allowsWideChoice()) {
            postponed.forEach(this::unsettle);
            postponed.clear();
        }
        if (haveTurnsChanged && budget.allowsMore()) {
            haveTurnsChanged = false;
            groups.values().forEach(this::unsettle);
            budget.spend(2L * groups.size());
        }
        correctClaims();
        if (hasGrown) {
            hasGrown = false;
            tooLarge.onChange();
            ruledOut.onChange();
            improveEmptyHolders();
        }
        if (!narrowed.isEmpty() && budget.allowsMore()) {
            followNarrowedNodes();
        }
        while (budget.allowsMore()
                && (replanNext()
                        || chooseNext()
                        || breakCircle()
                        || improvements.find(holders)
                        || improveNext()
                        || retryNext())) {
            correctClaims();
        }
    }

    /** Whether the last {@link #settle} has ended only because its duty cycle has. */
    boolean hasBacklog() {
        return budget.isCycleOver()
                && (!displaced.isEmpty() || !unsettled.isEmpty() || haveTurnsChanged || improvements.hasWork());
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
        if (nowMs >= nextExpiryMs) {
            nextExpiryMs = Long.MAX_VALUE;
            holders.forEach(this::followExpiry);
            nodeless.forEach(this::followExpiry);
        }
    }

    /** A plan expires when a promise passes that is known to be too early, and when the wait for services is over. */
    private void followExpiry(Candidate holder) {
        long serviceMs = holder.reach == Reach.SERVICES ? planner.serviceWaitEndMs(holder) + 1 : Long.MAX_VALUE;
        long expiryMs = Math.min(serviceMs, holder.reservation.overtakenMs());
        if (nowMs >= expiryMs) {
            replan(holder);
        } else {
            nextExpiryMs = Math.min(nextExpiryMs, expiryMs);
        }
    }

    /** An account must not be kept for a job that no node will take. */
    private void followNarrowedNodes() {
        for (Candidate holder : nodeless) {
            if (!holder.needsPlan && holder.reservation.hasLostDeferred(narrowed, planner.horizonOf(holder, false))) {
                replan(holder);
            }
        }
        budget.spend(nodeless.size());
        narrowed.clear();
    }

    private void followShares() {
        holders.forEach(planner::followShares);
        Set<Candidate> concerned = new LinkedHashSet<>();
        for (Account account :
                nodeless.isEmpty() ? List.<Account>of() : parts.accounts().openTo(rivals.changed())) {
            account.reserved().forEach(each -> concerned.add(candidates.get(each.waiter().job)));
        }
        concerned.removeIf(holder -> !holder.reservation.awaitsAccount());
        concerned.forEach(planner::followShares);
        budget.spend(5L * (holders.size() + concerned.size()));
        rivals.clearChanges();
        mayHaveCircle = true;
    }

    /** Writes the claims on the nodes and accounts that have changed. A holder that has lost too much plans again. */
    private void correctClaims() {
        for (int ordinal = outdated.nextSetBit(0); ordinal >= 0; ordinal = outdated.nextSetBit(0)) {
            outdated.clear(ordinal);
            for (NodeClaim.Reservation reservation : parts.claims().reservationsOn(ordinal)) {
                Candidate holder = Objects.requireNonNull(
                        candidates.get(reservation.precedence().job()));
                Horizon horizon = planner.horizonOf(holder, false);
                boolean hasSlipped = holder.reservation.claim(ordinal, horizon);
                budget.spend(JobReservation.UNITS_PER_CLAIM + parts.view().liveCountOn(ordinal) / 2);
                if (holder.reservation.isSpent()
                        || (improvements.isBusier(ordinal) && holder.reservation.hasLostLastNode(ordinal, horizon))) {
                    displace(holder);
                } else if (hasSlipped
                        || (holder.gainsShare
                                && !holder.reservation.canFit(ordinal, planner.horizonOf(holder, true)))) {
                    improvements.add(holder);
                }
                nextExpiryMs = Math.min(nextExpiryMs, holder.reservation.overtakenMs());
            }
        }
        Accounts accounts = parts.accounts();
        passCounts.clear();
        for (Account account = accounts.takeReservable(); account != null; account = accounts.takeReservable()) {
            if (passCounts.merge(account, 1, Integer::sum) <= PASSES_MAX) {
                correctClaimsOn(account);
            }
            if (behindAccounts.containsKey(account) && !account.isAwaited()) {
                Objects.requireNonNull(behindAccounts.remove(account)).forEach(this::unsettle);
            }
        }
    }

    private void correctClaimsOn(Account account) {
        for (Account.Reserved reserved : List.copyOf(account.reserved())) {
            Candidate holder = Objects.requireNonNull(candidates.get(reserved.waiter().job));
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
            replan(holder);
        } else {
            empty(holder);
            classify(holder);
        }
    }

    /** Lets the first displaced holder plan again, unless a job ahead of it may be without a plan. */
    private boolean replanNext() {
        Candidate holder = displaced.isEmpty() ? null : displaced.first();
        Cause other = unsettled.isEmpty() ? null : unsettled.first().unsettledBy;
        if (holder == null || (other != null && other.compareTo(Cause.of(holder)) < 0)) {
            return false;
        }
        if (holder.reservation.awaitsAccount()
                || holder.line.accounts.stream()
                        .anyMatch(account -> account.isAwaitedBefore(holder.reservation.precedence()))) {
            displaced.remove(holder);
            unsettle(holder); // The next choice decides whether it may hold nodes.
        } else {
            planAgain(holder);
        }
        return true;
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
        if (unsettled.isEmpty() || !hasRoomFor(Objects.requireNonNull(unsettled.first().unsettledBy))) {
            return false;
        }
        Competitors group = Objects.requireNonNull(unsettled.pollFirst());
        group.unsettledBy = null;
        boolean isWide = group.lines().size() > WIDE_LINES;
        if (isWide && group.firstHolder() != null && !budget.allowsWideChoice()) {
            postponed.add(group);
            return true;
        }
        int ownCount = (int) group.holders.stream().filter(holders::contains).count();
        int roomCount = holdersMax - holders.size() + ownCount;
        HolderChoice choice = new HolderChoice(group, rivals, lowestPriority, holdersMax);
        Candidate next = choice.next();
        for (; next != null && mayGoOnWith(next, choice.holdingCount() < roomCount); next = choice.next()) {
            if (next.needsPlan) {
                plan(next);
                correctClaims();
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
        dropped.forEach(this::release);
        for (Account account : choice.awaited()) {
            behindAccounts
                    .computeIfAbsent(account, unused -> new LinkedHashSet<>())
                    .add(group);
        }
        if (next != null) {
            unsettle(next);
        }
        dropSurplusHolders();
        return true;
    }

    private boolean mayGoOnWith(Candidate next, boolean hasRoom) {
        return !next.needsPlan || (budget.allowsMore() && (hasRoom || hasRoomFor(Cause.of(next))));
    }

    /**
     * Orders the holders of one circle by the present shares, which leaves no circle among those that compete for the
     * same nodes. False if there is nothing to do, or no credit for the search.
     */
    private boolean breakCircle() {
        if (!mayHaveCircle || !budget.allowsCircleSearch()) {
            return false;
        }
        CircleSearch search = new CircleSearch(parts.claims(), candidates);
        List<Candidate> circle = search.from(holders);
        circle = circle.isEmpty() ? search.from(nodeless) : circle;
        budget.spendOnCircleSearch(search.units());
        mayHaveCircle = false;
        for (Candidate holder : circle) {
            mayHaveCircle |= planner.takePresentShares(holder);
        }
        if (mayHaveCircle) {
            circle.forEach(this::replan);
        }
        return mayHaveCircle;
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
            correctClaims();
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

    private void replan(Candidate holder) {
        holder.needsPlan = true;
        displaced.add(holder);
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

    /** Whether there is room for a further holder at this place, if need be in place of the last one. */
    private boolean hasRoomFor(Cause cause) {
        return holders.size() < holdersMax || cause.compareTo(Cause.of(holders.last())) <= 0;
    }

    /** The last holders wait for room again. */
    private void dropSurplusHolders() {
        while (holders.size() > holdersMax || nodeless.size() > NODELESS_MAX) {
            Candidate last = holders.size() > holdersMax ? holders.last() : nodeless.last();
            last.competitors.holders.remove(last);
            boolean hadNodes = holders.contains(last);
            release(last);
            if (hadNodes) { // Else it would come back at once.
                unsettle(last);
            }
        }
    }

    /** The candidate is no holder any more. The caller removes it from the holders of its competitors. */
    private void release(Candidate candidate) {
        candidate.isHolder = false;
        candidate.waiter.hasTurn = false;
        candidate.needsPlan = true;
        holders.remove(candidate);
        nodeless.remove(candidate);
        displaced.remove(candidate);
        improvements.remove(candidate);
        boolean hasHeld = candidate.holdsAnything() || candidate.reservation.isSpent();
        empty(candidate);
        if (hasHeld) {
            replanEmptyHolders(candidate.competitors, candidate);
        }
    }

    private void empty(Candidate candidate) {
        if (candidate.holdsAnything() || candidate.reservation.isSpent()) {
            planner.empty(candidate);
        }
    }

    /** Something was given back, for which the holders behind have waited. The next competitor must not miss it. */
    private void replanEmptyHolders(Competitors group, Candidate giver) {
        for (Candidate holder : group.holders) {
            if (holder.isHolder && !holder.holdsAnything() && !holder.equals(giver)) {
                replan(holder);
                break;
            }
        }
        improveEmptyHolders();
    }

    private void improveEmptyHolders() {
        for (Candidate holder : nodeless) {
            if (!holder.holdsAnything() && !holder.needsPlan) {
                improvements.add(holder);
            }
        }
        budget.spend(nodeless.size() / 4);
    }

    private void plan(Candidate candidate) {
        candidate.needsPlan = false;
        displaced.remove(candidate);
        improvements.remove(candidate);
        boolean hasHeld = candidate.holdsAnything();
        boolean isPlaceable = planner.plan(candidate, lowestPriority);
        if (hasHeld && !candidate.holdsAnything()) {
            replanEmptyHolders(candidate.competitors, candidate);
        }
        if (!isPlaceable) {
            release(candidate);
            candidate.line.remove(candidate);
            (parts.reader().isPlain(candidate.waiter) ? tooLarge : ruledOut).add(candidate);
            return;
        }
        candidate.isHolder = true;
        mayHaveCircle |= rivals.hasShares();
        candidate.waiter.hasTurn = rivals.hasShares();
        classify(candidate);
        followExpiry(candidate);
    }

    /** Puts the holder into {@link #holders} or {@link #nodeless}. */
    private void classify(Candidate holder) {
        boolean hasNodes = !holder.reservation.nodes().isEmpty();
        (hasNodes ? nodeless : holders).remove(holder);
        (hasNodes ? holders : nodeless).add(holder);
    }
}
