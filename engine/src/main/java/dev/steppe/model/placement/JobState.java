package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Whether a job is as its specification wants, and if not, what it waits for ({@code engine/docs/jobs/jobs.md}).
 * Immutable.
 */
public final class JobState {
    /** Nothing is missing, and nothing is left to change. */
    public static final JobState CONVERGED = new JobState(Phase.CONVERGED, List.of());

    /** An evaluation is with a planner, or on its way there. */
    public static final JobState PLANNING = new JobState(Phase.PLANNING, List.of());

    private final Phase phase;
    private final List<Wait> waits;

    /** Every job is in exactly one phase. */
    public enum Phase {
        CONVERGED,
        PLANNING,
        /** The planner has done what can be done now; {@link #waits()} has the rest. */
        WAITING;

        /** Lower case, as shown to operators. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a job waits for. Later releases may add constants. */
    public enum Reason {
        /** In the queue, for a suitable node with enough free capacity. */
        CAPACITY("capacity"),
        /** In the queue, for room in the quota of its namespace. */
        QUOTA("its quota"),
        RESCHEDULE_DELAY("the reschedule delay"),
        /** At the latest until {@code lost_after} expires. */
        RECONNECTION("a disconnected node"),
        /** For the end of stopped allocations, or of {@code stop_on_client_after}. */
        CLIENT_STOP("a client to stop allocations"),
        /** At the latest until the progress deadline; or for as long as a region has to stay healthy. */
        HEALTH("the health of its deployment"),
        /** Of canaries, or the approval of a region. */
        PROMOTION("the promotion of its deployment"),
        RESUMPTION("an operator to resume its deployment"),
        OTHER_REGIONS("other regions"),
        /** An evaluation has failed, and is repeated. */
        PLANNING_RETRY("another attempt at planning"),
        PLANNING_PAUSED("an operator to resume planning"),
        ATTEMPTS_USED_UP("an operator: failed allocations are not rescheduled"),
        DRAINED("an operator: a drain has ended unfinished work"),
        /** Of a system job, which does not replace an allocation that an operator has stopped. */
        STOPPED("an operator: stopped allocations are not replaced"),
        DEPLOYMENT_FAILED("an operator: its deployment has failed"),
        /** An evaluation would change the job, but an upgrade starts and stops nothing. */
        EVALUATION("an operator to evaluate it"),
        /** In the queue, until other allocations give back enough of it. */
        LIMIT("a limit of the region"),
        /** The queue names them. */
        DEPENDENCIES("other jobs"),
        RELEASE("an operator to release it"),
        LOST_TOO_OFTEN("an operator: allocations were lost as often as max_losses allows"),
        /** Running allocations keep their earlier time limit until no reservation is in the way. */
        TIME_LIMIT("a job ahead in the queue, which its higher time limit would delay"),
        /** Placed allocations start when allocations of other jobs, such as their victims, have shut down. */
        START_ORDER("allocations of other jobs to shut down");

        private final String description;

        Reason(String description) {
            this.description = description;
        }

        /** As in the HTTP API: {@code reschedule-delay}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** For people; completes "the job waits for". */
        public String description() {
            return description;
        }
    }

    /** One reason for which a job, or one of its groups, waits. Immutable. */
    public static final class Wait {
        private final Reason reason;
        private final String group;
        private final int allocationCount;
        private final long untilMs;

        private Wait(Reason reason, String group, int allocationCount, long untilMs) {
            this.reason = Objects.requireNonNull(reason);
            this.group = Objects.requireNonNull(group);
            this.allocationCount = allocationCount;
            this.untilMs = untilMs;
        }

        /** A wait of the whole job that no time ends. */
        public static Wait of(Reason reason) {
            return new Wait(reason, "", 0, 0);
        }

        /** The same for so many allocations of a group. */
        public Wait withGroup(String newGroup, int newAllocationCount) {
            return new Wait(reason, newGroup, newAllocationCount, untilMs);
        }

        /** The same with another {@link #untilMs()}. */
        public Wait withUntilMs(long newUntilMs) {
            return new Wait(reason, group, allocationCount, newUntilMs);
        }

        public Reason reason() {
            return reason;
        }

        /** Empty if the whole job waits. */
        public String group() {
            return group;
        }

        /** 0 if the whole job waits. */
        public int allocationCount() {
            return allocationCount;
        }

        /** When the wait of the first allocation ends at the latest, Unix milliseconds; 0 if no such time is known. */
        public long untilMs() {
            return untilMs;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Wait that
                    && reason == that.reason
                    && group.equals(that.group)
                    && allocationCount == that.allocationCount
                    && untilMs == that.untilMs;
        }

        @Override
        public int hashCode() {
            return Objects.hash(reason.name(), group, allocationCount, untilMs);
        }

        @Override
        public String toString() {
            return reason.text()
                    + (group.isEmpty() ? "" : " (" + allocationCount + " of " + group + ")")
                    + (untilMs == 0 ? "" : " until " + untilMs);
        }

        record WaitJson(Reason reason, String group, int allocationCount, long untilMs) {}

        @JsonValue
        WaitJson toJson() {
            return new WaitJson(reason, group, allocationCount, untilMs);
        }

        @JsonCreator
        static Wait fromJson(WaitJson json) {
            return new Wait(json.reason(), json.group(), json.allocationCount(), json.untilMs());
        }
    }

    private JobState(Phase phase, List<Wait> waits) {
        this.phase = phase;
        this.waits = waits;
    }

    /** The state of a job that is not being planned: {@link #CONVERGED} if there is no wait. */
    public static JobState waitingFor(List<Wait> waits) {
        return waits.isEmpty() ? CONVERGED : new JobState(Phase.WAITING, List.copyOf(waits));
    }

    public Phase phase() {
        return phase;
    }

    /** Ordered by reason and group; empty unless the job is {@link Phase#WAITING}. */
    public List<Wait> waits() {
        return waits;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JobState that && phase == that.phase && waits.equals(that.waits);
    }

    @Override
    public int hashCode() {
        return Objects.hash(phase.name(), waits);
    }

    @Override
    public String toString() {
        return waits.isEmpty() ? phase.text() : "waiting for " + waits;
    }

    record Json(Phase phase, List<Wait> waits) {}

    @JsonValue
    Json toJson() {
        return new Json(phase, waits);
    }

    @JsonCreator
    static JobState fromJson(Json json) {
        return json.phase() == Phase.PLANNING ? PLANNING : waitingFor(json.waits());
    }
}
