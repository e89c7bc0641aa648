package dev.steppe.client.vault;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;

/**
 * Reads JSON with secrets, whose numbers must keep their digits. A number with a fraction or an exponent becomes a raw
 * value, since no numeric node writes {@code 1.50} and {@code 1e3} as they were read.
 */
final class VaultJson {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private VaultJson() {}

    /** A missing node if there is no content. */
    static JsonNode read(byte[] bytes) throws IOException {
        try (JsonParser parser = Jackson.MAPPER.createParser(bytes)) {
            return parser.nextToken() == null ? NODES.missingNode() : value(parser);
        }
    }

    /** The parser bounds the depth. */
    private static JsonNode value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    parser.nextToken();
                    object.set(name, value(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? NODES.numberNode(parser.getBigIntegerValue())
                        : NODES.numberNode(parser.getLongValue());
            case VALUE_NUMBER_FLOAT -> NODES.rawValueNode(new RawValue(parser.getText()));
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            case VALUE_STRING -> NODES.textNode(parser.getText());
            default -> NODES.nullNode();
        };
    }
}
