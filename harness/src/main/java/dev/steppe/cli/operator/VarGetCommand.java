package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe var get}: all items of a variable, or one as it is. */
@Command(name = "get", description = "Shows a variable.")
final class VarGetCommand extends RemoteCommand {
    @Parameters(paramLabel = "PATH", description = "Path of the variable.")
    private String path = "";

    @Option(
            names = {"--item", "-item"},
            paramLabel = "NAME",
            description = "Print only the value of this item, as it is.")
    private String item = "";

    VarGetCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        JsonNode variable = agent.find(VariableWrite.target(path));
        if (variable == null) {
            throw new OperatingFault("variable " + path + " does not exist: list all with steppe var list");
        }
        Map<String, String> items = Objects.requireNonNullElse(
                ApiJson.read(variable, ApiVariable.class).items(), Map.of());
        if (item.isEmpty()) {
            List<List<String>> rows = new ArrayList<>();
            items.forEach((name, value) -> rows.add(List.of(name, value)));
            print(root -> root.set("variable", variable), text -> text.table(List.of("NAME", "VALUE"), rows));
            return 0;
        }
        String value = items.get(item);
        if (value == null) {
            throw new OperatingFault("variable " + path + " has no item " + item + ": see steppe var get " + path);
        }
        try (OutputStream out = output().bytes()) {
            out.write(value.getBytes(StandardCharsets.UTF_8));
        }
        return 0;
    }
}
