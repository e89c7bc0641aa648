package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.TOO_MANY_REQUESTS;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiMove;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.move.MoveReport;
import dev.steppe.move.StoredMove;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.stream.Stream;

/** Routes that plan moves and carry them out ({@code engine/docs/operate/rebalancing.md}). Any thread. */
final class RebalanceRoutes {
    private static final String PATH = "/v1/operator/rebalance";
    private static final List<Field> PLAN = List.of(
            moves("Moves"),
            moves("Outages"),
            Field.object("RoomFor", Field.text("Namespace"), Field.text("JobID")),
            Field.object("KeptRoom", Field.list("Nodes"), Field.number("KeptMs")),
            Field.computed("Complete"),
            Field.computed("Summary"),
            Field.computed("Obstacles"));

    private final ThreadFactory threads = new NamedThreads("api-rebalance", HaltSwitch.log());
    private final Semaphore turn = new Semaphore(1);

    /** Moves concern every namespace, so only management tokens see or cause them. */
    List<Route> routes() {
        return Stream.of(
                        Route.write(
                                        "PUT",
                                        PATH + "/plan",
                                        "plans moves towards a goal, and changes nothing",
                                        ApiMove.Plan.class,
                                        this::plan)
                                .reading(GoalRequest.FIELDS),
                        Route.write("PUT", PATH, "carries out the moves of a plan", void.class, RebalanceRoutes::queue)
                                .reading(PLAN),
                        Route.read(
                                PATH, "shows how far the latest moves are", ApiMove[].class, RebalanceRoutes::status),
                        Route.write(
                                "DELETE",
                                PATH,
                                "gives up the moves that have not begun",
                                void.class,
                                call -> propose(call, MoveRequests::giveUp)))
                .map(route -> route.needs(Rule.MANAGEMENT))
                .toList();
    }

    /** A plan for a large fleet takes seconds, so it has a thread of its own. */
    private CompletionStage<Written> plan(Call call) {
        Description body = new Description(call.json());
        int movesMax = (int) body.whole("MaxMoves", 0, StoredMove.MOVES_MAX);
        Rebalancer rebalancer = call.region().access().rebalancer();
        return call.region().newestState().thenCompose(state -> {
            StateView view = state.view();
            RebalanceGoal goal = GoalRequest.read(body, view);
            if (!turn.tryAcquire()) {
                throw new RequestRefused(
                        TOO_MANY_REQUESTS, "other moves are being planned: try again in a few seconds");
            }
            return CompletableFuture.supplyAsync(
                            () -> Description.valid(() -> rebalancer.plan(view, goal, movesMax)),
                            task -> threads.newThread(task).start())
                    .whenComplete((plan, fault) -> turn.release())
                    .thenApply(plan -> new Written(
                            view.index(), ApiMove.Plan.of(plan, call.region().ids())));
        });
    }

    private static CompletionStage<Written> queue(Call call) {
        JsonNode moves = call.json().path("Moves");
        if (!moves.isArray()) {
            throw Description.refusal("Moves is missing; send the response of " + PATH + "/plan");
        }
        JsonNode outages = call.json().path("Outages");
        JsonNode roomFor = call.json().path("RoomFor");
        JsonNode keptRoom = call.json().path("KeptRoom");
        return propose(call, view -> {
            Map<String, String> nodeIds = new HashMap<>(); // by their public text; look-up only
            for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                String id = view.nodeAt(ordinal).node().id();
                nodeIds.put(call.region().ids().nodeText(id), id);
            }
            List<Move> all = movesIn(moves, nodeIds);
            List<Move> allowed = movesIn(outages, nodeIds);
            if (!Set.copyOf(all).containsAll(allowed)) {
                throw Description.refusal("Outages has a move that Moves lacks; send the plan as it was shown");
            }
            JobKey owner = roomFor.isObject() ? GoalRequest.jobOf(new Description(roomFor)) : null;
            MovePlan plan = new MovePlan(all, true, "", allowed, owner, List.of());
            return MoveRequests.carryOut(
                    view, keptRoom.isObject() ? keeping(plan, new Description(keptRoom), nodeIds) : plan);
        });
    }

    private static MovePlan keeping(MovePlan plan, Description room, Map<String, String> nodeIds) {
        return plan.keepingRoom(
                room.texts("Nodes").stream()
                        .map(id -> nodeIds.getOrDefault(id, id))
                        .toList(),
                Duration.ofMillis(room.whole("KeptMs", 1, Long.MAX_VALUE)));
    }

    private static Field moves(String name) {
        return Field.list(
                name,
                Field.text("Namespace"),
                Field.text("JobID"),
                Field.text("TaskGroup"),
                Field.number("Index"),
                Field.text("FromNodeID"),
                Field.text("ToNodeID"));
    }

    private static List<Move> movesIn(JsonNode list, Map<String, String> nodeIds) {
        return list.valueStream()
                .map(move -> move(new Description(move), nodeIds))
                .toList();
    }

    private static Move move(Description move, Map<String, String> nodeIds) {
        String from = move.text("FromNodeID");
        String to = move.text("ToNodeID");
        return new Move(
                new Allocation.Slot(GoalRequest.jobOf(move), move.text("TaskGroup"), (int)
                        move.whole("Index", 0, Integer.MAX_VALUE)),
                nodeIds.getOrDefault(from, from),
                nodeIds.getOrDefault(to, to));
    }

    private static Found status(Call call, RegionState state) {
        return Found.of(
                state,
                () -> MoveReport.of(state.view()).values().stream()
                        .map(status -> ApiMove.of(status, call.region().ids()))
                        .toList(),
                Table.KEY_VALUES,
                Table.ALLOCATIONS);
    }

    private static CompletionStage<Written> propose(Call call, Function<StateView, List<Command>> commands) {
        return call.region()
                .newestState()
                .thenCompose(state -> proposeInTurn(call, Description.valid(() -> commands.apply(state.view()))));
    }

    private static CompletionStage<Written> proposeInTurn(Call call, List<Command> commands) {
        return call.region()
                .propose(commands.get(0))
                .thenCompose(done -> commands.size() == 1
                        ? CompletableFuture.completedFuture(new Written(done.index(), null))
                        : proposeInTurn(call, commands.subList(1, commands.size())));
    }
}
