package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job start} */
@Command(name = "start", description = "Starts a stopped job again, and waits until its deployment has ended.")
final class JobStartCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    JobStartCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ObjectNode json = (ObjectNode) new RowLookup(agent).wholeJob(job);
        ApiJob.Outline row = ApiJson.read(json, ApiJob.Outline.class);
        if (!row.state().stop()) {
            throw new OperatingFault("job " + job + " is not stopped: steppe job status " + job + " shows its state");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("Job", json.put("Stop", false));
        // A version that was submitted meanwhile must not be overwritten.
        body.put("EnforceIndex", true)
                .put("JobModifyIndex", row.state().indexes().jobModifyIndex());
        String sourcePath = "/v1/job/" + AgentClient.encoded(job) + "/submission?version="
                + row.state().version();
        if (agent.find(sourcePath) instanceof ObjectNode source) {
            body.set("Submission", source.retain("Source", "Format", "VariableFlags", "Variables"));
        }
        JsonNode written = agent.put("/v1/jobs", body);
        warn(written);
        return follow(agent, job, ApiJson.read(written, ApiJob.Changed.class));
    }
}
