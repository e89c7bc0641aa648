package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Walks the candidates of some {@link Competitors} in the order in which they would start, and names those that
 * reserve. With shares, what a namespace has reserved so far counts as used. Used once.
 *
 * <p>A holder keeps its place until its namespace is behind another by more than its own size. Otherwise each end of an
 * allocation would change the holders, and no large job would keep its nodes for long enough.
 */
final class HolderChoice {
    static final int HOLDERS = 4;
    /**
     * How many competitors reserve once they have waited for {@code After}. With fewer, small jobs pass the large ones
     * behind them too often.
     */
    static final int HOLDERS_WHEN_DUE = 16;
    /**
     * How many competitors may reserve for the namespace with the smallest share, as long as that share would still be
     * the smallest with all that the namespace holds.
     */
    static final int HOLDERS_FOR_SHARE = 64;

    private final Rivals rivals;
    private final int lowestPriority;
    private Shares.@Nullable Arena arena; // of all its candidates
    private final PriorityQueue<Cursor> cursors;
    private final Map<String, NodeAmounts> held = new HashMap<>(); // by namespace; look-up only
    private final Set<Account> awaited = new LinkedHashSet<>();
    private final List<Candidate> holders = new ArrayList<>();
    private int nodeHolderCount;
    /** How many of the holders in {@link #nodeHolderCount} also need a quota or a limit. */
    private int withAccountsCount;

    private int stepCount;

    /** The next candidate of a line. */
    private final class Cursor implements Comparable<Cursor> {
        private final Candidate candidate;
        private final boolean isOnlyDue;
        private final NodeAmounts heldThen;
        private final long share;

        Cursor(Candidate candidate, boolean isOnlyDue) {
            this.candidate = candidate;
            this.isOnlyDue = isOnlyDue;
            heldThen = heldBy(candidate);
            NodeAmounts gain = candidate.booking.holdsAnything() ? heldThen.minus(candidate.turnAmounts()) : heldThen;
            share = arena == null ? 0 : arena.share(candidate.namespace(), gain);
            stepCount++;
        }

        @Override
        public int compareTo(Cursor other) {
            int priority = candidate.waiter.position.priority();
            return share == other.share || priority != other.candidate.waiter.position.priority()
                    ? Waiter.ORDER.compare(candidate.waiter, other.candidate.waiter)
                    : Long.compare(share, other.share);
        }
    }

    HolderChoice(Competitors competitors, Rivals rivals, int lowestPriority) {
        this.rivals = rivals;
        this.lowestPriority = lowestPriority;
        List<Cursor> first = new ArrayList<>();
        for (Competitors.Line line : competitors.lines()) {
            if (!line.all.isEmpty()) {
                arena = (arena == null && rivals.hasShares()) ? rivals.arenaOf(line.all.first()) : arena;
                first.add(new Cursor(line.all.first(), false));
            }
        }
        cursors = new PriorityQueue<>(first);
    }

    private NodeAmounts heldBy(Candidate candidate) {
        return held.isEmpty() ? NodeAmounts.NONE : held.getOrDefault(candidate.namespace(), NodeAmounts.NONE);
    }

    /** The candidates that reserve. */
    List<Candidate> holders() {
        while (!cursors.isEmpty()) {
            Cursor cursor = cursors.remove();
            Candidate candidate = cursor.candidate;
            if (!cursor.heldThen.equals(heldBy(candidate))) {
                cursors.add(new Cursor(candidate, cursor.isOnlyDue));
            } else if (mayReserve(candidate)) {
                take(cursor);
            } else if (nodeHolderCount >= HOLDERS_WHEN_DUE) {
                cursors.clear();
            } else if (!candidate.isDue) {
                advance(candidate, true);
            }
        }
        return holders;
    }

    /** A candidate that awaits an account takes no place, and holds up its line. */
    private void take(Cursor cursor) {
        Candidate candidate = cursor.candidate;
        Account account = candidate.booking.holdsNodes()
                ? null
                : candidate.awaitedAccount(candidate.booking.precedence(), Account::reservations);
        if (account != null) {
            awaited.add(account);
            return;
        }
        holders.add(candidate);
        if (candidate.awaitsAccount()) {
            return;
        }
        nodeHolderCount++;
        withAccountsCount += candidate.line.accounts.isEmpty() ? 0 : 1;
        if (rivals.hasShares()) {
            held.put(candidate.namespace(), heldBy(candidate).plus(candidate.shareAmounts()));
        }
        advance(candidate, cursor.isOnlyDue);
    }

    private boolean mayReserve(Candidate candidate) {
        return (candidate.outranks(lowestPriority) || rivals.hasTurn(candidate, candidate.booking))
                && (nodeHolderCount < (candidate.isDue ? HOLDERS_WHEN_DUE : HOLDERS)
                        || keepsItsPlace(candidate)
                        || (nodeHolderCount < HOLDERS_FOR_SHARE && rivals.isSmallest(candidate, heldBy(candidate))));
    }

    /**
     * Jobs with accounts hold nodes whenever these accounts are about to have room. A holder behind them would lose its
     * nodes each time, and small jobs would fill these.
     */
    private boolean keepsItsPlace(Candidate candidate) {
        return candidate.booking.holdsAnything()
                && nodeHolderCount - withAccountsCount < HOLDERS
                && nodeHolderCount < HOLDERS_WHEN_DUE
                && candidate.line.accounts.isEmpty();
    }

    private void advance(Candidate candidate, boolean isOnlyDue) {
        Candidate next = (isOnlyDue ? candidate.line.due : candidate.line.all).higher(candidate);
        Candidate gang =
                isOnlyDue && nodeHolderCount < HOLDERS ? candidate.line.longWaitingGangs.higher(candidate) : null;
        if (gang != null && (next == null || Candidate.BY_POSITION.compare(gang, next) < 0)) {
            next = gang;
        }
        if (next != null) {
            cursors.add(new Cursor(next, isOnlyDue));
        }
    }

    /** The accounts that have kept a candidate from reserving. */
    Set<Account> awaited() {
        return awaited;
    }

    /** See {@link PlanningBudget}. */
    long units() {
        return 30 + 3L * stepCount;
    }
}
