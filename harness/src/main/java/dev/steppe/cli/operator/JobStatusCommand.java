package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobCondition;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.object.ApiJobState;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job status}: all jobs, or one with its deployment and allocations. */
@Command(name = "status", description = "Lists jobs, or shows one with its deployment and allocations.")
final class JobStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "JOB", arity = "0..1", description = "Id of a job.")
    private String job = "";

    JobStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (job.isEmpty()) {
            list(agent.read("/v1/jobs"), agent.find("/v1/jobs/attention"));
        } else {
            show(agent);
        }
        return 0;
    }

    /** {@code attention} is null if the agent is of a release without that list. */
    private void list(JsonNode jobs, @Nullable JsonNode attention) {
        List<List<String>> rows = new ArrayList<>();
        for (ApiJob.Stub row : ApiJson.readList(jobs, ApiJob.Stub.class)) {
            String status = status(row.status(), row.stop(), row.statusDescription());
            rows.add(List.of(row.id(), row.type(), Integer.toString(row.priority()), status));
        }
        print(
                root -> {
                    root.set("jobs", jobs);
                    root.set("attention", attention);
                },
                text -> {
                    text.table(List.of("JOB", "TYPE", "PRIORITY", "STATUS"), rows);
                    if (attention != null) {
                        printAttention(ApiJson.read(attention, ApiJobCondition.Page.class), text);
                    }
                });
    }

    /** In the agent's order, the worst first. */
    private static void printAttention(ApiJobCondition.Page page, ReportText text) {
        if (page.jobs().isEmpty()) {
            return;
        }
        text.line("");
        text.table(
                List.of("NEEDS ATTENTION", "CONDITION", "REASON"),
                page.jobs().stream()
                        .map(row -> List.of(row.id(), row.condition(), row.reason()))
                        .toList());
        int moreCount =
                page.counts().values().stream().mapToInt(Integer::intValue).sum()
                        - page.jobs().size();
        if (moreCount > 0) {
            text.line("and " + moreCount + " more");
        }
    }

    private static void printCondition(ApiJobCondition condition, ReportText text) {
        if (!condition.reason().isEmpty()) {
            text.line(condition.condition() + ": " + condition.reason());
        }
    }

    /** Only a canceled job has a description of its status. */
    private static String status(String status, boolean isStopped, String description) {
        return status + (!isStopped ? "" : description.isEmpty() ? " (stopped)" : " (canceled)");
    }

    private static void printRun(ApiJobProgress run, ReportText text) {
        if (!run.has(Progress.Outcome.UNFINISHED)) {
            // The condition has named the job that canceled this one.
            text.line("outcome: " + (run.has(Progress.Outcome.CANCELED) ? run.outcome() : JobRuns.outcome(run)));
        }
        if (run.isUnsuccessful()) {
            text.line(JobRuns.remedy(run));
        }
    }

    private static void printState(ApiJobState state, ReportText text) {
        for (ApiJobState.Wait wait : state.waits()) {
            String who = wait.taskGroup().isEmpty() ? "" : " (" + wait.allocations() + " of " + wait.taskGroup() + ")";
            text.line("waiting for " + wait.description() + who
                    + (wait.until() == null ? "" : ", until " + wait.until()));
        }
    }

    private void printQueue(ApiQueue.WaitingJob queue, ReportText text) {
        text.line("");
        text.line(queue.position().text() + (queue.since() == null ? "" : ", since " + queue.since()));
        text.line(queue.allocations()
                + (queue.allocations() == 1 ? " allocation waits for " : " allocations wait for ")
                + String.join(", ", queue.waitsFor()));
        if (!queue.reservedNodes().isEmpty()) {
            text.line("reserved nodes: "
                    + queue.reservedNodes().stream().map(this::id).collect(Collectors.joining(", ")));
        }
        if (queue.expectedStart() != null) {
            text.line("expected to start by " + QueueCommand.wholeSeconds(queue.expectedStart()));
        } else if (queue.noExpectedStart() != null) {
            text.line("no expected start: " + queue.noExpectedStart().description());
        }
    }

    private void printDeployment(JsonNode deployment, ReportText text) {
        ApiDeployment latest = ApiJson.read(deployment, ApiDeployment.class);
        text.line("");
        text.line("deployment " + id(latest.id()) + " of version " + latest.jobVersion() + ": " + latest.status());
        if (List.of("failed", "cancelled").contains(latest.status())) {
            text.line(latest.statusDescription());
        }
        new DeploymentTable(List.of(new RegionDeployment("", deployment))).print(text);
    }

    private void show(AgentClient agent) throws OperatingFault, InterruptedException {
        String path = JobRuns.pathOf(job);
        JsonNode progress = agent.find(path + "/progress");
        ApiJobProgress run = progress == null ? null : ApiJson.read(progress, ApiJobProgress.class);
        if (run != null && run.gone()) {
            throw new OperatingFault(ReportText.printable("there is no job \"" + job
                    + "\" any more: it was purged or collected, and its outcome is " + JobRuns.outcome(run)));
        }
        JsonNode json = new RowLookup(agent).wholeJob(job);
        ApiJob.Outline row = ApiJson.read(json, ApiJob.Outline.class);
        JsonNode allocations = agent.read(path + "/allocations");
        JsonNode deployment = agent.read(path + "/deployment");
        JsonNode queue = agent.find(path + "/queue");
        JsonNode state = agent.find(path + "/state");
        JsonNode condition = agent.find(path + "/condition");
        print(
                root -> {
                    root.set("job", json);
                    root.set("deployment", deployment);
                    root.set("allocations", allocations);
                    root.set("queue", queue);
                    root.set("state", state);
                    root.set("condition", condition);
                    root.set("progress", progress);
                },
                text -> {
                    text.line("job " + job + ", version " + row.state().version() + ": "
                            + status(
                                    row.state().status(),
                                    row.state().stop(),
                                    row.state().statusDescription()));
                    text.line(row.type() + ", priority "
                            + row.priority()
                            + ", namespace " + row.namespace() + ", region "
                            + row.state().region());
                    if (condition != null) {
                        printCondition(ApiJson.read(condition, ApiJobCondition.class), text);
                    }
                    if (run != null && row.type().endsWith("batch")) {
                        printRun(run, text);
                    }
                    if (state != null && state.isObject()) {
                        printState(ApiJson.read(state, ApiJobState.class), text);
                    }
                    if (queue != null && queue.isObject()) {
                        printQueue(ApiJson.read(queue, ApiQueue.WaitingJob.class), text);
                    }
                    if (deployment.isObject()) {
                        printDeployment(deployment, text);
                    }
                    if (!allocations.isEmpty()) {
                        text.line("");
                        AllocationListing.print(allocations, this::id, text);
                    }
                });
    }
}
