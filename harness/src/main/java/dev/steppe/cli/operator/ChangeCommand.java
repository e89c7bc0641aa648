package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding;
import dev.steppe.agent.remote.ChangeEnding.Outcome;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.agent.remote.ChangeFollower;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** A command that changes a job, and follows the change until it has ended unless {@code --detach} was given. */
abstract class ChangeCommand extends RemoteCommand {
    static final int UNPLACED_EXIT_CODE = 2;

    @Option(
            names = {"--detach", "-detach"},
            description = "Do not wait until the change has ended.")
    private boolean isDetached;

    /**
     * Follows a change that began a deployment, in all regions of the job. Prints how it ended.
     *
     * @param evaluationId as the agent answered; empty if the job waits for its time, or for its turn
     */
    int follow(AgentClient agent, String jobId, String evaluationId) throws OperatingFault, InterruptedException {
        JsonNode job = new RowLookup(agent).job(jobId);
        List<String> regions = new ArrayList<>();
        job.at("/Multiregion/Regions")
                .forEach(one -> regions.add(one.path("Name").asText()));
        if (isDetached || (evaluationId.isEmpty() && regions.isEmpty())) {
            return accepted(jobId, job, evaluationId);
        }
        ChangeFollower follower = new ChangeFollower(agent, output()::progress);
        ChangeEnding ending = regions.isEmpty()
                ? follower.change(evaluationId)
                : follower.rollout(jobId, job.path("Version").asLong(), regions);
        String outcome = ending.outcome().name().toLowerCase(Locale.ROOT);
        print(
                root -> {
                    head(root, jobId, job, evaluationId, outcome);
                    root.set("evaluation", ending.evaluation().isMissingNode() ? null : ending.evaluation());
                    ending.deployments()
                            .forEach(one -> root.withArrayProperty("deployments")
                                    .addObject()
                                    .put(
                                            "region",
                                            one.region().isEmpty()
                                                    ? job.path("Region").asText()
                                                    : one.region())
                                    .set("deployment", one.deployment().isMissingNode() ? null : one.deployment()));
                },
                text -> {
                    text.line(
                            "job " + jobId + ", version " + job.path("Version").asLong() + ": " + outcome);
                    new DeploymentTable(ending.deployments()).print(text);
                    ending.deployments().stream()
                            .filter(one -> !one.status().equals("successful"))
                            .forEach(one -> text.line(reason(one)));
                    PlacementFailures.print(ending.evaluation().path("FailedTGAllocs"), text);
                });
        return exitCode(ending.outcome());
    }

    private static String reason(RegionDeployment one) {
        String description = one.deployment().path("StatusDescription").asText();
        return (one.region().isEmpty() ? "" : one.region() + ": ")
                + (description.isEmpty() ? "deployment " + one.status() : description);
    }

    private int accepted(String jobId, JsonNode job, String evaluationId) {
        print(
                root -> head(root, jobId, job, evaluationId, "accepted"),
                text -> text.line("job " + jobId + ", version "
                        + job.path("Version").asLong() + ": accepted"
                        + (evaluationId.isEmpty() ? "" : ", evaluation " + id(evaluationId))));
        return 0;
    }

    private static void head(ObjectNode root, String jobId, JsonNode job, String evaluationId, String outcome) {
        root.put("jobId", jobId);
        root.put("version", job.path("Version").asLong());
        root.put("evaluationId", evaluationId);
        root.put("outcome", outcome);
    }

    /** Waits until an evaluation has ended that only stops or moves allocations. Prints {@code done}. */
    int followEvaluation(AgentClient agent, String evaluationId, String done)
            throws OperatingFault, InterruptedException {
        JsonNode evaluation = isDetached || evaluationId.isEmpty()
                ? null
                : new ChangeFollower(agent, output()::progress).evaluation(evaluationId);
        String status =
                evaluation == null ? "accepted" : evaluation.path("Status").asText();
        boolean isPlaced =
                evaluation == null || evaluation.path("FailedTGAllocs").isEmpty();
        print(
                root -> root.put("evaluationId", evaluationId)
                        .put("status", status)
                        .set("evaluation", evaluation),
                text -> {
                    text.line(done + (evaluation == null ? ": accepted" : ""));
                    if (evaluation != null) {
                        PlacementFailures.print(evaluation.path("FailedTGAllocs"), text);
                    }
                });
        boolean isDone = List.of("accepted", "complete", "blocked").contains(status);
        return !isPlaced ? UNPLACED_EXIT_CODE : isDone ? 0 : Console.ERROR_EXIT_CODE;
    }

    private static int exitCode(Outcome outcome) {
        return switch (outcome) {
            case SUCCESSFUL -> 0;
            case UNPLACED -> UNPLACED_EXIT_CODE;
            case FAILED, HELD -> Console.ERROR_EXIT_CODE;
        };
    }
}
