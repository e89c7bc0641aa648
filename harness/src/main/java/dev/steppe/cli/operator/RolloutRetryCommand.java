package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe rollout retry} */
@Command(
        name = "retry",
        description = "Rolls the newest version out again. Regions that run it already have nothing to change.")
final class RolloutRetryCommand extends ChangeCommand {
    @Parameters(paramLabel = "JOB", description = "Id of a job with several regions.")
    private String job = "";

    @Option(
            names = "--rollout",
            paramLabel = "ID",
            description = "Only if the newest rollout still has this ID, as rollout status shows it.")
    private String rolloutId = "";

    @Mixin
    private DeferOption deferred = new DeferOption();

    RolloutRetryCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        if (!rolloutId.isEmpty()) {
            body.put("RolloutID", rolloutId);
        }
        deferred.addTo(body);
        JsonNode written = agent.put("/v1/rollout/" + AgentClient.encoded(job) + "/retry", body);
        warn(written);
        return follow(agent, job, ApiJson.read(written, ApiJob.Changed.class));
    }

    @Override
    boolean defers(String region) {
        return deferred.contains(region);
    }
}
