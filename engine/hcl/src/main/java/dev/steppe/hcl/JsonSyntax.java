package dev.steppe.hcl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.steppe.base.Invariant;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a file in JSON to literals with their positions. Its texts have the escapes of JSON and no templates. People
 * write these files, so comments and trailing commas are accepted.
 */
final class JsonSyntax {
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    private JsonSyntax() {}

    /** The value in {@code text}, which is not empty. */
    static Expression parse(String text) throws HclFault {
        try (JsonParser parser = FACTORY.createParser(text)) {
            parser.nextToken();
            Expression value = value(parser, 1);
            if (parser.nextToken() != null) {
                throw new HclFault(place(parser), "The file goes on after its last brace; remove that");
            }
            return value;
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new HclFault(
                    at == null ? Place.START : new Place(at.getLineNr(), at.getColumnNr()),
                    "The file is not JSON: " + JsonValues.reason(e));
        } catch (IOException e) {
            throw Invariant.broken("reading from memory failed", e.toString());
        }
    }

    private static Expression value(JsonParser parser, int depth) throws IOException, HclFault {
        Place place = place(parser);
        if (depth > Cursor.DEPTH_MAX) {
            throw new HclFault(place, "The file is nested deeper than " + Cursor.DEPTH_MAX + " levels; flatten it");
        }
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            List<Expression.Field> fields = new ArrayList<>();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                Expression name = new Expression.Literal(new HclValue.Text(parser.currentName()), place(parser));
                parser.nextToken();
                fields.add(new Expression.Field(name, value(parser, depth + 1)));
            }
            return new Expression.Fields(fields, place);
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Expression> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser, depth + 1));
            }
            return new Expression.Items(items, place);
        }
        return new Expression.Literal(scalar(parser, place), place);
    }

    private static HclValue scalar(JsonParser parser, Place place) throws IOException, HclFault {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> new HclValue.Text(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> new HclValue.Bool(parser.getBooleanValue());
            case VALUE_NULL -> new HclValue.Null();
            default -> {
                BigDecimal number = Conversion.number(new HclValue.Text(parser.getText()));
                if (number == null) {
                    throw new HclFault(place, "The number " + Excerpt.of(parser.getText()) + " is out of range");
                }
                yield new HclValue.Num(number);
            }
        };
    }

    private static Place place(JsonParser parser) {
        JsonLocation at = parser.currentTokenLocation();
        return new Place(at.getLineNr(), at.getColumnNr());
    }
}
