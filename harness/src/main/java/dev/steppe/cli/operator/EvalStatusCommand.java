package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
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
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode row = new RowLookup(agent).row(RowLookup.Kind.EVALUATION, evaluation);
        JsonNode allocations = agent.read("/v1/evaluation/" + row.path("ID").asText() + "/allocations");
        print(
                root -> {
                    root.set("evaluation", row);
                    root.set("allocations", allocations);
                },
                text -> {
                    text.line("evaluation " + id(row.path("ID").asText()) + " of job "
                            + row.path("JobID").asText() + ": "
                            + row.path("Status").asText());
                    text.line("priority " + row.path("Priority").asText() + ", caused by "
                            + row.path("TriggeredBy").asText());
                    if (!row.path("StatusDescription").asText().isEmpty()) {
                        text.line(row.path("StatusDescription").asText());
                    }
                    if (!allocations.isEmpty()) {
                        text.line("");
                        text.table(AllocationRows.HEADINGS, AllocationRows.of(allocations, this::id));
                    }
                    PlacementFailures.print(row.path("FailedTGAllocs"), text);
                });
        return 0;
    }
}
