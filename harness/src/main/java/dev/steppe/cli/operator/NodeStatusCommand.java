package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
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
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        if (node.isEmpty()) {
            list(agent.read("/v1/nodes"));
        } else {
            JsonNode row = new RowLookup(agent).row(RowLookup.Kind.NODE, node);
            show(row, agent.read("/v1/node/" + row.path("ID").asText() + "/allocations"));
        }
        return 0;
    }

    private void list(JsonNode nodes) {
        print(root -> root.set("nodes", nodes), text -> text.table(HEADINGS, rows(nodes, this::id)));
    }

    /** The rows of a table of nodes; {@code shownId} shortens an id. */
    static List<List<String>> rows(JsonNode nodes, UnaryOperator<String> shownId) {
        List<List<String>> rows = new ArrayList<>();
        nodes.forEach(row -> rows.add(List.of(
                shownId.apply(row.path("ID").asText()),
                row.path("Name").asText(),
                row.path("Datacenter").asText(),
                row.path("NodePool").asText(),
                eligibility(row),
                row.path("Status").asText())));
        return rows;
    }

    private static String eligibility(JsonNode row) {
        return row.path("Drain").asBoolean()
                ? "draining"
                : row.path("SchedulingEligibility").asText();
    }

    private void show(JsonNode row, JsonNode allocations) {
        print(
                root -> {
                    root.set("node", row);
                    root.set("allocations", allocations);
                },
                text -> {
                    JsonNode capacity = row.path("NodeResources");
                    text.line("node " + id(row.path("ID").asText()) + " ("
                            + row.path("Name").asText() + "): "
                            + row.path("Status").asText() + ", " + eligibility(row));
                    text.line("datacenter " + row.path("Datacenter").asText() + ", pool "
                            + row.path("NodePool").asText());
                    text.line(capacity.at("/Cpu/CpuShares").asText() + " MHz, "
                            + capacity.at("/Memory/MemoryMB").asText() + " MiB memory, "
                            + capacity.at("/Disk/DiskMB").asText() + " MiB disk");
                    if (!allocations.isEmpty()) {
                        text.line("");
                        text.table(AllocationRows.HEADINGS, AllocationRows.of(allocations, this::id));
                    }
                });
    }
}
