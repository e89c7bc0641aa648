package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Range;
import dev.steppe.load.ArrivalTrace;
import dev.steppe.load.KneeSearch;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.load.LoadProfile;
import dev.steppe.load.Objective;
import dev.steppe.text.DurationText;
import dev.steppe.text.NumberText;
import dev.steppe.text.table.TableOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** When the jobs of a load run arrive. */
final class ArrivalOptions {
    private static final double RATE_MAX = 10_000_000;
    private static final double SECONDS = 30;
    private static final double SECONDS_OF_STEP = 10;
    private static final Objective OBJECTIVE = new Objective(99, 50_000_000);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Submit jobs at this rate, in placements per second; in the profile mixed, in jobs per"
                    + " second.")
    @Range(from = 0, isAbove = true, to = RATE_MAX)
    private @Nullable Double rate;

    @Option(
            names = "--closed",
            paramLabel = "N",
            description = "Keep this number of jobs not fully placed; 64 by default in the profile mixed.")
    @Range
    private @Nullable Integer closed;

    @Option(
            names = "--burst",
            paramLabel = "N",
            description = "Submit N jobs at once, then pause, so that the rate stays the same.")
    @Range(to = 100_000)
    private @Nullable Integer burst;

    @Option(
            names = "--arrivals",
            paramLabel = "FILE",
            description = {
                "Submit jobs at recorded times: a CSV file with the columns seconds and count,",
                "one line for each job with its number of allocations."
            })
    private @Nullable Path trace;

    @Option(
            names = "--ramp",
            paramLabel = "FROM:TO",
            converter = RampRange.class,
            description = "Find the highest rate of the profile steady that keeps --slo, from FROM to TO placements"
                    + " per second. The rate rises by half until it misses twice, and is then narrowed down to a"
                    + " tenth. Each run has a new region. A full fleet counts as a miss, so give high rates"
                    + " more --nodes. The other results are of the run at that rate.")
    private @Nullable RampRange ramp;

    @Option(
            names = "--slo",
            paramLabel = "pN=TIME",
            converter = ObjectiveText.class,
            description = "The total latency that jobs must keep, such as p99.9=20ms; a miss ends with exit code 3."
                    + " Not for the profiles backlog and services. Without it, --ramp searches for p99=50ms.")
    private @Nullable Objective objective;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "How long jobs are submitted at a constant rate. Default: 30; 10 for each rate of --ramp.")
    @Range
    private @Nullable Double seconds;

    ArrivalOptions() {}

    /** Two rates with a colon between them. */
    record RampRange(double from, double to) implements ITypeConverter<RampRange> {
        RampRange() {
            this(0, 0);
        }

        @Override
        public RampRange convert(String text) {
            int colon = text.indexOf(':');
            NumberText low =
                    colon < 0 ? null : NumberText.of(text.substring(0, colon).strip());
            NumberText high =
                    colon < 0 ? null : NumberText.of(text.substring(colon + 1).strip());
            if (low == null || high == null) {
                throw new TypeConversionException("write two rates as 1000:50000, not " + text);
            }
            RampRange range = new RampRange(rate(low), rate(high));
            if (range.from <= 0 || range.to < range.from || range.to > RATE_MAX) {
                throw new TypeConversionException(
                        "the first rate must be above 0, the second not lower, and at most 10000000, not " + text);
            }
            return range;
        }

        /** 1,000 and 1.000 are a thousand here: no rate needs three decimals. */
        private static double rate(NumberText number) {
            return (number.grouped() == null ? number.value() : number.grouped()).doubleValue();
        }
    }

    /** Converts {@code p99=50ms}; {@code p999} is 99.9 percent. */
    static final class ObjectiveText implements ITypeConverter<Objective> {
        ObjectiveText() {}

        @Override
        public Objective convert(String text) {
            int equals = text.indexOf('=');
            boolean isWhole = equals > 1 && (text.startsWith("p") || text.startsWith("P"));
            String digits = isWhole ? text.substring(1, equals).strip() : "";
            if (digits.length() > 2 && digits.indexOf('.') < 0 && !digits.equals("100")) {
                digits = digits.substring(0, 2) + "." + digits.substring(2);
            }
            NumberText percentile = NumberText.of(digits);
            long limitNs = DurationText.nanosOf(text.substring(equals + 1).strip());
            double value = percentile == null ? 0 : percentile.value().doubleValue();
            if (value <= 0 || value > 100 || limitNs <= 0) {
                throw new TypeConversionException("write a percentile and a time as p99=50ms, not " + text);
            }
            return new Objective(value, limitNs);
        }
    }

    /** Refuses options that exclude each other. */
    void check(boolean hasJobs) {
        long shapeCount = Stream.of(rate, closed, trace, ramp)
                .filter(shape -> shape != null)
                .count();
        if (shapeCount > 1) {
            throw refusal("--rate, --closed, --arrivals and --ramp exclude each other: leave all but one out");
        }
        if (burst != null && (closed != null || trace != null)) {
            throw refusal("--burst needs a constant rate: leave out --closed and --arrivals");
        }
        if (hasJobs && (trace != null || ramp != null)) {
            throw refusal("--jobs follows from --arrivals or --ramp: leave it out");
        }
    }

    /** Refuses options that the profile has no use for. */
    void check(LoadProfile profile) {
        boolean isGiven = Stream.of(rate, closed, burst, trace, ramp, seconds).anyMatch(option -> option != null);
        if (isGiven && (profile.hasRounds() || profile == LoadProfile.SINGLE)) {
            throw refusal("--profile " + profile.text() + " runs one operation at a time: leave out --rate, --closed,"
                    + " --burst, --arrivals, --ramp and --seconds");
        }
        if (objective != null && profile.hasRounds()) {
            throw refusal("the jobs of --profile " + profile.text() + " wait by design: leave out --slo");
        }
        if (profile == LoadProfile.MIXED && seconds != null && rate == null && burst == null) {
            throw refusal("--seconds needs a constant rate: add --rate, or give --jobs instead");
        }
        if (profile == LoadProfile.DISPATCH && trace != null) {
            throw refusal("the children of --profile dispatch all have one size: leave out --arrivals");
        }
    }

    private ParameterException refusal(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** The pace of {@code profile}. */
    Pace pace(LoadProfile profile) throws OperatingFault, IOException {
        if (profile == LoadProfile.SINGLE) {
            return new Pace.Closed(1);
        }
        if (closed != null) {
            return new Pace.Closed(closed);
        }
        if (trace != null) {
            return new Pace.Recorded(ArrivalTrace.read(trace, TableOptions.DEFAULT));
        }
        boolean isOpen = rate != null || burst != null || ramp != null || profile == LoadProfile.STEADY;
        if (isOpen) {
            return new Pace.Open(perSecond(), burst == null ? 1 : burst);
        }
        return profile == LoadProfile.MIXED ? LoadProfile.MIXED_PACE : new Pace.AsAccepted();
    }

    /** How many jobs {@code profile} submits at {@code pace}. */
    int jobs(LoadProfile profile, Pace pace, int count) {
        if (pace instanceof Pace.Recorded recorded) {
            return recorded.trace().arrivals().size();
        }
        boolean isTimed = profile == LoadProfile.MIXED && pace instanceof Pace.Open;
        return (isTimed ? LoadProfile.STEADY : profile).jobs(perSecond(), seconds(), count);
    }

    private double perSecond() {
        return ramp != null ? ramp.to() : rate == null ? LoadProfile.STEADY_RATE : rate;
    }

    /** How long jobs are submitted, at each rate of a ramp. */
    double seconds() {
        return seconds != null ? seconds : ramp == null ? SECONDS : SECONDS_OF_STEP;
    }

    /** Whether the rate grows; the sizes are then those of the steady profile. */
    boolean isRamp() {
        return ramp != null;
    }

    /** The search for the knee; null if none was requested. */
    @Nullable
    KneeSearch search() {
        return ramp == null ? null : new KneeSearch(ramp.from(), ramp.to());
    }

    /** The objective that decides the exit code; null if none was given. */
    @Nullable
    Objective slo() {
        return objective;
    }

    /** What each rate of a ramp must keep. */
    Objective objective() {
        return objective == null ? OBJECTIVE : objective;
    }
}
