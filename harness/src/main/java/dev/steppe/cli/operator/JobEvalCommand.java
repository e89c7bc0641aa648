package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJobCondition;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.util.List;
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
        ApiJob.Outline row = new RowLookup(agent).job(job);
        String path = JobRuns.pathOf(row.id());
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("JobID", job);
        body.putObject("EvalOptions").put("ForceReschedule", isForced);
        JsonNode written = agent.put(path + "/evaluate", body);
        warn(written);
        ApiJob.Changed change = ApiJson.read(written, ApiJob.Changed.class);
        int exitCode = followEvaluation(agent, change.evalId(), "job " + job + " evaluated");
        boolean mayRepair = isForced || row.type().equals("batch") || row.type().equals("sysbatch");
        if (exitCode != 0 || !mayRepair || isDetached() || ChangeVerdict.hasPlacedSince(agent, job, change.index())) {
            return exitCode;
        } else if (!isForced) {
            return warnsOfFailure(agent, job) ? Console.ERROR_EXIT_CODE : 0;
        }
        ApiJobCondition condition = ChangeVerdict.conditionOf(agent, job);
        if (condition != null && List.of("failed", "degraded").contains(condition.condition())) {
            output().warn("nothing was replaced, and the job is " + condition.condition() + ": " + condition.reason());
            return Console.ERROR_EXIT_CODE;
        }
        if (warnsOfFailure(agent, job)) {
            return Console.ERROR_EXIT_CODE;
        }
        output().inform("no allocation had to be replaced");
        return 0;
    }
}
