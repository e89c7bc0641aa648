package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code steppe job validate}: checks a job file here and at the agent. */
@Command(name = "validate", description = "Checks a job file, and changes nothing.")
final class JobValidateCommand extends RemoteCommand {
    @Mixin
    private JobFileArgument file = new JobFileArgument();

    JobValidateCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        JobFileArgument.Submission submission = file.read();
        JsonNode response = JobDestination.of(agent, submission).put("/v1/validate/job", submission.body());
        warn(response);
        String problems = ApiJson.read(response, ApiJob.Validation.class).error();
        if (!problems.isEmpty()) {
            throw new OperatingFault(problems);
        }
        String id = submission.job().key().id();
        print(root -> root.put("jobId", id).put("valid", true), text -> text.line("job " + id + " is valid"));
        return 0;
    }
}
