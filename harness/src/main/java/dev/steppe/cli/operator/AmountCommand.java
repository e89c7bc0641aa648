package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiAmount;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe operator amount} */
@Command(name = "amount", description = "Lists, declares or deletes the amounts of nodes that jobs may name.")
final class AmountCommand extends RemoteCommand {
    private static final String ALL = "/v1/operator/amounts";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The amount to declare, so that jobs may wait for its first node.")
    private @Nullable String name;

    @Option(names = "--delete", description = "Delete the amount instead.")
    private boolean deletes;

    AmountCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        if (name == null && deletes) {
            throw misused("give the NAME of the amount to delete");
        }
        if (deletes
                && ApiJson.readList(agent.read(ALL), ApiAmount.class).stream()
                        .noneMatch(amount -> amount.name().equals(name))) {
            throw new OperatingFault("there is no amount \"" + name + "\": steppe operator amount lists all");
        }
        if (name != null) {
            String path = "/v1/operator/amount/" + AgentClient.encoded(name);
            warn(deletes ? agent.delete(path) : agent.put(path, JsonNodeFactory.instance.objectNode()));
        }
        JsonNode amounts = agent.read(ALL);
        List<List<String>> rows = ApiJson.readList(amounts, ApiAmount.class).stream()
                .map(amount -> List.of(amount.name(), Integer.toString(amount.nodes())))
                .toList();
        print(root -> root.set("amounts", amounts), text -> text.table(List.of("AMOUNT", "NODES"), rows));
        return 0;
    }
}
