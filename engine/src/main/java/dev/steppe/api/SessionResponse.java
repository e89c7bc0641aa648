package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.base.Required;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a worker is to do, from a state with all that was committed before its call. A worker uses only the response to
 * its newest call. Immutable.
 */
public final class SessionResponse {
    /** The starts of a response take at most this much as JSON. A single start that is larger comes alone. */
    public static final int STARTS_MAX_BYTES = 4 << 20;

    private final Status status;
    private final long index;
    private final long leaseMs;
    private final boolean isStored;
    private final List<Work> start;
    private final List<AllocationId> stop;
    private final List<AllocationId> unknown;
    private final String message;

    private SessionResponse(Builder builder) {
        status = builder.status;
        index = builder.index;
        leaseMs = builder.leaseMs;
        isStored = builder.isStored;
        start = builder.start;
        stop = builder.stop;
        unknown = builder.unknown;
        message = builder.message;
    }

    /** Begins a response with that status. */
    public static Builder builder(Status status) {
        return new Builder(status);
    }

    /**
     * What became of the call. {@code ACCEPTED} renews the lease, also if the reported changes {@linkplain #isStored
     * were not stored}.
     */
    public Status status() {
        return status;
    }

    /** The index of the state from which the response was made; 0 if the call was {@code BUSY} or {@code REFUSED}. */
    public long index() {
        return index;
    }

    /**
     * How long its work stays the worker's own, from the moment at which it sent the call;
     * {@link WorkerResponse#UNLIMITED} if nodes never time out, and 0 unless the call was accepted.
     */
    public long leaseMs() {
        return leaseMs;
    }

    /**
     * Whether the ends that the request reported, and its leaving, are stored. If not, the worker sends them again
     * after a pause.
     */
    public boolean isStored() {
        return isStored;
    }

    /** The work that the session has claimed, and that the request did not name. */
    public List<Work> start() {
        return start;
    }

    /** The work to stop. The worker reports each end, also of work that it never started. */
    public List<AllocationId> stop() {
        return stop;
    }

    /**
     * The ids of the request that the engine does not know on this node: the worker has altered them, or their rows
     * were collected. Their reports were dropped. The ids that were reported as running are in {@link #stop} too.
     */
    public List<AllocationId> unknown() {
        return unknown;
    }

    /** A message for people: why the call was not accepted, or why its changes were not stored; otherwise empty. */
    public String message() {
        return message;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SessionResponse that
                && status == that.status
                && index == that.index
                && leaseMs == that.leaseMs
                && isStored == that.isStored
                && start.equals(that.start)
                && stop.equals(that.stop)
                && unknown.equals(that.unknown)
                && message.equals(that.message);
    }

    @Override
    public int hashCode() {
        return Objects.hash(status, index, leaseMs);
    }

    @Override
    public String toString() {
        return status + " at " + index + ", start " + start + ", stop " + stop
                + (message.isEmpty() ? "" : ": " + message);
    }

    record Json(
            Status status,
            long index,
            long leaseMs,
            boolean isStored,
            List<Work> start,
            List<AllocationId> stop,
            List<AllocationId> unknown,
            String message) {}

    @JsonValue
    Json toJson() {
        return new Json(status, index, leaseMs, isStored, start, stop, unknown, message);
    }

    @JsonCreator
    static SessionResponse fromJson(Json json) {
        return builder(json.status())
                .index(json.index())
                .leaseMs(json.leaseMs())
                .stored(json.isStored())
                .start(json.start())
                .stop(json.stop())
                .unknown(json.unknown())
                .message(json.message())
                .build();
    }

    /** Each method sets what the method of {@link SessionResponse} with that name returns. Used by one thread. */
    public static final class Builder {
        private final Status status;
        private long index;
        private long leaseMs;
        private boolean isStored;
        private List<Work> start = List.of();
        private List<AllocationId> stop = List.of();
        private List<AllocationId> unknown = List.of();
        private String message = "";

        private Builder(Status status) {
            this.status = Required.value("SessionResponse.status", status);
        }

        public Builder index(long value) {
            index = value;
            return this;
        }

        public Builder leaseMs(long value) {
            leaseMs = value;
            return this;
        }

        public Builder stored(boolean value) {
            isStored = value;
            return this;
        }

        public Builder start(List<Work> value) {
            start = Required.list("SessionResponse.start", value);
            return this;
        }

        public Builder stop(List<AllocationId> value) {
            stop = Required.list("SessionResponse.stop", value);
            return this;
        }

        public Builder unknown(List<AllocationId> value) {
            unknown = Required.list("SessionResponse.unknown", value);
            return this;
        }

        public Builder message(String value) {
            message = Required.value("SessionResponse.message", value);
            return this;
        }

        public SessionResponse build() {
            return new SessionResponse(this);
        }
    }
}
