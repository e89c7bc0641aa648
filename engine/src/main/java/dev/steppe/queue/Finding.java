package dev.steppe.queue;

/** A result of a {@link ScheduleDraft} that may call for other holders, which {@link Contenders} then chooses. */
sealed interface Finding {
    /** The holder has its first booking, or a booking that leaves another number of places to its competitors. */
    record Booked(Candidate holder) implements Finding {}

    /** The candidate is no holder any more, since nothing can come free for it. Its search has cost so many units. */
    record Unplaceable(Candidate candidate, long units) implements Finding {}

    /** The candidate is no holder any more, since a holder ahead awaits its account. */
    record BehindAccount(Candidate candidate) implements Finding {}

    /** A holder has stopped waiting for room in the account. */
    record EndOfWait(Account account) implements Finding {}
}
