package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiMove;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator rebalance} */
@Command(
        name = "rebalance",
        description =
                "Shows the moves towards a goal, and carries them out if asked. Without a goal, shows their state.")
final class RebalanceCommand extends RemoteCommand {
    private static final String PATH = "/v1/operator/rebalance";
    private static final int MOVES_DEFAULT = 100;
    /** The leader begins or skips a move at once, unless its group cannot spare an allocation. That may last. */
    private static final long QUIET_MS = 2_000;

    private static final int POLLS_MAX = 10;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "GOAL",
            description = "even, compact, repair, room or custom.")
    private @Nullable String goal;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "WHAT",
            description = "For even: count (the default), cpu, memory, disk or an amount; several with commas."
                    + " For room: the job.")
    private String subject = "";

    @Option(
            names = "--max-moves",
            paramLabel = "COUNT",
            description = "The greatest number of moves. Default: " + MOVES_DEFAULT + ".")
    private @Nullable Integer movesMax;

    @Option(
            names = "--apply",
            paramLabel = "PLAN",
            description = "Carry the moves out, if they are still those that were shown under this id.")
    private @Nullable String shownId;

    @Option(
            names = {"--yes", "-yes"},
            description = "Carry the moves out, whichever they are.")
    private boolean isConfirmed;

    @Option(names = "--cancel", description = "Give up the moves that have not begun.")
    private boolean cancels;

    @Mixin
    private GoalOptions options = new GoalOptions();

    RebalanceCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (goal == null ? isConfirmed || shownId != null || movesMax != null : cancels) {
            throw misused("--max-moves, --apply and --yes need a GOAL, and --cancel takes none");
        }
        if (goal == null && !options.toJson().isEmpty()) {
            throw misused("the options that change a goal need a GOAL");
        }
        if (goal != null) {
            return plan(agent, goal);
        }
        if (cancels) {
            if (ApiJson.readList(agent.read(PATH), ApiMove.class).stream().noneMatch(move -> is(move, "waiting"))) {
                output().inform("no move waits, so there is nothing to cancel, except any room that is kept for a job");
            }
            agent.delete(PATH);
        }
        JsonNode json = agent.read(PATH);
        List<ApiMove> moves = ApiJson.readList(json, ApiMove.class);
        print(root -> root.set("moves", json), text -> {
            table(text, moves);
            Map<String, Long> counts = moves.stream()
                    .collect(Collectors.groupingBy(
                            move -> String.valueOf(move.state()), TreeMap::new, Collectors.counting()));
            text.line(
                    moves.isEmpty()
                            ? "there are no moves; give a goal to plan some"
                            : counts.entrySet().stream()
                                    .map(count -> count.getValue() + " " + count.getKey())
                                    .collect(Collectors.joining(", ")));
        });
        return 0;
    }

    private int plan(AgentClient agent, String kind) throws OperatingFault, InterruptedException {
        ObjectNode request =
                options.toJson().put("Goal", kind).put("MaxMoves", Objects.requireNonNullElse(movesMax, MOVES_DEFAULT));
        if (kind.equals("room")) {
            request.put("Namespace", agent.namespace()).put("JobID", subject);
        } else {
            request.put("Measure", subject);
        }
        JsonNode json = agent.put(PATH + "/plan", request);
        ApiMove.Plan plan = ApiJson.read(json, ApiMove.Plan.class);
        String planId = idOf(json);
        if (shownId != null && !shownId.equals(planId)) {
            throw new OperatingFault(
                    "the plan is no longer " + shownId + ", and nothing was moved: see the new one without --apply");
        }
        boolean isWanted = isConfirmed || shownId != null;
        boolean starts = isWanted && !plan.moves().isEmpty();
        List<ApiMove> moves = starts ? start(agent, json, plan.moves()) : plan.moves();
        ApiMove.Kept kept = plan.moves().isEmpty() ? plan.keptRoom() : null;
        if (isWanted && kept != null) {
            agent.put(PATH, json);
        }
        boolean isSkipped = starts && moves.stream().allMatch(move -> is(move, "skipped"));
        print(
                root -> root.put("id", planId)
                        .put("started", (starts && !isSkipped) || (isWanted && kept != null))
                        .set("plan", json),
                text -> {
                    table(text, moves);
                    // An agent of an earlier release sends no outages.
                    for (ApiMove outage : Objects.requireNonNullElse(plan.outages(), List.<ApiMove>of())) {
                        text.line("outage: " + nameOf(outage) + " leaves its group without a serving allocation");
                    }
                    text.line(plan.summary() + (plan.complete() ? "" : "; the goal is not reached"));
                    if (isSkipped) {
                        text.line("nothing was moved: all moves were skipped");
                    } else if (starts) {
                        text.line((moves.stream().anyMatch(RebalanceCommand::hasBegun)
                                        ? "the moves have begun"
                                        : "the moves wait for their groups")
                                + ": steppe operator rebalance shows how far they are");
                    } else if (kept != null) {
                        text.line(
                                isWanted
                                        ? "the room is kept: steppe operator rebalance --cancel gives it back"
                                        : "nothing has to move: to keep the room, repeat the command with --apply "
                                                + planId);
                    } else {
                        text.line(
                                plan.moves().isEmpty()
                                        ? "there is nothing to move"
                                        : "nothing was moved: repeat the command with --apply " + planId);
                    }
                });
        return isSkipped || (isWanted && !starts && kept == null && !plan.complete()) ? Console.ERROR_EXIT_CODE : 0;
    }

    /** Queues the moves, and returns their states once one has begun, all are skipped, or nothing happens. */
    private static List<ApiMove> start(AgentClient agent, JsonNode plan, List<ApiMove> planned)
            throws OperatingFault, InterruptedException {
        agent.put(PATH, plan);
        List<ApiMove> moves = planned;
        long index = 0;
        for (int i = 0; i < POLLS_MAX; i++) {
            AgentClient.Reply reply = agent.poll(PATH, index, QUIET_MS);
            List<ApiMove> all = ApiJson.readList(reply.json(), ApiMove.class);
            // Moves of an earlier plan that are still under way come first.
            moves = all.isEmpty() ? moves : all.subList(Math.max(0, all.size() - planned.size()), all.size());
            boolean isDecided = moves.stream().anyMatch(RebalanceCommand::hasBegun)
                    || moves.stream().allMatch(move -> is(move, "skipped"));
            if (isDecided || reply.index() == index) {
                break;
            }
            index = reply.index();
        }
        return moves;
    }

    private static boolean is(ApiMove move, String state) {
        return state.equals(move.state());
    }

    private static boolean hasBegun(ApiMove move) {
        return is(move, "moving") || is(move, "done") || is(move, "failed");
    }

    /** Equal moves are another plan if one of them has become an outage. */
    private static String idOf(JsonNode plan) {
        CRC32C sum = new CRC32C();
        sum.update(plan.path("Moves").toString().getBytes(StandardCharsets.UTF_8));
        plan.path("Outages").forEach(outage -> sum.update(outage.toString().getBytes(StandardCharsets.UTF_8)));
        plan.at("/KeptRoom/Nodes").forEach(node -> sum.update(node.toString().getBytes(StandardCharsets.UTF_8)));
        return HexFormat.of().toHexDigits((int) sum.getValue());
    }

    private void table(ReportText text, List<ApiMove> moves) {
        if (!moves.isEmpty()) {
            text.table(
                    List.of("NAMESPACE", "ALLOCATION", "FROM", "TO", "STATE"),
                    moves.stream().map(this::row).toList());
        }
    }

    private static String nameOf(ApiMove move) {
        return move.jobId() + "." + move.taskGroup() + "[" + move.index() + "]";
    }

    private List<String> row(ApiMove move) {
        String reason = Objects.requireNonNullElse(move.reason(), "");
        return List.of(
                move.namespace(),
                nameOf(move),
                id(move.fromNodeId()),
                id(move.toNodeId()),
                Objects.requireNonNullElse(move.state(), "planned") + (reason.isEmpty() ? "" : ": " + reason));
    }
}
