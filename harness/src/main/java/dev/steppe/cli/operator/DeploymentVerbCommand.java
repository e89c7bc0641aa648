package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiDeployment;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A decision about one deployment, which takes effect at once. */
abstract class DeploymentVerbCommand extends RemoteCommand {
    private final String path;
    private final String done;

    @Parameters(paramLabel = "DEPLOYMENT", description = "First digits of the id of the deployment.")
    private String deployment = "";

    @Option(
            names = {"--detach", "-detach"},
            description = "Accepted for scripts written for Nomad; the command never waits.")
    @SuppressWarnings("unused") // Only accepted.
    private boolean isDetached;

    private DeploymentVerbCommand(String path, String done) {
        this.path = path;
        this.done = done;
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ApiDeployment before = new RowLookup(agent).openDeployment(deployment);
        String id = before.id();
        String result = resultFor(before);
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("DeploymentID", id);
        JsonNode written = agent.put("/v1/deployment/" + path + "/" + id, body.put("Pause", done.equals("paused")));
        String evaluationId = ApiJson.read(written, ApiDeployment.Changed.class).evalId();
        print(
                root -> root.put("deploymentId", id).put("evaluationId", evaluationId),
                text -> text.line("deployment " + id(id) + " " + result));
        return 0;
    }

    /** What the decision does with the deployment, in words. Refuses a decision that an agent would ignore. */
    String resultFor(ApiDeployment before) throws OperatingFault {
        return done;
    }

    /** {@code steppe deployment fail} */
    @Command(name = "fail", description = "Ends a deployment as failed; the job may then be reverted.")
    static final class Fail extends DeploymentVerbCommand {
        Fail() {
            super("fail", "failed");
        }
    }

    /** {@code steppe deployment pause} */
    @Command(name = "pause", description = "Pauses a deployment.")
    static final class Pause extends DeploymentVerbCommand {
        Pause() {
            super("pause", "paused");
        }

        @Override
        String resultFor(ApiDeployment before) throws OperatingFault {
            return before.status().equals("paused") ? "is paused already" : super.resultFor(before);
        }
    }

    /** {@code steppe deployment resume} */
    @Command(name = "resume", description = "Lets a paused deployment go on.")
    static final class Resume extends DeploymentVerbCommand {
        Resume() {
            super("pause", "resumed");
        }

        @Override
        String resultFor(ApiDeployment before) throws OperatingFault {
            return before.status().equals("running") ? "runs already" : super.resultFor(before);
        }
    }

    /** {@code steppe deployment unblock} */
    @Command(name = "unblock", description = "Ends the wait of a region for the others of its rollout.")
    static final class Unblock extends DeploymentVerbCommand {
        Unblock() {
            super("unblock", "unblocked");
        }

        @Override
        String resultFor(ApiDeployment before) throws OperatingFault {
            if (!List.of("blocked", "unblocking").contains(before.status())) {
                throw new OperatingFault("deployment " + id(before.id()) + " is " + before.status()
                        + ", not blocked: steppe job status " + before.jobId() + " shows what it waits for");
            }
            return super.resultFor(before);
        }
    }
}
