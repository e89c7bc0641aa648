package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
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
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        if (deployment.isEmpty()) {
            list(agent.read("/v1/deployments"));
            return 0;
        }
        JsonNode row = new RowLookup(agent).row(RowLookup.Kind.DEPLOYMENT, deployment);
        print(root -> root.set("deployment", row), text -> {
            text.line("deployment " + id(row.path("ID").asText()) + " of job "
                    + row.path("JobID").asText() + ", version "
                    + row.path("JobVersion").asText() + ": "
                    + row.path("Status").asText());
            text.line(row.path("StatusDescription").asText());
            new DeploymentTable(List.of(new RegionDeployment("", row))).print(text);
        });
        return 0;
    }

    private void list(JsonNode deployments) {
        List<List<String>> rows = new ArrayList<>();
        deployments.forEach(row -> rows.add(List.of(
                id(row.path("ID").asText()),
                row.path("JobID").asText(),
                row.path("JobVersion").asText(),
                row.path("Status").asText(),
                row.path("StatusDescription").asText())));
        print(
                root -> root.set("deployments", deployments),
                text -> text.table(List.of("DEPLOYMENT", "JOB", "VERSION", "STATUS", "DESCRIPTION"), rows));
    }
}
