package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.AgentClient.Reply;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.jobspec.Times;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe node drain}: moves all allocations away from a node. */
@Command(name = "drain", description = "Moves the allocations of a node elsewhere, and waits until they have left.")
final class NodeDrainCommand extends RemoteCommand {
    private static final long OBSTACLES_EVERY_MS = 3_000;

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Option(
            names = {"--deadline", "-deadline"},
            paramLabel = "DURATION",
            description = "Stop what is left after this time. Default: 1h.")
    private String deadline = "1h";

    @Option(
            names = {"--no-deadline", "-no-deadline"},
            description = "Wait for batch jobs as long as they need.")
    private boolean isUnlimited;

    @Option(
            names = {"--force", "-force"},
            description = "Stop everything at once.")
    private boolean isForced;

    @Option(
            names = {"--ignore-system", "-ignore-system"},
            description = "Leave the allocations of system jobs.")
    private boolean ignoresSystemJobs;

    @Option(
            names = {"--keep-ineligible", "-keep-ineligible"},
            description = "With --disable: the node still takes no new allocations.")
    private boolean staysIneligible;

    @Option(
            names = {"--message", "-m"},
            paramLabel = "TEXT",
            description = "Why, for others who look at the node.")
    private String message = "";

    @Option(
            names = {"--meta", "-meta"},
            paramLabel = "KEY=VALUE",
            description = "Kept with the drain; may be repeated.")
    private Map<String, String> meta = new LinkedHashMap<>();

    @Option(
            names = {"--detach", "-detach"},
            description = "Do not wait until the node is empty.")
    private boolean isDetached;

    @Option(
            names = {"--yes", "-yes"},
            description = "Accepted for scripts written for Nomad; nothing is asked.")
    @SuppressWarnings("unused") // Only accepted.
    private boolean isConfirmed;

    @Parameters(paramLabel = "NODE", description = "First digits of the id of the node.")
    private String node = "";

    NodeDrainCommand() {}

    /** One of three options. */
    static final class Action {
        @Option(
                names = {"--enable", "-enable"},
                description = "Begin to drain the node.")
        @SuppressWarnings("unused") // Only accepted.
        private boolean isBegun;

        @Option(
                names = {"--disable", "-disable"},
                description = "End the drain; the node takes new allocations again.")
        private boolean isEnded;

        @Option(
                names = {"--monitor", "-monitor"},
                description = "Only wait for the end of a drain.")
        private boolean isMonitored;

        Action() {}
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ApiNode.Summary before =
                ApiJson.read(new RowLookup(agent).row(RowLookup.Kind.NODE, node), ApiNode.Summary.class);
        String nodeId = before.id();
        if (!action.isMonitored) {
            agent.put("/v1/node/" + nodeId + "/drain", request(nodeId));
        }
        boolean isAwaited = !action.isEnded && !isDetached;
        String status = action.isEnded ? "ended" : isAwaited ? awaited(agent, nodeId) : "draining";
        print(
                root -> root.put("nodeId", nodeId).put("status", status),
                text -> text.line("node " + id(nodeId) + ": "
                        + switch (status) {
                            case "ended" -> ended(before);
                            case "draining" -> "draining";
                            default -> "drain " + status;
                        }));
        return status.equals("canceled") ? Console.ERROR_EXIT_CODE : 0;
    }

    /** A drain that is complete keeps its node ineligible until it is disabled. */
    private String ended(ApiNode.Summary before) {
        boolean wasEligible = before.schedulingEligibility().equals("eligible");
        if (before.drain() || (before.lastDrain() != null && !wasEligible)) {
            return "no longer draining";
        }
        return "had no drain, and is " + (staysIneligible ? "ineligible" : "eligible");
    }

    private ObjectNode request(String nodeId) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("NodeID", nodeId).put("MarkEligible", action.isEnded && !staysIneligible);
        if (action.isEnded) {
            body.putNull("DrainSpec");
            return body;
        }
        long deadlineMs = Times.durationMs(deadline);
        if (deadlineMs <= 0) {
            throw misused("--deadline must be a duration such as 30m, not " + deadline);
        }
        body.putObject("DrainSpec")
                .put("Deadline", isForced ? -1 : isUnlimited ? 0 : deadlineMs * Times.NANOS_PER_MILLI)
                .put("IgnoreSystemJobs", ignoresSystemJobs);
        ObjectNode kept = body.putObject("Meta");
        meta.forEach(kept::put);
        if (!message.isEmpty()) {
            kept.put("message", message);
        }
        return body;
    }

    /** Waits until the node is no longer draining; {@code complete}, or {@code canceled} by somebody. */
    private String awaited(AgentClient agent, String nodeId) throws OperatingFault, InterruptedException {
        String path = "/v1/node/" + nodeId;
        Reply reply = agent.poll(path, 0, 0);
        List<String> shown = List.of();
        while (ApiJson.read(reply.json(), ApiNode.class).drainStrategy() != null) {
            JsonNode allocations = agent.read(path + "/allocations");
            long leftCount = 0;
            for (JsonNode row : allocations) {
                String status = row.path("ClientStatus").asText();
                leftCount += status.equals("running") || status.equals("pending") ? 1 : 0;
            }
            output().progress(leftCount + " allocations are left on node " + id(nodeId));
            reply = agent.poll(path, reply.index(), OBSTACLES_EVERY_MS);
            List<String> lines = DrainObstacles.lines(DrainObstacles.read(agent, nodeId));
            for (String line : lines) {
                if (!shown.contains(line)) {
                    output().inform(line);
                }
            }
            shown = lines;
        }
        ApiNode.LastDrain last =
                ApiJson.read(reply.json(), ApiNode.Summary.class).lastDrain();
        if (last == null && action.isMonitored) {
            throw new OperatingFault("node " + id(nodeId) + " has no drain to wait for: begin one with --enable");
        }
        return last == null ? "complete" : last.status();
    }
}
