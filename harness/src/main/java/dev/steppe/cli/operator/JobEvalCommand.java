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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job eval} */
@Command(name = "eval", description = "Has the scheduler evaluate a job now, without a new version.")
final class JobEvalCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Option(
            names = {"--force-reschedule", "-force-reschedule"},
            description = "Replace all failed allocations now, whatever their reschedule policy allows.")
    private boolean isForced;

    JobEvalCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id());
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("JobID", job);
        body.putObject("EvalOptions").put("ForceReschedule", isForced);
        JsonNode written = agent.put(path + "/evaluate", body);
        warn(written);
        return followEvaluation(
                agent, ApiJson.read(written, ApiJob.Changed.class).evalId(), "job " + job + " evaluated");
    }
}
