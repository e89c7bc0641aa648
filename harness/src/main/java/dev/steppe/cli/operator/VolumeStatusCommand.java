package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVolume;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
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
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (volume.isEmpty()) {
            list(agent.read("/v1/volumes"));
        } else {
            show(new RowLookup(agent).volume(volume));
        }
        return 0;
    }

    private void list(JsonNode volumes) {
        List<List<String>> rows = ApiJson.readList(volumes, ApiVolume.Stub.class).stream()
                .map(stub -> List.of(id(stub.id()), stub.name(), stub.type(), where(stub), stub.state()))
                .toList();
        print(
                root -> root.set("volumes", volumes),
                text -> text.table(List.of("VOLUME", "NAME", "TYPE", "WHERE", "STATE"), rows));
    }

    private String where(ApiVolume.Stub stub) {
        return stub.nodeId().isEmpty() ? "plugin " + stub.pluginId() : "node " + id(stub.nodeId());
    }

    private void show(JsonNode row) {
        ApiVolume whole = ApiJson.read(row, ApiVolume.class);
        ApiVolume.Stub stub = whole.stub();
        print(root -> root.set("volume", row), text -> {
            text.line("volume " + id(stub.id()) + " (" + stub.name() + "): " + stub.state());
            text.line(where(stub) + " " + whole.hostPath());
            whole.requestedCapabilities().forEach(mode -> text.line(mode.accessMode() + ", " + mode.attachmentMode()));
            JsonNode allocations = row.path("Allocations");
            if (!allocations.isEmpty()) {
                text.line("");
                AllocationListing.print(allocations, this::id, text);
            }
        });
    }
}
