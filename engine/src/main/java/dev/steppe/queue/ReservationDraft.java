package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.Account.Reserved;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of nodes and accounts as a {@link ScheduleDraft} has them: the published reservations with the
 * draft's changes on top. It leaves the {@link ClaimTable} and the accounts as they are.
 */
final class ReservationDraft {
    private static final Comparator<Reservation> ORDER =
            Comparator.comparing(Reservation::precedence, Precedence.ORDER);
    private static final Comparator<Reservation> LATEST_END =
            Comparator.comparingLong(reservation -> -reservation.span().endMs());

    /** The changed nodes, by ordinal. Their order has no effect. */
    final Int2ObjectHashMap<List<Reservation>> nodes = new Int2ObjectHashMap<>();
    /** The changed accounts. */
    final Map<Account, AccountReservations> accounts = new LinkedHashMap<>();
    /** The changed nodes that may admit a job which they have refused so far. */
    final BitSet loosenedNodes = new BitSet(0);
    /** The changed accounts that may admit a job which they have refused so far. */
    final Set<Account> loosenedAccounts = new LinkedHashSet<>();

    private final ClaimTable published;

    ReservationDraft(ClaimTable published) {
        this.published = published;
    }

    /** The reservations of the node in {@link Precedence#ORDER}; never written again. */
    List<Reservation> on(int ordinal) {
        List<Reservation> changed = nodes.isEmpty() ? null : nodes.get(ordinal);
        return changed == null ? published.reservationsOn(ordinal) : changed;
    }

    /** The reservations of the node that are ahead of {@code precedence}, the latest end first. */
    List<Reservation> aheadOf(Precedence precedence, int ordinal) {
        List<Reservation> all = on(ordinal);
        List<Reservation> ahead = List.of();
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).precedence().isAheadOf(precedence)) {
                ahead = ahead.isEmpty() ? new ArrayList<>(i + 1) : ahead;
                ahead.add(all.get(i));
            }
        }
        if (ahead.size() > 1) {
            ahead.sort(LATEST_END);
        }
        return ahead;
    }

    AccountReservations of(Account account) {
        return accounts.getOrDefault(account, account.reservations());
    }

    /** Sets what {@code job} holds of the node; null = nothing. */
    void reserve(int ordinal, JobKey job, @Nullable Reservation next) {
        List<Reservation> after = new ArrayList<>(on(ordinal));
        Reservation before = null;
        for (int i = after.size() - 1; i >= 0; i--) {
            before = after.get(i).precedence().job().equals(job) ? after.remove(i) : before;
        }
        if (Objects.equals(before, next)) {
            return;
        }
        if (next == null || (before != null && !ClaimTable.isAsStrict(next, before)) || passes(before, next, after)) {
            loosenedNodes.set(ordinal);
        }
        if (next != null) {
            after.add(next);
            after.sort(ORDER);
        }
        nodes.put(ordinal, List.copyOf(after));
    }

    /** Sets what the waiter holds of the account; null = nothing. Returns whether that is a change. */
    boolean reserve(Account account, Waiter waiter, @Nullable Reserved next) {
        Reserved before = of(account).of(waiter);
        if (Objects.equals(before, next)) {
            return false;
        }
        AccountReservations after = of(account).with(waiter, next);
        accounts.put(account, after);
        if (next == null || (before != null && !next.isAsStrictAs(before)) || passes(before, next, after.all())) {
            loosenedAccounts.add(account);
        }
        return true;
    }

    /** Whether the reservation has a new turn, which frees its job from one of the reservations that come after it. */
    private static boolean passes(@Nullable Promise before, Promise next, List<? extends Promise> others) {
        if (before == null || !before.precedence().equals(next.precedence())) {
            for (Promise other : others) {
                if (other.precedence().givesWayTo(next.precedence())) {
                    return true;
                }
            }
        }
        return false;
    }
}
