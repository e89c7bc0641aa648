package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** {@code --task} and {@code --job}: which task of which allocation is meant, where that is not said by an id. */
final class TaskChoice {
    @Option(
            names = {"--task", "-task"},
            paramLabel = "TASK",
            description = "The task, if the allocation has several.")
    private String task = "";

    @Option(
            names = {"--job", "-job"},
            description = "ALLOCATION is the id of a job; the newest of its running allocations is taken.")
    private boolean isJob;

    TaskChoice() {}

    /** The allocation that {@code name} stands for. */
    JsonNode allocation(AgentClient agent, String name) throws OperatingFault, InterruptedException {
        RowLookup lookup = new RowLookup(agent);
        if (!isJob) {
            return lookup.row(RowLookup.Kind.ALLOCATION, name);
        }
        String id = lookup.job(name).path("ID").asText();
        for (JsonNode row : agent.read("/v1/job/" + AgentClient.encoded(id) + "/allocations")) {
            if (row.path("ClientStatus").asText().equals("running")) {
                return agent.read("/v1/allocation/" + row.path("ID").asText());
            }
        }
        throw new OperatingFault(
                "job " + name + " has no running allocation: steppe job status " + name + " lists those that ended");
    }

    /** The task of {@code allocation} that is meant. */
    String of(JsonNode allocation) throws OperatingFault {
        List<String> tasks = new ArrayList<>();
        allocation.path("TaskResources").properties().forEach(one -> tasks.add(one.getKey()));
        if (task.isEmpty() && tasks.size() == 1) {
            return tasks.get(0);
        }
        if (tasks.contains(task)) {
            return task;
        }
        throw new OperatingFault(
                "the allocation has the tasks " + String.join(", ", tasks) + ": name one of them with --task");
    }
}
