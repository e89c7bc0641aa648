package dev.steppe.model.placement;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Why an allocation was stopped ({@code engine/docs/reference/allocations.md#why-it-was-stopped}). Later releases may
 * add constants.
 *
 * <p>Rows, hashes and {@link Allocation.Status#description()} hold a cause as its {@linkplain #spelling() spelling},
 * which never changes. A status reads it once, when it is built. People are shown {@link #text()}, which may change.
 */
public enum StopCause {
    /** Nobody has stopped it. */
    NONE(""),
    NOT_NEEDED("not needed"),
    NODE_LOST("its node is down"),
    UPDATED("replaced by another version"),
    /** Below apply level 4, also instead of {@link #MOVED} and {@link #REQUESTED}. */
    DRAINED("its node is drained"),
    MOVED("it is moved to another node"),
    REQUESTED("its stop was requested"),
    RESCHEDULED("replaced because it failed"),
    CANARY("a canary of a version that is given up"),
    RECONNECTED("another one of its name goes on"),
    PURGED("the job is gone"),
    MEMBER_LOST("its job has lost an allocation, and restarts all at once"),
    PREEMPTED("makes room for a more important one"),
    NODE_SHRUNK("its node no longer has room for it"),
    /** Its worker or the servers have ended it at its time limit. */
    TIME_LIMIT("time-limit", "it ran as long as max_run_duration allows"),
    /** Its worker has ended it before its work was done, although the region wanted it. */
    INTERRUPTED("interrupted", "its client has ended it early"),
    /** Its worker has given it up, or no longer knows it. */
    ABANDONED("abandoned", "its worker no longer has it"),
    /** A plan has stopped it after it had succeeded. */
    AFTER_SUCCESS("after-success", "stopped after it had succeeded"),
    /** It had not ended long after the servers stopped it at its time limit. No further attempt follows. */
    HUNG("hung", "it did not end when it was stopped at its time limit"),
    /** It was the successor in a move, and its predecessor goes on instead. */
    MOVE_GIVEN_UP("move-given-up", "its move was given up"),
    /** The description is none that Steppe stores. */
    OTHER("other", "");

    private static final Map<String, StopCause> BY_SPELLING = // look-up only
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(StopCause::spelling, cause -> cause));

    private final String spelling;
    private final String text;

    /** To reword the text, pass it as a second argument. */
    StopCause(String spelling) {
        this(spelling, spelling);
    }

    StopCause(String spelling, String text) {
        this.spelling = spelling;
        this.text = text;
    }

    static StopCause ofSpelling(String spelling) {
        return spelling.isEmpty() ? NONE : BY_SPELLING.getOrDefault(spelling, OTHER);
    }

    /** What is stored. */
    public String spelling() {
        return spelling;
    }

    /** The cause in words, for people. */
    public String text() {
        return text;
    }

    /** Whether the allocation had to leave its node, so that its replacement is no reschedule. */
    public boolean movesWork() {
        return this == DRAINED || this == MOVED || this == REQUESTED;
    }
}
