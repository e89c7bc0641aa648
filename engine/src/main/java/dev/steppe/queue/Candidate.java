package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.Precedence;
import java.util.Comparator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A waiter that may reserve, with its published booking. A {@link SchedulePass} only reads it. */
final class Candidate {
    /** The order of the queue, without regard to shares. */
    static final Comparator<Candidate> BY_POSITION =
            (first, second) -> Waiter.ORDER.compare(first.waiter, second.waiter);

    static final Comparator<Candidate> BY_NEXT_STAGE = (first, second) -> {
        int byStage = Long.compare(first.nextStageMs(), second.nextStageMs());
        return byStage != 0 ? byStage : BY_POSITION.compare(first, second);
    };

    /** With shares, the turn of a candidate before its first search: the last of its priority. */
    static final long LAST_TURN = Long.MAX_VALUE;

    final Waiter waiter;
    final WaiterIndex.LaneKey lane;
    final Competitors competitors;
    final Competitors.Line line;
    /** Log time from which it holds against later jobs; Long.MAX_VALUE = never. */
    final long dueMs;
    /** Log time from which it {@link #isLongWaitingGang}; Long.MAX_VALUE = never. */
    private final long longWaitMs;

    boolean isDue;
    /**
     * Whether it is a gang that has waited for long and is not due yet. It reserves even without a job to keep off,
     * since such a job may come while {@linkplain ReservationPlanner#NODE_WAIT_MS a node is away}, when the gang would
     * find no slots.
     */
    boolean isLongWaitingGang;
    /** Whether it is in the order of the pass. Its booking may be empty. */
    boolean isHolder;
    /** Whether nothing could come free for it at its last search. */
    boolean isRetrying;

    /** How many allocations it lacked when its planner last answered. */
    int wantedCount;

    /** The present booking, which {@link Holders} replaces. */
    Booking booking;

    Urgency urgency = Urgency.MUST_SEARCH;

    Candidate(Waiter waiter, Competitors competitors, long dueMs, long longWaitMs, boolean hasShares) {
        this.waiter = waiter;
        this.competitors = competitors;
        this.dueMs = dueMs;
        this.longWaitMs = longWaitMs;
        lane = waiter.demands.getFirst().lane;
        line = competitors.join(waiter);
        wantedCount = waiter.allocationCount();
        booking = Booking.none(withoutTurn(hasShares));
    }

    Precedence withoutTurn(boolean hasShares) {
        return new Precedence(waiter.job, waiter.position, false, null, hasShares ? LAST_TURN : Precedence.NO_TURN);
    }

    String namespace() {
        return waiter.job.namespace();
    }

    /** The log time at which it next becomes a long-waiting gang, or due; Long.MAX_VALUE = never. */
    long nextStageMs() {
        return isDue ? Long.MAX_VALUE : isLongWaitingGang ? dueMs : Math.min(dueMs, longWaitMs);
    }

    /** Whether it may hold against a job by its wait or its priority. */
    boolean outranks(int lowestPriority) {
        return isDue || isLongWaitingGang || waiter.position.priority() > lowestPriority;
    }

    /** An account for which a holder ahead of {@code precedence} waits, among these reservations; else null. */
    @Nullable
    Account awaitedAccount(Precedence precedence, Function<Account, AccountReservations> reservations) {
        for (Account account : line.accounts) {
            if (reservations.apply(account).isAwaitedBefore(waiter, precedence, account)) {
                return account;
            }
        }
        return null;
    }

    /** Before its first search, whether one of its accounts is full now. */
    boolean awaitsAccount() {
        if (booking.hasSearched()) {
            return booking.awaitsAccount();
        }
        for (Account account : line.accounts) {
            if (!account.budgetBeside(account.used())
                    .fits(waiter.demands.getFirst().partOf(account.id, null))) {
                return true;
            }
        }
        return false;
    }

    /** The approximate amounts that its slots add to the share of its namespace. */
    NodeAmounts shareAmounts() {
        int count = booking.hasSearched() ? booking.count() : waiter.isAllAtOnce() ? waiter.allocationCount() : 1;
        return waiter.demands.getFirst().shareAmounts().times(count);
    }

    /** The amounts that its smallest possible start adds to the share: one allocation, or the whole gang. */
    NodeAmounts turnAmounts() {
        return waiter.isAllAtOnce() ? shareAmounts() : waiter.demands.getFirst().shareAmounts();
    }
}
