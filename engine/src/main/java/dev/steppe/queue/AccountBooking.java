package dev.steppe.queue;

import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.model.placement.Usage;
import java.util.List;

/**
 * The part of a {@link Booking} that is on quotas and limits.
 *
 * @param parts one part for each account, in the order of the holder's accounts; empty without slots
 * @param isAwaiting whether an account has room only after the nodes
 * @param backfillEndMs the latest time until which the holder has let others backfill its accounts while it held nodes
 * @param backfilledUntilMs when the accounts have room, if that is after the nodes but by {@code backfillEndMs}; else
 *     unknown. The holder then keeps its nodes. For example, its node is to be free at noon, so a later job gets its
 *     quota until 11:00. If the node is free at 9:00, it stays reserved for 11:00, or backfill would have cost the
 *     holder its start
 */
record AccountBooking(
        List<Part> parts, boolean isAwaiting, long promisedMs, long backfillEndMs, long backfilledUntilMs) {

    static final AccountBooking NONE =
            new AccountBooking(List.of(), false, Promise.UNKNOWN, Promise.UNKNOWN, Promise.UNKNOWN);

    /** The reservation on one account; see {@link Account.Reserved}. */
    record Part(QuotaClaim claim, Usage need, Usage rise, long endMs, boolean isAwaited) {}

    AccountBooking with(Precedence precedence) {
        List<Part> moved = parts.stream()
                .map(part -> new Part(
                        new QuotaClaim(part.claim.quota(), precedence, part.claim.amounts(), part.claim.startMs()),
                        part.need,
                        part.rise,
                        part.endMs,
                        part.isAwaited))
                .toList();
        return new AccountBooking(moved, isAwaiting, promisedMs, backfillEndMs, backfilledUntilMs);
    }

    AccountBooking withoutClaims() {
        return new AccountBooking(List.of(), isAwaiting, promisedMs, backfillEndMs, backfilledUntilMs);
    }
}
