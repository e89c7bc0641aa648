package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;

/** {@code steppe var purge} */
@Command(name = "purge", description = "Removes a variable.")
final class VarPurgeCommand extends VariableWrite {
    VarPurgeCommand() {}

    @Override
    long defaultIndex() {
        return -1;
    }

    @Override
    JsonNode send(AgentClient agent, String target) throws OperatingFault, InterruptedException {
        return agent.delete(target);
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        boolean isAbsent = new RowLookup(agent).isAbsent(target(path()));
        var _ = write(agent);
        if (isAbsent) {
            throw new OperatingFault("variable " + path() + " does not exist: list all with steppe var list");
        }
        print(root -> root.put("path", path()), text -> text.line("variable " + path() + " purged"));
        return 0;
    }
}
