package dev.steppe.rebalance;

import dev.steppe.claim.Claims;
import dev.steppe.claim.KeptRoom;
import dev.steppe.claim.NodeClaim;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.Disruption;
import dev.steppe.move.MoveBudget;
import dev.steppe.move.MoveRules;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.rank.Scorer;
import dev.steppe.search.fleet.EmbedderTerms;
import dev.steppe.search.fleet.FleetSearch;
import dev.steppe.search.fleet.FleetSearch.Mode;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans moves on a view, and changes nothing; see {@code engine/docs/operate/rebalancing.md}. Immutable, any thread.
 *
 * @param claims what waiting jobs claim of the nodes of a view
 * @param isOfEngine whether an engine will make the moves, within the budgets of their jobs and while batch work ends
 */
public record Rebalancer(
        PluginChecks checks,
        List<Scorer> scorers,
        EmbedderTerms own,
        FleetSearch.Defaults defaults,
        Function<StateView, Claims> claims,
        boolean isOfEngine) {
    /** The most obstacles holding allocations back that the summary names. */
    private static final int SUMMARIZED_MAX = 3;
    /**
     * How long room is kept beyond the last awaited end: as long as a move waits for batch work without a time limit.
     */
    private static final long KEPT_BEYOND_ENDS_MS = 1_800_000;

    /** A rebalancer with the built-in terms alone. */
    public Rebalancer(PluginChecks checks, Function<StateView, Claims> claims) {
        this(checks, List.of(), claims);
    }

    /** A rebalancer with the built-in terms, and with scorers that choose among equal targets. */
    public Rebalancer(PluginChecks checks, List<Scorer> scorers, Function<StateView, Claims> claims) {
        this(checks, scorers, EmbedderTerms.NONE, FleetSearch.Defaults.STANDARD, claims, true);
    }

    /** A rebalancer without an engine, and so without claims of waiting jobs. */
    public Rebalancer(PluginChecks checks, List<Scorer> scorers, EmbedderTerms own, FleetSearch.Defaults defaults) {
        this(checks, scorers, own, defaults, view -> Claims.NONE, false);
    }

    /**
     * At most {@code movesMax} moves towards the goal. Equal views and claims give equal plans.
     *
     * @throws IllegalArgumentException if the goal names what the fleet lacks or an invalid job, the number is
     *     negative, or a term of the embedder fails
     */
    public MovePlan plan(StateView view, RebalanceGoal goal, int movesMax) {
        RoomRequest room = roomOf(goal, view);
        FleetSearch search = search(view, Mode.MOVES, goal, room, movesMax);
        if (room == null || !isOfEngine || search.placements().size() == room.missingCount()) {
            return planOf(search, room);
        }
        RoomRequest present = room;
        // Among the searches that make the most room, keep the search that awaits the earliest ends.
        for (List<Allocation> awaited : EndingWork.of(view, present.job.key()).byHorizon()) {
            RoomRequest later = new RoomRequest(present.job.spec(), view, checks, awaited);
            if (later.wanted.size() > search.placements().size()) {
                FleetSearch patient = search(view, Mode.MOVES, goal, later, movesMax);
                if (patient.placements().size() > search.placements().size()) {
                    search = patient;
                    room = later;
                }
            }
        }
        MovePlan plan = planOf(search, room);
        return room.awaited.isEmpty() || !view.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)
                ? plan
                : keepingRoom(plan, search.placements(), room, room.wanted.size() > present.wanted.size(), view);
    }

    /**
     * Adds to the plan the nodes whose room is kept for the job. Moves keep their source nodes while batch work runs
     * there, so the plan keeps those nodes only while it awaits an account.
     */
    private static MovePlan keepingRoom(
            MovePlan plan, List<Allocation> placements, RoomRequest room, boolean awaitsAccount, StateView view) {
        SortedSet<String> nodeIds = new TreeSet<>();
        placements.forEach(row -> nodeIds.add(row.nodeId()));
        Set<String> usedNodeIds = new HashSet<>(nodeIds); // look-up only
        for (Move move : plan.moves()) {
            usedNodeIds.add(move.toNodeId());
            if (!awaitsAccount) {
                nodeIds.remove(move.fromNodeId());
            }
        }
        List<Allocation> inTheWay = room.awaited.stream()
                .filter(row -> usedNodeIds.contains(row.nodeId()) || (awaitsAccount && room.sharesAccountWith(row)))
                .toList();
        return plan.keepingRoom(
                nodeIds.stream().limit(KeptRoom.NODES_MAX).toList(),
                Duration.ofMillis(EndingWork.lastEndInMs(inTheWay, view) + KEPT_BEYOND_ENDS_MS));
    }

    private static MovePlan planOf(FleetSearch search, @Nullable RoomRequest room) {
        FleetSearch.Outcome outcome = search.outcome();
        List<Move> moves = search.moves();
        List<Move> outages = search.outages();
        List<String> parts = new ArrayList<>(outcome.figures());
        List<MoveObstacle> obstacles = new ArrayList<>(outcome.obstacles());
        int placedCount = search.placements().size();
        if (room != null) {
            parts.add(
                    0,
                    "room for " + placedCount + " of the " + room.missingCount() + " allocations that job "
                            + room.job.key() + " lacks"
                            + (room.awaited.isEmpty() ? "" : ", once batch work has ended"));
        }
        if (room != null && !room.lackingAccounts().isEmpty()) {
            String reason = "no move makes room in " + String.join(" or ", room.lackingAccounts());
            obstacles.add(new MoveObstacle(MoveObstacle.Kind.CAPACITY, reason, 0, List.of()));
        }
        if (parts.isEmpty()) {
            parts.add(moves.isEmpty() ? "no move lowers the cost" : "the moves lower the cost");
        }
        if (!outages.isEmpty()) {
            parts.add(outages.size()
                    + (outages.size() == 1 ? " outage: " : " outages, the first of ")
                    + outages.get(0).slot().name());
        }
        parts.addAll(summarized(obstacles, moves.isEmpty()));
        return new MovePlan(
                moves,
                outcome.isReached() && (room == null || placedCount == room.missingCount()),
                String.join("; ", parts),
                outages,
                room == null ? null : room.job.key(),
                obstacles);
    }

    /**
     * The obstacles for the summary. Nearly every plan leaves gains below the threshold, so these are named only for an
     * empty plan.
     */
    private static List<String> summarized(List<MoveObstacle> obstacles, boolean isEmptyPlan) {
        Stream<String> ofAllocations = obstacles.stream()
                .filter(obstacle -> obstacle.count() > 0)
                .filter(obstacle -> isEmptyPlan || obstacle.kind() != MoveObstacle.Kind.THRESHOLD)
                .limit(SUMMARIZED_MAX)
                .map(obstacle -> "held back: " + obstacle);
        Stream<String> general =
                obstacles.stream().filter(obstacle -> obstacle.count() == 0).map(MoveObstacle::reason);
        return Stream.concat(ofAllocations, general).toList();
    }

    /** Like {@link #plan}, for moves that are made all at once, so that only the final arrangement is valid. */
    public List<Move> arrange(StateView view, RebalanceGoal goal, int movesMax) {
        return search(view, Mode.ARRANGEMENT, goal, roomOf(goal, view), movesMax)
                .moves();
    }

    private @Nullable RoomRequest roomOf(RebalanceGoal goal, StateView view) {
        return goal.job()
                .map(job -> new RoomRequest(job, view, checks, List.of()))
                .orElse(null);
    }

    private FleetSearch search(
            StateView view, Mode mode, RebalanceGoal goal, @Nullable RoomRequest room, int movesMax) {
        if (movesMax < 0) {
            throw new IllegalArgumentException("the greatest number of moves is " + movesMax + "; give 0 or more");
        }
        Claims claimed = claims.apply(view);
        Job waiting = goal.job().orElse(null);
        List<Allocation> gone = room == null
                ? List.of()
                : Stream.concat(leavingIn(view), room.awaited.stream()).toList();
        FleetSearch.Request request = new FleetSearch.Request(
                view,
                mode,
                goal.terms(),
                room == null ? List.of() : room.wanted,
                checks,
                scorers,
                own,
                node -> isClaimed(claimed.on(node), waiting),
                isOfEngine ? new FleetSearch.Execution(refusalsIn(view, false), gone) : null);
        return new FleetSearch(request, movesMax, defaults);
    }

    /** The allocations that run beside their successors. A plan that counted both would make their room again. */
    private static Stream<Allocation> leavingIn(StateView view) {
        return StoredMove.TABLE.keys(view).stream()
                .filter(id -> MovesUnderWay.isIn(StoredMove.Phase.PAIRED, view, id))
                .map(id -> Objects.requireNonNull(view.allocation(id)))
                .filter(row -> !row.isTerminal());
    }

    /** Why the budget of its job keeps an allocation of the current version from moving; null if it does not. */
    static Function<Allocation, @Nullable CodedReason> refusalsIn(StateView view, boolean isForDrain) {
        Map<JobKey, MoveBudget> budgets = new HashMap<>(); // look-up only
        return row -> {
            MoveBudget budget = budgets.computeIfAbsent(
                    row.slot().job(), key -> new MoveBudget(view, Objects.requireNonNull(view.job(key))));
            CodedReason refusal = isForDrain || MoveRules.isDrained(view, row)
                    ? budget.refusalOfDrain(row)
                    : budget.refusalOfMove(row);
            boolean awaitsSibling = refusal == null
                    && !budget.hasServingSibling(row)
                    && !Disruption.startsFirst(view, row)
                    && !Disruption.isOutage(view, row);
            return awaitsSibling ? ReasonCode.NO_HEALTHY_SIBLING.reason() : refusal;
        };
    }

    /**
     * Whether a reservation keeps moves off the node. Room for a job is made in spite of the reservations of jobs that
     * are no more important.
     */
    private static boolean isClaimed(@Nullable NodeClaim claim, @Nullable Job waiting) {
        return claim != null
                && claim.reservations().stream()
                        .anyMatch(reservation -> waiting == null
                                || (!reservation.precedence().job().equals(waiting.key())
                                        && reservation.precedence().position().priority() > waiting.priority()));
    }
}
