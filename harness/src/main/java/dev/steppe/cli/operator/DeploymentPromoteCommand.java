package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code steppe deployment promote} */
@Command(name = "promote", description = "Promotes the canaries of a deployment.")
final class DeploymentPromoteCommand extends ChangeCommand {
    @Parameters(paramLabel = "DEPLOYMENT", description = "First digits of the id of the deployment.")
    private String deployment = "";

    @Mixin
    private PromotedGroups groups = new PromotedGroups();

    DeploymentPromoteCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ApiDeployment row = new RowLookup(agent).openDeployment(deployment);
        String id = row.id();
        JsonNode written = agent.put("/v1/deployment/promote/" + id, groups.body(row, output()));
        return follow(
                agent,
                row.jobId(),
                ApiJson.read(written, ApiDeployment.Changed.class).evalId());
    }
}
