package dev.steppe.model.timetable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.effort.Effort;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares timetables with the meaning of expressions in cron, and covers invalid expressions and time zones. */
final class TimetableTest {
    @Test
    void acceptsWithoutTheLibraryOnlyWhatTheLibraryAccepts() {
        List<String> texts = new ArrayList<>(List.of("", "*", "**", "*/", "*/*", "/1", "1 ", "-1", "1a", "100", "?"));
        for (int number = 0; number <= 61; number++) {
            texts.addAll(List.of("" + number, "0" + number, "*/" + number, "*/0" + number));
        }
        int plainCount = 0;
        for (String others : List.of("* * * * *", "59 23 31 2 7")) {
            for (int field = 0; field < 5; field++) {
                for (String text : texts) {
                    String[] fields = others.split(" ", -1);
                    fields[field] = text;
                    String cron = String.join(" ", fields);
                    if (CronSyntax.isPlain(cron)) {
                        assertEquals("", Timetable.read(List.of(cron), "UTC").problem());
                        plainCount++;
                    }
                }
            }
        }
        assertEquals(2 * (138 + 66 + 80 + 42 + 29), plainCount);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "0 0 LW * *; true",
                "0 0 1W,28W * *; true",
                "0 0 lw,05w * *; true",
                "0 0 * * WED; true",
                "0 0 31W * *; false",
                "0 0 005W * *; false",
                "0 0 3W1 2 *; false",
                "0 0 W * *; false",
                "| 0 0 * * * 2027; false",
                "0 0 1|2 * *; false",
                "0 0 * * *#; false",
                "0 0 * *; false"
            })
    void rejectsExpressionsThatTheLibraryFailsOn(String cron, boolean isGood) {
        assertEquals(
                isGood,
                Timetable.violation(cron).isEmpty(),
                () -> Timetable.violation(cron).toString());
    }

    @Test
    void explainsHowToWriteAWeekFromSunday() {
        assertEquals(
                "sun-thu ends before it begins, as SUN is the last day of a week; write 0-thu",
                Timetable.violation("0 3 * * sun-thu"));
    }

    /** The first times in 2027, which starts on a Friday, as month-day in UTC. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "0 3 */2 * 1; 01-11 01-25 02-01 02-15 03-01",
                "0 3 1 * */2; 04-01 05-01 06-01 07-01 08-01",
                "0 3 */2,4 * 1; 01-04 01-11 01-25 02-01 02-15",
                "0 3 4,*/2 * 1; 01-01 01-03 01-04 01-05 01-07",
                "0 3 13 * 5; 01-01 01-08 01-13 01-15 01-22",
                "0 3 1-31 * 1; 01-01 01-02 01-03 01-04 01-05",
                "0 3 ? * 1; 01-04 01-11 01-18 01-25 02-01",
                "0 3 * * 0; 01-03 01-10 01-17 01-24 01-31",
                "0 3 * * 7; 01-03 01-10 01-17 01-24 01-31",
                "0 3 * * 5-7; 01-01 01-02 01-03 01-08 01-09",
                "0 3 * * FRI-SUN; 01-01 01-02 01-03 01-08 01-09",
                "0 3 * * 0-TUE; 01-03 01-04 01-05 01-10 01-11",
                "0 3 * feb-mar mon; 02-01 02-08 02-15 02-22 03-01",
                "0 3 * * 1-5/2; 01-01 01-04 01-06 01-08 01-11",
                "0 3 29 2 *; 2028-02-29 2032-02-29 2036-02-29 2040-02-29 2044-02-29",
                "0 3 31 * *; 01-31 03-31 05-31 07-31 08-31",
                "0 3 L * *; 01-31 02-28 03-31 04-30 05-31",
                "0 3 L-3 * *; 01-28 02-25 03-28 04-27 05-28",
                "0 3 27-L 2-3 *; 02-27 02-28 03-27 03-28 03-29",
                "0 3 LW * *; 01-29 02-26 03-31 04-30 05-31",
                "0 3 1W * *; 01-01 02-01 03-01 04-01 05-03",
                "0 3 28W 2 *; 02-26 2028-02-28 2029-02-28 2030-02-28 2031-02-28",
                "0 3 * * 5L; 01-29 02-26 03-26 04-30 05-28",
                "0 3 * * 5#3; 01-15 02-19 03-19 04-16 05-21",
                "0 3 30 2 *; ",
                "0 3 1 1 * 2027; 01-01",
                "0 3 31W 1-5 * 2027; 01-29 03-31 05-31"
            })
    void findsTheDaysThatCronMeans(String cron, String days) {
        List<String> found = new ArrayList<>();
        for (String time : times(cron, "UTC", "2026-12-31T23:59:59Z", 5)) {
            assertEquals("T03:00", time.substring(10));
            found.add(time.startsWith("2027-") ? time.substring(5, 10) : time.substring(0, 10));
        }
        assertEquals(days == null ? "" : days, String.join(" ", found));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "@hourly; 0 * * * *",
                "@daily; 0 0 * * *",
                "@midnight; 0 0 * * *",
                "@weekly; 0 0 * * SUN",
                "@monthly; 0 0 1 * *",
                "@yearly; 0 0 1 1 *",
                "@annually; 0 0 1 1 *"
            })
    void knowsTheShortNames(String name, String cron) {
        assertEquals(times(cron, "UTC", "2027-01-01T00:00:00Z", 9), times(name, "UTC", "2027-01-01T00:00:00Z", 9));
    }

    /** In Amsterdam the hour from 02:00 is skipped on 28 March 2027 and repeated on 31 October. Local times. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "30 2 * * *; 2027-03-27T00:00:00Z; 2027-03-27T02:30 2027-03-28T03:00 2027-03-29T02:30",
                "0,30 2,3 * * *; 2027-03-27T23:00:00Z; 2027-03-28T03:00 2027-03-28T03:30 2027-03-29T02:00",
                "*/30 * * * *; 2027-03-28T00:10:00Z; 2027-03-28T01:30 2027-03-28T03:00 2027-03-28T03:30",
                "30 */2 * * *; 2027-03-27T23:00:00Z; 2027-03-28T00:30 2027-03-28T04:30 2027-03-28T06:30",
                "30 2 * * *; 2027-10-30T00:00:00Z; 2027-10-30T02:30 2027-10-31T02:30 2027-11-01T02:30",
                "30 2 * * *; 2027-10-31T00:30:00Z; 2027-11-01T02:30 2027-11-02T02:30 2027-11-03T02:30",
                "0 * * * *; 2027-10-30T23:10:00Z; 2027-10-31T02:00 2027-10-31T02:00 2027-10-31T03:00",
                "@hourly; 2027-10-30T23:10:00Z; 2027-10-31T02:00 2027-10-31T02:00 2027-10-31T03:00"
            })
    void treatsClockChangesAsCronDoes(String cron, String after, String expected) {
        assertEquals(List.of(expected.split(" ", -1)), times(cron, "Europe/Amsterdam", after, 3));
    }

    @Test
    void makesUpForMidnightButNotForAWholeDayThatIsLeftOut() {
        assertEquals(
                List.of("2018-11-03T00:00", "2018-11-04T01:00", "2018-11-05T00:00"),
                times("0 0 * * *", "America/Sao_Paulo", "2018-11-02T12:00:00Z", 3));
        assertEquals(
                List.of("2011-12-29T08:00", "2011-12-31T08:00"),
                times("0 8 * * *", "Pacific/Apia", "2011-12-29T12:00:00Z", 2));
    }

    @Test
    @Tag("effort")
    void agreesWithACheckOfEveryMinute() {
        long seed = 18;
        Random random = new Random(seed);
        String[] zones = {"Europe/Amsterdam", "Australia/Lord_Howe", "America/St_Johns", "UTC"};
        String[] starts = {"2027-03-20T11:07:00Z", "2027-10-20T11:07:00Z", "2028-02-20T11:07:00Z"};
        for (int i = 0; i < Effort.times(5); i++) {
            String cron = field(random, 0, 59) + " " + field(random, 0, 23) + " " + field(random, 1, 31) + " "
                    + (random.nextInt(4) == 0 ? field(random, 1, 12) : "*") + " " + field(random, 0, 7);
            ZoneId zone = ZoneId.of(zones[random.nextInt(zones.length)]);
            Instant after = Instant.parse(starts[random.nextInt(starts.length)]);
            Instant until = after.plusSeconds(21 * 86_400);
            Timetable times = Timetable.of(List.of(cron), zone.getId());
            TreeSet<Instant> found = new TreeSet<>();
            for (OptionalLong next = times.nextMs(after.toEpochMilli());
                    next.isPresent() && next.getAsLong() <= until.toEpochMilli();
                    next = times.nextMs(next.getAsLong())) {
                found.add(Instant.ofEpochMilli(next.getAsLong()));
            }
            assertEquals(
                    new CronReference(cron).between(after, until, zone),
                    found,
                    () -> "seed " + seed + ": " + cron + " in " + zone + " after " + after);
        }
    }

    private static String field(Random random, int min, int max) {
        int from = min + random.nextInt(max - min + 1);
        int to = from + random.nextInt(max - from + 1);
        int step = 1 + random.nextInt(max);
        return switch (random.nextInt(7)) {
            case 0, 1 -> "*";
            case 2 -> "*/" + step;
            case 3 -> from + "-" + to;
            case 4 -> from + "-" + to + "/" + step;
            case 5 -> from + "," + to;
            default -> "" + from;
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Amsterdan", "", "GMT+25", "Mars/Olympus Mons"})
    void explainsAnUnknownTimeZoneAndHasNoTimes(String zone) {
        Timetable times = Timetable.read(List.of("0 3 * * *"), zone);
        assertEquals(OptionalLong.empty(), times.nextMs(0));
        assertEquals(
                "this server's JDK has no time zone " + zone
                        + "; write one such as Europe/Amsterdam, or update the JDK's time zones",
                times.problem());
        assertThrows(IllegalArgumentException.class, () -> Timetable.of(List.of("0 3 * * *"), zone));
    }

    @Test
    void explainsAnInvalidExpressionAndHasNoTimes() {
        Timetable times = Timetable.read(List.of("0 3 * * *", "0 3 * *"), "UTC");
        assertEquals(OptionalLong.empty(), times.nextMs(0));
        assertEquals("0 3 * * is no cron expression: it has 4 fields, not 5 to 7", times.problem());
    }

    @Test
    void hasANextTimeAtEveryMoment() {
        Timetable times = Timetable.of(List.of("0 3 * * *"), "Europe/Amsterdam");
        assertEquals(OptionalLong.of(2 * 3_600_000L), times.nextMs(Long.MIN_VALUE));
        assertEquals(OptionalLong.empty(), times.nextMs(Long.MAX_VALUE));
    }

    /** The first times after {@code after}, in local time of {@code zone}. */
    private static List<String> times(String cron, String zone, String after, int count) {
        Timetable times = Timetable.of(List.of(cron), zone);
        List<String> found = new ArrayList<>();
        OptionalLong next = times.nextMs(Instant.parse(after).toEpochMilli());
        while (next.isPresent() && found.size() < count) {
            found.add(LocalDateTime.ofInstant(Instant.ofEpochMilli(next.getAsLong()), ZoneId.of(zone))
                    .toString());
            next = times.nextMs(next.getAsLong());
        }
        return found;
    }
}
