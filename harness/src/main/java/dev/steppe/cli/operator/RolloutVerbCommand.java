package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiRollout;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A decision about the newest rollout of a job, in all of its regions or in one. */
abstract class RolloutVerbCommand extends RemoteCommand {
    private final String verb;

    @Parameters(paramLabel = "JOB", description = "Id of a job with several regions.")
    private String job = "";

    @Option(
            names = {"--only", "-only"},
            paramLabel = "REGION",
            description = "Only in this region.")
    private String only = "";

    @Option(
            names = "--rollout",
            paramLabel = "ID",
            description = "Only if the newest rollout still has this ID, as rollout status shows it.")
    private String rolloutId = "";

    private RolloutVerbCommand(String verb) {
        this.verb = verb;
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("Region", only);
        if (!rolloutId.isEmpty()) {
            body.put("RolloutID", rolloutId);
        }
        addOptions(body);
        JsonNode json = agent.put("/v1/rollout/" + AgentClient.encoded(job) + "/" + verb, body);
        ApiRollout rollout = ApiJson.read(json, ApiRollout.class);
        print(root -> root.setAll(RolloutTable.fields(rollout)), text -> RolloutTable.print(rollout, text));
        return rollout.problem().isEmpty() ? 0 : Console.ERROR_EXIT_CODE;
    }

    /** Adds the options that only this verb has. */
    void addOptions(ObjectNode body) {
        // Most verbs have none.
    }

    /** {@code steppe rollout hold} */
    @Command(name = "hold", description = "Pauses a rollout. Regions keep their places, and none gives up.")
    static final class Hold extends RolloutVerbCommand {
        Hold() {
            super("hold");
        }
    }

    /** {@code steppe rollout resume} */
    @Command(name = "resume", description = "Lets a paused rollout go on.")
    static final class Resume extends RolloutVerbCommand {
        Resume() {
            super("resume");
        }
    }

    /** {@code steppe rollout release} */
    @Command(
            name = "release",
            description = "Approves complete regions, or lets them keep a version without the other regions.")
    static final class Release extends RolloutVerbCommand {
        @Option(
                names = "--wait",
                paramLabel = "WAIT",
                description = "Which wait to end: approval, which includes the bake time, or regions.")
        private String wait = "";

        Release() {
            super("release");
        }

        @Override
        void addOptions(ObjectNode body) {
            if (!wait.isEmpty()) {
                body.put("Wait", wait);
            }
        }
    }

    /** {@code steppe rollout abort} */
    @Command(name = "abort", description = "Fails the rollout in every region in which it has not ended.")
    static final class Abort extends RolloutVerbCommand {
        Abort() {
            super("abort");
        }
    }
}
