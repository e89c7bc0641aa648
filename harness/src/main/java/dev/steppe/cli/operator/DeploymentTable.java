package dev.steppe.cli.operator;

import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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
        for (RegionDeployment part : deployments) {
            ApiDeployment deployment = part.deployment();
            String version = part.json().isMissingNode() ? "-" : Long.toString(deployment.jobVersion());
            List<String> region = hasRegions ? List.of(part.region(), version, part.status()) : List.of();
            deployment
                    .taskGroups()
                    .forEach((name, group) -> rows.add(row(
                            region,
                            name,
                            group.desiredTotal(),
                            group.placedAllocs(),
                            group.healthyAllocs(),
                            group.unhealthyAllocs())));
            if (hasRegions && deployment.taskGroups().isEmpty()) {
                rows.add(row(region, "-", "-", "-", "-", "-"));
            }
        }
        text.table(headings, rows);
    }

    private static List<String> row(List<String> region, Object... cells) {
        return Stream.concat(region.stream(), Stream.of(cells).map(String::valueOf))
                .toList();
    }
}
