package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.PublicIds;
import dev.steppe.agent.http.Route.Written;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.StateContent;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The route that finds rows by the beginning of their id. */
final class SearchRoutes {
    /** Matches of each kind in an answer. */
    private static final int MATCHES_MAX = 20;

    static final Field ALLOW_STALE = Field.inert("AllowStale", "the server that takes a search answers it");

    private SearchRoutes() {}

    static List<Route> routes() {
        return List.of(Route.write(
                        "PUT",
                        "/v1/search",
                        "finds rows by the beginning of their id",
                        "SearchResult",
                        SearchRoutes::search)
                .reading(Field.text("Prefix"), Field.text("Context"), ALLOW_STALE));
    }

    private static CompletionStage<Written> search(Call call) {
        JsonNode body = call.json();
        String prefix = body.path("Prefix").asText();
        String context = body.path("Context").asText("all");
        RegionState state = call.region().feed().state();
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        ObjectNode matches = node.putObject("Matches");
        ObjectNode truncations = node.putObject("Truncations");
        boolean isId = !prefix.isEmpty() && prefix.replace("-", "").chars().allMatch(HexFormat::isHexDigit);
        for (String kind : List.of("jobs", "allocs", "evals", "deployment", "nodes")) {
            boolean isWanted = context.isEmpty() || context.equals("all") || context.equals(kind);
            if (isWanted && (isId || kind.equals("jobs"))) {
                ArrayNode found = matches.putArray(kind);
                if (kind.equals("jobs")) {
                    jobs(call, state, prefix, found);
                } else {
                    rows(kind, Prefixes.of(prefix, call), state, found);
                }
                truncations.put(kind, found.size() > MATCHES_MAX);
                while (found.size() > MATCHES_MAX) {
                    found.remove(found.size() - 1);
                }
            }
        }
        long index = state.view().index();
        return CompletableFuture.completedFuture(new Written(index, node.put("Index", index)));
    }

    private static void jobs(Call call, RegionState state, String prefix, ArrayNode found) {
        JobWriter writer = new JobWriter(state.rows());
        String namespace = call.query().namespace();
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            boolean isNamed = namespace.equals("*") || namespace.equals(key.namespace());
            if (isNamed && key.id().startsWith(prefix) && found.size() <= MATCHES_MAX && writer.newest(key) != null) {
                found.add(key.id());
            }
        }
    }

    private static void rows(String kind, IdPrefix prefix, RegionState state, ArrayNode found) {
        PublicIds ids = state.rows().ids();
        StateContent content = state.view().content();
        switch (kind) {
            case "allocs" -> {
                for (int at = content.allocationFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.allocationFrom(at + 1)) {
                    if (prefix.matches(content.allocationAt(at).id())) {
                        found.add(ids.text(content.allocationAt(at).id()));
                    }
                }
            }
            case "evals" -> {
                for (int at = content.evaluationFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.evaluationFrom(at + 1)) {
                    if (prefix.matchesEvaluation(content.evaluationAt(at).id())) {
                        found.add(ids.evaluationText(content.evaluationAt(at).id()));
                    }
                }
            }
            case "deployment" -> {
                for (int at = content.deploymentFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.deploymentFrom(at + 1)) {
                    if (prefix.matchesDeployment(content.deploymentAt(at).id())) {
                        found.add(ids.deploymentText(content.deploymentAt(at).id()));
                    }
                }
            }
            default -> {
                for (int ordinal = 0; ordinal < content.nodeCount() && found.size() <= MATCHES_MAX; ordinal++) {
                    String nodeId = content.nodeAt(ordinal).node().id();
                    if (prefix.matchesNode(nodeId)) {
                        found.add(ids.nodeText(nodeId));
                    }
                }
            }
        }
    }
}
