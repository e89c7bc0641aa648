package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.queue.Account.Reserved;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reservations of one {@link Account}, in the order of their precedences. They never change. */
final class AccountReservations {
    static final AccountReservations NONE = new AccountReservations(List.of(), new Usage[] {Usage.NONE}, 0);

    private final List<Reserved> all;
    /** At i, the sum of the first i needs; filled up to {@link #summedCount}, as far as it was needed. */
    private final Usage[] sums;

    private int summedCount;

    private AccountReservations(List<Reserved> all, Usage[] sums, int summedCount) {
        this.all = all;
        this.sums = sums;
        this.summedCount = summedCount;
    }

    /** Read-only. */
    List<Reserved> all() {
        return all;
    }

    /** The reservation of the waiter; null if it has none. */
    @Nullable
    Reserved of(Waiter waiter) {
        int place = placeOf(waiter);
        return place < 0 ? null : all.get(place);
    }

    private int placeOf(Waiter waiter) {
        int place = all.size() - 1;
        while (place >= 0 && !all.get(place).waiter().equals(waiter)) {
            place--;
        }
        return place;
    }

    /** A copy in which the waiter holds {@code next}; null = nothing. */
    AccountReservations with(Waiter waiter, @Nullable Reserved next) {
        List<Reserved> changed = new ArrayList<>(all);
        int validCount = summedCount;
        int place = placeOf(waiter);
        if (place >= 0 && next != null && addsUpAlike(all.get(place), next)) {
            changed.set(place, next);
            return new AccountReservations(changed, sums, validCount);
        }
        if (place >= 0) {
            changed.remove(place);
            validCount = Math.min(validCount, place);
        }
        if (next != null) {
            int newPlace = countAhead(changed, next.precedence());
            changed.add(newPlace, next);
            validCount = Math.min(validCount, newPlace);
        }
        return new AccountReservations(changed, Arrays.copyOf(sums, changed.size() + 1), validCount);
    }

    private static boolean addsUpAlike(Reserved before, Reserved next) {
        return before.need().equals(next.need())
                && Precedence.ORDER.compare(before.precedence(), next.precedence()) == 0;
    }

    private static int countAhead(List<Reserved> ordered, Precedence precedence) {
        int low = 0;
        for (int high = ordered.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (ordered.get(middle).precedence().isAheadOf(precedence)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** All that the holders ahead of {@code precedence} need. */
    Usage needAheadOf(Precedence precedence) {
        int count = countAhead(all, precedence);
        for (; summedCount < count; summedCount++) {
            sums[summedCount + 1] = sums[summedCount].plus(all.get(summedCount).need());
        }
        return sums[count];
    }

    /** The holders ahead of {@code precedence}, the first end first. */
    List<Reserved> aheadOf(Precedence precedence) {
        List<Reserved> ahead = new ArrayList<>(all.subList(0, countAhead(all, precedence)));
        ahead.sort(Comparator.comparingLong(Reserved::endMs));
        return ahead;
    }

    /**
     * Whether a holder ahead of {@code precedence} waits for room in the account, and shares a limited resource with
     * the waiter.
     */
    boolean isAwaitedBefore(Waiter waiter, Precedence precedence, Account account) {
        for (int i = 0; i < all.size() && all.get(i).precedence().isAheadOf(precedence); i++) {
            Reserved other = all.get(i);
            if (other.isAwaited() && other.precedence().isAheadOf(waiter.job, waiter.position)) {
                QuotaBudget budget = account.budgetBeside(Usage.NONE);
                if (budget.limitsBoth(other.waiter().partOf(account.id), waiter.partOf(account.id))) {
                    return true;
                }
            }
        }
        return false;
    }
}
