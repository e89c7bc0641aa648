package dev.steppe.cli.operator;

import dev.steppe.agent.object.AgentHealth;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code steppe agent-health} */
@Command(
        name = "agent-health",
        description = "Shows whether an agent works, and its problems. Exits with 1 if it does not.")
public final class AgentHealthCommand extends RemoteCommand {
    AgentHealthCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        AgentClient.Health response = agent.health();
        AgentHealth health = ApiJson.read(response.json(), AgentHealth.class);
        print(root -> root.put("ok", response.isOk()).set("health", response.json()), text -> {
            part("server", health.server(), text);
            part("client", health.client(), text);
            for (AgentHealth.Finding problem :
                    Objects.requireNonNullElse(health.problems(), List.<AgentHealth.Finding>of())) {
                text.line(problem.severity() + " (" + problem.part() + "): " + problem.message());
            }
        });
        return response.isOk() ? 0 : Console.ERROR_EXIT_CODE;
    }

    private static void part(String name, AgentHealth.@Nullable Part part, ReportText text) {
        if (part != null) {
            text.line(name + ": " + part.message());
        }
    }
}
