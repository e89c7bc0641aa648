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

/** {@code steppe job promote} */
@Command(name = "promote", description = "Promotes the canaries of a job's latest deployment.")
final class JobPromoteCommand extends ChangeCommand {
    @Parameters(paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Mixin
    private PromotedGroups groups = new PromotedGroups();

    JobPromoteCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        new RowLookup(agent).job(job);
        JsonNode deployment = agent.read("/v1/job/" + AgentClient.encoded(job) + "/deployment");
        if (!deployment.isObject()) {
            throw new OperatingFault("job " + job + " has no deployment, and so no canaries to promote");
        }
        ApiDeployment row = ApiJson.read(deployment, ApiDeployment.class);
        JsonNode written = agent.put("/v1/deployment/promote/" + row.id(), groups.body(row, output()));
        return follow(
                agent, job, ApiJson.read(written, ApiDeployment.Changed.class).evalId());
    }
}
