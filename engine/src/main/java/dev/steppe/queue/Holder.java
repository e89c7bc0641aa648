package dev.steppe.queue;

/** A candidate's entry in a {@link ScheduleDraft}: its booking, and whether it has to search for another. */
record Holder(Candidate candidate, Booking booking, Urgency urgency) {
    Waiter waiter() {
        return candidate.waiter;
    }

    /** See {@link Booking#goesOn}. */
    boolean goesOn() {
        return booking.goesOn(candidate.waiter);
    }
}
