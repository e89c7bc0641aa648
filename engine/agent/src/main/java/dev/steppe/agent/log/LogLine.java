package dev.steppe.agent.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/**
 * A line of the log.
 *
 * @param source the part of the agent that wrote it
 * @param message without control characters, except for line breaks before the lines of a stack trace
 * @param location the class and method that wrote it
 */
public record LogLine(Instant time, Level level, String source, String message, String location) {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    private String levelText() {
        return level == Level.WARNING ? "WARN" : level.name();
    }

    /** As standard error shows it. */
    public String text() {
        return text(false);
    }

    /** The same; {@code hasLocation}: with the location before the source. */
    public String text(boolean hasLocation) {
        String mark = "[" + levelText() + "]";
        return TIME.format(time) + " " + mark + " ".repeat(Math.max(0, 8 - mark.length()))
                + (hasLocation ? location + ": " : "") + source + ": " + message;
    }

    /** As a JSON object; {@code hasLocation}: with the location as {@code @caller}. */
    public String json(boolean hasLocation) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (hasLocation) {
            json.put("@caller", location);
        }
        return json.put("@level", levelText().toLowerCase(Locale.ROOT))
                .put("@message", message)
                .put("@module", source)
                .put("@timestamp", TIME.format(time))
                .toString();
    }
}
