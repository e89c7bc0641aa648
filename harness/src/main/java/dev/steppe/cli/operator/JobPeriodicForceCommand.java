package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job periodic force} */
@Command(name = "force", description = "Launches a child of a periodic job now, and waits until it is placed.")
final class JobPeriodicForceCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    JobPeriodicForceCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id());
        JsonNode written = agent.put(path + "/periodic/force", JsonNodeFactory.instance.objectNode());
        ApiJob.Changed change = ApiJson.read(written, ApiJob.Changed.class);
        // A child is named after its second. The response has the index of the entry that wrote it.
        if (change.jobModifyIndex() > 0 && change.jobModifyIndex() < change.index()) {
            throw new OperatingFault(
                    "nothing was launched: job " + job + " has a child of this second already; try again");
        }
        String evaluationId = change.evalId();
        // Only the evaluation names the child.
        JsonNode evaluation = evaluationId.isEmpty() ? null : agent.find("/v1/evaluation/" + evaluationId);
        if (evaluation == null) {
            return followEvaluation(agent, evaluationId, "a child of job " + job + " launched");
        }
        String child = evaluation.path("JobID").asText();
        return followEvaluation(agent, evaluationId, "job " + child + " launched", Map.of("jobId", child));
    }
}
