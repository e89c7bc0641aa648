package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.SearchResult;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** {@code steppe status}: finds out what an id names, and runs the command that shows it. */
@Command(name = "status", description = "Lists jobs, or shows whatever an id names.")
public final class StatusCommand extends RemoteCommand {
    /** Groups of commands, by the names that a search gives to their rows. */
    private static final Map<String, String> GROUPS = groups();

    @Parameters(
            paramLabel = "ID",
            arity = "0..1",
            description = "First digits of the id of a job, node, allocation, evaluation or deployment.")
    private String id = "";

    StatusCommand() {}

    private record Match(String group, String id) {}

    private static Map<String, String> groups() {
        Map<String, String> groups = new LinkedHashMap<>();
        groups.put("jobs", "job");
        groups.put("allocs", "alloc");
        groups.put("nodes", "node");
        groups.put("evals", "eval");
        groups.put("deployment", "deployment");
        return groups;
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        Match match = id.isEmpty() ? new Match("job", "") : match(agent);
        List<String> words = new ArrayList<>(List.of(match.group(), spec().name()));
        for (ParseResult parsed : List.of(
                spec().root().commandLine().getParseResult(),
                spec().commandLine().getParseResult())) {
            for (OptionSpec option : parsed.matchedOptions()) {
                if (option.arity().max() == 0) {
                    words.add(option.longestName());
                } else {
                    option.originalStringValues().forEach(value -> words.add(option.longestName() + "=" + value));
                }
            }
        }
        if (!id.isEmpty()) {
            words.add("--"); // Whatever follows is no option.
            words.add(match.id());
        }
        return spec().root().commandLine().execute(words.toArray(String[]::new));
    }

    private Match match(AgentClient agent) throws OperatingFault, InterruptedException {
        JsonNode found = agent.put(
                "/v1/search",
                JsonNodeFactory.instance.objectNode().put("Prefix", id).put("Context", "all"));
        Map<String, List<String>> ids = ApiJson.read(found, SearchResult.class).matches();
        List<Match> matches = new ArrayList<>();
        GROUPS.forEach((context, group) ->
                ids.getOrDefault(context, List.of()).forEach(whole -> matches.add(new Match(group, whole))));
        for (Match match : matches) {
            if (match.id().equals(id) || matches.size() == 1) {
                return match;
            }
        }
        throw new OperatingFault(
                matches.isEmpty()
                        ? "nothing has an id that begins with \"" + id + "\" in this region and namespace"
                        : "several things have ids that begin with \"" + id + "\", such as "
                                + matches.get(0).group() + " " + matches.get(0).id() + " and "
                                + matches.get(1).group() + " " + matches.get(1).id() + ": write more of it");
    }
}
