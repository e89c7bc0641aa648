package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobCondition;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.ChangeEnding;
import dev.steppe.agent.remote.ChangeEnding.Outcome;
import dev.steppe.agent.remote.ChangeEnding.RegionDeployment;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.Progress;
import org.jspecify.annotations.Nullable;

/**
 * What a change of a job has achieved. An evaluation is also complete if it has done nothing, and may name a deployment
 * that succeeded long ago. Such a change is judged by the job's condition.
 *
 * @param remark what the outcome alone does not tell; may be empty
 */
record ChangeVerdict(Outcome outcome, String remark) {
    private static final ChangeVerdict SUCCESSFUL = new ChangeVerdict(Outcome.SUCCESSFUL, "");
    private static final ChangeVerdict HELD = new ChangeVerdict(
            Outcome.HELD,
            "The blocked regions serve this version, and wait for you: steppe rollout release, retry or abort.");

    /** {@code job} was read after the change. */
    static ChangeVerdict of(AgentClient agent, ApiJob.Outline job, ChangeEnding ending)
            throws OperatingFault, InterruptedException {
        if (!job.regionNames().isEmpty()) {
            return switch (ending.outcome()) {
                case SUCCESSFUL -> ofRollout(agent, job, ending);
                case HELD -> HELD;
                case FAILED, UNPLACED, ACCEPTED -> new ChangeVerdict(ending.outcome(), "");
            };
        }
        ApiEvaluation evaluation = ApiJson.read(ending.evaluation(), ApiEvaluation.class);
        long index = evaluation.stub().createIndex();
        boolean isDeployed = ending.deployments().stream()
                .anyMatch(row ->
                        !row.status().equals("successful") || row.deployment().modifyIndex() >= index);
        ApiJobCondition condition = isDeployed ? null : conditionOf(agent, job.id());
        if (condition == null) {
            return new ChangeVerdict(ending.outcome(), "");
        }
        String reason = condition.reason();
        ApiJobProgress run = runsToEnd(job) ? JobRuns.unsuccessful(agent, job.id()) : null;
        if (run != null && (!job.state().stop() || run.has(Progress.Outcome.CANCELED))) {
            return ofUnsuccessful(agent, run, index);
        } else if (condition.condition().equals("stopped") && isCanceled(agent, job.id())) {
            return new ChangeVerdict(Outcome.FAILED, reason);
        } else if (ending.outcome() == Outcome.FAILED) {
            return new ChangeVerdict(Outcome.FAILED, evaluation.stub().statusDescription());
        } else if (!evaluation.failures().isEmpty()) {
            return new ChangeVerdict(Outcome.ofFailures(evaluation.failures().values()), "");
        } else if (ending.outcome() == Outcome.UNPLACED) {
            return new ChangeVerdict(Outcome.UNPLACED, "");
        }
        boolean isSameVersion = index > job.state().indexes().jobModifyIndex();
        if ((!isSameVersion && reason.isEmpty()) || hasPlacedSince(agent, job.id(), index)) {
            return SUCCESSFUL;
        } else if (condition.condition().equals("failed")) {
            return new ChangeVerdict(Outcome.FAILED, "Nothing was started. " + reason);
        } else if (condition.condition().equals("waiting") && !reason.isEmpty()) {
            return new ChangeVerdict(Outcome.UNPLACED, "Nothing was started. " + reason);
        }
        String same = isSameVersion ? "The job is unchanged, and nothing had to be started. " : "";
        return new ChangeVerdict(Outcome.SUCCESSFUL, (same + reason).strip());
    }

    /**
     * The verdict without waiting, on a change by the entry {@code index}: null unless the job is canceled, or is a
     * batch job that had failed before and got no new version.
     */
    static @Nullable ChangeVerdict ofDetached(AgentClient agent, ApiJob.Outline job, long index)
            throws OperatingFault, InterruptedException {
        boolean isSameVersion = index > job.state().indexes().jobModifyIndex();
        boolean mayBeOver = job.state().stop() || isSameVersion;
        ApiJobProgress run =
                mayBeOver && job.type().equals("batch") && job.regionNames().isEmpty()
                        ? JobRuns.unsuccessful(agent, job.id())
                        : null;
        return run != null && (!job.state().stop() || run.has(Progress.Outcome.CANCELED))
                ? ofUnsuccessful(agent, run, index)
                : null;
    }

    /** The condition is read after the end of the run, so that both agree. */
    private static ChangeVerdict ofUnsuccessful(AgentClient agent, ApiJobProgress run, long index)
            throws OperatingFault, InterruptedException {
        ApiJobCondition condition = conditionOf(agent, run.id());
        String outcome = "Its outcome is " + JobRuns.outcome(run) + ".";
        // The condition only counts failures, while the outcome has the cause of the first.
        String reason = condition == null || condition.reason().isEmpty()
                ? outcome
                : condition.reason() + (run.has(Progress.Outcome.FAILED) ? " " + outcome : "");
        boolean isIdle = !run.has(Progress.Outcome.CANCELED) && !hasPlacedSince(agent, run.id(), index);
        return new ChangeVerdict(
                Outcome.FAILED, (isIdle ? "Nothing was started. " : "") + reason + " " + JobRuns.remedy(run));
    }

    private static boolean runsToEnd(ApiJob.Outline job) {
        return job.type().equals("batch") || job.type().equals("sysbatch");
    }

    /** Since the deployments of its version, a job may have gone down in a region, or its run may have failed. */
    private static ChangeVerdict ofRollout(AgentClient agent, ApiJob.Outline job, ChangeEnding ending)
            throws OperatingFault, InterruptedException {
        for (RegionDeployment deployment : ending.deployments()) {
            String region = deployment.region();
            ApiJobProgress run = runsToEnd(job) ? JobRuns.unsuccessful(agent.inRegion(region), job.id()) : null;
            ApiJobCondition condition = runsToEnd(job) ? null : conditionOf(agent.inRegion(region), job.id());
            if (run != null && !job.state().stop()) {
                return new ChangeVerdict(Outcome.FAILED, region + ": " + JobRuns.outcome(run));
            } else if (condition != null && condition.condition().equals("failed")) {
                return new ChangeVerdict(Outcome.FAILED, region + ": " + condition.reason());
            }
        }
        return SUCCESSFUL;
    }

    /** Null if the job is gone, or the agent is of a release without conditions. */
    static @Nullable ApiJobCondition conditionOf(AgentClient agent, String jobId)
            throws OperatingFault, InterruptedException {
        JsonNode json = agent.find(JobRuns.pathOf(jobId) + "/condition");
        return json == null ? null : ApiJson.read(json, ApiJobCondition.class);
    }

    /** Whether the job has an allocation from the log entry {@code index} or a later one. */
    static boolean hasPlacedSince(AgentClient agent, String jobId, long index)
            throws OperatingFault, InterruptedException {
        return agent.read(JobRuns.pathOf(jobId) + "/allocations")
                .valueStream()
                .anyMatch(row -> row.path("CreateIndex").asLong() >= index);
    }

    private static boolean isCanceled(AgentClient agent, String jobId) throws OperatingFault, InterruptedException {
        JsonNode job = agent.find(JobRuns.pathOf(jobId));
        return job != null
                && !ApiJson.read(job, ApiJob.class).statusDescription().isEmpty();
    }
}
