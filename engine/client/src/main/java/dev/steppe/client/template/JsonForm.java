package dev.steppe.client.template;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.jobspec.Jackson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
        try {
            return Values.ordered(JSON.readValue(text), Number::doubleValue);
        } catch (JsonProcessingException e) { // Its message could quote a secret.
            throw new TemplateFault("reads a text that is no JSON"
                    + (e.getLocation() == null
                            ? ""
                            : ", at character " + e.getLocation().getCharOffset()));
        }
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
        if (value instanceof Items.Tuple tuple) {
            write(new TreeMap<>(Map.of("K", tuple.key(), "V", tuple.value())), depth);
        } else if (value instanceof Map<?, ?> || value instanceof List<?>) {
            container(Values.entries(value), value instanceof Map<?, ?>, depth);
        } else if (value instanceof Double number) {
            if (!Double.isFinite(number)) {
                throw new TemplateFault("has a value that cannot be written as JSON");
            }
            text.append(Floats.json(number, budget));
        } else if (value == null || value instanceof Long || value instanceof Boolean) {
            text.append(String.valueOf(value));
        } else {
            text.append(Escapes.json(value.toString(), isForHtml, budget));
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
