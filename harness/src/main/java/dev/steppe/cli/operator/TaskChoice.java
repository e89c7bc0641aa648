package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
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
    ApiAllocation allocation(AgentClient agent, String name) throws OperatingFault, InterruptedException {
        RowLookup lookup = new RowLookup(agent);
        if (!isJob) {
            return ApiJson.read(lookup.row(RowLookup.Kind.ALLOCATION, name), ApiAllocation.class);
        }
        JsonNode rows =
                agent.read("/v1/job/" + AgentClient.encoded(lookup.job(name).id()) + "/allocations");
        for (ApiAllocation.Summary row : ApiJson.readList(rows, ApiAllocation.Summary.class)) {
            if (row.clientStatus().equals("running")) {
                return ApiJson.read(agent.read("/v1/allocation/" + row.id()), ApiAllocation.class);
            }
        }
        throw new OperatingFault(
                "job " + name + " has no running allocation: steppe job status " + name + " lists those that ended");
    }

    /** The task of {@code allocation} that is meant. */
    String of(ApiAllocation allocation) throws OperatingFault {
        List<String> tasks = List.copyOf(allocation.details().taskResources().keySet());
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
