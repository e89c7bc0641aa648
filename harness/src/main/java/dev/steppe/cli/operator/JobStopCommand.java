package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job stop} */
@Command(name = "stop", description = "Stops a job.")
final class JobStopCommand extends ChangeCommand {
    @Parameters(paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Option(
            names = {"--purge", "-purge"},
            description = "Also forget the job and its versions.")
    private boolean isPurged;

    @Option(
            names = {"--global", "-global"},
            description = "Stop the job in all its regions.")
    private boolean isGlobal;

    @Option(
            names = {"--yes", "-yes"},
            description = "Accepted for scripts written for Nomad; nothing is asked.")
    @SuppressWarnings("unused") // Only accepted.
    private boolean isConfirmed;

    JobStopCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ApiJob.Outline row = new RowLookup(agent).job(job);
        if (!isGlobal && !row.regionNames().isEmpty()) {
            output().inform("job " + job + " has several regions, and stops in "
                    + row.state().region() + " only: --global stops it in all");
        }
        JsonNode written =
                agent.delete("/v1/job/" + AgentClient.encoded(job) + "?purge=" + isPurged + "&global=" + isGlobal);
        warn(written);
        boolean isRepeated = row.state().stop() && row.regionNames().isEmpty();
        return followEvaluation(
                agent,
                ApiJson.read(written, ApiJob.Changed.class).evalId(),
                "job " + job + (isPurged ? " purged" : isRepeated ? " was stopped already" : " stopped"));
    }
}
