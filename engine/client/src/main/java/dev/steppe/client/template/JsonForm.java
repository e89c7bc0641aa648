package dev.steppe.client.template;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads JSON for templates, and writes it with the numbers, escapes and layout of Go. */
final class JsonForm {
    private static final ObjectReader JSON =
            Jackson.MAPPER.readerFor(Object.class).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final boolean isPretty;
    private final boolean isForHtml;
    private final WorkBudget budget;
    private final MeteredText text;

    private JsonForm(boolean isPretty, boolean isForHtml, WorkBudget budget) {
        this.isPretty = isPretty;
        this.isForHtml = isForHtml;
        this.budget = budget;
        text = budget.newText();
    }

    /** As in Go, every number becomes a floating-point one. */
    static @Nullable Object read(String text, WorkBudget budget) throws TemplateFault {
        budget.spend(2L
                * WorkBudget.VALUE_STEPS
                * text.chars()
                        .filter(code -> code == ',' || code == '[' || code == '{')
                        .count());
        try (JsonParser parser = new JsonParserDelegate(JSON.createParser(ByteText.readable(text))) {
            @Override
            public Number getNumberValue() throws IOException {
                return Double.valueOf(getText()); // A whole number has no negative zero.
            }
        }) {
            return Values.ordered(JSON.readValue(parser), JsonForm::scalar);
        } catch (JsonProcessingException e) { // Its message could quote a secret.
            throw new TemplateFault("reads a text that is no JSON"
                    + (e.getLocation() == null
                            ? ""
                            : ", at character " + e.getLocation().getCharOffset()));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // The text is in memory.
        }
    }

    /** An escape of half a character must not become a raw byte. */
    private static Object scalar(Object value) {
        if (value instanceof Number number) {
            return number.doubleValue();
        }
        return value instanceof String text ? ByteText.readable(text) : value;
    }

    /** @param isForHtml whether the characters that have a meaning in HTML are escaped */
    static String write(@Nullable Object value, boolean isPretty, boolean isForHtml, WorkBudget budget)
            throws TemplateFault {
        JsonForm form = new JsonForm(isPretty, isForHtml, budget);
        form.write(value, 0);
        return form.text.toString();
    }

    private void write(@Nullable Object value, int depth) throws TemplateFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        if (Values.isNil(value)) {
            text.append("null");
        } else if (value instanceof RecordValue record) {
            List<Map.Entry<Object, Object>> fields = new ArrayList<>();
            record.jsonFields().forEach(field -> fields.add(new SimpleEntry<>(field.name(), field.value())));
            container(fields, true, depth);
        } else if (value instanceof Map<?, ?> || value instanceof List<?>) {
            container(Values.entries(value), value instanceof Map<?, ?>, depth);
        } else if (value instanceof Double number) {
            if (!Double.isFinite(number)) {
                throw new TemplateFault("has a value that cannot be written as JSON");
            }
            text.append(Floats.json(number, budget));
        } else if (value instanceof JsonNumber || value instanceof Long || value instanceof Boolean) {
            text.append(String.valueOf(value));
        } else {
            text.append(Escapes.json(String.valueOf(value), isForHtml, budget));
        }
    }

    private void container(List<Map.Entry<Object, Object>> entries, boolean isObject, int depth) throws TemplateFault {
        text.append(isObject ? '{' : '[');
        for (int i = 0; i < entries.size(); i++) {
            text.append(i == 0 ? "" : ",");
            lineBreak(depth + 1);
            if (isObject) {
                write(entries.get(i).getKey(), depth);
                text.append(isPretty ? ": " : ":");
            }
            write(entries.get(i).getValue(), depth + 1);
        }
        if (!entries.isEmpty()) {
            lineBreak(depth);
        }
        text.append(isObject ? '}' : ']');
    }

    private void lineBreak(int depth) {
        if (isPretty) {
            text.append('\n').append("  ".repeat(depth));
        }
    }
}
