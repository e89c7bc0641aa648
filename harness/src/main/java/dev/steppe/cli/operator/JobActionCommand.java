package dev.steppe.cli.operator;

import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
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
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id());
        List<ApiAllocation.Summary> running = new ArrayList<>();
        for (ApiAllocation.Summary row :
                ApiJson.readList(agent.read(path + "/allocations"), ApiAllocation.Summary.class)) {
            if (row.clientStatus().equals("running") && row.id().startsWith(allocation)) {
                running.add(row);
            }
        }
        boolean isChosen = !allocation.isEmpty() && running.size() == 1;
        ApiJob.Action action = action(
                ApiJson.readList(agent.read(path + "/actions"), ApiJob.Action.class),
                group.isEmpty() && isChosen ? running.get(0).taskGroup() : group);
        running.removeIf(row -> !row.taskGroup().equals(action.taskGroupName()));
        if (running.isEmpty()) {
            throw new OperatingFault("no allocation" + (allocation.isEmpty() ? "" : " " + allocation) + " of the group "
                    + action.taskGroupName() + " runs: see steppe job status " + job);
        }
        if (!allocation.isEmpty() && running.size() > 1) {
            throw new OperatingFault("several allocations begin with " + allocation + ": write more digits");
        }
        String id = running.get(0).id();
        String taskName = action.taskName();
        String route = path + "/action?action=" + AgentClient.encoded(name) + "&allocID=" + id;
        return run(agent, id, taskName, route);
    }

    /** The only action with the name in {@code wantedGroup}, or in the job if that is empty. */
    private ApiJob.Action action(List<ApiJob.Action> all, String wantedGroup) throws OperatingFault {
        List<ApiJob.Action> named = all.stream()
                .filter(action -> action.name().equals(name))
                .filter(action -> wantedGroup.isEmpty() || wantedGroup.equals(action.taskGroupName()))
                .filter(action -> task.isEmpty() || task.equals(action.taskName()))
                .toList();
        if (named.size() == 1) {
            return named.get(0);
        }
        throw new OperatingFault(
                named.isEmpty()
                        ? "job " + job + " has no such action; it has " + (all.isEmpty() ? "none" : listed(all))
                        : "job " + job + " has " + listed(named) + ": choose with --group and --task");
    }

    private static String listed(List<ApiJob.Action> actions) {
        return actions.stream()
                .map(action -> action.name() + " in " + action.taskGroupName() + "." + action.taskName())
                .collect(Collectors.joining(", "));
    }
}
