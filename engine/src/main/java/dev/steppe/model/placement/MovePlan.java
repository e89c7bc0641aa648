package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import java.util.List;

/**
 * Moves towards a {@link RebalanceGoal}. Each is valid once those before it are made; none repeats a name. Immutable.
 */
public final class MovePlan {
    private final List<Move> moves;
    private final boolean isComplete;
    private final String summary;

    @Internal
    public MovePlan(List<Move> moves, boolean isComplete, String summary) {
        this.moves = List.copyOf(moves);
        this.isComplete = isComplete;
        this.summary = summary;
    }

    /** In the order in which they are to be made. */
    public List<Move> moves() {
        return moves;
    }

    /** False if the moves or the search ran out, if a rule stays broken, or if the job still lacks room. */
    public boolean isComplete() {
        return isComplete;
    }

    /** What the moves achieve, in words: {@code count on a node: 0 to 30 before, 22 to 23 after}. */
    public String summary() {
        return summary;
    }

    @Override
    public String toString() {
        return moves.size() + (moves.size() == 1 ? " move; " : " moves; ") + summary;
    }

    record Json(List<Move> moves, boolean complete, String summary) {}

    @JsonValue
    Json toJson() {
        return new Json(moves, isComplete, summary);
    }

    @JsonCreator
    static MovePlan fromJson(Json json) {
        return new MovePlan(json.moves(), json.complete(), json.summary());
    }
}
