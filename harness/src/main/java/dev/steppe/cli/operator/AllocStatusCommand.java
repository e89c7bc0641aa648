package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc status} */
@Command(name = "status", description = "Shows an allocation and its tasks.")
final class AllocStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    AllocStatusCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode row = new RowLookup(agent).row(RowLookup.Kind.ALLOCATION, allocation);
        print(root -> root.set("allocation", row), text -> {
            text.line("allocation " + id(row.path("ID").asText()) + ": "
                    + row.path("ClientStatus").asText());
            text.line(row.path("Name").asText() + ", version "
                    + row.at("/Job/Version").asText() + ", on node "
                    + id(row.path("NodeID").asText()) + " ("
                    + row.path("NodeName").asText() + ")");
            String description = row.path("DesiredDescription").asText();
            if (!description.isEmpty()) {
                text.line(description);
            }
            for (JsonNode port : row.at("/AllocatedResources/Shared/Ports")) {
                text.line("port " + port.path("Label").asText() + ": "
                        + port.path("HostIP").asText() + ":"
                        + port.path("Value").asText());
            }
            tasks(row.path("TaskStates"), text);
        });
        return 0;
    }

    private static void tasks(JsonNode tasks, ReportText text) {
        List<List<String>> rows = new ArrayList<>();
        List<List<String>> events = new ArrayList<>();
        tasks.properties().forEach(task -> {
            JsonNode state = task.getValue();
            rows.add(List.of(
                    task.getKey(),
                    state.path("State").asText() + (state.path("Failed").asBoolean() ? " (failed)" : ""),
                    state.path("Restarts").asText()));
            state.path("Events")
                    .forEach(event -> events.add(List.of(
                            task.getKey(),
                            event.path("Type").asText(),
                            event.path("DisplayMessage").asText())));
        });
        if (!rows.isEmpty()) {
            text.line("");
            text.table(List.of("TASK", "STATE", "RESTARTS"), rows);
        }
        if (!events.isEmpty()) {
            text.line("");
            text.table(List.of("TASK", "EVENT", "MESSAGE"), events);
        }
    }
}
