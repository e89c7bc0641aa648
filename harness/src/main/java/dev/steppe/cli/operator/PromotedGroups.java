package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** {@code --group}: the groups whose canaries are promoted. */
final class PromotedGroups {
    @Option(
            names = {"--group", "-group"},
            paramLabel = "GROUP",
            description = "Promote this group only; may be repeated.")
    private List<String> groups = new ArrayList<>();

    PromotedGroups() {}

    /** The request for a deployment. */
    ObjectNode body(String deploymentId) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("DeploymentID", deploymentId).put("All", groups.isEmpty());
        ArrayNode named = body.putArray("Groups");
        groups.forEach(named::add);
        return body;
    }
}
