package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.Progress.Outcome;
import org.jspecify.annotations.Nullable;

/** Reads the run of a job, and puts its outcome into words. */
final class JobRuns {
    private JobRuns() {}

    static String pathOf(String jobId) {
        return "/v1/job/" + AgentClient.encoded(jobId);
    }

    /** Null if nothing is known of the job, or the agent is of a release without this route. */
    static @Nullable ApiJobProgress of(AgentClient agent, String jobId) throws OperatingFault, InterruptedException {
        JsonNode json = agent.find(pathOf(jobId) + "/progress");
        return json == null ? null : ApiJson.read(json, ApiJobProgress.class);
    }

    /** The run if it has failed, was drained or was canceled; otherwise null. */
    static @Nullable ApiJobProgress unsuccessful(AgentClient agent, String jobId)
            throws OperatingFault, InterruptedException {
        ApiJobProgress run = of(agent, jobId);
        return run != null && run.isUnsuccessful() ? run : null;
    }

    /** Such as {@code failed: render.g[0] has ended as timed out}. */
    static String outcome(ApiJobProgress run) {
        return run.outcome() + (run.message().isEmpty() ? "" : ": " + run.message());
    }

    /** The commands that repeat the work of an unsuccessful run, as a sentence. */
    static String remedy(ApiJobProgress run) {
        String resume = "Mend the cause; then steppe job resume " + run.id() + " runs the rest of its pipeline";
        return run.has(Outcome.CANCELED)
                ? resume + "."
                : resume + ", and steppe job eval -force-reschedule " + run.id() + " retries only this job.";
    }
}
