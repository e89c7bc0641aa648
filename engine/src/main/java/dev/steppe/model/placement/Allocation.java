package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One group of tasks on one node.
 *
 * @param slot name of the allocation within its job
 * @param nodeId node that it runs on
 * @param origin the job version that it runs, and the deployment that placed it
 * @param resources resources reserved on the node: the group's request at placement
 * @param previous allocation that it replaces; null if none
 * @param score normalised score at placement, millionths; usually -1,000,000..1,000,000
 * @param status desired status and client status
 * @param createIndex entry that placed it
 * @param modifyIndex entry that last changed it
 * @param held assigned ports, cores and devices
 * @param history replacements, reschedule attempts and client events that later decisions depend on
 */
public record Allocation(
        AllocationId id,
        Slot slot,
        String nodeId,
        Origin origin,
        Resources resources,
        @Nullable AllocationId previous,
        int score,
        Status status,
        long createIndex,
        long modifyIndex,
        Held held,
        History history) {
    /** An allocation without ports, cores, devices or history. */
    public Allocation(
            AllocationId id,
            Slot slot,
            String nodeId,
            Origin origin,
            Resources resources,
            @Nullable AllocationId previous,
            int score,
            Status status,
            long createIndex,
            long modifyIndex) {
        this(
                id,
                slot,
                nodeId,
                origin,
                resources,
                previous,
                score,
                status,
                createIndex,
                modifyIndex,
                Held.NONE,
                History.NONE);
    }

    /**
     * Name of an allocation: {@code <job>.<group>[<ordinal>]}.
     *
     * @param ordinal 0 and up; below the group's count while the allocation is desired
     */
    public record Slot(JobKey job, String group, int ordinal) {
        /** The name that operators see ({@code engine/docs/reference/allocations.md#names}). */
        public String name() {
            return job.id() + "." + group + "[" + ordinal + "]";
        }
    }

    /**
     * The job version and deployment that an allocation belongs to.
     *
     * @param jobCreateIndex incarnation of the job
     * @param jobVersion version of the job that it runs
     * @param deploymentId deployment that it belongs to; 0 = none
     * @param canary whether it is a canary of a deployment that is not promoted yet
     */
    public record Origin(long jobCreateIndex, long jobVersion, long deploymentId, boolean canary) {
        /** Not a canary. */
        public Origin(long jobCreateIndex, long jobVersion, long deploymentId) {
            this(jobCreateIndex, jobVersion, deploymentId, false);
        }

        /** Whether this is that version, of the same incarnation. */
        public boolean isOf(JobVersion job) {
            return jobVersion == job.version()
                    && jobCreateIndex == job.indexes().createIndex();
        }
    }

    /**
     * Desired and actual status.
     *
     * @param description the spelling of its {@link #codedReason()}, which never changes; empty unless it was stopped
     * @param cause why it was stopped, by the region or by its worker
     */
    public record Status(
            DesiredStatus desired,
            ClientStatus client,
            Health health,
            String description,
            @JsonIgnore StopCause cause) {
        /** Desired, not yet reported by its client. */
        public static final Status PENDING = new Status(DesiredStatus.RUN, ClientStatus.PENDING, Health.UNKNOWN, "");

        private static final int CLIENT_STATUS_COUNT = ClientStatus.values().length;
        private static final int HEALTH_COUNT = Health.values().length;

        /** Canonical instances of all statuses without description, in the order of their components' constants. */
        private static final List<Status> WORDLESS = wordless();

        /** Derives the cause from {@code description}, which is what hashes and JSON hold. */
        public Status(
                DesiredStatus desired,
                ClientStatus client,
                Health health,
                String description,
                @Nullable StopCause cause) {
            this.desired = desired;
            this.client = client;
            this.health = health;
            this.description = description;
            this.cause = StopCause.of(ReleasedSpelling.STOP.parse(description).code());
        }

        /** A status with the cause that {@code description} spells. */
        public Status(DesiredStatus desired, ClientStatus client, Health health, String description) {
            this(desired, client, health, description, null);
        }

        /** Returns a shared instance if the description is empty, to save memory in stored rows. */
        @SuppressWarnings("EnumOrdinal") // The positions are never stored.
        public static Status of(DesiredStatus desired, ClientStatus client, Health health, String description) {
            return description.isEmpty()
                    ? WORDLESS.get((desired.ordinal() * CLIENT_STATUS_COUNT + client.ordinal()) * HEALTH_COUNT
                            + health.ordinal())
                    : new Status(desired, client, health, description);
        }

        /** The status with this cause. */
        public static Status of(DesiredStatus desired, ClientStatus client, Health health, StopCause cause) {
            return of(desired, client, health, cause.spelling());
        }

        /** The status with any reason for a stop. */
        @Internal
        public static Status of(DesiredStatus desired, ClientStatus client, Health health, CodedReason reason) {
            return of(desired, client, health, ReleasedSpelling.STOP.spell(reason));
        }

        /** Why it was stopped. Unlike {@link #cause()}, it is exact for the causes of later releases too. */
        public CodedReason codedReason() {
            return ReleasedSpelling.STOP.parse(description);
        }

        /** The cause, for people. */
        public String causeText() {
            return codedReason().text();
        }

        /** See {@link Allocation#outcome()}. Allocates nothing. */
        public Optional<Outcome> outcome() {
            return desired == DesiredStatus.RUN && !client.isTerminal() ? Optional.empty() : ofEnded().present;
        }

        /** Whether its {@link #outcome()} is this one. */
        public boolean endedAs(Outcome outcome) {
            return outcome().orElse(null) == outcome;
        }

        /** Whether the servers have stopped it at its time limit, and its worker has not reported its end. */
        public boolean overdue() {
            return desired != DesiredStatus.RUN && !client.isTerminal() && endedAs(Outcome.TIMED_OUT);
        }

        private Outcome ofEnded() {
            return switch (cause) {
                case TIME_LIMIT, HUNG -> Outcome.TIMED_OUT;
                case INTERRUPTED -> Outcome.STOPPED;
                case NODE_LOST, ABANDONED -> Outcome.LOST;
                case AFTER_SUCCESS -> Outcome.SUCCEEDED;
                default -> {
                    boolean isDesired = desired == DesiredStatus.RUN;
                    // A failure makes an allocation unhealthy only if it comes before the stop.
                    if (client == ClientStatus.FAILED && (isDesired || health == Health.UNHEALTHY)) {
                        yield Outcome.FAILED;
                    } else if (client == ClientStatus.LOST && cause == StopCause.NONE) {
                        yield Outcome.LOST;
                    }
                    yield isDesired && client == ClientStatus.COMPLETE ? Outcome.SUCCEEDED : Outcome.STOPPED;
                }
            };
        }

        private static List<Status> wordless() {
            List<Status> all = new ArrayList<>();
            for (DesiredStatus desired : DesiredStatus.values()) {
                for (ClientStatus client : ClientStatus.values()) {
                    for (Health health : Health.values()) {
                        Status status = new Status(desired, client, health, "");
                        all.add(status.equals(PENDING) ? PENDING : status);
                    }
                }
            }
            return List.copyOf(all);
        }
    }

    /** How an allocation has ended ({@code engine/docs/reference/allocations.md#outcome}). */
    public enum Outcome {
        /** It has done its work. No other outcome is a success. */
        SUCCEEDED,
        FAILED,
        /** It was ended at its time limit. */
        TIMED_OUT,
        /** The region or its worker has ended it before its work was done. */
        STOPPED,
        /** Its node is gone, or its worker no longer has it. */
        LOST;

        @SuppressWarnings("ImmutableEnumChecker") // It holds this constant.
        private final Optional<Outcome> present = Optional.of(this);

        /** In words: {@code timed out}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** The status that the server wants ({@code engine/docs/reference/allocations.md#status}). */
    public enum DesiredStatus {
        RUN,
        STOP,
        /** Stopped by preemption, or because its node has shrunk. */
        EVICT
    }

    /** The status that the client reports. */
    public enum ClientStatus {
        PENDING,
        RUNNING,
        COMPLETE,
        FAILED,
        /** Its node is down; set by the server. */
        LOST,
        /** Its node is disconnected and it may still reconnect; set by the server. */
        UNKNOWN;

        /** Whether it no longer uses resources on its node. */
        public boolean isTerminal() {
            return this == COMPLETE || this == FAILED || this == LOST;
        }
    }

    /** The health that the client reports for the deployment that placed it. */
    public enum Health {
        UNKNOWN,
        HEALTHY,
        UNHEALTHY
    }

    /**
     * How it has ended; empty while it is live. The first end decides: an allocation that was stopped is no success,
     * whatever its worker reports afterwards. It may still be {@linkplain #isShuttingDown() shutting down}.
     */
    public Optional<Outcome> outcome() {
        return status.outcome();
    }

    /** Whether it has done its work. */
    public boolean hasSucceeded() {
        return status.endedAs(Outcome.SUCCEEDED);
    }

    /** Whether the server no longer wants it to run. */
    public boolean isServerTerminal() {
        return status.desired() != DesiredStatus.RUN;
    }

    /** Whether it is no longer desired, or has ended. It may still be {@linkplain #isShuttingDown() shutting down}. */
    public boolean isTerminal() {
        return status.desired() != DesiredStatus.RUN || status.client().isTerminal();
    }

    /** Whether its client has reported anything about it, so that it may have been started. */
    public boolean isReported() {
        return status.client() != ClientStatus.PENDING || !history.tasks().equals(History.Tasks.UNHEARD);
    }

    /**
     * Whether it was stopped or evicted after its client had reported it, and the client has not reported its end.
     * Until then it keeps what no other allocation may use
     * ({@code engine/docs/reference/feasibility.md#allocations-that-are-shutting-down}).
     */
    public boolean isShuttingDown() {
        // Its worker may have started it before the first report, which must not let the region pass a limit.
        return isServerTerminal()
                && !status.client().isTerminal()
                && (isReported() || !held.limits().isEmpty());
    }

    /** The same allocation with another id. */
    public Allocation under(AllocationId newId) {
        return toBuilder().id(newId).build();
    }

    /** The same allocation with another status, written by entry {@code index}. */
    public Allocation withStatus(Status newStatus, long index) {
        return with(origin, newStatus, history, index);
    }

    /** The same allocation running under another version or deployment, written by entry {@code index}. */
    public Allocation withOrigin(Origin newOrigin, Status newStatus, long index) {
        return with(newOrigin, newStatus, history, index);
    }

    /** The same allocation with another origin, status and history, written by entry {@code index}. */
    public Allocation with(Origin newOrigin, Status newStatus, History newHistory, long index) {
        return toBuilder()
                .origin(newOrigin)
                .status(newStatus)
                .modifyIndex(index)
                .history(newHistory)
                .build();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds an allocation. Used by one thread. */
    public static final class Builder {
        private AllocationId id;
        private Slot slot;
        private String nodeId;
        private Origin origin;
        private Resources resources;
        private @Nullable AllocationId previous;
        private int score;
        private Status status;
        private long createIndex;
        private long modifyIndex;
        private Held held;
        private History history;

        private Builder(Allocation start) {
            id = start.id;
            slot = start.slot;
            nodeId = start.nodeId;
            origin = start.origin;
            resources = start.resources;
            previous = start.previous;
            score = start.score;
            status = start.status;
            createIndex = start.createIndex;
            modifyIndex = start.modifyIndex;
            held = start.held;
            history = start.history;
        }

        public Builder id(AllocationId value) {
            id = value;
            return this;
        }

        public Builder slot(Slot value) {
            slot = value;
            return this;
        }

        public Builder nodeId(String value) {
            nodeId = value;
            return this;
        }

        public Builder origin(Origin value) {
            origin = value;
            return this;
        }

        public Builder resources(Resources value) {
            resources = value;
            return this;
        }

        public Builder previous(@Nullable AllocationId value) {
            previous = value;
            return this;
        }

        public Builder score(int value) {
            score = value;
            return this;
        }

        public Builder status(Status value) {
            status = value;
            return this;
        }

        public Builder createIndex(long value) {
            createIndex = value;
            return this;
        }

        public Builder modifyIndex(long value) {
            modifyIndex = value;
            return this;
        }

        public Builder held(Held value) {
            held = value;
            return this;
        }

        public Builder history(History value) {
            history = value;
            return this;
        }

        public Allocation build() {
            return new Allocation(
                    id,
                    slot,
                    nodeId,
                    origin,
                    resources,
                    previous,
                    score,
                    status,
                    createIndex,
                    modifyIndex,
                    held,
                    history);
        }
    }
}
