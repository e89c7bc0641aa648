package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.SearchResult;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.RegionState;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Finds jobs, their groups and tasks, allocations and nodes by a part of their name, in upper or lower case. */
final class FuzzySearch {
    private static final int TEXT_MIN_CHARS = 2;
    /** Matches of each kind in a response. */
    private static final int MATCHES_MAX = 20;

    private static final List<String> KINDS = List.of("jobs", "groups", "tasks", "allocs", "nodes");

    private final String text;
    private final Predicate<String> namespaces;
    private final Map<String, List<SearchResult.Match>> matches = new TreeMap<>();

    private FuzzySearch(String text, Predicate<String> namespaces) {
        this.text = text.toLowerCase(Locale.ROOT);
        this.namespaces = namespaces;
        for (String kind : KINDS) {
            matches.put(kind, new ArrayList<>());
        }
    }

    static Route route() {
        return Route.write(
                        "PUT",
                        "/v1/search/fuzzy",
                        "finds rows by a part of their name",
                        SearchResult.Fuzzy.class,
                        FuzzySearch::response)
                .needs(Rule.FILTERED)
                .reading(Field.text("Text"), Field.text("Context"), SearchRoutes.ALLOW_STALE);
    }

    private static CompletionStage<Written> response(Call call) {
        JsonNode body = call.json();
        String text = body.path("Text").asText("");
        String context = SearchRoutes.context(body.path("Context"), KINDS);
        if (text.length() < TEXT_MIN_CHARS) {
            throw new RequestRefused(BAD_REQUEST, "Text must have " + TEXT_MIN_CHARS + " characters at least");
        }
        RegionState state = call.region().feed().state();
        List<String> kinds = SearchRoutes.permitted(call, context.equals("all") ? KINDS : List.of(context));
        FuzzySearch search = new FuzzySearch(text, call.namespaces(Capability.READ_JOB));
        search.addJobs(state);
        search.addNodes(state);
        Map<String, List<SearchResult.Match>> found = new LinkedHashMap<>();
        Map<String, Boolean> truncations = new LinkedHashMap<>();
        search.matches.forEach((kind, rows) -> {
            if (kinds.contains(kind)) {
                truncations.put(kind, rows.size() > MATCHES_MAX);
                found.put(kind, rows.subList(0, Math.min(rows.size(), MATCHES_MAX)));
            }
        });
        long index = state.view().index();
        return CompletableFuture.completedFuture(
                new Written(index, new SearchResult.Fuzzy(found, truncations, call.readMeta(index))));
    }

    private void add(String kind, String name, String... scope) {
        List<SearchResult.Match> rows = matches.get(kind);
        if (rows != null
                && rows.size() <= MATCHES_MAX
                && name.toLowerCase(Locale.ROOT).contains(text)) {
            rows.add(new SearchResult.Match(name, List.of(scope)));
        }
    }

    private void addJobs(RegionState state) {
        JobWriter writer = new JobWriter(state.rows());
        PublicIds ids = state.rows().ids();
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            JobVersion job = namespaces.test(key.namespace()) ? writer.newest(key) : null;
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
            for (AllocationCursor row = state.view().cursorOfJob(key); row.next(); ) {
                add(
                        "allocs",
                        new Allocation.Slot(key, row.group(), row.ordinal()).name(),
                        key.namespace(),
                        ids.text(row.id()));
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
