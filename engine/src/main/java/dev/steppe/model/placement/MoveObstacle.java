package dev.steppe.model.placement;

import dev.steppe.base.Required;
import java.util.List;

/**
 * One reason why a {@link MovePlan} achieves no more.
 *
 * @param reason in words, with the remedy if there is one
 * @param count how many allocations it holds back; 0 if that is unknown
 * @param examples the first few of these allocations
 */
public record MoveObstacle(Kind kind, String reason, int count, List<Allocation.Slot> examples) {
    /** The sort of obstacle; a later reason comes with the nearest constant. */
    public enum Kind {
        /** The allocations cannot move at all. */
        PINNED,
        /** A move would leave their groups without a serving allocation. */
        OUTAGE,
        /** A constraint, a check or a rule of the embedder refuses the better nodes. */
        RULE,
        /** The better nodes, a quota or a limit lack room. */
        CAPACITY,
        /** Their moves gain less than they cost, or less than the goal's threshold. */
        THRESHOLD,
        /** The allowed moves are used up. */
        MOVES_MAX,
        /** The search ended while it still found gains. */
        EFFORT
    }

    /** Takes an ordered copy. */
    public MoveObstacle {
        Required.value("MoveObstacle.kind", kind);
        Required.value("MoveObstacle.reason", reason);
        examples = Required.list("MoveObstacle.examples", examples);
    }

    /** In words: {@code db.g[0] and 2 more: it has a writable host volume}. */
    @Override
    public String toString() {
        return examples.isEmpty()
                ? reason
                : examples.get(0).name() + (count > 1 ? " and " + (count - 1) + " more: " : ": ") + reason;
    }
}
