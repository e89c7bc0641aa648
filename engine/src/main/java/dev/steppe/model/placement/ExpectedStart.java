package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * When the next allocation of a waiting job is expected to start, or why no time is known
 * ({@code engine/docs/jobs/queue.md#expected-start}). An estimate, and no promise. Immutable.
 */
public final class ExpectedStart {
    /** The value in a report without forecasts, such as the report of an earlier release. */
    public static final ExpectedStart NOT_COMPUTED = unknown(ReasonCode.NOT_FORECAST.reason());

    private final long timeMs;
    private final @Nullable Reason reason;
    private final CodedReason codedReason;
    private final @Nullable JobKey obstacle;

    /** Why no time is known. It gets no further constants; see {@link #codedReason()}. */
    public enum Reason {
        /** A batch allocation in its way has no time limit; {@link #obstacle} names the job. */
        NO_TIME_LIMIT(ReasonCode.BEHIND_UNTIMED_WORK),
        /** It would not fit even if all batch work had ended. */
        SERVICES_IN_THE_WAY(ReasonCode.SERVICES_IN_THE_WAY),
        /** The ready nodes could not run it even if they were empty. */
        NO_NODE_FITS(ReasonCode.NO_NODE_FITS),
        /** It needs more than the whole of its quota, or of a limit of the region. */
        EXCEEDS_LIMIT(ReasonCode.EXCEEDS_LIMIT),
        /** It awaits another job. */
        AWAITS_JOB(ReasonCode.AWAITS_JOB),
        /** It is held. */
        HELD(ReasonCode.HELD),
        /** The forecast ended before its turn. */
        TOO_FAR_BACK(ReasonCode.TOO_FAR_BACK),
        /** Its start depends on something that the forecast does not cover, such as a volume. */
        NOT_FORECAST(ReasonCode.NOT_FORECAST);

        private static final Map<ReasonCode, Reason> BY_CODE = // look-up only
                Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(reason -> reason.code, reason -> reason));

        @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
        private final ReasonCode code;

        Reason(ReasonCode code) {
            this.code = code;
        }

        /** As in the HTTP API, such as {@code no-time-limit}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private ExpectedStart(long timeMs, @Nullable Reason reason, CodedReason codedReason, @Nullable JobKey obstacle) {
        this.timeMs = timeMs;
        this.reason = reason;
        this.codedReason = codedReason;
        this.obstacle = obstacle;
    }

    /** A start at these Unix milliseconds. */
    @Internal
    public static ExpectedStart at(long timeMs) {
        return new ExpectedStart(timeMs, null, ReasonCode.NONE.reason(), null);
    }

    /** No start is known. */
    @Internal
    public static ExpectedStart unknown(CodedReason reason) {
        return unknown(reason, null);
    }

    private static ExpectedStart unknown(CodedReason reason, @Nullable JobKey obstacle) {
        Reason nearest = Objects.requireNonNullElse(reason.code().nearestIn(Reason.BY_CODE), Reason.NOT_FORECAST);
        return new ExpectedStart(0, nearest, reason, obstacle);
    }

    /** An allocation of {@code obstacle} has no time limit; null if the job is not to be named. */
    @Internal
    public static ExpectedStart behind(@Nullable JobKey obstacle) {
        return obstacle == null
                ? unknown(ReasonCode.BEHIND_UNTIMED_WORK.reason())
                : unknown(ReasonCode.BEHIND_UNTIMED_JOB.with(obstacle.namespace() + "/" + obstacle.id()), obstacle);
    }

    /** The expected time; empty if there is a {@link #reason}. */
    public Optional<Instant> time() {
        return reason == null ? Optional.of(Instant.ofEpochMilli(timeMs)) : Optional.empty();
    }

    /** The constant that is nearest to {@link #codedReason()}; empty if there is a {@link #time}. */
    public Optional<Reason> reason() {
        return Optional.ofNullable(reason);
    }

    /** The exact reason; {@link ReasonCode#NONE} if there is a time. JSON has only the constant and the message. */
    public CodedReason codedReason() {
        return codedReason;
    }

    /** The reason for people, such as {@code it is held}; empty if there is a time. */
    public String message() {
        return codedReason.text();
    }

    /** The job without a time limit, for {@link Reason#NO_TIME_LIMIT}. It may itself be waiting. */
    public Optional<JobKey> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ExpectedStart that && toJson().equals(that.toJson());
    }

    @Override
    public int hashCode() {
        return Objects.hash(timeMs, message());
    }

    @Override
    public String toString() {
        return reason == null ? Instant.ofEpochMilli(timeMs).toString() : "unknown: " + message();
    }

    record Json(
            long timeMs,
            @Nullable String reason,
            String message,
            @Nullable JobKey obstacle) {}

    @JsonValue
    Json toJson() {
        return new Json(timeMs, reason == null ? null : reason.name(), message(), obstacle);
    }

    @JsonCreator
    static ExpectedStart fromJson(Json json) {
        Reason known = Arrays.stream(Reason.values())
                .filter(reason -> reason.name().equals(json.reason()))
                .findFirst()
                .orElse(Reason.NOT_FORECAST);
        return json.reason() == null
                ? at(json.timeMs())
                : new ExpectedStart(json.timeMs(), known, CodedReason.ofText(json.message()), json.obstacle());
    }
}
