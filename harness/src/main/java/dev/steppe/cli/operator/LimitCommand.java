package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiLimit;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator limit} */
@Command(name = "limit", description = "Lists, sets or deletes limits of the whole region, such as licences.")
final class LimitCommand extends RemoteCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The limit to set or delete.")
    private @Nullable String name;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "AMOUNT",
            description = "How much of it all allocations may hold together.")
    private @Nullable Long amount;

    @Option(names = "--delete", description = "Delete the limit.")
    private boolean deletes;

    LimitCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (name == null ? deletes : deletes == (amount != null)) {
            throw misused("give NAME with either AMOUNT or --delete, or nothing to list the limits");
        }
        if (deletes
                && ApiJson.readList(agent.read("/v1/operator/limits"), ApiLimit.class).stream()
                        .noneMatch(limit -> limit.name().equals(name))) {
            throw new OperatingFault("there is no limit \"" + name + "\": steppe operator limit lists all");
        }
        if (name != null) {
            String path = "/v1/operator/limit/" + AgentClient.encoded(name);
            warn(
                    deletes
                            ? agent.delete(path)
                            : agent.put(
                                    path, JsonNodeFactory.instance.objectNode().put("Amount", amount)));
        }
        JsonNode limits = agent.read("/v1/operator/limits");
        List<List<String>> rows = ApiJson.readList(limits, ApiLimit.class).stream()
                .map(limit -> List.of(limit.name(), Long.toString(limit.held()), Long.toString(limit.amount())))
                .toList();
        print(root -> root.set("limits", limits), text -> text.table(List.of("LIMIT", "HELD", "AMOUNT"), rows));
        return 0;
    }
}
