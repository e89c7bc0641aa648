package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe deployment status}: all deployments, or one with its groups. */
@Command(name = "status", description = "Lists deployments, or shows one with its groups.")
final class DeploymentStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "DEPLOYMENT", arity = "0..1", description = "First digits of the id of a deployment.")
    private String deployment = "";

    DeploymentStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (deployment.isEmpty()) {
            list(agent.read("/v1/deployments"));
            return 0;
        }
        JsonNode json = new RowLookup(agent).row(RowLookup.Kind.DEPLOYMENT, deployment);
        ApiDeployment row = ApiJson.read(json, ApiDeployment.class);
        print(root -> root.set("deployment", json), text -> {
            text.line("deployment " + id(row.id()) + " of job "
                    + row.jobId() + ", version "
                    + row.jobVersion() + ": "
                    + row.status());
            text.line(row.statusDescription());
            new DeploymentTable(List.of(new RegionDeployment("", json))).print(text);
        });
        return 0;
    }

    private void list(JsonNode deployments) {
        List<List<String>> rows = new ArrayList<>();
        ApiJson.readList(deployments, ApiDeployment.class)
                .forEach(row -> rows.add(List.of(
                        id(row.id()),
                        row.jobId(),
                        Long.toString(row.jobVersion()),
                        row.status(),
                        row.statusDescription())));
        print(
                root -> root.set("deployments", deployments),
                text -> text.table(List.of("DEPLOYMENT", "JOB", "VERSION", "STATUS", "DESCRIPTION"), rows));
    }
}
