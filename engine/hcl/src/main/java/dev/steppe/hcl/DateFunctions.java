package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Text;
import dev.steppe.text.DurationText;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;

/** Functions of times, which are texts such as {@code 2026-01-31T12:00:00Z}. */
final class DateFunctions {
    private static final DateTimeFormatter WRITTEN =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);
    /** The letters of {@code formatdate}, and the pattern of the JDK for each. */
    private static final Map<String, DateTimeFormatter> VERBS = Map.ofEntries(
            verb("YYYY", "uuuu"),
            verb("YY", "uu"),
            verb("MMMM", "MMMM"),
            verb("MMM", "MMM"),
            verb("MM", "MM"),
            verb("M", "M"),
            verb("DD", "dd"),
            verb("D", "d"),
            verb("EEEE", "EEEE"),
            verb("EEE", "EEE"),
            verb("hh", "HH"),
            verb("h", "H"),
            verb("HH", "hh"),
            verb("H", "h"),
            verb("AA", "a"),
            verb("aa", "a"),
            verb("mm", "mm"),
            verb("m", "m"),
            verb("ss", "ss"),
            verb("s", "s"),
            verb("ZZZZZ", "xxx"),
            verb("ZZZZ", "xx"),
            verb("ZZZ", "xx"),
            verb("Z", "XXX"));

    private DateFunctions() {}

    private static Map.Entry<String, DateTimeFormatter> verb(String letters, String pattern) {
        return Map.entry(letters, DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH));
    }

    static void addTo(Functions functions) {
        functions.add("formatdate", 2, 2, DateFunctions::formatted);
        functions.add("timeadd", 2, 2, args -> {
            String duration = args.text(1);
            boolean isBack = duration.startsWith("-");
            long nanos = DurationText.nanosOf(isBack ? duration.substring(1) : duration);
            if (nanos < 0) {
                throw args.fault(1, "is " + Excerpt.of(args.value(1)) + "; write a time such as 30s, 1h30m or -10m");
            }
            OffsetDateTime sum = time(args, 0).plus(isBack ? -nanos : nanos, ChronoUnit.NANOS);
            return new Text(WRITTEN.format(sum));
        });
    }

    private static OffsetDateTime time(Arguments arguments, int index) throws HclFault {
        try {
            return OffsetDateTime.parse(arguments.text(index));
        } catch (DateTimeException e) {
            throw arguments.fault(
                    index,
                    "is " + Excerpt.of(arguments.value(index)) + "; write a moment such as 2026-01-31T12:00:00Z");
        }
    }

    /** Letters are parts of the time; others stand for themselves, as does what is in single quotes. */
    private static HclValue formatted(Arguments arguments) throws HclFault {
        String format = arguments.text(0);
        OffsetDateTime time = time(arguments, 1);
        StringBuilder text = new StringBuilder();
        int at = 0;
        while (at < format.length()) {
            char c = format.charAt(at);
            int end = at + 1;
            if (c == '\'') {
                end = quoted(arguments, format, end, text);
            } else if (!isLetter(c)) {
                text.append(c);
            } else {
                while (end < format.length() && format.charAt(end) == c) {
                    end++;
                }
                text.append(part(arguments, format.substring(at, end), time));
            }
            at = end;
        }
        return new Text(text.toString());
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    private static int quoted(Arguments arguments, String format, int start, StringBuilder text) throws HclFault {
        int at = start;
        while (at < format.length()) {
            if (format.charAt(at) != '\'') {
                text.append(format.charAt(at++));
            } else if (format.startsWith("''", at)) {
                text.append('\'');
                at += 2;
            } else {
                return at + 1;
            }
        }
        throw arguments.fault(0, "has a single quote without an end; add one");
    }

    private static String part(Arguments arguments, String letters, OffsetDateTime time) throws HclFault {
        DateTimeFormatter formatter = VERBS.get(letters);
        if (formatter == null) {
            throw arguments.fault(
                    0,
                    "has the letters " + Excerpt.of(letters)
                            + ", which stand for nothing; write YYYY-MM-DD hh:mm:ss ZZZZZ,"
                            + " or put text in single quotes");
        }
        if (letters.equals("ZZZ") && time.getOffset().equals(ZoneOffset.UTC)) {
            return "UTC";
        }
        String part = formatter.format(time);
        return letters.equals("aa") ? part.toLowerCase(Locale.ROOT) : part;
    }
}
