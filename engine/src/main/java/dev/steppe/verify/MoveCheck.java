package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.move.MoveRules;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.AllocationCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies the rows by which a plan makes a move ({@code engine/docs/internals/moves.md}). */
final class MoveCheck {
    private MoveCheck() {}

    /** Whether place {@code row} is the successor of a move that starts first, and goes to its target. */
    static boolean isBeside(PlanContext context, int row) {
        return isOfMove(context, row, Phase.PLACING_BESIDE);
    }

    /**
     * Whether place {@code row} runs the version of its predecessor, and may: it is the successor of a move, or the
     * predecessor had to leave its node while the current version is paused or has failed.
     */
    static boolean keepsVersion(PlanContext context, int row) {
        AllocationId previous = context.places().previous(row);
        if (previous == null || !context.view().follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return false;
        }
        boolean isMoved = isOfMove(context, row, Phase.PLACING_BESIDE) || isOfMove(context, row, Phase.PLACING_INSTEAD);
        if (!isMoved && !context.isPausedOrFailed()) {
            return false;
        }
        AllocationCursor old = context.allocations().known(previous);
        return old.origin().jobVersion() == context.places().jobVersion(row)
                && (isMoved
                        || old.transition().migrate()
                        || old.status().cause().movesWork());
    }

    private static boolean isOfMove(PlanContext context, int row, Phase phase) {
        StoredMove move = context.view().hasMoves()
                ? MovesUnderWay.of(context.view(), context.places().previous(row))
                : null;
        return move != null
                && move.phase() == phase
                && move.toNodeId().equals(context.places().nodeId(row));
    }

    /**
     * Why the whole plan is refused after its rows were verified: it would stop for a move, and place no successor or
     * cause an outage that nobody has allowed.
     */
    static @Nullable String refusal(PlanContext context) {
        List<Plan.Stop> stops = context.plan().stops();
        for (int i = 0; context.view().hasMoves() && i < stops.size(); i++) {
            AllocationId id = stops.get(i).id();
            StoredMove move =
                    stops.get(i).reason() == Plan.StopReason.MIGRATING ? MovesUnderWay.of(context.view(), id) : null;
            if (move == null || move.phase() != Phase.PLACING_INSTEAD || mustLeave(context, id)) {
                continue;
            }
            if (!hasSuccessor(context, id)) {
                return "allocation " + id + " is stopped for a move, and its target has no successor";
            }
            if (!MoveRules.mayStopFirst(
                    context.view(), context.allocations().known(id).record(), move)) {
                return "allocation " + id + " is stopped for a move, and no other replica of its group serves";
            }
        }
        return null;
    }

    /**
     * Whether the allocation is marked to migrate. From level 5 on, the move of a marked allocation lasts until the
     * leader has seen the mark.
     */
    private static boolean mustLeave(PlanContext context, AllocationId id) {
        return context.view().follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)
                && context.allocations().known(id).transition().migrate();
    }

    private static boolean hasSuccessor(PlanContext context, AllocationId id) {
        for (int row = 0; row < context.places().size(); row++) {
            if (id.equals(context.places().previous(row))) {
                return context.placed().has(row) && isOfMove(context, row, Phase.PLACING_INSTEAD);
            }
        }
        return false;
    }
}
