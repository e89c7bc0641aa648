package dev.steppe.agent.routing;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiSchemas;
import dev.steppe.agent.object.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The OpenAPI document of the API, made of the table of routes and the records that they return. */
public final class OpenApi {
    private static final List<String> OF_READS = List.of("index", "wait", "stale");

    private final List<Route> routes;

    /** The document of {@code routes} and of its own one. */
    public OpenApi(List<Route> routes) {
        List<Route> all = new ArrayList<>(routes);
        all.add(route());
        this.routes = List.copyOf(all);
    }

    @Schema("OpenApi")
    record Document(
            @JsonProperty("openapi") String version,
            @JsonProperty("info") JsonNode info,
            @JsonProperty("tags") JsonNode tags,
            @JsonProperty("paths") JsonNode paths,
            @JsonProperty("components") Map<String, JsonNode> components) {}

    /** Serves the document. */
    public Route route() {
        return Route.report("/v1/openapi.json", "describes this API", Document.class, call -> document())
                .needs(Rule.ANYONE);
    }

    private Document document() {
        ObjectNode info = JsonNodeFactory.instance
                .objectNode()
                .put("title", "Steppe")
                .put("version", "1")
                .put(
                        "description",
                        "A part of Nomad's HTTP API. Every PUT may also be sent as POST. Every route takes `region`"
                                + " and `namespace`, and a blocking one also `index`, `wait` and `stale`. Rights"
                                + " count only while ACLs are on, and a management token has them all. A capability"
                                + " such as `read-job` is needed in the namespace of the object. `submit-job`"
                                + " includes the narrower capabilities for changing jobs and deployments, such as"
                                + " `register-job`.");
        ApiSchemas schemas = new ApiSchemas();
        ObjectNode paths = info.objectNode();
        for (Route route : routes) {
            ObjectNode path = paths.withObjectProperty(route.path());
            path.set(route.method().toLowerCase(Locale.ROOT), operation(route, schemas));
        }
        ArrayNode tags = info.arrayNode();
        RouteNotes.TOPICS.forEach(topic -> tags.addObject().put("name", topic.name()));
        return new Document("3.0.3", info, tags, paths, Map.of("schemas", schemas.named()));
    }

    private ObjectNode operation(Route route, ApiSchemas schemas) {
        ObjectNode operation = JsonNodeFactory.instance.objectNode();
        operation.put("summary", route.summary());
        String details = RouteNotes.DETAILS.get(route.method() + " " + route.path());
        if (details != null) {
            operation.put("description", details);
        }
        ArrayNode tags = operation.putArray("tags");
        RouteNotes.TOPICS.stream().filter(topic -> topic.has(route)).forEach(topic -> tags.add(topic.name()));
        Rule rule = route.rule();
        operation.put("x-rights", rule == null ? "" : rule.description());
        ArrayNode parameters = operation.putArray("parameters");
        for (String segment : route.path().split("/", -1)) {
            if (segment.startsWith("{")) {
                parameter(parameters, segment.substring(1, segment.length() - 1), "path");
            }
        }
        parameter(parameters, "region", "query");
        parameter(parameters, "namespace", "query");
        if (route.endpoint() instanceof Route.Read) {
            OF_READS.forEach(name -> parameter(parameters, name, "query"));
        }
        route.inputs().parameters().forEach(name -> parameter(parameters, name, "query"));
        ObjectNode body = body(route);
        if (body != null) {
            operation
                    .putObject("requestBody")
                    .putObject("content")
                    .putObject("application/json")
                    .set("schema", body);
        }
        ObjectNode responses = operation.putObject("responses");
        ObjectNode done = responses.putObject("200").put("description", "done");
        if (route.result() != void.class) {
            done.putObject("content").putObject("application/json").set("schema", schemas.of(route.result()));
        }
        responses.putObject("default").put("description", "refused; the text says why");
        return operation;
    }

    /** Null if the route reads none. */
    private @Nullable ObjectNode body(Route route) {
        if (route.endpoint() instanceof Route.Bulk bulk) {
            Route single = routes.stream()
                    .filter(other ->
                            other.path().equals(bulk.path()) && other.method().equals(route.method()))
                    .findFirst()
                    .orElseThrow();
            return JsonNodeFactory.instance.objectNode().put("type", "array").set("items", body(single));
        }
        return route.inputs().fields().isEmpty() ? null : schema(route.inputs().fields());
    }

    private static void parameter(ArrayNode parameters, String name, String place) {
        ObjectNode parameter = parameters.addObject().put("name", name).put("in", place);
        if (place.equals("query")) {
            parameter.put("description", RouteNotes.PARAMETERS.getOrDefault(name, ""));
        }
        parameter.put("required", place.equals("path"));
        parameter.putObject("schema").put("type", "string");
    }

    /** The schema of an object with {@code fields}. */
    private static ObjectNode schema(List<Field> fields) {
        ObjectNode object = JsonNodeFactory.instance.objectNode().put("type", "object");
        for (Field field : fields) {
            ObjectNode schema = field.type() == Field.Type.OBJECT ? schema(field.fields()) : object.objectNode();
            if (field.type() != Field.Type.ANY) {
                schema.put("type", field.type().name().toLowerCase(Locale.ROOT));
            }
            if (field.type() == Field.Type.ARRAY) {
                schema.set("items", field.fields().isEmpty() ? object.objectNode() : schema(field.fields()));
            }
            switch (field.use()) {
                case READ -> {}
                case PATH -> schema.put("description", "the same as " + field.detail() + " in the path");
                case QUERY -> schema.put("description", "the same as " + field.detail() + " in the query");
                case WARNED, INERT -> schema.put("description", "no effect: " + field.detail());
            }
            object.withObjectProperty("properties").set(field.name(), schema);
        }
        return object;
    }
}
