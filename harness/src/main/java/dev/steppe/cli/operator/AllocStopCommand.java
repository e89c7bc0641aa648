package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe alloc stop} */
@Command(name = "stop", description = "Stops an allocation; its job starts another one.")
final class AllocStopCommand extends ChangeCommand {
    @Parameters(paramLabel = "ALLOCATION", description = "First digits of the id of the allocation.")
    private String allocation = "";

    AllocStopCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode row = new RowLookup(agent).row(RowLookup.Kind.ALLOCATION, allocation);
        ApiAllocation.Summary before = ApiJson.read(row, ApiAllocation.Summary.class);
        String id = before.id();
        boolean hasEnded = !before.desiredStatus().equals("run")
                || List.of("complete", "failed", "lost").contains(before.clientStatus());
        JsonNode written = agent.put("/v1/allocation/" + id + "/stop", JsonNodeFactory.instance.objectNode());
        return followEvaluation(
                agent,
                ApiJson.read(written, ApiAllocation.Stopped.class).evalId(),
                "allocation " + id(id) + (hasEnded ? " has ended already" : " stopped"));
    }
}
