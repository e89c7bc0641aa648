package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.claim.RoomHolds;
import dev.steppe.claim.RoomHolds.Purpose;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one quota or limit has left for waiting jobs: its amount, less allocations, grants and reservations. Owned by
 * {@link Accounts}.
 *
 * <p>An account that has kept a demand from a node reports when it grows, and the queue then looks for nodes for its
 * demands. Waiting writes nothing to the log.
 */
final class Account {
    final AccountId id;
    private final Accounts owner;
    private final Calendar calendar;
    private AccountReservations reservations = AccountReservations.NONE;
    /**
     * The reservations as they count against other jobs. A job that is granted all that it needs keeps only its turn,
     * or it would count twice.
     */
    private List<Reserved> counted = List.of();

    private final NavigableMap<Waiter, QuotaClaim> grants = new TreeMap<>(Waiter.ORDER.reversed());
    /**
     * Cached budgets, by the binding reservations and by the priority that may evict; valid until a claim or the usage
     * changes.
     */
    private final List<Headroom> headrooms = new ArrayList<>();

    /** The least that any demand needs of this account. */
    private final Usage leastNeed;

    private List<RoomHolds.OfAccount> kept;
    private QuotaLimit limit;
    private Usage used;
    private long usedIndex;
    private long version;
    private Usage granted = Usage.NONE;
    /** The index of the view in which room was last freed in this account. */
    private long freedIndex;
    /** The view in which its usage or its amount last changed, as far as is known. */
    private long changedIndex;
    /** Whether it may have kept a demand from a node since it last grew. */
    private boolean hasRefused;

    /**
     * A reservation.
     *
     * @param claim the claim, which leaves out the room that is sure to come free in time
     * @param need all that the waiter needs of the account
     * @param rise by how much it raises the most that it and the holders ahead need at one time
     * @param endMs when the waiter is planned to give it back; see {@link Ending#endMs}
     * @param isAwaited whether the waiter holds no node because the account lacks room
     */
    record Reserved(Waiter waiter, QuotaClaim claim, Usage need, Usage rise, long endMs, boolean isAwaited)
            implements Promise {
        @Override
        public Precedence precedence() {
            return claim.precedence();
        }

        @Override
        public long startMs() {
            return claim.startMs();
        }

        static Reserved of(Waiter waiter, AccountBooking.Part part) {
            return new Reserved(waiter, part.claim(), part.need(), part.rise(), part.endMs(), part.isAwaited());
        }

        private Reserved with(QuotaClaim newClaim) {
            return new Reserved(waiter, newClaim, need, rise, endMs, isAwaited);
        }

        private Reserved emptied() {
            return with(new QuotaClaim(claim.quota(), precedence(), Usage.NONE, startMs()));
        }

        /** Whether it keeps from the account all that {@code earlier} did. */
        boolean isAsStrictAs(Reserved earlier) {
            return startMs() <= earlier.startMs()
                    && precedence().isAsStrictAs(earlier.precedence())
                    && earlier.claim.amounts().beyond(claim.amounts()).equals(Usage.NONE);
        }
    }

    private record Headroom(long reservationBits, boolean hasGrants, int priority, QuotaBudget budget) {}

    Account(AccountId id, Accounts owner, Calendar calendar) {
        this.id = id;
        this.owner = owner;
        this.calendar = calendar;
        leastNeed = id.leastNeed();
        kept = owner.roomHolds().onAccount(id.claimName());
        limit = id.limitIn(calendar.view());
        used = id.usageIn(calendar.view());
        usedIndex = calendar.view().index();
        changedIndex = usedIndex;
    }

    /** One of its allocations has changed in the current view. */
    void onAllocation(boolean hasFreed) {
        used();
        freedIndex = hasFreed ? calendar.view().index() : freedIndex;
        onChange(hasFreed);
        owner.onReservable(this);
    }

    /** Its amount was written in the current view. */
    void onLimit() {
        limit = id.limitIn(calendar.view());
        changedIndex = calendar.view().index();
        onAllocation(true);
    }

    /** Sets the room that jobs keep in this account for their retries. */
    void keep(RoomHolds roomHolds) {
        List<RoomHolds.OfAccount> before = kept;
        kept = roomHolds.onAccount(id.claimName());
        if (!kept.equals(before)) {
            onChange(true);
            owner.onReservable(this);
        }
    }

    /** What other jobs keep of this account for their retries, as far as it binds the waiter. */
    List<RoomHolds.OfAccount> holdsAgainst(Waiter waiter, Purpose purpose) {
        return kept.isEmpty() || !RoomHolds.bind(waiter.row.type())
                ? List.of()
                : owner.roomHolds().binding(waiter.job, waiter.position, purpose, id.claimName());
    }

    /** Grows with each change of its usage or its claims. */
    long version() {
        return version;
    }

    private void onChange(boolean hasGrown) {
        version++;
        headrooms.clear();
        if (hasGrown && hasRefused) {
            hasRefused = false;
            owner.onGrowth(this);
        }
    }

    /** The budget that the account leaves to a job while {@code inUse} is in use. */
    QuotaBudget budgetBeside(Usage inUse) {
        return new QuotaBudget(id.name(), limit, inUse);
    }

    /** What its allocations take now. */
    Usage used() {
        StateView view = calendar.view();
        if (usedIndex != view.index()) {
            Usage before = used;
            used = id.usageIn(view);
            usedIndex = view.index();
            if (!used.equals(before)) {
                changedIndex = usedIndex;
                headrooms.clear();
            }
        }
        return used;
    }

    /**
     * False only if it has no room for any demand of at least this size from {@code position} on.
     *
     * @param namespace the namespace of those demands; null = any
     * @param priority the priority with which they may evict; 0 = they may not
     */
    boolean mayAdmit(@Nullable String namespace, int priority, QueuePosition position, Size least, long nowMs) {
        // A job that keeps a part of the account may pass reservations.
        long bits = !kept.isEmpty()
                ? 0
                : Promise.surelyBinding(counted, namespace, position, Ending.after(nowMs, least.runMs()));
        boolean hasGrants = !grants.isEmpty() && doAllGrantsHold(namespace, position);
        boolean hasRoom = id.mayHaveRoomFor(least, headroom(bits, hasGrants, 0))
                || (priority != 0 && id.mayHaveRoomFor(least, headroom(bits, hasGrants, priority)));
        hasRefused |= !hasRoom;
        return hasRoom;
    }

    private boolean doAllGrantsHold(@Nullable String namespace, QueuePosition position) {
        for (QuotaClaim grant : grants.values()) {
            if (!position.isBefore(grant.precedence().position())) {
                return true;
            }
            if (namespace == null || !grant.precedence().binds(namespace, position)) {
                return false;
            }
        }
        return true;
    }

    private QuotaBudget headroom(long reservationBits, boolean hasGrants, int priority) {
        Usage taken = used();
        for (int i = 0; i < headrooms.size(); i++) {
            Headroom known = headrooms.get(i);
            if (known.reservationBits == reservationBits
                    && known.hasGrants == hasGrants
                    && known.priority == priority) {
                return known.budget;
            }
        }
        taken = hasGrants ? taken.plus(granted) : taken;
        for (long bits = reservationBits; bits != 0; bits &= bits - 1) {
            taken = taken.plus(
                    counted.get(Long.numberOfTrailingZeros(bits)).claim.amounts());
        }
        QuotaBudget budget = budgetBeside(taken);
        if (priority != 0) {
            QuotaBudget behind = budgetBeside(used).behind(taken.minus(used), false);
            takeOver(behind, priority);
            Usage evictable = takeOver(budget, priority);
            budget.release(behind.mayEvictFor(leastNeed) ? evictable : Usage.NONE);
        }
        if (headrooms.size() == Long.SIZE) {
            headrooms.clear();
        }
        headrooms.add(new Headroom(reservationBits, hasGrants, priority, budget));
        return budget;
    }

    /**
     * Returns what a job of this priority can evict. If there is any, the job also counts the holders that are shutting
     * down as gone, and so does {@code budget} from now on.
     */
    private Usage takeOver(QuotaBudget budget, int priority) {
        if (priority == 0 || !id.isEvictableIn(calendar.view())) {
            return Usage.NONE;
        }
        AccountOutlook outlook = calendar.outlook(id);
        Usage evictable = outlook.evictable(priority);
        if (!evictable.equals(Usage.NONE)) {
            budget.forget(used.minus(outlook.live()));
        }
        return evictable;
    }

    /** Whether it has room for one more allocation of the demand on {@code node}; null = at best. */
    boolean admits(Demand demand, @Nullable Node node, long nowMs) {
        Waiter waiter = demand.waiter;
        Usage need = demand.partOf(id, node);
        QuotaBudget budget = budgetBeside(used()).behind(grantedBefore(waiter).plus(binding(waiter, nowMs)), false);
        if (waiter.replaces()) {
            // Which of its allocations the planner would stop, only the reconciler knows.
            for (AllocationCursor own = calendar.view().cursorOfJob(waiter.job); own.nextLive(own.position() + 1); ) {
                budget.release(id.partOf(
                        Usage.of(own.resources(), own.held()), own.held().limits()));
            }
        }
        boolean needsAll = waiter.isAllAtOnce() && !waiter.replaces() && waiter.grants.isEmpty();
        Predicate<Usage> isEnough =
                freed -> budget.fitsWithout(freed, need) && (!needsAll || budget.fitsWithout(freed, waiter.partOf(id)));
        int priority = demand.lane.reclaim().priority();
        boolean fits = isEnough.test(Usage.NONE);
        if (!fits && priority != 0) {
            Usage evictable = takeOver(budget, priority);
            fits = budget.mayEvictFor(need) && isEnough.test(evictable);
        }
        hasRefused |= !fits;
        return fits;
    }

    /** The grants that hold against the waiter, and its own. */
    private Usage grantedBefore(Waiter waiter) {
        Usage sum = granted;
        for (QuotaClaim grant : grants.values()) {
            if (!waiter.position.isBefore(grant.precedence().position())) {
                break;
            }
            sum = grant.precedence().binds(waiter.job, waiter.position) ? sum : sum.minus(grant.amounts());
        }
        return sum;
    }

    /** The reservations and the holds of retries that bind the waiter. */
    private Usage binding(Waiter waiter, long nowMs) {
        Predicate<Precedence> binds = Promise.binding(counted, waiter.job, waiter.position);
        long endMs = Ending.after(nowMs, waiter.runMs());
        Usage sum = Usage.NONE;
        if (!kept.isEmpty() && RoomHolds.bind(waiter.row.type())) {
            binds = owner.roomHolds().narrow(binds, waiter.job, id.claimName());
            Usage all = owner.roomHolds().against(waiter.job, waiter.position, id.claimName());
            sum = id.partOf(all, all.amounts());
        }
        List<RoomHolds.OfAccount> holds = holdsAgainst(waiter, Purpose.PLACEMENT);
        for (Reserved other : counted) {
            sum = endMs > other.startMs() && binds.test(other.precedence())
                    ? sum.plus(RoomHolds.beyond(holds, other.claim))
                    : sum;
        }
        return sum;
    }

    /** Whether the account may have more room than the waiter's planner found; see {@link ClaimTable#isNewTo}. */
    boolean isNewTo(Waiter waiter, Claims failedUnder, boolean mayRetry, long nowMs) {
        hasRefused = true;
        if (freedIndex > failedUnder.viewIndex()) {
            return true;
        }
        if (!mayRetry || !id.mayHaveCaused(Objects.requireNonNull(waiter.shortfall))) {
            return false;
        }
        Usage all = failedUnder
                .metBy(waiter.row.type())
                .onQuota(id.claimName(), waiter.job, waiter.position, waiter.runMs());
        Usage then = id.partOf(all, all.amounts());
        QuotaClaim own = grants.get(waiter);
        Usage now = grantedBefore(waiter).plus(binding(waiter, nowMs)).minus(own == null ? Usage.NONE : own.amounts());
        return (!then.equals(Usage.NONE) && !then.equals(now))
                || (waiter.replaces() && failedUnder.ofAccounts().stream().anyMatch(old -> isWithdrawn(old, waiter)));
    }

    /** A reservation that claims nothing may still count on the end of an allocation that the waiter would replace. */
    private boolean isWithdrawn(QuotaClaim old, Waiter waiter) {
        return old.quota().equals(id.claimName())
                && !id.partOf(old.need(), old.need().amounts()).equals(Usage.NONE)
                && old.precedence().binds(waiter.job, waiter.position)
                && reservations.all().stream()
                        .noneMatch(each -> each.claim.needing(each.need).equals(old)
                                || each.emptied().claim.needing(each.need).equals(old));
    }

    /** Whether another job has a grant that holds against the waiter. If so, the account reports its next growth. */
    boolean isGrantedBefore(Waiter waiter) {
        boolean isGranted =
                grants.values().stream().anyMatch(grant -> grant.precedence().binds(waiter.job, waiter.position));
        hasRefused |= isGranted;
        return isGranted;
    }

    /** Whether it lacks room for some allocations of the waiter, whose last planner saw another usage. */
    boolean isNewlyShortFor(Waiter waiter) {
        QuotaBudget budget = budgetBeside(used());
        return waiter.failedIndex() < changedIndex
                && waiter.demands.stream()
                        .anyMatch(demand -> !budget.fits(demand.partOf(id, null).times(demand.count)));
    }

    /** Adds {@code amounts}, which may be negative, to the grant of the waiter that has this precedence. */
    void grant(Waiter waiter, Precedence precedence, Usage amounts) {
        QuotaClaim before = grants.get(waiter);
        granted = granted.plus(amounts);
        Usage sum = before == null ? amounts : amounts.plus(before.amounts());
        grants.put(waiter, new QuotaClaim(id.claimName(), precedence, sum));
        findCounted();
        onChange(reservations.of(waiter) != null && isGrantedAll(waiter));
        owner.onClaim(this);
    }

    private void findCounted() {
        counted = grants.isEmpty()
                ? reservations.all()
                : reservations.all().stream()
                        .map(each -> isGrantedAll(each.waiter) ? each.emptied() : each)
                        .toList();
    }

    private boolean isGrantedAll(Waiter waiter) {
        QuotaClaim grant = grants.get(waiter);
        return grant != null && waiter.partOf(id).beyond(grant.amounts()).equals(Usage.NONE);
    }

    void revokeGrants(Waiter waiter) {
        QuotaClaim claim = grants.remove(waiter);
        if (claim != null) {
            granted = granted.minus(claim.amounts());
            findCounted();
            onChange(true);
            owner.onClaim(this);
        }
    }

    AccountReservations reservations() {
        return reservations;
    }

    void setReservations(AccountReservations next) {
        reservations = next;
        findCounted();
        onChange(false);
        owner.onClaim(this);
    }

    /** The new reservations may admit a job that the old reservations have refused. */
    void onLoosened() {
        onChange(true);
    }

    boolean hasClaims() {
        return !grants.isEmpty() || !reservations.all().isEmpty();
    }

    void addClaimsTo(List<QuotaClaim> all) {
        all.addAll(grants.values());
        counted.forEach(each -> all.add(each.claim.needing(each.need)));
    }
}
