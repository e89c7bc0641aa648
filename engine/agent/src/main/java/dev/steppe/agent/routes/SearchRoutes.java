package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiScalingPolicy;
import dev.steppe.agent.object.SearchResult;
import dev.steppe.agent.routes.job.ScalingPolicyRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Prefixes;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.fsm.Namespaces;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The route that finds rows by the beginning of their id. */
final class SearchRoutes {
    /** Matches of each kind in a response. */
    private static final int MATCHES_MAX = 20;

    /** What the context {@code all} searches. */
    private static final List<String> KINDS = List.of("jobs", "allocs", "evals", "deployment", "nodes");
    /** Searched only in their own context. */
    private static final List<String> NAMED_KINDS =
            List.of("namespaces", "node_pools", "quotas", "scaling_policy", "vars", "volumes", "host_volumes");

    static final Field ALLOW_STALE = Field.inert("AllowStale", "the server that takes a search answers it");

    private SearchRoutes() {}

    static List<Route> routes() {
        return List.of(Route.write(
                        "PUT",
                        "/v1/search",
                        "finds rows by the beginning of their id",
                        SearchResult.class,
                        SearchRoutes::search)
                .needs(Rule.FILTERED)
                .reading(Field.text("Prefix"), Field.text("Context"), ALLOW_STALE));
    }

    private static CompletionStage<Written> search(Call call) {
        JsonNode body = call.json();
        String prefix = body.path("Prefix").asText();
        String context = context(
                body.path("Context"),
                Stream.concat(KINDS.stream(), NAMED_KINDS.stream()).toList());
        RegionState state = call.region().feed().state();
        Map<String, List<String>> matches = new LinkedHashMap<>();
        Map<String, Boolean> truncations = new LinkedHashMap<>();
        boolean isId = !prefix.isEmpty() && prefix.replace("-", "").chars().allMatch(HexFormat::isHexDigit);
        for (String kind : permitted(call, context.equals("all") ? KINDS : List.of(context))) {
            if (isId || kind.equals("jobs") || NAMED_KINDS.contains(kind)) {
                List<String> found = new ArrayList<>();
                if (kind.equals("jobs")) {
                    jobs(call, state, prefix, found);
                } else if (NAMED_KINDS.contains(kind)) {
                    names(kind, call, state)
                            .filter(name -> name.startsWith(prefix))
                            .limit(MATCHES_MAX + 1)
                            .forEach(found::add);
                } else {
                    rows(kind, Prefixes.of(prefix, call), call.namespaces(Capability.READ_JOB), state, found);
                }
                truncations.put(kind, found.size() > MATCHES_MAX);
                matches.put(kind, found.subList(0, Math.min(found.size(), MATCHES_MAX)));
            }
        }
        long index = state.view().index();
        return CompletableFuture.completedFuture(
                new Written(index, new SearchResult(matches, truncations, call.readMeta(index))));
    }

    /** The context that {@code field} names: one of {@code kinds}, or {@code all}. */
    static String context(JsonNode field, List<String> kinds) {
        String context = field.asText("");
        if (!context.isEmpty() && !context.equals("all") && !kinds.contains(context)) {
            throw new RequestRefused(BAD_REQUEST, "Context must be all or one of " + String.join(", ", kinds));
        }
        return context.isEmpty() ? "all" : context;
    }

    /** The elements of {@code kinds} that the sender may search; refuses the request if there are none. */
    static List<String> permitted(Call call, List<String> kinds) {
        List<String> permitted = kinds.stream()
                .filter(kind -> switch (kind) {
                    case "nodes" -> call.rights().allows(Capability.NODE_READ);
                    case "quotas" -> call.rights().allows(Capability.QUOTA_READ);
                    default ->
                        NAMED_KINDS.contains(kind)
                                || Rule.listing(Capability.READ_JOB)
                                        .allows(call, call.region().access().view());
                })
                .toList();
        Call.require(!permitted.isEmpty());
        return permitted;
    }

    private static boolean isIn(String namespace, String own) {
        return namespace.equals("*") || namespace.equals(own);
    }

    private static Stream<String> names(String kind, Call call, RegionState state) {
        String namespace = call.query().namespace();
        Rights rights = call.rights();
        return switch (kind) {
            case "namespaces" ->
                Namespaces.names(state.view()).stream()
                        .filter(name -> rights.allowsAnything(Capability.Scope.NAMESPACE, name));
            case "node_pools" ->
                NodePoolRoutes.pools(state.view()).keySet().stream()
                        .filter(name -> rights.allows(Capability.NODE_POOL_READ, name));
            case "quotas" -> Quota.TABLE.keys(state.view()).stream();
            case "scaling_policy" -> ScalingPolicyRoutes.listed(call, state).map(ApiScalingPolicy::id);
            case "vars" ->
                state.view().keyValues(VariablePath.TABLE, "", Integer.MAX_VALUE).stream()
                        .map(row -> VariablePath.ofKey(row.key()))
                        .filter(path -> isIn(namespace, path.namespace()) && VariableRoutes.isListed(rights, path))
                        .map(VariablePath::path);
            default ->
                state.view().volumes().stream()
                        .filter(volume -> (volume.kind() == Volume.Kind.HOST) == kind.equals("host_volumes"))
                        .filter(volume -> isIn(namespace, volume.namespace()))
                        .filter(volume -> VolumeRoutes.isListed(rights, volume.kind(), volume.namespace()))
                        .map(Volume::id);
        };
    }

    private static void jobs(Call call, RegionState state, String prefix, List<String> found) {
        JobWriter writer = new JobWriter(state.rows());
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            boolean isNamed = namespaces.test(key.namespace());
            if (isNamed && key.id().startsWith(prefix) && found.size() <= MATCHES_MAX && writer.newest(key) != null) {
                found.add(key.id());
            }
        }
    }

    private static void rows(
            String kind, IdPrefix prefix, Predicate<String> namespaces, RegionState state, List<String> found) {
        PublicIds ids = state.rows().ids();
        StateContent content = state.view().content();
        switch (kind) {
            case "allocs" -> {
                for (int at = content.allocationFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.allocationFrom(at + 1)) {
                    AllocationCursor row = content.allocationCursorAt(at);
                    if (prefix.matches(row.id()) && namespaces.test(row.job().namespace())) {
                        found.add(ids.text(row.id()));
                    }
                }
            }
            case "evals" -> {
                for (int at = content.evaluationFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.evaluationFrom(at + 1)) {
                    if (prefix.matchesEvaluation(content.evaluationViewAt(at).id())
                            && namespaces.test(
                                    content.evaluationViewAt(at).job().namespace())) {
                        found.add(
                                ids.evaluationText(content.evaluationViewAt(at).id()));
                    }
                }
            }
            case "deployment" -> {
                for (int at = content.deploymentFrom(0);
                        at != StateContent.NONE && found.size() <= MATCHES_MAX;
                        at = content.deploymentFrom(at + 1)) {
                    if (prefix.matchesDeployment(content.deploymentAt(at).id())
                            && namespaces.test(content.deploymentAt(at).job().namespace())) {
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
