package dev.steppe.endtoend;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The fields that every object at a place has had. A place is a route and a path in its responses, such as {@code GET
 * /v1/nodes [].Drivers.*}. Jobs and the events of tasks are one place wherever they appear.
 */
final class ResponseFields {
    private static final Path ROUTES = Path.of("../engine/docs/reference/routes.md");
    private static final Pattern ROUTE = Pattern.compile("\\| `((?:GET|PUT|DELETE) /\\S+)`");

    /** Fields whose keys are names, and whose values are objects. */
    private static final Set<String> MAPS = words("""
            TaskStates TaskResources TaskLifecycles Tasks TaskGroups Summary FailedTGAllocs DesiredTGUpdates Drivers
            HostVolumes HostNetworks Volumes ResourcesExhausted Pids
            """);

    /** Fields whose whole content depends on the job or the machine. */
    private static final Set<String> CONTENT = words("""
            Meta Env Config Details Attributes Items NodesAvailable ClassFiltered ConstraintFiltered ClassExhausted
            DimensionExhausted QueuedAllocations ClassEligibility Scores VariableFlags Policy Header Labels Dynamic
            Static Links Updates Args Options Tags Matches Truncations
            """);

    private final List<String> routes;
    private final SortedMap<String, SortedSet<String>> constant = new TreeMap<>();

    ResponseFields() throws IOException {
        routes = ROUTE.matcher(Files.readString(ROUTES))
                .results()
                .map(route -> route.group(1))
                .sorted(Comparator.comparing(route -> route.split("\\{", -1).length))
                .toList();
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }

    /** By place. */
    SortedMap<String, SortedSet<String>> constant() {
        return constant;
    }

    /** Adds a successful response or a line of a stream, unless Steppe does not serve the route. */
    void add(String method, String target, JsonNode response) {
        String request = method.replace("POST", "PUT") + " " + target.split("\\?", -1)[0];
        routes.stream()
                .filter(route ->
                        request.matches(route.replace("{variable}", ".+").replaceAll("\\{\\w+}", "[^/]+")))
                .findFirst()
                .ifPresent(route -> add(response, route + " ", route.endsWith("/checks")));
    }

    private void add(JsonNode value, String path, boolean isMap) {
        if (value.isArray()) {
            value.forEach(item -> add(item, path + "[]", false));
        } else if (isMap) {
            value.forEach(item -> add(item, path + ".*", false));
        } else if (!value.isEmpty()) {
            String place = placeOf(value, path);
            SortedSet<String> names = new TreeSet<>();
            value.fieldNames().forEachRemaining(names::add);
            constant.computeIfAbsent(place.strip(), first -> names).retainAll(names);
            value.forEachEntry((name, field) -> {
                if (!CONTENT.contains(name) || !field.isObject()) {
                    add(field, place + "." + name, MAPS.contains(name));
                }
            });
        }
    }

    private static String placeOf(JsonNode object, String path) {
        if (object.has("TaskGroups") && object.has("Datacenters") && !path.contains("/parse")) {
            return "Job";
        } else if (object.has("Topic") && object.has("Payload")) {
            return "Event " + object.path("Topic").asText();
        }
        return path.endsWith(".TaskStates.*.Events[]") ? "TaskEvent" : path;
    }
}
