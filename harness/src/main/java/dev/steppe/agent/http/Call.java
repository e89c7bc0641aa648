package dev.steppe.agent.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.model.job.JobKey;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One request at its route.
 *
 * @param region the region that it concerns
 * @param regions all regions that can be reached
 * @param path the values of the parameters in the path
 * @param inputs what the route has declared
 */
record Call(Region region, Regions regions, Map<String, String> path, Query query, Content body, Inputs inputs) {
    private static final int BAD_REQUEST = 400;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** The value of a parameter in the path. */
    String path(String name) {
        return path.getOrDefault(name, "");
    }

    /** The job that the path names, in the namespace of the request. */
    JobKey job() {
        return new JobKey(query.namespace(), path("job"));
    }

    /** The body, which must be a JSON object. */
    JsonNode json() {
        JsonNode node = parsed();
        if (!node.isObject()) {
            throw new RequestRefused(BAD_REQUEST, "the body must be a JSON object");
        }
        return node;
    }

    /** The body; a missing node if there is none, or a form, which some clients send where no body is defined. */
    JsonNode optionalJson() {
        byte[] bytes = body.bytes();
        int first = 0;
        while (first < bytes.length && bytes[first] <= ' ') {
            first++;
        }
        return first < bytes.length && bytes[first] == '{' ? parsed() : MissingNode.getInstance();
    }

    /** The flags and numbers beside the job of the body, read without building the rest, which may be large. */
    JsonNode options() {
        ObjectNode options = MAPPER.createObjectNode();
        try (JsonParser parser = InputCheck.JSON.createParser(body.jobBody().envelope())) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                Field field = Field.find(inputs.fields(), parser.currentName());
                JsonToken value = parser.nextToken();
                if (field != null && value.isBoolean()) {
                    options.put(field.name(), parser.getBooleanValue());
                } else if (field != null && value == JsonToken.VALUE_NUMBER_INT) {
                    options.put(field.name(), parser.getLongValue());
                }
                parser.skipChildren();
            }
        } catch (IOException malformed) {
            throw new RequestRefused(BAD_REQUEST, "the body is no JSON");
        }
        return options;
    }

    /** The same as {@link #json}, but a refusal quotes nothing of the body. */
    JsonNode secretJson() {
        JsonNode node;
        try {
            node = inputs.respell(parsed(body.bytes()));
        } catch (IOException malformed) {
            node = null;
        }
        if (node == null || !node.isObject()) {
            throw new RequestRefused(BAD_REQUEST, "the body must be a JSON object");
        }
        return node;
    }

    private JsonNode parsed() {
        try {
            return inputs.respell(parsed(body.bytes()));
        } catch (JsonProcessingException e) {
            throw new RequestRefused(BAD_REQUEST, "the body is no JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new IllegalStateException("reading from memory failed", e);
        }
    }

    /** The object {@code name} of {@code body}, whose values must be plain; empty if it is absent. */
    static SortedMap<String, String> texts(JsonNode body, String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : body.path(name).properties()) {
            if (entry.getValue().isContainerNode()) {
                throw new RequestRefused(BAD_REQUEST, name + "." + entry.getKey() + " must be a text");
            }
            texts.put(entry.getKey(), entry.getValue().asText(""));
        }
        return texts;
    }

    /** Parses JSON; a missing node if there are no bytes. */
    static JsonNode parsed(byte[] bytes) throws IOException {
        JsonNode node = MAPPER.readTree(bytes);
        return node == null ? MissingNode.getInstance() : node;
    }
}
