package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code steppe job run}: submits a job and follows its deployment, in all its regions. */
@Command(name = "run", description = "Submits a job and waits until its deployment has ended.")
final class JobRunCommand extends ChangeCommand {
    @Mixin
    private JobFileArgument file = new JobFileArgument();

    @Option(
            names = {"--check-index", "-check-index"},
            paramLabel = "N",
            description = {
                "Submit only if the job has this modify index; 0 if it must be new.",
                "For several regions, what job plan printed."
            })
    private String checkIndex = "";

    JobRunCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        JobFileArgument.Submission submission = file.read();
        AgentClient own = agent.withDefaultNamespace(submission.job().key().namespace());
        if (!checkIndex.isEmpty()) {
            enforce(submission.body());
        }
        JsonNode written = own.put("/v1/jobs", submission.body());
        warn(written);
        // A job of several regions may have gone to one that was not asked.
        AgentClient followed = submission.regions().isEmpty()
                ? own
                : own.inRegion(submission.regions().get(0));
        return follow(
                followed,
                submission.job().key().id(),
                ApiJson.read(written, ApiJob.Changed.class).evalId());
    }

    /** Writes the check index into the body: a number, or {@code REGION:N} for each region. */
    private void enforce(ObjectNode body) {
        try {
            if (!checkIndex.contains(":")) {
                body.put("EnforceIndex", true).put("JobModifyIndex", Long.parseLong(checkIndex));
                return;
            }
            ObjectNode indexes = body.putObject("CheckIndexes");
            for (String part : checkIndex.split(",", -1)) {
                int colon = part.lastIndexOf(':');
                indexes.put(part.substring(0, Math.max(0, colon)), Long.parseLong(part.substring(colon + 1)));
            }
        } catch (NumberFormatException e) {
            throw misused("--check-index must be a number, or what job plan printed, such as tokyo:12,osaka:7: '"
                    + checkIndex + "'");
        }
    }
}
