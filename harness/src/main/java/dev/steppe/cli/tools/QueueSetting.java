package dev.steppe.cli.tools;

import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.text.DurationText;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Settings of a region's queue, under which a log is played.
 *
 * @param name for people
 * @param concernsUsers whether it names a setting that has no effect in a single namespace
 */
record QueueSetting(String name, ReservationConfig reservation, QueuePolicy policy, boolean concernsUsers) {
    private static final String NEVER = "never";
    private static final String OFF = "off";
    private static final String RESERVE_AFTER = "reserve-after";
    private static final String RESERVE_BY_PRIORITY = "reserve-by-priority";
    private static final String SMALL_FIRST = "small-first";
    private static final String SHARE_HALF_LIFE = "share-half-life";

    private static final QueueSetting OF_NEW_REGION =
            new QueueSetting("a new region", ReservationConfig.DEFAULT, QueuePolicy.DEFAULT, false);

    /** What is played unless the user names settings. */
    static final List<QueueSetting> USUAL = List.of(
            named("no reservations", "reserve-after=never,reserve-by-priority=false,small-first=off"),
            OF_NEW_REGION,
            named("reserve at once", "reserve-after=0,small-first=off"),
            named("small first", "reserve-after=24h,small-first=24h"));

    /** Converts {@code default}, or a list of {@code NAME=VALUE} that changes the settings of a new region. */
    static final class Converter implements ITypeConverter<QueueSetting> {
        Converter() {}

        @Override
        public QueueSetting convert(String text) {
            return text.equals("default") ? OF_NEW_REGION : named(text, text);
        }
    }

    private static QueueSetting named(String name, String changes) {
        long afterMs = OF_NEW_REGION.reservation.afterMs();
        boolean isByPriority = OF_NEW_REGION.reservation.byPriority();
        QueuePolicy.Builder policy = OF_NEW_REGION.policy.toBuilder();
        Set<String> keys = new HashSet<>();
        for (String change : changes.split(",", -1)) {
            String[] sides = change.split("=", 2);
            String key = sides[0].strip();
            String value = sides.length == 2 ? sides[1].strip() : "";
            switch (key) {
                case RESERVE_AFTER -> afterMs = timeMs(key, value, NEVER, ReservationConfig.NEVER);
                case RESERVE_BY_PRIORITY -> isByPriority = flag(key, value);
                case SMALL_FIRST -> policy.smallFirst(Duration.ofMillis(timeMs(key, value, OFF, 0)));
                case SHARE_HALF_LIFE -> policy.shareHalfLife(Duration.ofMillis(timeMs(key, value, OFF, 0)));
                default ->
                    throw new TypeConversionException("there is no setting \"" + key + "\": write default, or name "
                            + RESERVE_AFTER + ", " + RESERVE_BY_PRIORITY + ", " + SMALL_FIRST + " or "
                            + SHARE_HALF_LIFE);
            }
            if (!keys.add(key)) {
                throw new TypeConversionException(key + " is named twice: repeat the option for each row");
            }
        }
        return new QueueSetting(
                name, new ReservationConfig(afterMs, isByPriority), policy.build(), keys.contains(SHARE_HALF_LIFE));
    }

    /** {@code word} stands for {@code wordMs}. */
    private static long timeMs(String key, String value, String word, long wordMs) {
        if (value.equals(word)) {
            return wordMs;
        }
        Duration duration = Duration.ofNanos(DurationText.nanosOf(value));
        if (duration.isNegative() || duration.toMillis() > QueuePolicy.TIME_MAX_MS) {
            throw new TypeConversionException(
                    key + " is " + word + ", or a duration such as 10m or 24h of at most 8760h, not \"" + value + "\"");
        }
        return duration.toMillis();
    }

    private static boolean flag(String key, String value) {
        if (!value.equals("true") && !value.equals("false")) {
            throw new TypeConversionException(key + " is true or false, not \"" + value + "\"");
        }
        return value.equals("true");
    }

    /** The command that gives a region these settings, whatever it had before. */
    String command() {
        return "steppe operator scheduler set-config"
                + option(RESERVE_AFTER, text(reservation.afterMs(), NEVER, ReservationConfig.NEVER))
                + option(RESERVE_BY_PRIORITY, String.valueOf(reservation.byPriority()))
                + option(SMALL_FIRST, text(policy.smallFirstMs(), OFF, 0))
                + option(SHARE_HALF_LIFE, text(policy.shareHalfLifeMs(), OFF, 0));
    }

    /** The part of the settings that orders the queue, such as {@code small-first=24h}. */
    String order() {
        return SMALL_FIRST + "=" + text(policy.smallFirstMs(), OFF, 0);
    }

    private static String option(String key, String value) {
        return " -" + key + "=" + value;
    }

    private static String text(long timeMs, String word, long wordMs) {
        // PT1H30M becomes 1h30m.
        return timeMs == wordMs
                ? word
                : Duration.ofMillis(timeMs).toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
