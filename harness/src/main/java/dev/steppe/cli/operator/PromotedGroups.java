package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.OutputOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** {@code --group}: the groups whose canaries are promoted. */
final class PromotedGroups {
    @Option(
            names = {"--group", "-group"},
            paramLabel = "GROUP",
            description = "Promote this group only; may be repeated.")
    private List<String> groups = new ArrayList<>();

    PromotedGroups() {}

    /** The request for a deployment. Refuses one that would promote nothing, which an agent accepts. */
    ObjectNode body(ApiDeployment deployment, OutputOptions output) throws OperatingFault {
        List<ApiDeployment.Group> withCanaries = deployment.taskGroups().entrySet().stream()
                .filter(group -> groups.isEmpty() || groups.contains(group.getKey()))
                .map(Map.Entry::getValue)
                .filter(group -> group.desiredCanaries() > 0)
                .toList();
        // The agent names an unknown group, and a status in which nothing can be promoted.
        boolean isAccepted = deployment.taskGroups().keySet().containsAll(groups)
                && !List.of("pending", "successful", "failed", "cancelled").contains(deployment.status());
        if (isAccepted && withCanaries.isEmpty()) {
            throw new OperatingFault("deployment " + deployment.id() + " has no canaries to promote"
                    + (groups.isEmpty() ? "" : " in " + String.join(", ", groups))
                    + ": steppe job status " + deployment.jobId() + " shows what it waits for");
        }
        if (isAccepted && withCanaries.stream().allMatch(ApiDeployment.Group::promoted)) {
            output.inform("the canaries are promoted already");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("DeploymentID", deployment.id()).put("All", groups.isEmpty());
        ArrayNode named = body.putArray("Groups");
        groups.forEach(named::add);
        return body;
    }
}
