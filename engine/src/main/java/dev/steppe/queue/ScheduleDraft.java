package dev.steppe.queue;

import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.model.job.JobKey;
import dev.steppe.queue.Account.Reserved;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The next schedule, as its differences from the published schedule. Nothing outside of the draft changes until
 * {@link Holders#publish} takes it. Used once.
 *
 * <p>A new booking replaces the holder's claims in the {@link #reserved} draft, and marks the nodes and accounts of the
 * changed claims in the {@link #changes}. So the holders behind it see the booking like any change of the calendar.
 */
final class ScheduleDraft {
    final ReservationDraft reserved;
    final CalendarChanges changes;
    /** The changed entries. */
    final Map<Candidate, Holder> holders = new LinkedHashMap<>();
    /** The changed candidates that are no holders any more; look-up only. */
    final Set<Candidate> released = new HashSet<>();

    final List<Finding> findings = new ArrayList<>(0);

    private final boolean hasShares;
    private boolean callsForPass;

    /** The draft owns {@code changes} from now on. */
    ScheduleDraft(QueueParts parts, CalendarChanges changes) {
        this.changes = changes;
        reserved = new ReservationDraft(parts.claims());
        hasShares = parts.shares() != null;
    }

    /** The present entry of the candidate. */
    Holder of(Candidate candidate) {
        Holder changed = holders.get(candidate);
        return changed == null ? new Holder(candidate, candidate.booking, candidate.urgency) : changed;
    }

    /** Whether the draft has freed a place or slots, which even a holder ahead may use in a further pass. */
    boolean callsForPass() {
        return callsForPass;
    }

    /** The holder should search with at least this urgency. */
    void urge(Candidate candidate, Urgency urgency) {
        Holder holder = of(candidate);
        if (holder.urgency().compareTo(urgency) < 0) {
            holders.put(candidate, new Holder(candidate, holder.booking(), urgency));
        }
    }

    /** The candidate gives back all that it holds, and is no holder any more. */
    void release(Candidate candidate) {
        book(candidate, Booking.none(candidate.withoutTurn(hasShares)), Urgency.MUST_SEARCH);
        released.add(candidate);
        changes.forget(candidate.waiter.job);
        callsForPass = true;
    }

    /** Replaces the booking and the urgency of the holder. */
    void book(Candidate candidate, Booking next, Urgency urgency) {
        Booking before = of(candidate).booking();
        holders.put(candidate, new Holder(candidate, next, urgency));
        claimNodes(candidate.waiter.job, before.nodes(), next.nodes());
        claimAccounts(candidate, next.accounts().parts());
        if (before.holdsAnything() && !next.holdsAnything()) {
            onGivenBack(candidate);
        }
        // The holders that are now ahead of this one may find slots in its room.
        changes.hasGrown |= before.holdsAnything()
                && next.precedence().turn() > before.precedence().turn();
    }

    /** Both lists are sorted by ordinal. */
    private void claimNodes(JobKey job, List<NodeBooking> before, List<NodeBooking> next) {
        int from = 0;
        for (NodeBooking node : next) {
            for (; from < before.size() && before.get(from).ordinal() < node.ordinal(); from++) {
                claim(job, before.get(from).ordinal(), before.get(from).claim(), null);
            }
            boolean wasThere = from < before.size() && before.get(from).ordinal() == node.ordinal();
            claim(job, node.ordinal(), wasThere ? before.get(from++).claim() : null, node.claim());
        }
        for (NodeBooking node : before.subList(from, before.size())) {
            claim(job, node.ordinal(), node.claim(), null);
        }
    }

    private void claim(JobKey job, int ordinal, @Nullable Reservation before, @Nullable Reservation next) {
        if (Objects.equals(before, next)) {
            return;
        }
        reserved.reserve(ordinal, job, next);
        changes.markNode(ordinal, reserved.on(ordinal));
        if (before != null
                && (next == null
                        || !next.amounts().includes(before.amounts())
                        || next.span().endMs() < before.span().endMs())) {
            changes.sooner.set(ordinal);
        }
    }

    private void claimAccounts(Candidate candidate, List<AccountBooking.Part> parts) {
        for (int i = 0; i < candidate.line.accounts.size(); i++) {
            Account account = candidate.line.accounts.get(i);
            Reserved before = reserved.of(account).of(candidate.waiter);
            Reserved next = parts.isEmpty() ? null : Reserved.of(candidate.waiter, parts.get(i));
            if (reserved.reserve(account, candidate.waiter, next)) {
                changes.accounts.add(account);
            }
            if (before != null && before.isAwaited() && (next == null || !next.isAwaited())) {
                findings.add(new Finding.EndOfWait(account));
            }
        }
    }

    /**
     * A holder has given back all its slots, which holders without slots may use. The first such competitor must
     * search, so that it does not miss the room for lack of budget.
     */
    private void onGivenBack(Candidate giver) {
        changes.hasGrown = true;
        for (Candidate competitor : giver.competitors.holders) {
            boolean isHolder = competitor.isHolder && !released.contains(competitor);
            if (isHolder && !of(competitor).booking().holdsAnything() && !competitor.equals(giver)) {
                urge(competitor, Urgency.MUST_SEARCH);
                callsForPass = true;
                break;
            }
        }
    }
}
