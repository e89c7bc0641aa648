package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job revert} */
@Command(name = "revert", description = "Submits an earlier version of a job again.")
final class JobRevertCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Parameters(index = "1", paramLabel = "VERSION", description = "Number or tag of the version.")
    private String version = "";

    JobRevertCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id());
        long number = number(ApiJson.read(agent.read(path + "/versions"), ApiJob.Versions.class)
                .versions());
        JsonNode written = agent.put(
                path + "/revert",
                JsonNodeFactory.instance.objectNode().put("JobID", job).put("JobVersion", number));
        return follow(agent, job, ApiJson.read(written, ApiJob.Changed.class).evalId());
    }

    private long number(List<JsonNode> versions) throws OperatingFault {
        List<String> known = new ArrayList<>();
        for (JsonNode json : versions) {
            ApiJob row = ApiJson.read(json, ApiJob.class);
            String tag = row.versionTag() == null ? "" : row.versionTag().name();
            if (Long.toString(row.version()).equals(version) || tag.equals(version)) {
                return row.version();
            }
            known.add(row.version() + (tag.isEmpty() ? "" : " (" + tag + ")"));
        }
        throw new OperatingFault(
                "job " + job + " has no version " + version + ": choose one of " + String.join(", ", known));
    }
}
