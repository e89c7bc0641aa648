package dev.steppe.model.timetable;

import com.cronutils.model.Cron;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.expression.And;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.SpecialChar;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.BitSet;
import java.util.List;

/**
 * The days that an expression matches, ignoring month and year. As in cron, a day field that begins with {@code *},
 * such as {@code *}{@code /2}, does not count as restricted: then both day fields must match. If both are restricted,
 * either is enough.
 */
final class CronDays {
    private static final int SUNDAY = 0;

    private final BitSet daysOfMonth;
    private final BitSet daysOfWeek;
    private final List<FieldExpression> movingDaysOfMonth;
    private final List<FieldExpression> movingDaysOfWeek;
    private final boolean mustMatchBoth;

    /** The days of {@code cron}. */
    CronDays(Cron cron) {
        daysOfMonth = CronValues.of(cron, CronFieldName.DAY_OF_MONTH);
        daysOfWeek = CronValues.of(cron, CronFieldName.DAY_OF_WEEK);
        movingDaysOfMonth = moving(CronValues.expression(cron, CronFieldName.DAY_OF_MONTH));
        movingDaysOfWeek = moving(CronValues.expression(cron, CronFieldName.DAY_OF_WEEK));
        mustMatchBoth = CronValues.beginsWithStar(cron, CronFieldName.DAY_OF_MONTH)
                || CronValues.beginsWithStar(cron, CronFieldName.DAY_OF_WEEK);
    }

    /** The parts of a field that match a different day in each month. */
    private static List<FieldExpression> moving(FieldExpression field) {
        List<FieldExpression> parts = field instanceof And list ? list.getExpressions() : List.of(field);
        return parts.stream()
                .filter(part ->
                        (part instanceof On single && single.getSpecialChar().getValue() != SpecialChar.NONE)
                                || CronValues.endsWithMonth(part))
                .toList();
    }

    /** Whether {@code date} matches. */
    boolean has(LocalDate date) {
        boolean isDayOfMonth = daysOfMonth.get(date.getDayOfMonth())
                || movingDaysOfMonth.stream().anyMatch(part -> isDayOfMonth(part, date));
        boolean isDayOfWeek = isOneOf(daysOfWeek, date.getDayOfWeek())
                || movingDaysOfWeek.stream().anyMatch(part -> isDayOfWeek((On) part, date));
        return mustMatchBoth ? isDayOfMonth && isDayOfWeek : isDayOfMonth || isDayOfWeek;
    }

    private static boolean isOneOf(BitSet days, DayOfWeek day) {
        return days.get(day.getValue()) || (day == DayOfWeek.SUNDAY && days.get(SUNDAY));
    }

    private static boolean isDayOfMonth(FieldExpression part, LocalDate date) {
        if (part instanceof Between range) {
            return date.getDayOfMonth() >= CronValues.number(range.getFrom());
        }
        On single = (On) part;
        int last = date.lengthOfMonth();
        return switch (single.getSpecialChar().getValue()) {
            case L -> date.getDayOfMonth() == last - Math.max(0, single.getNth().getValue());
            case LW -> date.equals(weekdayNear(date.withDayOfMonth(last)));
            case W ->
                single.getTime().getValue() <= last
                        && date.equals(
                                weekdayNear(date.withDayOfMonth(single.getTime().getValue())));
            default -> false;
        };
    }

    /** The day itself, or the nearest weekday in its month. */
    private static LocalDate weekdayNear(LocalDate day) {
        return switch (day.getDayOfWeek()) {
            case SATURDAY -> day.getDayOfMonth() == 1 ? day.plusDays(2) : day.minusDays(1);
            case SUNDAY -> day.getDayOfMonth() == day.lengthOfMonth() ? day.minusDays(2) : day.plusDays(1);
            default -> day;
        };
    }

    private static boolean isDayOfWeek(On single, LocalDate date) {
        int day = single.getTime().getValue();
        boolean isDay = date.getDayOfWeek().getValue() == (day == SUNDAY ? DayOfWeek.SUNDAY.getValue() : day);
        return switch (single.getSpecialChar().getValue()) {
            case L -> day < 0 ? date.getDayOfWeek() == DayOfWeek.SUNDAY : isDay && isInLastWeek(date);
            case HASH ->
                isDay && (date.getDayOfMonth() + 6) / 7 == single.getNth().getValue();
            default -> false;
        };
    }

    private static boolean isInLastWeek(LocalDate date) {
        return date.getDayOfMonth() + 7 > date.lengthOfMonth();
    }
}
