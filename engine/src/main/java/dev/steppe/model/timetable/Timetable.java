package dev.steppe.model.timetable;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The times of cron expressions in a time zone. Immutable, any thread. The result depends on the time zone rules of
 * this JDK: compute it on one server and commit the result, never in apply.
 *
 * <p>Expressions have the same meaning as in cron. If day of the month and day of the week are both restricted, either
 * is enough; a field that begins with {@code *} counts as unrestricted, and then both must match. An expression whose
 * minute or hour begins with {@code *} follows the wall clock; any other fires once for each of its times, whatever the
 * clock changes: a time that was skipped because the clock was put forward fires directly after the change.
 */
public final class Timetable {
    /** No expression fires after this: the end of the last year that an expression may name. */
    private static final long END_MS = Instant.parse("2100-01-02T00:00:00Z").toEpochMilli();

    private final List<CronSchedule> schedules;
    private final ZoneRules rules;
    private final String problem;

    private Timetable(List<CronSchedule> schedules, ZoneRules rules, String problem) {
        this.schedules = schedules;
        this.rules = rules;
        this.problem = problem;
    }

    /**
     * The timetable of {@code crons} in {@code timeZone}; throws IllegalArgumentException if {@link #violation} or
     * {@link #isTimeZone} rejects one of them.
     */
    public static Timetable of(List<String> crons, String timeZone) {
        Timetable times = read(crons, timeZone);
        if (!times.problem.isEmpty()) {
            throw new IllegalArgumentException(times.problem);
        }
        return times;
    }

    /**
     * The timetable of stored values; never throws. An unreadable timetable has no times, and {@link #problem} is the
     * reason: the JDK of this server may lack a time zone that another server knows.
     */
    public static Timetable read(List<String> crons, String timeZone) {
        ZoneRules rules = rulesOf(timeZone);
        if (rules == null) {
            return unreadable("this server's JDK has no time zone " + timeZone
                    + "; write one such as Europe/Amsterdam, or update the JDK's time zones");
        }
        List<CronSchedule> schedules = new ArrayList<>();
        for (String cron : crons) {
            try {
                schedules.add(CronSyntax.parse(cron));
            } catch (IllegalArgumentException e) {
                return unreadable(cron + " is no cron expression: " + e.getMessage());
            }
        }
        return new Timetable(List.copyOf(schedules), rules, "");
    }

    private static Timetable unreadable(String problem) {
        return new Timetable(List.of(), ZoneOffset.UTC.getRules(), problem);
    }

    /** What is wrong with a cron expression; empty if it is valid. */
    public static String violation(String cron) {
        if (CronSyntax.isPlain(cron)) {
            return "";
        }
        try {
            CronSyntax.parse(cron);
            return "";
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Whether this JDK knows the time zone {@code name}, such as {@code Europe/Amsterdam}. */
    public static boolean isTimeZone(String name) {
        return rulesOf(name) != null;
    }

    private static @Nullable ZoneRules rulesOf(String name) {
        try {
            return ZoneId.of(name).getRules();
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Why the timetable has no times, as one clause; empty if it could be read. */
    public String problem() {
        return problem;
    }

    /** The first time after {@code afterMs}, in Unix milliseconds; empty if there is none. */
    public OptionalLong nextMs(long afterMs) {
        if (afterMs >= END_MS) {
            return OptionalLong.empty();
        }
        Instant after = Instant.ofEpochMilli(Math.max(0, afterMs));
        OptionalLong first = OptionalLong.empty();
        for (CronSchedule schedule : schedules) {
            Instant next = schedule.next(after, rules);
            if (next != null && (first.isEmpty() || next.toEpochMilli() < first.getAsLong())) {
                first = OptionalLong.of(next.toEpochMilli());
            }
        }
        return first;
    }
}
