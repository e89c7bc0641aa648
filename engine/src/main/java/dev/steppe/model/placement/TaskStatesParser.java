package dev.steppe.model.placement;

import dev.steppe.model.placement.TaskStatesPacker.Phase;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Packs the JSON of clients that send no compact states. It knows only the one spelling that they use, and may accept
 * texts that it does not reproduce: its caller compares. Used once.
 */
final class TaskStatesParser {
    /** The characters that have a short escape in JSON. */
    static final String ESCAPED = "\"\\\b\t\n\f\r";
    /** The letters of these escapes. */
    static final String ESCAPES = "\"\\btnfr";

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final String text;
    private final UnaryOperator<String> eventTexts;
    private final TaskStatesPacker packer = new TaskStatesPacker();
    private int position;

    private TaskStatesParser(String text, UnaryOperator<String> eventTexts) {
        this.text = text;
        this.eventTexts = eventTexts;
    }

    /**
     * Packs the text; returns null if it has another form. {@code eventTexts} maps the message and the details of each
     * event.
     */
    static @Nullable PackedTaskStates parse(String text, UnaryOperator<String> eventTexts) {
        try {
            return new TaskStatesParser(text, eventTexts).tasks();
        } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException | ArithmeticException other) {
            return null;
        }
    }

    private PackedTaskStates tasks() {
        expect("{");
        while (continuesBefore("}")) {
            task();
        }
        return packer.pack();
    }

    private void task() {
        String name = string();
        Phase phase = expect(":{\"State\":").phase();
        boolean hasFailed = skips(",\"Failed\":true");
        long restarts = expect(hasFailed ? ",\"Restarts\":" : ",\"Failed\":false,\"Restarts\":")
                .number();
        packer.task(name, phase, hasFailed, restarts)
                .times(moment(",\"LastRestart\":"), moment(",\"StartedAt\":"), moment(",\"FinishedAt\":"));
        expect(",\"Events\":[");
        while (continuesBefore("]")) {
            event();
        }
        if (skips(",\"NetworkStatus\":")) {
            packer.network(nested());
        }
        if (skips(",\"Registrations\":")) {
            packer.registrations(nested());
        }
        expect("}");
    }

    private void event() {
        String type = expect("{\"Type\":").string();
        long timeMs = expect(",\"Time\":").number() / NANOS_PER_MILLI;
        String message = eventTexts.apply(expect(",\"DisplayMessage\":").string());
        Map<String, String> details = new LinkedHashMap<>();
        expect(",\"Details\":{");
        while (continuesBefore("}")) {
            details.put(string(), eventTexts.apply(expect(":").string()));
        }
        expect("}");
        packer.event(type, timeMs, message, details);
    }

    private Phase phase() {
        String word = string();
        for (Phase phase : Phase.values()) {
            if (phase.text.equals(word)) {
                return phase;
            }
        }
        throw new IllegalArgumentException(word);
    }

    private long moment(String name) {
        return expect(name).skips("null") ? 0 : Instant.parse(string()).toEpochMilli();
    }

    private long number() {
        int from = position;
        while (text.charAt(position) == '-' || Character.isDigit(text.charAt(position))) {
            position++;
        }
        return Long.parseLong(text, from, position, 10);
    }

    private String string() {
        expect("\"");
        StringBuilder content = new StringBuilder();
        for (char letter = text.charAt(position++); letter != '"'; letter = text.charAt(position++)) {
            if (letter != '\\') {
                content.append(letter);
            } else if (skips("u")) {
                content.append((char) HexFormat.fromHexDigits(text, position, position + 4));
                position += 4;
            } else {
                content.append(ESCAPED.charAt(ESCAPES.indexOf(text.charAt(position++))));
            }
        }
        return content.toString();
    }

    /** The text of an object or array. */
    private String nested() {
        int from = position;
        int depth = 0;
        do {
            char letter = text.charAt(position);
            if (letter == '"') {
                string();
            } else {
                depth += letter == '{' || letter == '[' ? 1 : letter == '}' || letter == ']' ? -1 : 0;
                position++;
            }
        } while (depth > 0);
        return text.substring(from, position);
    }

    /** Whether another element of a list follows; skips the comma before it, or else the end of the list. */
    private boolean continuesBefore(String end) {
        return skips(",") || !skips(end);
    }

    private boolean skips(String expected) {
        boolean isNext = text.startsWith(expected, position);
        position += isNext ? expected.length() : 0;
        return isNext;
    }

    private TaskStatesParser expect(String expected) {
        if (!skips(expected)) {
            throw new IllegalArgumentException(expected);
        }
        return this;
    }
}
