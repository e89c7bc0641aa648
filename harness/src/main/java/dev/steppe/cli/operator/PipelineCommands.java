package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobProgress;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job resume}, {@code hold} and {@code release} */
final class PipelineCommands {
    private PipelineCommands() {}

    /** An agent of an earlier release would take the verb for a part of a job's id, so it is not sent there. */
    private static ApiJobProgress runOf(AgentClient agent, String job) throws OperatingFault, InterruptedException {
        ApiJobProgress run = JobRuns.of(agent, job);
        if (run == null) {
            String id = new RowLookup(agent).job(job).id();
            throw new OperatingFault(
                    "the agent at " + agent.address() + " cannot resume, hold or release job " + id + ": upgrade it");
        }
        return run;
    }

    private static JsonNode send(AgentClient agent, String job, String verb)
            throws OperatingFault, InterruptedException {
        return agent.put(JobRuns.pathOf(job) + "/" + verb, JsonNodeFactory.instance.objectNode());
    }

    /** {@code steppe job resume} */
    @Command(
            name = "resume",
            description = "Runs again what has failed, or was stopped or canceled, in the pipeline of a batch job.")
    static final class Resume extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "JOB", description = "Id of any job of the pipeline.")
        private String job = "";

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            List<String> ids = ApiJson.read(send(agent, runOf(agent, job).id(), "resume"), ApiJob.Resumed.class)
                    .jobs();
            print(root -> ids.forEach(root.put("jobId", job).putArray("resumedJobIds")::add), text -> {
                ids.forEach(id -> text.line("job " + id + " runs again"));
                if (ids.isEmpty()) {
                    text.line("nothing to resume: no job in the pipeline of " + job
                            + " has failed, or was stopped or canceled");
                }
            });
            return 0;
        }
    }

    /** Sets whether a job is held. */
    abstract static class Holding extends RemoteCommand {
        private final boolean isHeld;

        @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
        private String job = "";

        Holding(boolean isHeld) {
            this.isHeld = isHeld;
        }

        @Override
        int execute(AgentClient agent) throws OperatingFault, InterruptedException {
            boolean wasHeld = runOf(agent, job).held();
            send(agent, job, isHeld ? "hold" : "release");
            String done = isHeld
                    ? (wasHeld ? "was held already" : "held") + ": it starts no allocation until steppe job release"
                    : wasHeld ? "released" : "was not held";
            print(root -> root.put("jobId", job).put("held", isHeld), text -> text.line("job " + job + " " + done));
            return 0;
        }
    }

    /** {@code steppe job hold} */
    @Command(name = "hold", description = "Keeps a job from starting allocations. What runs goes on.")
    static final class Hold extends Holding {
        Hold() {
            super(true);
        }
    }

    /** {@code steppe job release} */
    @Command(name = "release", description = "Lets a held job start allocations again.")
    static final class Release extends Holding {
        Release() {
            super(false);
        }
    }
}
