package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe eval status}: one evaluation with what it placed, and why it did not place more. */
@Command(name = "status", description = "Shows an evaluation with what it placed, and what found no place.")
final class EvalStatusCommand extends RemoteCommand {
    @Parameters(paramLabel = "EVALUATION", description = "First digits of the id of an evaluation.")
    private String evaluation = "";

    EvalStatusCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode json = new RowLookup(agent).row(RowLookup.Kind.EVALUATION, evaluation);
        ApiEvaluation whole = ApiJson.read(json, ApiEvaluation.class);
        ApiEvaluation.Stub row = whole.stub();
        JsonNode allocations = agent.read("/v1/evaluation/" + row.id() + "/allocations");
        print(
                root -> {
                    root.set("evaluation", json);
                    root.set("allocations", allocations);
                },
                text -> {
                    text.line("evaluation " + id(row.id()) + " of job " + row.jobId() + ": " + row.status());
                    text.line("priority " + row.priority() + ", caused by " + row.triggeredBy());
                    if (!row.statusDescription().isEmpty()) {
                        text.line(row.statusDescription());
                    }
                    if (!allocations.isEmpty()) {
                        text.line("");
                        AllocationListing.print(allocations, this::id, text);
                    }
                    PlacementFailures.print(whole.failures(), text);
                });
        return 0;
    }
}
