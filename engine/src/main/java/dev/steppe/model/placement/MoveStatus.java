package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.Locale;

/** How far an engine has carried out a move ({@code engine/docs/operate/rebalancing.md}). Immutable. */
public final class MoveStatus {
    private final Move move;
    private final State state;
    private final CodedReason reason;

    /** Every move is in exactly one state. */
    public enum State {
        /** The move waits for the budget of its job, or for its target; {@link MoveStatus#reason()} says which. */
        WAITING,
        /** It has begun, and its successor is not healthy yet. */
        MOVING,
        /** Its successor is healthy, and the allocation was told to stop. */
        DONE,
        /** It was canceled, or was no longer valid when its turn came. */
        SKIPPED,
        /**
         * Its successor has not become healthy. If the successor was started first, it is stopped and the allocation
         * stays.
         */
        FAILED
    }

    @Internal
    public MoveStatus(Move move, State state, CodedReason reason) {
        this.move = move;
        this.state = state;
        this.reason = reason;
    }

    public Move move() {
        return move;
    }

    public State state() {
        return state;
    }

    /** Whether the move is done, was skipped or has failed. */
    public boolean isOver() {
        return state == State.DONE || state == State.SKIPPED || state == State.FAILED;
    }

    /** Why it waits, was skipped or has failed; below apply level 4, also that its successor went to another node. */
    public String reason() {
        return reason.text();
    }

    /** The reason as a code; {@link ReasonCode#NONE} if there is no reason. JSON has only the text. */
    public CodedReason codedReason() {
        return reason;
    }

    @Override
    public String toString() {
        return move + " (" + state.name().toLowerCase(Locale.ROOT) + (reason.isNone() ? "" : ": " + reason) + ")";
    }

    record Json(Move move, State state, String reason, boolean over) {}

    @JsonValue
    Json toJson() {
        return new Json(move, state, reason(), isOver());
    }

    @JsonCreator
    static MoveStatus fromJson(Json json) {
        return new MoveStatus(json.move(), json.state(), ReleasedSpelling.MOVE.parse(json.reason()));
    }
}
