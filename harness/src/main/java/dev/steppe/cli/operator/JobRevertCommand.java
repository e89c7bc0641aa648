package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job revert} */
@Command(name = "revert", description = "Submits an earlier version of a job again.")
final class JobRevertCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Parameters(
            index = "1",
            paramLabel = "VERSION",
            description = "Number or tag of the version; job history lists them.")
    private String version = "";

    JobRevertCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JobVersions versions = JobVersions.read(agent, job, "");
        long number = versions.row(versions.positionOf(version)).version();
        JsonNode written = agent.put(
                "/v1/job/" + AgentClient.encoded(job) + "/revert",
                JsonNodeFactory.instance.objectNode().put("JobID", job).put("JobVersion", number));
        warn(written);
        return follow(agent, job, ApiJson.read(written, ApiJob.Changed.class));
    }
}
