package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job dispatch} */
@Command(name = "dispatch", description = "Starts a child of a parameterized job, and waits until it is placed.")
final class JobDispatchCommand extends ChangeCommand {
    /** Only bounds the memory of this command; the region has a lower limit, and names it. */
    private static final int READ_MAX_BYTES = 1 << 20;

    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAYLOAD",
            description = "A file with the payload, or - for standard input.")
    private @Nullable String payload;

    @Option(
            names = {"--meta", "-meta"},
            paramLabel = "KEY=VALUE",
            description = "A value for a key in meta_required or meta_optional. May be repeated.")
    private Map<String, String> meta = new LinkedHashMap<>();

    @Option(
            names = {"--idempotency-token", "-idempotency-token"},
            paramLabel = "TEXT",
            description = "Start no second child if one with this token exists.")
    private String idempotencyToken = "";

    @Option(
            names = {"--id-prefix-template", "-id-prefix-template"},
            paramLabel = "TEXT",
            description = "Put this text into the child's id.")
    private String idPrefix = "";

    @Option(
            names = {"--priority", "-priority"},
            paramLabel = "N",
            description = "The child's priority. Default: that of the job.")
    private @Nullable Integer priority;

    JobDispatchCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("IdPrefixTemplate", idPrefix);
        meta.forEach(body.putObject("Meta")::put);
        if (payload != null) {
            body.put("Payload", InputBytes.read(payload, READ_MAX_BYTES));
        }
        if (priority != null) {
            body.put("Priority", priority);
        }
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id()) + "/dispatch";
        JsonNode written = agent.put(path + "?idempotency_token=" + AgentClient.encoded(idempotencyToken), body);
        warn(written);
        ApiJob.Dispatched child = ApiJson.read(written, ApiJob.Dispatched.class);
        boolean isRepeated = child.jobCreateIndex() < child.change().index();
        int exitCode = followEvaluation(
                agent,
                child.change().evalId(),
                "job " + child.dispatchedJobId() + (isRepeated ? " was dispatched already" : " dispatched"),
                Map.of("jobId", child.dispatchedJobId()));
        return isRepeated && warnsOfFailure(agent, child.dispatchedJobId()) ? Console.ERROR_EXIT_CODE : exitCode;
    }
}
