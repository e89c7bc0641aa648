package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Writes a time in UTC by a layout of Go, which shows how 15:04:05 on Monday, January 2, 2006 would look. */
final class TimeLayout {
    /** Parts of that time and Java's patterns for them, each before those that it begins with. */
    private static final List<Part> PARTS = List.of(
            part("January", "MMMM"),
            part("Jan", "MMM"),
            part("Monday", "EEEE"),
            part("Mon", "EEE"),
            part("MST", "'UTC'"),
            part("2006", "uuuu"),
            part("Z07:00", "XXX"),
            part("Z0700", "XX"),
            part("-07:00", "xxx"),
            part("-0700", "xx"),
            part("-07", "x"),
            part(".000000000", ".SSSSSSSSS"),
            part(".000000", ".SSSSSS"),
            part(".000", ".SSS"),
            part("002", "DDD"),
            part("01", "MM"),
            part("02", "dd"),
            part("03", "hh"),
            part("04", "mm"),
            part("05", "ss"),
            part("06", "uu"),
            part("15", "HH"),
            part("_2006", "_uuuu"),
            part("_2", "ppd"),
            part("PM", "a"),
            part("1", "M"),
            part("2", "d"),
            part("3", "h"),
            part("4", "m"),
            part("5", "s"));

    private record Part(String example, DateTimeFormatter formatter) {}

    private TimeLayout() {}

    private static Part part(String example, String pattern) {
        return new Part(example, DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC));
    }

    static String text(String layout, Instant time, WorkBudget budget) {
        budget.spend(4L * PARTS.size() * layout.length());
        MeteredText text = budget.newText();
        int at = 0;
        while (at < layout.length()) {
            int start = at;
            Part part = PARTS.stream()
                    .filter(known -> layout.startsWith(known.example(), start))
                    .findFirst()
                    .orElse(null);
            text.append(
                    part == null
                            ? layout.substring(at, at + 1)
                            : part.formatter().format(time));
            at += part == null ? 1 : part.example().length();
        }
        return text.toString();
    }
}
