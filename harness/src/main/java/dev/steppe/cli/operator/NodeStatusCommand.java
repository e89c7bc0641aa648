package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiNode;
import dev.steppe.agent.object.NodeResources;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe node status}: all nodes, or one with its allocations. */
@Command(name = "status", description = "Lists nodes, or shows one with its allocations.")
final class NodeStatusCommand extends RemoteCommand {
    static final List<String> HEADINGS = List.of("NODE", "NAME", "DATACENTER", "POOL", "ELIGIBILITY", "STATUS");

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "First digits of the id of a node.")
    private String node = "";

    NodeStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (node.isEmpty()) {
            list(agent.read("/v1/nodes"));
        } else {
            JsonNode row = new RowLookup(agent).row(RowLookup.Kind.NODE, node);
            show(row, agent);
        }
        return 0;
    }

    private void list(JsonNode nodes) {
        print(root -> root.set("nodes", nodes), text -> {
            text.table(HEADINGS, rows(nodes, this::id));
            for (ApiNode.Summary row : ApiJson.readList(nodes, ApiNode.Summary.class)) {
                if (!row.statusDescription().isEmpty()) {
                    text.line(id(row.id()) + ": " + row.statusDescription());
                }
            }
        });
    }

    /** The id of the node whose id begins with {@code digits}. */
    static String idOf(AgentClient agent, String digits) throws OperatingFault, InterruptedException {
        return ApiJson.read(new RowLookup(agent).row(RowLookup.Kind.NODE, digits), ApiNode.Summary.class)
                .id();
    }

    /** The rows of a table of nodes; {@code shownId} shortens an id. */
    static List<List<String>> rows(JsonNode nodes, UnaryOperator<String> shownId) {
        return ApiJson.readList(nodes, ApiNode.Summary.class).stream()
                .map(node -> List.of(
                        shownId.apply(node.id()),
                        node.name(),
                        node.datacenter(),
                        node.nodePool(),
                        eligibility(node),
                        node.status()))
                .toList();
    }

    private static String eligibility(ApiNode.Summary node) {
        return node.drain() ? "draining" : node.schedulingEligibility();
    }

    private void show(JsonNode row, AgentClient agent) throws OperatingFault, InterruptedException {
        ApiNode whole = ApiJson.read(row, ApiNode.class);
        ApiNode.Summary summary = whole.summary();
        JsonNode allocations = agent.read("/v1/node/" + summary.id() + "/allocations");
        JsonNode obstacles =
                summary.drain() ? DrainObstacles.read(agent, summary.id()) : JsonNodeFactory.instance.arrayNode();
        print(
                root -> {
                    root.set("node", row);
                    root.set("allocations", allocations);
                    if (summary.drain()) {
                        root.set("drainObstacles", obstacles);
                    }
                },
                text -> {
                    NodeResources capacity = whole.nodeResources();
                    text.line("node " + id(summary.id()) + " (" + summary.name() + "): " + summary.status() + ", "
                            + eligibility(summary));
                    text.line("datacenter " + summary.datacenter() + ", pool " + summary.nodePool());
                    text.line(capacity.cpu().cpuShares() + " MHz, "
                            + capacity.memory().memoryMb() + " MiB memory, "
                            + capacity.disk().diskMb() + " MiB disk");
                    if (!summary.statusDescription().isEmpty()) {
                        text.line(summary.statusDescription());
                    }
                    DrainObstacles.lines(obstacles).forEach(text::line);
                    if (!allocations.isEmpty()) {
                        text.line("");
                        AllocationListing.print(allocations, this::id, text);
                    }
                });
    }
}
