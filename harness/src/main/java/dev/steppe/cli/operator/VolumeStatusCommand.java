package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe volume status}: all registered volumes, or one with the allocations that use it. */
@Command(name = "status", description = "Lists registered volumes, or shows one with its allocations.")
final class VolumeStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "VOLUME", arity = "0..1", description = "First characters of the id of a volume.")
    private String volume = "";

    VolumeStatusCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        if (volume.isEmpty()) {
            list(agent.read("/v1/volumes"));
        } else {
            show(new RowLookup(agent).volume(volume));
        }
        return 0;
    }

    private void list(JsonNode volumes) {
        List<List<String>> rows = new ArrayList<>();
        volumes.forEach(row -> rows.add(List.of(
                id(row.path("ID").asText()),
                row.path("Name").asText(),
                row.path("Type").asText(),
                where(row),
                row.path("State").asText())));
        print(
                root -> root.set("volumes", volumes),
                text -> text.table(List.of("VOLUME", "NAME", "TYPE", "WHERE", "STATE"), rows));
    }

    private String where(JsonNode row) {
        String node = row.path("NodeID").asText();
        return node.isEmpty() ? "plugin " + row.path("PluginID").asText() : "node " + id(node);
    }

    private void show(JsonNode row) {
        print(root -> root.set("volume", row), text -> {
            text.line("volume " + id(row.path("ID").asText()) + " ("
                    + row.path("Name").asText() + "): " + row.path("State").asText());
            text.line(where(row) + " " + row.path("HostPath").asText());
            row.path("RequestedCapabilities")
                    .forEach(mode -> text.line(mode.path("AccessMode").asText() + ", "
                            + mode.path("AttachmentMode").asText()));
            JsonNode allocations = row.path("Allocations");
            if (!allocations.isEmpty()) {
                text.line("");
                text.table(AllocationRows.HEADINGS, AllocationRows.of(allocations, this::id));
            }
        });
    }
}
