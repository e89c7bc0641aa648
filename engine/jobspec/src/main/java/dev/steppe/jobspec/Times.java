package dev.steppe.jobspec;

import dev.steppe.text.DurationText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Parses and formats times; see {@code engine/docs/reference/job-file.md}, Notation. Values are in milliseconds, as in
 * the engine.
 */
public final class Times {
    public static final long NANOS_PER_MILLI = 1_000_000;
    /** Written for an unknown time. */
    static final String NEVER = "0001-01-01T00:00:00Z";

    private Times() {}

    /**
     * Unix milliseconds of an RFC 3339 time; 0 for {@link #NEVER}, -1 if it is malformed. Also accepts a blank instead
     * of {@code T}, and offsets such as {@code +0100}, {@code +01}, {@code z} or {@code UTC}. A time without an offset
     * is malformed, since its zone is unknown.
     */
    static long momentMs(String text) {
        try {
            long ms = OffsetDateTime.parse(normalized(text.strip().toUpperCase(Locale.ROOT)))
                    .toInstant()
                    .toEpochMilli();
            return Math.max(0, ms);
        } catch (DateTimeException | ArithmeticException e) {
            return -1;
        }
    }

    /** Milliseconds of a duration such as {@code 1h30m} or {@code 2000ms}, rounded up; -1 if it is malformed. */
    public static long durationMs(String text) {
        long nanos = DurationText.nanosOf(text);
        return nanos < 0 ? -1 : nanos / NANOS_PER_MILLI + (nanos % NANOS_PER_MILLI == 0 ? 0 : 1);
    }

    /** Normalizes the time to {@code T} and an offset that has a colon or is {@code Z}. */
    private static String normalized(String text) {
        int dateEnd = 0;
        while (dateEnd < text.length() && "T ".indexOf(text.charAt(dateEnd)) < 0) {
            dateEnd++;
        }
        if (dateEnd == text.length()) {
            return text;
        }
        int timeEnd = dateEnd + 1;
        while (timeEnd < text.length() && "0123456789:.".indexOf(text.charAt(timeEnd)) >= 0) {
            timeEnd++;
        }
        String offset = text.substring(timeEnd).strip();
        offset = offset.substring(0, offset.indexOf(' ') < 0 ? offset.length() : offset.indexOf(' ')); // +0200 CEST
        if (offset.equals("UTC") || offset.equals("GMT")) {
            offset = "Z";
        } else if (offset.length() == "+01".length()) {
            offset += ":00";
        } else if (offset.length() == "+0100".length()) {
            offset = offset.substring(0, 3) + ":" + offset.substring(3);
        }
        return text.substring(0, dateEnd) + "T" + text.substring(dateEnd + 1, timeEnd) + offset;
    }

    /** Unix milliseconds in RFC 3339; {@link #NEVER} for 0. */
    public static String text(long ms) {
        return ms == 0
                ? NEVER
                : DateTimeFormatter.ISO_INSTANT.format(Instant.ofEpochMilli(ms).atOffset(ZoneOffset.UTC));
    }
}
