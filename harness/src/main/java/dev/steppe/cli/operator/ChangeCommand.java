package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding;
import dev.steppe.agent.remote.ChangeEnding.Outcome;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.agent.remote.ChangeFollower;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.model.rollout.RolloutReport.RegionPart;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
        return follow(agent, jobId, new ApiJob.Changed(evaluationId, 0, 0, "", 0));
    }

    /** The same for a change that may leave a failed or canceled job as it is, which is an error also if detached. */
    int follow(AgentClient agent, String jobId, ApiJob.Changed change) throws OperatingFault, InterruptedException {
        String evaluationId = change.evalId();
        ApiJob.Outline job = new RowLookup(agent).jobAfter(jobId, change.index());
        List<String> regions = job.regionNames();
        if (isDetached || (evaluationId.isEmpty() && regions.isEmpty())) {
            ChangeVerdict failure = ChangeVerdict.ofDetached(agent, job, change.index());
            return failure == null
                    ? accepted(jobId, job, evaluationId)
                    : report(
                            job,
                            evaluationId,
                            new ChangeEnding(failure.outcome(), MissingNode.getInstance(), List.of()),
                            failure);
        }
        ChangeFollower follower = new ChangeFollower(agent, output()::progress);
        ChangeEnding ending = regions.isEmpty()
                ? follower.change(evaluationId)
                : follower.rollout(jobId, job.state().version(), takingPart(agent, jobId, regions, change));
        return report(job, evaluationId, ending, ChangeVerdict.of(agent, job, ending));
    }

    /** Whether the command itself has deferred the region. */
    boolean defers(String region) {
        return false;
    }

    /** The regions that the rollout has not deferred. A response without warnings has deferred none. */
    private List<String> takingPart(AgentClient agent, String jobId, List<String> listed, ApiJob.Changed change)
            throws InterruptedException {
        List<String> regions = listed.stream().filter(region -> !defers(region)).toList();
        if (change.warnings().isEmpty()) {
            return regions;
        }
        try {
            List<String> deferred =
                    ApiJson.read(agent.read("/v1/rollout/" + AgentClient.encoded(jobId)), ApiRollout.class)
                            .regions()
                            .stream()
                            .filter(part -> part.status().equals(RegionPart.DEFERRED))
                            .map(ApiRollout.Part::region)
                            .toList();
            return regions.stream().filter(region -> !deferred.contains(region)).toList();
        } catch (OperatingFault noStatus) {
            return regions; // A watcher that takes no commands defers no region.
        }
    }

    private int report(ApiJob.Outline job, String evaluationId, ChangeEnding ending, ChangeVerdict verdict) {
        String jobId = job.id();
        String outcome = verdict.outcome().name().toLowerCase(Locale.ROOT);
        print(
                root -> {
                    head(root, jobId, job, evaluationId, outcome);
                    root.put("remark", verdict.remark());
                    root.set("evaluation", ending.evaluation().isMissingNode() ? null : ending.evaluation());
                    ending.deployments()
                            .forEach(deployment -> root.withArrayProperty("deployments")
                                    .addObject()
                                    .put(
                                            "region",
                                            deployment.region().isEmpty()
                                                    ? job.state().region()
                                                    : deployment.region())
                                    .set("deployment", deployment.json().isMissingNode() ? null : deployment.json()));
                },
                text -> {
                    text.line("job " + jobId + ", version " + job.state().version() + ": " + outcome);
                    if (!verdict.remark().isEmpty()) {
                        text.line(verdict.remark());
                    }
                    new DeploymentTable(ending.deployments()).print(text);
                    ending.deployments().stream()
                            .filter(deployment -> !deployment.status().equals("successful"))
                            .forEach(deployment -> text.line(reason(deployment)));
                    PlacementFailures.print(
                            ApiJson.read(ending.evaluation(), ApiEvaluation.class)
                                    .failures(),
                            text);
                });
        return exitCode(verdict.outcome());
    }

    private static String reason(RegionDeployment deployment) {
        String description = deployment.deployment().statusDescription();
        return (deployment.region().isEmpty() ? "" : deployment.region() + ": ")
                + (description.isEmpty() ? "deployment " + deployment.status() : description);
    }

    private int accepted(String jobId, ApiJob.Outline job, String evaluationId) {
        print(
                root -> head(root, jobId, job, evaluationId, "accepted"),
                text -> text.line("job " + jobId + ", version "
                        + job.state().version() + ": accepted"
                        + (evaluationId.isEmpty() ? "" : ", evaluation " + id(evaluationId))));
        return 0;
    }

    private static void head(ObjectNode root, String jobId, ApiJob.Outline job, String evaluationId, String outcome) {
        root.put("jobId", jobId);
        root.put("version", job.state().version());
        root.put("evaluationId", evaluationId);
        root.put("outcome", outcome);
    }

    /** Whether the run of the job has failed, was drained or was canceled; says so, and what to do. */
    boolean warnsOfFailure(AgentClient agent, String jobId) throws OperatingFault, InterruptedException {
        ApiJobProgress run = JobRuns.unsuccessful(agent, jobId);
        if (run != null) {
            String message = "the outcome of job " + jobId + " is " + JobRuns.outcome(run) + ". " + JobRuns.remedy(run);
            output().warn(ReportText.printable(message));
        }
        return run != null;
    }

    boolean isDetached() {
        return isDetached;
    }

    /** Waits until an evaluation has ended that only stops or moves allocations. Prints {@code done}. */
    int followEvaluation(AgentClient agent, String evaluationId, String done)
            throws OperatingFault, InterruptedException {
        return followEvaluation(agent, evaluationId, done, Map.of());
    }

    /** The same for any evaluation, with further {@code fields} of the JSON document. */
    int followEvaluation(AgentClient agent, String evaluationId, String done, Map<String, String> fields)
            throws OperatingFault, InterruptedException {
        JsonNode json = isDetached || evaluationId.isEmpty()
                ? null
                : new ChangeFollower(agent, output()::progress).evaluation(evaluationId);
        ApiEvaluation evaluation = json == null ? null : ApiJson.read(json, ApiEvaluation.class);
        String status = evaluation == null ? "accepted" : evaluation.stub().status();
        Map<String, PlacementFailure> failures = evaluation == null ? Map.of() : evaluation.failures();
        boolean isDone = List.of("accepted", "complete", "blocked").contains(status);
        print(
                root -> {
                    fields.forEach(root::put);
                    root.put("evaluationId", evaluationId).put("status", status).set("evaluation", json);
                },
                text -> {
                    text.line(done + (evaluation == null ? ": accepted" : ""));
                    if (evaluation != null && !isDone) {
                        text.line("its evaluation is " + status + ": "
                                + evaluation.stub().statusDescription());
                    }
                    PlacementFailures.print(failures, text);
                });
        return !failures.isEmpty()
                ? exitCode(Outcome.ofFailures(failures.values()))
                : isDone ? 0 : Console.ERROR_EXIT_CODE;
    }

    private static int exitCode(Outcome outcome) {
        return switch (outcome) {
            case SUCCESSFUL, ACCEPTED -> 0;
            case UNPLACED -> UNPLACED_EXIT_CODE;
            case FAILED, HELD -> Console.ERROR_EXIT_CODE;
        };
    }
}
