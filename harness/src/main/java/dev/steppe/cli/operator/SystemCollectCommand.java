package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;

/** {@code steppe system gc} */
@Command(name = "gc", description = "Starts a garbage collection of everything that has ended.")
final class SystemCollectCommand extends RemoteCommand {
    SystemCollectCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        agent.put("/v1/system/gc", JsonNodeFactory.instance.objectNode());
        print(root -> root.put("started", true), text -> text.line("the garbage collection has begun"));
        return 0;
    }
}
