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

    private final int firstLine;

    private JsonSyntax(int firstLine) {
        this.firstLine = firstLine;
    }

    /** The value in {@code text}, which is not empty. */
    static Expression parse(String text) throws HclFault {
        return new JsonSyntax(1).first(text.toCharArray(), 0, true).value();
    }

    /** A value, and the offset behind it. */
    record Prefix(Expression value, int endOffset) {}

    /** The value that begins at {@code offset} of {@code text}, on {@code line}. Any text may follow it. */
    static Prefix parseAt(char[] text, int offset, int line) throws HclFault {
        return new JsonSyntax(line).first(text, offset, false);
    }

    private Prefix first(char[] text, int offset, boolean isWhole) throws HclFault {
        try (JsonParser parser = FACTORY.createParser(text, offset, text.length - offset)) {
            parser.nextToken();
            Expression value = value(parser, 1);
            int endOffset = offset + (int) parser.currentLocation().getCharOffset();
            if (isWhole && parser.nextToken() != null) {
                throw new HclFault(place(parser), "The file goes on after its last brace; remove that");
            }
            return new Prefix(value, endOffset);
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new HclFault(at == null ? Place.START : place(at), "The file is not JSON: " + JsonValues.reason(e));
        } catch (IOException e) {
            throw Invariant.broken("reading from memory failed", e.toString());
        }
    }

    private Expression value(JsonParser parser, int depth) throws IOException, HclFault {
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

    private Place place(JsonParser parser) {
        return place(parser.currentTokenLocation());
    }

    private Place place(JsonLocation at) {
        return new Place(firstLine - 1 + at.getLineNr(), at.getColumnNr());
    }
}
