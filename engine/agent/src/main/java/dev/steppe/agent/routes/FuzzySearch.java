package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.RegionState;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateContent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds jobs, their groups and tasks, allocations and nodes by a part of their name, in upper or lower case. */
final class FuzzySearch {
    private static final int TEXT_MIN_CHARS = 2;
    /** Matches of each kind in an answer. */
    private static final int MATCHES_MAX = 20;

    private static final List<String> KINDS = List.of("jobs", "groups", "tasks", "allocs", "nodes");

    private final String text;
    private final String namespace;
    private final Map<String, ArrayNode> matches = new TreeMap<>();

    private FuzzySearch(String text, String namespace) {
        this.text = text.toLowerCase(Locale.ROOT);
        this.namespace = namespace;
        for (String kind : KINDS) {
            matches.put(kind, JsonNodeFactory.instance.arrayNode());
        }
    }

    static Route route() {
        return Route.write(
                        "PUT",
                        "/v1/search/fuzzy",
                        "finds rows by a part of their name",
                        "FuzzyResult",
                        FuzzySearch::answer)
                .reading(Field.text("Text"), Field.text("Context"), SearchRoutes.ALLOW_STALE);
    }

    private static CompletionStage<Written> answer(Call call) {
        JsonNode body = call.json();
        String text = body.path("Text").asText("");
        String context = SearchRoutes.context(body.path("Context"), KINDS);
        if (text.length() < TEXT_MIN_CHARS) {
            throw new RequestRefused(BAD_REQUEST, "Text must have " + TEXT_MIN_CHARS + " characters at least");
        }
        RegionState state = call.region().feed().state();
        FuzzySearch search = new FuzzySearch(text, call.query().namespace());
        search.addJobs(state);
        search.addNodes(state);
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ObjectNode found = node.putObject("Matches");
        ObjectNode truncations = node.putObject("Truncations");
        search.matches.forEach((kind, rows) -> {
            if (context.equals("all") || context.equals(kind)) {
                truncations.put(kind, rows.size() > MATCHES_MAX);
                while (rows.size() > MATCHES_MAX) {
                    rows.remove(rows.size() - 1);
                }
                found.set(kind, rows);
            }
        });
        long index = state.view().index();
        return CompletableFuture.completedFuture(new Written(index, node.put("Index", index)));
    }

    private void add(String kind, String name, String... scope) {
        ArrayNode rows = matches.get(kind);
        if (rows != null
                && rows.size() <= MATCHES_MAX
                && name.toLowerCase(Locale.ROOT).contains(text)) {
            ArrayNode path = rows.addObject().put("ID", name).putArray("Scope");
            List.of(scope).forEach(path::add);
        }
    }

    private void addJobs(RegionState state) {
        JobWriter writer = new JobWriter(state.rows());
        PublicIds ids = state.rows().ids();
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            JobVersion job = namespace.equals("*") || namespace.equals(key.namespace()) ? writer.newest(key) : null;
            if (job == null) {
                continue;
            }
            add("jobs", job.spec().name(), key.namespace(), key.id());
            for (TaskGroup group : job.spec().groups()) {
                add("groups", group.name(), key.namespace(), key.id());
                for (Task task : group.tasks()) {
                    add("tasks", task.name(), key.namespace(), key.id(), group.name());
                }
            }
            for (Allocation row : state.view().allocationsOfJob(key)) {
                add("allocs", row.slot().name(), key.namespace(), ids.text(row.id()));
            }
        }
    }

    private void addNodes(RegionState state) {
        for (int ordinal = 0; ordinal < state.view().content().nodeCount(); ordinal++) {
            Node node = state.view().content().nodeAt(ordinal).node();
            add("nodes", node.name(), state.rows().ids().nodeText(node.id()));
        }
    }
}
