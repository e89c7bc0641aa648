package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code steppe job scale} */
@Command(
        name = "scale",
        description = "Changes the number of allocations of a group.",
        customSynopsis = "steppe job scale [OPTIONS] JOB [GROUP] COUNT")
final class JobScaleCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "JOB", description = "Id of the job.")
    private String job = "";

    @Parameters(
            index = "1..*",
            arity = "1..2",
            paramLabel = "[GROUP] COUNT",
            description = "The group, which may be left out if there is one, and its new count.")
    private List<String> change = new ArrayList<>();

    JobScaleCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        int count = count(change.get(change.size() - 1));
        ApiJob.Outline row = new RowLookup(agent).job(job);
        List<String> groups = row.taskGroups().stream().map(ApiJob.Named::name).toList();
        String group = change.size() > 1 ? change.get(0) : groups.size() == 1 ? groups.get(0) : "";
        if (!groups.contains(group)) {
            throw new OperatingFault("job " + job + " has the groups " + String.join(", ", groups)
                    + ": name one of them before the count");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("Count", count);
        body.putObject("Target").put("Job", job).put("Group", group);
        String path = "/v1/job/" + AgentClient.encoded(job) + "/scale";
        int countBefore =
                agent.read(path).path("TaskGroups").path(group).path("Desired").asInt(-1);
        JsonNode written = agent.put(path, body);
        if (countBefore == count) {
            output().inform("group " + group + " had the count " + count + " already");
        }
        if (row.state().stop()) {
            output().inform("job " + job + " stays stopped: steppe job start runs it with this count");
        }
        return follow(agent, job, ApiJson.read(written, ApiJob.Changed.class));
    }

    private int count(String text) {
        try {
            return Integer.parseUnsignedInt(text) < 0 ? Integer.MAX_VALUE : Integer.parseInt(text);
        } catch (NumberFormatException malformed) {
            throw misused("COUNT must be a whole number from 0, not " + text);
        }
    }
}
