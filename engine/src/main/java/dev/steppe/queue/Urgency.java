package dev.steppe.queue;

/** Whether a holder has to search for slots. */
enum Urgency {
    NONE,
    /** Its booking holds, but a better one may exist. */
    MAY_GAIN,
    /** It has no booking, or one that no longer lets it start. */
    MUST_SEARCH;

    Urgency max(Urgency other) {
        return compareTo(other) < 0 ? other : this;
    }
}
