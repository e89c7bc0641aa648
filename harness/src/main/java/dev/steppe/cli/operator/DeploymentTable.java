package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import java.util.ArrayList;
import java.util.List;

/** Deployments as a table, with a row for each group. The region is a column if there are several. */
final class DeploymentTable {
    private final List<RegionDeployment> deployments;

    DeploymentTable(List<RegionDeployment> deployments) {
        this.deployments = deployments;
    }

    /** Prints nothing if there is no deployment. */
    void print(ReportText text) {
        if (deployments.isEmpty()) {
            return;
        }
        boolean hasRegions = !deployments.get(0).region().isEmpty();
        List<String> headings = new ArrayList<>(hasRegions ? List.of("REGION", "VERSION", "STATUS") : List.of());
        headings.addAll(List.of("GROUP", "DESIRED", "PLACED", "HEALTHY", "UNHEALTHY"));
        List<List<String>> rows = new ArrayList<>();
        for (RegionDeployment one : deployments) {
            List<String> region = hasRegions
                    ? List.of(one.region(), one.deployment().path("JobVersion").asText("-"), one.status())
                    : List.of();
            one.deployment().path("TaskGroups").properties().forEach(group -> {
                List<String> row = new ArrayList<>(region);
                row.add(group.getKey());
                counts(group.getValue()).forEach(row::add);
                rows.add(row);
            });
            if (hasRegions && one.deployment().path("TaskGroups").isEmpty()) {
                List<String> row = new ArrayList<>(region);
                row.addAll(List.of("-", "-", "-", "-", "-"));
                rows.add(row);
            }
        }
        text.table(headings, rows);
    }

    private static List<String> counts(JsonNode group) {
        return List.of(
                group.path("DesiredTotal").asText(),
                group.path("PlacedAllocs").asText(),
                group.path("HealthyAllocs").asText(),
                group.path("UnhealthyAllocs").asText());
    }
}
