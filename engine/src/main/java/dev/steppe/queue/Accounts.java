package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.claim.RoomHolds;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The quotas and limits that waiting jobs need, and which of them have changed. Valid until the assignment of a quota
 * is written. Owned by {@link JobQueue}.
 */
final class Accounts {
    private final Map<AccountId, Account> byId = new HashMap<>(); // look-up only
    private final Set<Account> claimed = new LinkedHashSet<>();
    private final Set<Account> grown = new LinkedHashSet<>();
    private final Set<Account> reservable = new LinkedHashSet<>();
    private final List<Account> opened = new ArrayList<>();
    private final List<Account> limits = new ArrayList<>();
    private final Calendar calendar;
    private final boolean hasShares;
    private RoomHolds roomHolds = RoomHolds.NONE;
    private @Nullable List<QuotaClaim> snapshot; // null after a change

    Accounts(Calendar calendar, boolean hasShares) {
        this.calendar = calendar;
        this.hasShares = hasShares;
    }

    /** The accounts of an allocation of this namespace that needs {@code limits}. */
    List<Account> of(String namespace, NamedAmounts limits) {
        List<AccountId> ids = AccountId.of(namespace, limits, calendar.view());
        return ids.isEmpty()
                ? List.of()
                : ids.stream().map(id -> byId.computeIfAbsent(id, this::open)).toList();
    }

    /** The accounts of such an allocation, without the accounts that no waiter has ever needed. */
    List<Account> known(String namespace, NamedAmounts limits) {
        List<AccountId> ids = AccountId.of(namespace, limits, calendar.view());
        return ids.isEmpty()
                ? List.of()
                : ids.stream().map(byId::get).filter(Objects::nonNull).toList();
    }

    private Account open(AccountId id) {
        Account account = new Account(id, this, calendar);
        opened.add(account);
        if (id.isLimit()) {
            limits.add(account);
        }
        return account;
    }

    /** The account of a limit that a waiter needs. */
    Account limit(String name) {
        return Objects.requireNonNull(byId.get(new AccountId(true, name)));
    }

    /** An allocation with these accounts has changed in the current view. */
    void onAllocation(List<AccountId> ids, boolean hasFreed) {
        for (AccountId id : ids) {
            Account account = byId.get(id);
            if (account != null) {
                account.onAllocation(hasFreed);
            }
        }
    }

    /** The quota or limit was written or deleted in the current view. Returns whether a waiter has ever needed it. */
    boolean onAmount(AccountId id) {
        Account account = byId.get(id);
        if (account != null) {
            account.onLimit();
        }
        return account != null;
    }

    /** Sets what jobs keep for their retries. */
    void keep(RoomHolds newRoomHolds) {
        roomHolds = newRoomHolds;
        opened.forEach(account -> account.keep(newRoomHolds));
    }

    RoomHolds roomHolds() {
        return roomHolds;
    }

    boolean hasShares() {
        return hasShares;
    }

    void onGrowth(Account account) {
        grown.add(account);
    }

    void onReservable(Account account) {
        reservable.add(account);
    }

    void onClaim(Account account) {
        snapshot = null;
        if (account.hasClaims()) {
            claimed.add(account);
        } else {
            claimed.remove(account);
        }
    }

    /** The accounts that have grown since they refused a demand. {@link Offers} empties the set. */
    Set<Account> grown() {
        return grown;
    }

    /** Removes and returns an account whose reservations have to be checked; null if there is none. */
    @Nullable
    Account takeReservable() {
        if (reservable.isEmpty()) {
            return null;
        }
        Account first = reservable.iterator().next();
        reservable.remove(first);
        return first;
    }

    /** Whether all its accounts have room for one more allocation of the demand on {@code node}; null = at best. */
    boolean admit(Demand demand, @Nullable Node node, long nowMs) {
        for (Account account : demand.lane.accounts()) {
            if (demand.needs != null && !account.admits(demand, node, nowMs)) {
                return false;
            }
        }
        return true;
    }

    /** Whether an account of the waiter may have more room than its planner found; see {@link ClaimTable#isNewTo}. */
    boolean areNewTo(Waiter waiter, Claims failedUnder, boolean mayRetry, long nowMs) {
        for (Account account : waiter.accounts) {
            if (account.isNewTo(waiter, failedUnder, mayRetry, nowMs)) {
                return true;
            }
        }
        return false;
    }

    /** With shares grants hold against each other, so waiters that have failed must try again one at a time. */
    boolean isContended(Waiter waiter) {
        return hasShares && waiter.accounts.stream().anyMatch(account -> account.isGrantedBefore(waiter));
    }

    /** Counts one allocation of the demand on {@code node} as granted; with {@code count} -1, as placed. */
    void grant(Demand demand, Node node, int count) {
        Waiter waiter = demand.waiter;
        if (demand.needs == null || demand.lane.accounts().isEmpty()) {
            return;
        }
        // The queue has granted by shares, so no namespace may take from another.
        Precedence precedence =
                new Precedence(waiter.job, waiter.position, true, hasShares ? Collections.emptySortedSet() : null);
        for (Account account : demand.lane.accounts()) {
            account.grant(waiter, precedence, demand.partOf(account.id, node).times(count));
        }
    }

    /** Whether {@link #snapshot} may differ from the last one. */
    boolean hasChanged() {
        return snapshot == null;
    }

    /** Whether the claims on accounts may have changed since {@code earlier} was published. */
    boolean haveChangedSince(Claims earlier) {
        return !earlier.ofAccounts().equals(snapshot);
    }

    /** All claims; never written again. */
    List<QuotaClaim> snapshot() {
        if (snapshot == null) {
            List<QuotaClaim> all = new ArrayList<>();
            claimed.forEach(account -> account.addClaimsTo(all));
            snapshot = all;
        }
        return snapshot;
    }
}
