package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc restart} and {@code signal}: a request to the client about the tasks of an allocation. */
abstract class AllocTasksCommand extends RemoteCommand {
    @Parameters(index = "0", paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "TASK", description = "The task. Default: all that run.")
    private String namedTask = "";

    @Option(
            names = {"--task", "-task"},
            paramLabel = "TASK",
            description = "The same as TASK.")
    private String taskOption = "";

    /** Empty for all tasks that run. */
    String task() {
        if (!namedTask.isEmpty() && !taskOption.isEmpty() && !namedTask.equals(taskOption)) {
            throw misused("--task and TASK name two tasks: leave one out");
        }
        return namedTask.isEmpty() ? taskOption : namedTask;
    }

    /** Sends the request, and prints {@code done}. */
    int send(AgentClient agent, String verb, ObjectNode body, String done) throws OperatingFault, InterruptedException {
        String id = new RowLookup(agent).id(RowLookup.Kind.ALLOCATION, allocation);
        agent.put("/v1/client/allocation/" + id + "/" + verb, body);
        print(
                root -> root.put("allocationId", id).put("task", task()),
                text -> text.line(
                        (task().isEmpty() ? "" : "task " + task() + " of ") + "allocation " + id(id) + " " + done));
        return 0;
    }

    @Command(name = "restart", description = "Restarts the tasks of an allocation on the same node.")
    static final class Restart extends AllocTasksCommand {
        @Option(
                names = {"--all-tasks", "-all-tasks"},
                description = "Also run the tasks again that have ended, such as prestart tasks.")
        private boolean isAll;

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            if (isAll && !task().isEmpty()) {
                throw misused("--all-tasks and a task exclude each other: leave one out");
            }
            ObjectNode body = JsonNodeFactory.instance
                    .objectNode()
                    .put("TaskName", task())
                    .put("AllTasks", isAll);
            return send(agent, "restart", body, "restarts");
        }
    }

    @Command(name = "signal", description = "Sends a signal to the tasks of an allocation.")
    static final class Signal extends AllocTasksCommand {
        @Option(names = "-s", paramLabel = "SIGNAL", description = "The signal, such as SIGHUP. Default: SIGKILL.")
        private String signal = "SIGKILL";

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            ObjectNode body =
                    JsonNodeFactory.instance.objectNode().put("Task", task()).put("Signal", signal);
            return send(agent, "signal", body, "was sent " + signal);
        }
    }
}
