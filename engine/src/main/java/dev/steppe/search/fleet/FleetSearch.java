package dev.steppe.search.fleet;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.Scorer;
import dev.steppe.search.Search;
import dev.steppe.search.fleet.ChangeCheck.Accepted;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One search for moves or placements on a view, and its result. The search knows the planner's rules only as far as
 * numbers can state them, so the planner checks each change. What it refuses is forbidden, and the search goes on from
 * the rest. Used by one thread.
 */
public final class FleetSearch {
    /**
     * After a refusal the search goes on up to 4 times, each with a quarter of its effort. Then refused changes are
     * only dropped.
     */
    private static final int RETRIES_MAX = 4;

    private final FleetProblem fleet;
    private final Request request;
    private final Search search;
    private final ChangeCheck checked;

    /** What is sought. */
    public enum Mode {
        /** Moves in a valid order, after which the wanted allocations fit. */
        MOVES,
        /** Moves without an order, after all of which the wanted allocations fit. */
        ARRANGEMENT,
        /** Nodes for the wanted allocations, beside the live ones. */
        PLACEMENT,
        /** Nodes for the wanted allocations, without regard to the distance between replicas. */
        PACKING;

        boolean places() {
            return this == PLACEMENT || this == PACKING;
        }
    }

    /**
     * What is searched.
     *
     * @param isClaimed the nodes that take nothing, as waiting jobs claim them
     * @param execution null if no engine will make the moves
     */
    public record Request(
            StateView view,
            Mode mode,
            GoalTerms goal,
            List<Wanted> wanted,
            PluginChecks checks,
            List<Scorer> scorers,
            EmbedderTerms own,
            IntPredicate isClaimed,
            @Nullable Execution execution) {
        /** The live allocations that count as gone. */
        List<Allocation> awaited() {
            return execution == null ? List.of() : execution.awaited;
        }
    }

    /**
     * What matters only to moves that an engine makes.
     *
     * @param refusals why the move of a live allocation could not begin now; null if it could
     * @param awaited the live allocations for whose ends the moves and the wanted allocations may wait
     */
    public record Execution(Function<Allocation, @Nullable CodedReason> refusals, List<Allocation> awaited) {}

    /** The seed and the effort of a goal that states none. */
    public record Defaults(long seed, int effort) {
        public static final Defaults STANDARD = new Defaults(0, GoalTerms.DEFAULT_EFFORT);
    }

    /**
     * Runs the search.
     *
     * @throws IllegalArgumentException if the goal names what the fleet lacks, or a term of the embedder fails
     */
    public FleetSearch(Request request, int movesMax, Defaults defaults) {
        this.request = request;
        GoalTerms goal = request.goal;
        PlacementTrial trial = new PlacementTrial(request.view, List.of(), request.checks);
        fleet = new FleetProblem(request, trial);
        fleet.problem.limitMoves(movesMax, goal.threshold());
        search = new Search(fleet.problem, Objects.requireNonNullElse(goal.seed(), defaults.seed));
        int effort = Objects.requireNonNullElse(goal.effort(), defaults.effort);
        search.improve(effort);
        ChangeCheck check = check(trial);
        for (int retryCount = 0; !check.refused.isEmpty(); retryCount++) {
            check.refused.forEach(entry -> search.forbid(entry.item));
            search.keepOnly(
                    check.accepted.stream().mapToInt(each -> each.entry().item).toArray());
            search.improve(retryCount < RETRIES_MAX ? (effort + RETRIES_MAX - 1) / RETRIES_MAX : 0);
            check = check(trial);
        }
        checked = check;
    }

    private ChangeCheck check(PlacementTrial trial) {
        trial.reset(request.view);
        request.awaited().forEach(trial::stop);
        ChangeCheck check = new ChangeCheck(trial, search, request.own.newRules(fleet.measures));
        check.run(
                Arrays.stream(search.changes())
                        .mapToObj(fleet.allocations.entries::get)
                        .filter(Entry::isVariable)
                        .toList(),
                request.mode == Mode.MOVES);
        return check;
    }

    /** The moves in their order. */
    public List<Move> moves() {
        return moved().map(FleetSearch::moveOf).toList();
    }

    /** The moves that leave a group without a serving allocation. */
    public List<Move> outages() {
        return moved().filter(each -> each.entry().isOutage)
                .map(FleetSearch::moveOf)
                .toList();
    }

    private Stream<Accepted> moved() {
        return checked.accepted.stream().filter(each -> !each.entry().isWanted());
    }

    private static Move moveOf(Accepted move) {
        return new Move(
                move.entry().slot,
                move.entry().live().nodeId(),
                move.successor().nodeId());
    }

    /** The provisional rows of the wanted allocations that have a node. */
    public List<Allocation> placements() {
        return checked.accepted.stream()
                .filter(each -> each.entry().isWanted())
                .map(Accepted::successor)
                .toList();
    }

    /** What the moves achieve, and what they leave. Searches a little more, to find out what is lacking. */
    public Outcome outcome() {
        return new OutcomeReport(fleet, search, request.goal).of(checked.violationsBefore, checked.violationsAfter);
    }

    /**
     * The result in words.
     *
     * @param figures empty if the goal has none
     * @param isReached whether no fault is left among the live allocations, and the moves and the effort were enough
     */
    public record Outcome(List<String> figures, List<MoveObstacle> obstacles, boolean isReached) {}
}
