package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job action}: ends with the exit code of the action. */
@Command(name = "action", description = "Runs an action of a job beside one of its tasks, and ends with its exit code.")
final class JobActionCommand extends InteractiveCommand {
    @Option(
            names = {"--job", "-job"},
            required = true,
            paramLabel = "JOB",
            description = "The job.")
    private String job = "";

    @Option(
            names = {"--group", "-group"},
            paramLabel = "GROUP",
            description = "The group, if several have the action.")
    private String group = "";

    @Option(
            names = {"--task", "-task"},
            paramLabel = "TASK",
            description = "The task, if several have the action.")
    private String task = "";

    @Option(
            names = {"--alloc", "-alloc"},
            paramLabel = "ALLOCATION",
            description = "First digits of the id of the allocation. Default: one that runs.")
    private String allocation = "";

    @Parameters(paramLabel = "ACTION", description = "The name of the action.")
    private String name = "";

    JobActionCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        String path = "/v1/job/"
                + AgentClient.encoded(new RowLookup(agent).job(job).path("ID").asText());
        List<JsonNode> running = new ArrayList<>();
        for (JsonNode row : agent.read(path + "/allocations")) {
            if (row.path("ClientStatus").asText().equals("running")
                    && row.path("ID").asText().startsWith(allocation)) {
                running.add(row);
            }
        }
        boolean isChosen = !allocation.isEmpty() && running.size() == 1;
        JsonNode action = action(
                agent.read(path + "/actions"),
                group.isEmpty() && isChosen ? running.get(0).path("TaskGroup").asText() : group);
        running.removeIf(row -> !row.path("TaskGroup").equals(action.path("TaskGroupName")));
        if (running.isEmpty()) {
            throw new OperatingFault("no allocation" + (allocation.isEmpty() ? "" : " " + allocation) + " of the group "
                    + action.path("TaskGroupName").asText() + " runs: see steppe job status " + job);
        }
        if (!allocation.isEmpty() && running.size() > 1) {
            throw new OperatingFault("several allocations begin with " + allocation + ": write more digits");
        }
        String id = running.get(0).path("ID").asText();
        String taskName = action.path("TaskName").asText();
        String route = path + "/action?action=" + AgentClient.encoded(name) + "&allocID=" + id;
        return run(agent, id, taskName, route);
    }

    /** The only action with the name in {@code wantedGroup}, or in the job if that is empty. */
    private JsonNode action(JsonNode actions, String wantedGroup) throws OperatingFault {
        List<JsonNode> all = new ArrayList<>();
        actions.forEach(all::add);
        List<JsonNode> named = all.stream()
                .filter(action -> action.path("Name").asText().equals(name))
                .filter(action -> wantedGroup.isEmpty()
                        || wantedGroup.equals(action.path("TaskGroupName").asText()))
                .filter(action ->
                        task.isEmpty() || task.equals(action.path("TaskName").asText()))
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        throw new OperatingFault(
                named.isEmpty()
                        ? "job " + job + " has no such action; it has " + (all.isEmpty() ? "none" : listed(all))
                        : "job " + job + " has " + listed(named) + ": choose with --group and --task");
    }

    private static String listed(List<JsonNode> actions) {
        return actions.stream()
                .map(action -> action.path("Name").asText() + " in "
                        + action.path("TaskGroupName").asText() + "."
                        + action.path("TaskName").asText())
                .collect(Collectors.joining(", "));
    }
}
