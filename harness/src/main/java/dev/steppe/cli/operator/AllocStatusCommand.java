package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.AllocatedResources;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiTaskState;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc status} */
@Command(name = "status", description = "Shows an allocation and its tasks.")
final class AllocStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    AllocStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode json = new RowLookup(agent).row(RowLookup.Kind.ALLOCATION, allocation);
        print(root -> root.set("allocation", json), text -> {
            ApiAllocation whole = ApiJson.read(json, ApiAllocation.class);
            ApiAllocation.Summary row = whole.summary();
            text.line("allocation " + id(row.id()) + ": " + row.statusInWords());
            text.line(row.name() + ", version "
                    + ApiJson.read(whole.job(), ApiJob.class).version() + ", on node " + id(row.nodeId()) + " ("
                    + row.nodeName() + ")");
            if (!row.desiredDescription().isEmpty()) {
                text.line(row.desiredDescription());
            }
            if (!row.preemptedByAllocation().isEmpty()) {
                text.line("preempted by allocation " + id(row.preemptedByAllocation()));
            }
            for (AllocatedResources.Port port :
                    whole.allocatedResources().shared().ports()) {
                text.line("port " + port.label() + ": " + port.hostIp() + ":" + port.value());
            }
            tasks(Objects.requireNonNullElse(row.taskStates(), Map.of()), text);
        });
        return 0;
    }

    private static void tasks(Map<String, JsonNode> tasks, ReportText text) {
        List<List<String>> rows = new ArrayList<>();
        List<List<String>> events = new ArrayList<>();
        tasks.forEach((name, json) -> {
            ApiTaskState task = ApiJson.read(json, ApiTaskState.class);
            rows.add(List.of(name, task.state() + (task.failed() ? " (failed)" : ""), Long.toString(task.restarts())));
            task.events().forEach(event -> events.add(List.of(name, event.type(), event.displayMessage())));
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
