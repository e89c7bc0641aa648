package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code steppe eval list} */
@Command(name = "list", description = "Lists evaluations.")
final class EvalListCommand extends RemoteCommand {
    @Option(
            names = {"--job", "-job"},
            paramLabel = "JOB",
            description = "Only those of this job.")
    private String job = "";

    @Option(
            names = {"--status", "-status"},
            paramLabel = "STATUS",
            description = "Only those that are pending, blocked, complete, failed or canceled.")
    private String status = "";

    EvalListCommand() {}

    @Override
    int ask(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode evaluations = agent.read(
                "/v1/evaluations?job=" + AgentClient.encoded(job) + "&status=" + AgentClient.encoded(status));
        List<List<String>> rows = new ArrayList<>();
        ApiJson.readList(evaluations, ApiEvaluation.class)
                .forEach(row -> rows.add(List.of(
                        id(row.stub().id()),
                        row.stub().jobId(),
                        Integer.toString(row.stub().priority()),
                        row.stub().triggeredBy(),
                        row.stub().status(),
                        row.failures().isEmpty() ? "yes" : "no")));
        print(
                root -> root.set("evaluations", evaluations),
                text -> text.table(List.of("EVALUATION", "JOB", "PRIORITY", "CAUSE", "STATUS", "PLACED"), rows));
        return 0;
    }
}
