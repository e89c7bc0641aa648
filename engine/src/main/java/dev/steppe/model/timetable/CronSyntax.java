package dev.steppe.model.timetable;

import com.cronutils.model.definition.CronDefinition;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.parser.CronParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringTokenizer;

/**
 * Syntax of cron expressions: minute, hour, day of the month, month, day of the week; a year may follow, and with seven
 * fields seconds come first. A day of the week is 0 to 7 (Sunday is both) or SUN to SAT.
 */
final class CronSyntax {
    /** Longest expression. */
    static final int MAX_CHARS = 256;

    private static final int YEAR_MIN = 1970;
    private static final int YEAR_MAX = 2099;
    private static final int FIELDS_MIN = 5;
    private static final int FIELDS_MAX = 7;
    private static final String SUNDAY_FIRST = "SUN-";
    private static final String WHITE_SPACE = " \t\n\u000B\f\r";
    /** Last day that every month has, with its nearest weekday. */
    private static final int DAY_MAX = 28;

    private static final CronDefinition FIELDS = CronDefinitionBuilder.defineCron()
            .withSeconds()
            .withValidRange(0, 59)
            .withStrictRange()
            .and()
            .withMinutes()
            .withValidRange(0, 59)
            .withStrictRange()
            .and()
            .withHours()
            .withValidRange(0, 23)
            .withStrictRange()
            .and()
            .withDayOfMonth()
            .withValidRange(1, 31)
            .supportsL()
            .supportsW()
            .supportsLW()
            .withStrictRange()
            .and()
            .withMonth()
            .withValidRange(1, 12)
            .withStrictRange()
            .and()
            .withDayOfWeek()
            .withValidRange(0, 7)
            .withMondayDoWValue(1)
            .supportsHash()
            .supportsL()
            .withStrictRange()
            .and()
            .withYear()
            .withValidRange(YEAR_MIN, YEAR_MAX)
            .withStrictRange()
            .and()
            .instance();

    /** The ranges of five fields, from the minute to the day of the week. */
    private static final int[] LOWEST = {0, 0, 1, 1, 0};

    private static final int[] HIGHEST = {59, 23, 31, 12, 7};

    private CronSyntax() {}

    /**
     * Whether the expression has five fields, each a star, a star with a step, or one number, and is valid. Most
     * expressions have this form, and every server checks them without the library. False proves nothing.
     */
    static boolean isPlain(String text) {
        int from = 0;
        for (int field = 0; field < FIELDS_MIN; field++) {
            int to = field == FIELDS_MIN - 1 ? text.length() : text.indexOf(' ', from);
            if (to < 0) {
                return false;
            }
            boolean isStar = to == from + 1 && text.charAt(from) == '*';
            boolean hasStep = text.startsWith("*/", from);
            int number = numberIn(text, hasStep ? from + 2 : from, to);
            int lowest = hasStep ? 1 : LOWEST[field];
            int highest = hasStep ? HIGHEST[field] - 1 : HIGHEST[field];
            if (!isStar && (number < lowest || number > highest)) {
                return false;
            }
            from = to + 1;
        }
        return true;
    }

    /** The value of one or two digits; -1 for any other text. */
    private static int numberIn(String text, int from, int to) {
        int number = to - from == 1 || to - from == 2 ? 0 : -1;
        for (int i = from; number >= 0 && i < to; i++) {
            char digit = text.charAt(i);
            number = digit < '0' || digit > '9' ? -1 : number * 10 + digit - '0';
        }
        return number;
    }

    /** The times of an expression; throws {@code IllegalArgumentException} with the problem if it is invalid. */
    static CronSchedule parse(String text) {
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException("it has " + text.length() + " characters, more than " + MAX_CHARS);
        }
        String expression = switch (text.strip()) {
            case "@yearly", "@annually" -> "0 0 1 1 *";
            case "@monthly" -> "0 0 1 * *";
            case "@weekly" -> "0 0 * * 0";
            case "@daily", "@midnight" -> "0 0 * * *";
            case "@hourly" -> "0 * * * *";
            default -> text.strip().replace('?', '*');
        };
        List<String> fields = fieldsOf(expression);
        if (fields.size() < FIELDS_MIN || fields.size() > FIELDS_MAX) {
            throw new IllegalArgumentException("it has " + fields.size() + " fields, not 5 to 7");
        }
        if (expression.indexOf('|') >= 0) { // the library would read several expressions, and fails on some of them
            throw new IllegalArgumentException("it has a |, which no field knows; write one expression for each time");
        }
        for (String day : fields.get(fields.size() == FIELDS_MIN ? 2 : 3).split(",", -1)) {
            if (day.toUpperCase(Locale.ROOT).contains("W") && !isWeekday(day)) {
                throw new IllegalArgumentException(
                        day + " is no weekday that every month has; write 1W to 28W, or LW for the last one");
            }
        }
        for (String day : fields.get(fields.size() == FIELDS_MAX ? 5 : 4).split(",", -1)) {
            if (day.regionMatches(true, 0, SUNDAY_FIRST, 0, SUNDAY_FIRST.length())
                    && !day.equalsIgnoreCase("SUN-SUN")) {
                throw new IllegalArgumentException(
                        day + " ends before it begins, as SUN is the last day of a week; write 0-"
                                + day.substring(SUNDAY_FIRST.length()));
            }
        }
        String whole =
                (fields.size() == FIELDS_MAX ? "" : "0 ") + expression + (fields.size() == FIELDS_MIN ? " *" : "");
        try {
            return new CronSchedule(new CronParser(FIELDS).parse(whole).validate());
        } catch (IndexOutOfBoundsException e) { // thrown by the library if half of a field is missing
            throw new IllegalArgumentException("a field ends too early", e);
        }
    }

    private static List<String> fieldsOf(String expression) {
        List<String> fields = new ArrayList<>();
        StringTokenizer tokens = new StringTokenizer(expression, WHITE_SPACE);
        while (tokens.hasMoreTokens()) {
            fields.add(tokens.nextToken());
        }
        return fields;
    }

    /** Whether it is {@code LW}, or {@code W} after a day that every month has. */
    private static boolean isWeekday(String day) {
        if (day.equalsIgnoreCase("LW")) {
            return true;
        }
        int digits = day.length() - 1;
        int number = 0;
        for (int i = 0; i < digits; i++) {
            char digit = day.charAt(i);
            if (digit < '0' || digit > '9') {
                return false;
            }
            number = number * 10 + digit - '0';
        }
        return digits <= 2 && number >= 1 && number <= DAY_MAX && "Ww".indexOf(day.charAt(digits)) >= 0;
    }
}
