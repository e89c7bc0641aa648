package dev.steppe.model.placement;

import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Why an allocation was stopped ({@code engine/docs/reference/allocations.md#why-it-was-stopped}). It gets no further
 * constants: a later cause is a {@link ReasonCode}, for which {@link Allocation.Status#cause()} has the nearest
 * constant.
 */
public enum StopCause {
    /** Nobody has stopped it. */
    NONE(ReasonCode.NONE),
    NOT_NEEDED(ReasonCode.NOT_NEEDED),
    NODE_LOST(ReasonCode.NODE_LOST),
    UPDATED(ReasonCode.UPDATED),
    /**
     * Its node is drained. Below apply level 4, this cause is also stored instead of {@link #MOVED} and
     * {@link #REQUESTED}.
     */
    DRAINED(ReasonCode.DRAINED),
    MOVED(ReasonCode.MOVED),
    REQUESTED(ReasonCode.STOP_REQUESTED),
    RESCHEDULED(ReasonCode.RESCHEDULED),
    CANARY(ReasonCode.CANARY_GIVEN_UP),
    RECONNECTED(ReasonCode.RECONNECTED),
    PURGED(ReasonCode.PURGED),
    MEMBER_LOST(ReasonCode.MEMBER_LOST),
    PREEMPTED(ReasonCode.PREEMPTED),
    NODE_SHRUNK(ReasonCode.NODE_SHRUNK),
    /** Its worker or the servers have ended it at its time limit. */
    TIME_LIMIT(ReasonCode.TIME_LIMIT),
    /** Its worker has ended it before its work was done, although the region wanted it. */
    INTERRUPTED(ReasonCode.INTERRUPTED),
    /** Its worker has given it up, or no longer knows it. */
    ABANDONED(ReasonCode.ABANDONED),
    /** A plan has stopped it after it had succeeded. */
    AFTER_SUCCESS(ReasonCode.AFTER_SUCCESS),
    /** It had not ended long after the servers stopped it at its time limit. No further attempt follows. */
    HUNG(ReasonCode.HUNG),
    /** It was the successor in a move, and its predecessor goes on instead. */
    MOVE_GIVEN_UP(ReasonCode.MOVE_GIVEN_UP),
    /** The description matches no cause that Steppe stores. */
    OTHER(ReasonCode.TEXT);

    private static final Map<ReasonCode, StopCause> BY_CODE = // look-up only
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(StopCause::code, cause -> cause));

    @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
    private final ReasonCode code;

    private final String spelling;

    StopCause(ReasonCode code) {
        this.code = code;
        spelling = code == ReasonCode.TEXT ? "other" : ReleasedSpelling.STOP.spell(code.reason());
    }

    /** The constant that is nearest to the code. */
    static StopCause of(ReasonCode code) {
        return Objects.requireNonNullElse(code.nearestIn(BY_CODE), OTHER);
    }

    /** The same cause as a constant of the open type. */
    public ReasonCode code() {
        return code;
    }

    /** What {@link Allocation.Status#description()} holds. It never changes. */
    public String spelling() {
        return spelling;
    }

    /** The cause in words, for people. */
    public String text() {
        return this == OTHER ? "" : code.reason().text();
    }

    /** Whether the allocation had to leave its node, so that its replacement is no reschedule. */
    public boolean movesWork() {
        return this == DRAINED || this == MOVED || this == REQUESTED;
    }
}
