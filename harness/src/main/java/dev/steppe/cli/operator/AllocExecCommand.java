package dev.steppe.cli.operator;

import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RemoteCommandSession;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc exec}: ends with the exit code of the command. */
@Command(
        name = "exec",
        description = "Runs a command beside a task, and ends with its exit code. Options stand before ALLOCATION.")
final class AllocExecCommand extends InteractiveCommand {
    @Mixin
    private TaskChoice task = new TaskChoice();

    @Parameters(index = "0", paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The program and its arguments.")
    private List<String> words = new ArrayList<>();

    AllocExecCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        ApiAllocation row = task.allocation(agent, allocation);
        String id = row.summary().id();
        return run(agent, id, task.of(row), RemoteCommandSession.execRoute(id, words));
    }
}
