package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job status}: all jobs, or one with its deployment and allocations. */
@Command(name = "status", description = "Lists jobs, or shows one with its deployment and allocations.")
final class JobStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "JOB", arity = "0..1", description = "Id of a job.")
    private String job = "";

    JobStatusCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        if (job.isEmpty()) {
            list(agent.read("/v1/jobs"));
        } else {
            show(agent);
        }
        return 0;
    }

    private void list(JsonNode jobs) {
        List<List<String>> rows = new ArrayList<>();
        jobs.forEach(row -> rows.add(List.of(
                row.path("ID").asText(),
                row.path("Type").asText(),
                row.path("Priority").asText(),
                status(row))));
        print(root -> root.set("jobs", jobs), text -> text.table(List.of("JOB", "TYPE", "PRIORITY", "STATUS"), rows));
    }

    private static String status(JsonNode job) {
        return job.path("Status").asText() + (job.path("Stop").asBoolean() ? " (stopped)" : "");
    }

    private void printQueue(JsonNode queue, ReportText text) {
        text.line("");
        text.line(QueueCommand.place(queue)
                + (queue.hasNonNull("Since") ? ", since " + queue.path("Since").asText() : ""));
        int count = queue.path("Allocations").asInt();
        text.line(count
                + (count == 1 ? " allocation waits for " : " allocations wait for ")
                + QueueCommand.joined(queue.path("WaitsFor"), UnaryOperator.identity()));
        if (!queue.path("ReservedNodes").isEmpty()) {
            text.line("reserved nodes: " + QueueCommand.joined(queue.path("ReservedNodes"), this::id)
                    + (queue.hasNonNull("ExpectedStart")
                            ? "; expected to start by "
                                    + queue.path("ExpectedStart").asText()
                            : ""));
        }
    }

    private void show(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode row = new RowLookup(agent).job(job);
        String path = "/v1/job/" + AgentClient.encoded(job);
        JsonNode allocations = agent.read(path + "/allocations");
        JsonNode deployment = agent.read(path + "/deployment");
        JsonNode queue = agent.find(path + "/queue");
        print(
                root -> {
                    root.set("job", row);
                    root.set("deployment", deployment);
                    root.set("allocations", allocations);
                    root.set("queue", queue);
                },
                text -> {
                    text.line("job " + job + ", version " + row.path("Version").asText() + ": " + status(row));
                    text.line(row.path("Type").asText() + ", priority "
                            + row.path("Priority").asText()
                            + ", namespace " + row.path("Namespace").asText() + ", region "
                            + row.path("Region").asText());
                    if (queue != null && queue.isObject()) {
                        printQueue(queue, text);
                    }
                    if (deployment.isObject()) {
                        text.line("");
                        text.line("deployment " + id(deployment.path("ID").asText()) + " of version "
                                + deployment.path("JobVersion").asText() + ": "
                                + deployment.path("Status").asText());
                        new DeploymentTable(List.of(new RegionDeployment("", deployment))).print(text);
                    }
                    if (!allocations.isEmpty()) {
                        text.line("");
                        text.table(AllocationRows.HEADINGS, AllocationRows.of(allocations, this::id));
                    }
                });
    }
}
