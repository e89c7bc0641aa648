package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A worker's report on one piece of {@link Work}: how it runs, or how it has ended. Immutable. */
public final class WorkReport {
    private final AllocationId id;
    private final @Nullable Outcome outcome;
    private final Health health;
    private final boolean isFailing;
    private final boolean isStopping;
    private final String progress;
    private final String message;
    private final Opaque result;
    private final boolean isPermanent;
    /** The report in the form of release 1.1; null until it is first read. Threads that race create equal records. */
    private @Nullable AllocationReport released;

    private WorkReport(Builder builder) {
        id = builder.id;
        outcome = builder.outcome;
        health = builder.health;
        isFailing = builder.isFailing;
        isStopping = builder.isStopping;
        progress = builder.progress;
        message = builder.message;
        result = builder.result;
        isPermanent = builder.isPermanent;
        if (result.lengthBytes() > 0 && outcome != Outcome.SUCCEEDED) {
            throw new IllegalArgumentException("the report of " + id + " has a result, but has not succeeded");
        } else if (isPermanent && outcome != Outcome.FAILED) {
            throw new IllegalArgumentException("the report of " + id + " is permanent, but has not failed");
        }
    }

    /** Begins a report of that work, which runs unless it is given an outcome. */
    public static Builder builder(AllocationId id) {
        return new Builder(id);
    }

    /** Reports that the work runs. */
    public static WorkReport running(AllocationId id) {
        return builder(id).build();
    }

    /** Reports that the work has ended with this outcome. */
    public static WorkReport ended(AllocationId id, Outcome outcome, String message) {
        return builder(id)
                .outcome(Required.value("outcome", outcome))
                .message(message)
                .build();
    }

    /** The {@link Work#id}. */
    public AllocationId id() {
        return id;
    }

    /**
     * How it has ended; null while it runs. Work that the worker has given up, or was told to stop, is {@code LOST}.
     */
    public @Nullable Outcome outcome() {
        return outcome;
    }

    /**
     * The verdict on a running service: {@code HEALTHY} once it has been ready for {@link Work#minHealthyTimeMs}, and
     * {@code UNHEALTHY} if it was not by {@link Work#healthyDeadlineMs}. {@code UNKNOWN} keeps the verdict before.
     */
    public Health health() {
        return health;
    }

    /** Whether a service that has run does not serve just now, since it is being started again. */
    public boolean isFailing() {
        return isFailing;
    }

    /** Whether the worker is stopping it already, so that responses need not name it again. */
    public boolean isStopping() {
        return isStopping;
    }

    /** The progress of running work; empty keeps the progress that was reported before. */
    public String progress() {
        return progress;
    }

    /**
     * A message for people, such as the summary of a failure. Only the first {@link AllocationReport#MESSAGE_MAX_CHARS}
     * are stored.
     */
    public String message() {
        return message;
    }

    /** The result of work that has succeeded. */
    public Opaque result() {
        return result;
    }

    /** Whether it has failed for good, so that it is not tried again. */
    public boolean isPermanent() {
        return isPermanent;
    }

    /** Whether it has an {@link #outcome}. */
    public boolean hasEnded() {
        return outcome != null;
    }

    /** Whether it reports only that the work runs, and with which health. */
    boolean isPlain() {
        return outcome == null && !isFailing && !isStopping && progress.isEmpty() && message.isEmpty();
    }

    /** Its part of a {@link WorkerRequest}. A worker sends one report again and again while the work runs. */
    AllocationReport released() {
        AllocationReport known = released;
        if (known == null) {
            known = new AllocationReport(id, ClientStatus.RUNNING, health, message, outcome);
            released = known;
        }
        return known;
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        return new Builder(id)
                .outcome(outcome)
                .health(health)
                .failing(isFailing)
                .stopping(isStopping)
                .progress(progress)
                .message(message)
                .result(result)
                .permanent(isPermanent);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WorkReport that
                && id.equals(that.id)
                && outcome == that.outcome
                && health == that.health
                && isFailing == that.isFailing
                && isStopping == that.isStopping
                && progress.equals(that.progress)
                && message.equals(that.message)
                && result.equals(that.result)
                && isPermanent == that.isPermanent;
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, outcome, health);
    }

    @Override
    public String toString() {
        return id + " " + (outcome == null ? "runs" : outcome.text()) + (message.isEmpty() ? "" : ": " + message);
    }

    record Json(
            AllocationId id,
            @Nullable Outcome outcome,
            Health health,
            boolean isFailing,
            boolean isStopping,
            String progress,
            String message,
            Opaque result,
            boolean isPermanent) {}

    @JsonValue
    Json toJson() {
        return new Json(id, outcome, health, isFailing, isStopping, progress, message, result, isPermanent);
    }

    @JsonCreator
    static WorkReport fromJson(Json json) {
        return builder(json.id())
                .outcome(json.outcome())
                .health(json.health())
                .failing(json.isFailing())
                .stopping(json.isStopping())
                .progress(json.progress())
                .message(json.message())
                .result(json.result())
                .permanent(json.isPermanent())
                .build();
    }

    /** Each method sets what the method of {@link WorkReport} with that name returns. Used by one thread. */
    public static final class Builder {
        private final AllocationId id;
        private @Nullable Outcome outcome;
        private Health health = Health.UNKNOWN;
        private boolean isFailing;
        private boolean isStopping;
        private String progress = "";
        private String message = "";
        private Opaque result = Opaque.NONE;
        private boolean isPermanent;

        private Builder(AllocationId id) {
            this.id = Required.value("WorkReport.id", id);
        }

        public Builder outcome(@Nullable Outcome value) {
            outcome = value;
            return this;
        }

        public Builder health(Health value) {
            health = Required.value("WorkReport.health", value);
            return this;
        }

        public Builder failing(boolean value) {
            isFailing = value;
            return this;
        }

        public Builder stopping(boolean value) {
            isStopping = value;
            return this;
        }

        public Builder progress(String value) {
            progress = Required.value("WorkReport.progress", value);
            return this;
        }

        public Builder message(String value) {
            message = Required.value("WorkReport.message", value);
            return this;
        }

        public Builder result(Opaque value) {
            result = Required.value("WorkReport.result", value);
            return this;
        }

        public Builder permanent(boolean value) {
            isPermanent = value;
            return this;
        }

        /** Refuses a result without a success, and a permanent end that is no failure. */
        public WorkReport build() {
            return new WorkReport(this);
        }
    }
}
