package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.Regions;
import dev.steppe.hcl.NearestName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds one request against the {@link Inputs} of its route, so that nothing in it is dropped: a parameter or field
 * that the route does not read is rejected, unless it has a zero value. Clients in Go send every field of their
 * structures.
 *
 * <p>The body is read as a stream, and no refusal quotes a value of it: it may be large, or secret.
 */
public final class InputCheck {
    private static final int QUOTED_MAX_CHARS = 64;
    /** As lenient as the reader of jobs, so that no body passes unchecked. */
    public static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    /** How Go writes an unset text, duration and time. */
    private static final Set<String> ZERO_TEXTS = Set.of("", "0s", "0001-01-01T00:00:00Z");

    private final Route route;
    private final Map<String, String> path;
    private final List<String> warnings = new ArrayList<>();
    private final ObjectNode options = JsonNodeFactory.instance.objectNode();
    private Query query;

    /**
     * A request that passed.
     *
     * @param query with the region and the namespace that only the body named
     * @param warnings about fields without an effect
     * @param options the declared flags and numbers at the top of the body, and {@code true} for each declared list
     *     that it has there; for routes that do not build all of it
     */
    public record Passed(Query query, List<String> warnings, JsonNode options) {}

    private InputCheck(Route route, Map<String, String> path, Query query) {
        this.route = route;
        this.path = path;
        this.query = query;
    }

    /** Checks a request, or throws {@link RequestRefused}. {@code path}: the values of the parameters in the path. */
    public static Passed of(Route route, Map<String, String> path, Query query, Content body) {
        InputCheck check = new InputCheck(route, path, query);
        check.parameters();
        // The parts of a bulk request are checked one by one.
        if (body.bytes().length > 0 && !(route.endpoint() instanceof Route.Bulk) && !route.isOfWorkers()) {
            check.body(body);
        }
        return new Passed(check.query, List.copyOf(check.warnings), check.options);
    }

    private void parameters() {
        List<String> declared = route.inputs().parameters();
        for (String name : query.namesWithValues()) {
            if (!declared.contains(name) && !Inputs.COMMON_PARAMETERS.contains(name)) {
                throw unsupported("the parameter ", "", name, declared);
            }
        }
    }

    private void body(Content body) {
        List<Field> declared = new ArrayList<>(route.inputs().fields());
        declared.addAll(Inputs.COMMON_FIELDS);
        boolean hasJob = declared.contains(Inputs.JOB);
        boolean isObject = false; // Some clients send a form where no body is defined.
        try (JsonParser parser = JSON.createParser(hasJob ? body.jobBody().envelope() : body.bytes())) {
            isObject = parser.nextToken() == JsonToken.START_OBJECT;
            if (isObject) {
                object(parser, "", declared);
            }
        } catch (IOException malformed) {
            // A route that reads the body reports this itself, and knows what it may quote.
            if (isObject && route.inputs().fields().isEmpty()) {
                throw new RequestRefused(BAD_REQUEST, "the body is no JSON");
            }
        }
    }

    /** The parser is at the start of an object, and is left at its end. {@code prefix} is empty or ends with a dot. */
    private void object(JsonParser parser, String prefix, List<Field> declared) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            Field field = Field.find(declared, name);
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            if (field != null) {
                value(parser, prefix.isEmpty() ? field.name() : prefix + field.name(), field);
                if (prefix.isEmpty() && field.type() == Field.Type.BOOLEAN) {
                    options.put(field.name(), parser.getBooleanValue());
                } else if (prefix.isEmpty() && field.type() == Field.Type.INTEGER) {
                    options.put(field.name(), parser.getLongValue());
                } else if (prefix.isEmpty() && field.type() == Field.Type.ARRAY) {
                    options.put(field.name(), true);
                }
            } else if (!skipZero(parser)) {
                List<String> names = declared.stream().map(Field::name).toList();
                throw unsupported("the field ", prefix, name, names);
            }
        }
    }

    private void value(JsonParser parser, String name, Field field) throws IOException {
        if (!hasType(parser, field.type())) {
            throw new RequestRefused(
                    BAD_REQUEST, name + " must be " + field.type().description());
        }
        switch (field.use()) {
            case READ -> children(parser, name, field);
            case QUERY -> address(field.detail(), name, parser.getText());
            case PATH -> {
                String ofPath = path.getOrDefault(field.detail(), "");
                if (!parser.getText().isEmpty() && !parser.getText().equals(ofPath)) {
                    throw new RequestRefused(
                            BAD_REQUEST, name + " does not match " + ofPath + " in the path: write the same in both");
                }
            }
            case WARNED -> {
                String warning = name + " has no effect: " + field.detail();
                if (!skipZero(parser) && !warnings.contains(warning)) {
                    warnings.add(warning);
                }
            }
            case INERT -> parser.skipChildren();
        }
    }

    private void children(JsonParser parser, String name, Field field) throws IOException {
        if (field.fields().isEmpty()) {
            parser.skipChildren();
        } else if (field.type() == Field.Type.OBJECT) {
            object(parser, name + ".", field.fields());
        } else {
            while (parser.nextToken() == JsonToken.START_OBJECT) {
                object(parser, name + ".", field.fields());
            }
            if (parser.currentToken() != JsonToken.END_ARRAY) {
                throw new RequestRefused(BAD_REQUEST, name + " must be a list of objects");
            }
        }
    }

    private void address(String parameter, String field, String value) {
        boolean isFilledIn = parameter.equals("region") && value.equals(Regions.DEFAULT_NAME);
        if (value.isEmpty() || isFilledIn) {
            return;
        }
        if (query.text(parameter).isEmpty()) {
            query = query.with(parameter, value);
        } else if (!value.equals(query.text(parameter))) {
            throw new RequestRefused(
                    BAD_REQUEST, field + " in the body and " + parameter + " in the query differ: leave one out");
        }
    }

    private static boolean hasType(JsonParser parser, Field.Type type) throws IOException {
        JsonToken token = parser.currentToken();
        return switch (type) {
            case BOOLEAN -> token.isBoolean();
            case INTEGER ->
                token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER;
            case STRING -> token == JsonToken.VALUE_STRING;
            case ARRAY -> token == JsonToken.START_ARRAY;
            case OBJECT -> token == JsonToken.START_OBJECT;
            case ANY -> true;
        };
    }

    /** Moves to the end of the current value; returns whether it consists of zero values only. */
    private static boolean skipZero(JsonParser parser) throws IOException {
        boolean isZero = true;
        int depth = 0;
        for (JsonToken token = parser.currentToken(); token != null; token = parser.nextToken()) {
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            isZero &= switch (token) {
                case VALUE_TRUE -> false;
                case VALUE_STRING -> ZERO_TEXTS.contains(parser.getText());
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getDoubleValue() == 0;
                default -> true;
            };
            if (depth == 0) {
                break;
            }
        }
        return isZero;
    }

    private RequestRefused unsupported(String kind, String prefix, String name, List<String> declared) {
        String quoted = name.length() > QUOTED_MAX_CHARS ? name.substring(0, QUOTED_MAX_CHARS) + "..." : name;
        return new RequestRefused(
                BAD_REQUEST,
                route.method() + " " + route.path() + " does not support " + kind + prefix + quoted
                        + NearestName.advice(name, declared, "leave it out"));
    }
}
