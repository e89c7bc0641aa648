package dev.steppe.client.template;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads and writes JSON for templates. */
final class JsonForm {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .disable(SerializationFeature.WRAP_EXCEPTIONS)
            .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
            .build();
    private static final ObjectWriter COMPACT = JSON.writer();
    private static final DefaultIndenter INDENTER = new DefaultIndenter("  ", "\n");
    private static final ObjectWriter PRETTY = JSON.writer(new DefaultPrettyPrinter(Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withArrayEmptySeparator("")
                    .withObjectEmptySeparator(""))
            .withObjectIndenter(INDENTER)
            .withArrayIndenter(INDENTER));

    private JsonForm() {}

    static @Nullable Object read(String text, WorkBudget budget) throws TemplateFault {
        budget.spend(2L
                * WorkBudget.VALUE_STEPS
                * text.chars()
                        .filter(code -> code == ',' || code == '[' || code == '{')
                        .count());
        try {
            return text.isEmpty() ? null : Values.ordered(JSON.readValue(text, Object.class));
        } catch (JsonProcessingException e) {
            throw new TemplateFault("reads a text that is no JSON: " + e.getOriginalMessage());
        }
    }

    /** {@code text} in double quotes, with escapes. */
    static String quoted(String text, WorkBudget budget) {
        StringBuilder escaped = new StringBuilder();
        JsonStringEncoder.getInstance().quoteAsString(text, escaped);
        return budget.newText().append('"').append(escaped).append('"').toString();
    }

    /** As Go does, it escapes the signs that have a meaning in HTML. */
    static String write(@Nullable Object value, boolean isPretty, WorkBudget budget) throws TemplateFault {
        try {
            MeteredText text = budget.newText();
            (isPretty ? PRETTY : COMPACT).writeValue(text, value);
            return text.toString()
                    .replace("<", "\\u003c")
                    .replace(">", "\\u003e")
                    .replace("&", "\\u0026");
        } catch (IOException e) {
            throw new TemplateFault("has a value that cannot be written as JSON");
        }
    }
}
