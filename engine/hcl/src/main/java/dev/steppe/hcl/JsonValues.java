package dev.steppe.hcl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.steppe.budget.WorkBudget;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads values from JSON. */
final class JsonValues {
    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonValues() {}

    /** Thrown when a text is not JSON. */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String reason) {
            super(reason);
        }
    }

    static HclValue of(String json, WorkBudget budget) throws Malformed {
        try (JsonParser parser = FACTORY.createParser(json)) {
            if (parser.nextToken() == null) {
                throw new Malformed("it is empty");
            }
            HclValue value = value(parser, 1, budget);
            if (parser.nextToken() != null) {
                throw new Malformed("it goes on after its end");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new Malformed(reason(e));
        } catch (IOException e) {
            throw new Malformed(e.toString());
        }
    }

    /** The parser's message without its advice to programmers. */
    static String reason(JsonProcessingException fault) {
        String message = fault.getOriginalMessage();
        int sourceAt = message.indexOf(" (start marker");
        return Excerpt.of(sourceAt < 0 ? message : message.substring(0, sourceAt));
    }

    private static HclValue value(JsonParser parser, int depth, WorkBudget budget) throws IOException, Malformed {
        budget.spend(2L * WorkBudget.VALUE_STEPS);
        if (depth > Cursor.DEPTH_MAX) {
            throw new Malformed("it is nested deeper than " + Cursor.DEPTH_MAX + " levels");
        }
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
                while (parser.nextToken() == JsonToken.FIELD_NAME) {
                    String name = parser.currentName();
                    parser.nextToken();
                    fields.put(name, value(parser, depth + 1, budget));
                }
                yield HclValue.Mapping.of(fields);
            }
            case START_ARRAY -> {
                List<HclValue> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(parser, depth + 1, budget));
                }
                yield HclValue.Sequence.of(items);
            }
            case VALUE_STRING -> new HclValue.Text(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> new HclValue.Bool(parser.getBooleanValue());
            case VALUE_NULL -> new HclValue.Null();
            default -> {
                BigDecimal number = Conversion.number(new HclValue.Text(parser.getText()));
                if (number == null) {
                    throw new Malformed("the number " + Excerpt.of(parser.getText()) + " is out of range");
                }
                yield new HclValue.Num(number);
            }
        };
    }
}
