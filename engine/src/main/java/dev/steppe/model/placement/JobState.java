package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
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

    /** What a job waits for. It gets no further constants; see {@link Wait#codedReason()}. */
    public enum Reason {
        /** The job waits in the queue for a suitable node with enough free capacity. */
        CAPACITY(ReasonCode.AWAITS_CAPACITY),
        /** The job waits in the queue for room in the quota of its namespace. */
        QUOTA(ReasonCode.AWAITS_QUOTA),
        RESCHEDULE_DELAY(ReasonCode.AWAITS_RESCHEDULE_DELAY),
        /** The job waits for a disconnected node, at the latest until {@code lost_after} expires. */
        RECONNECTION(ReasonCode.AWAITS_RECONNECTION),
        /** The job waits for the end of stopped allocations, or of {@code stop_on_client_after}. */
        CLIENT_STOP(ReasonCode.AWAITS_CLIENT_STOP),
        /**
         * The job waits for the health of its deployment, at the latest until the progress deadline; or for as long as
         * a region has to stay healthy.
         */
        HEALTH(ReasonCode.AWAITS_HEALTH),
        /** The job waits for the promotion of canaries, or the approval of a region. */
        PROMOTION(ReasonCode.AWAITS_PROMOTION),
        RESUMPTION(ReasonCode.AWAITS_RESUMPTION),
        OTHER_REGIONS(ReasonCode.AWAITS_OTHER_REGIONS),
        /** An evaluation has failed, and is repeated. */
        PLANNING_RETRY(ReasonCode.AWAITS_PLANNING_RETRY),
        PLANNING_PAUSED(ReasonCode.PLANNING_PAUSED),
        ATTEMPTS_USED_UP(ReasonCode.ATTEMPTS_USED_UP),
        DRAINED(ReasonCode.WORK_DRAINED),
        /** An operator has stopped an allocation of a system job, which does not replace it. */
        STOPPED(ReasonCode.WORK_STOPPED),
        DEPLOYMENT_FAILED(ReasonCode.DEPLOYMENT_FAILED),
        /** An evaluation would change the job, but an upgrade starts and stops nothing. */
        EVALUATION(ReasonCode.AWAITS_EVALUATION),
        /** The job waits in the queue until other allocations release enough of a limit of the region. */
        LIMIT(ReasonCode.AWAITS_LIMIT),
        /** The job waits for other jobs, which the queue names. */
        DEPENDENCIES(ReasonCode.AWAITS_DEPENDENCIES),
        RELEASE(ReasonCode.AWAITS_RELEASE),
        LOST_TOO_OFTEN(ReasonCode.LOST_TOO_OFTEN),
        /** Running allocations keep their earlier time limit until no reservation is in the way. */
        TIME_LIMIT(ReasonCode.AWAITS_TIME_LIMIT),
        /** Placed allocations start when allocations of other jobs, such as their victims, have shut down. */
        START_ORDER(ReasonCode.AWAITS_START_ORDER);

        private static final Map<ReasonCode, Reason> BY_CODE = // look-up only
                Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Reason::code, reason -> reason));

        @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
        private final ReasonCode code;

        Reason(ReasonCode code) {
            this.code = code;
        }

        /** The same reason as a constant of the open type. */
        public ReasonCode code() {
            return code;
        }

        /** As in the HTTP API: {@code reschedule-delay}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** The reason for people, which completes "the job waits for". */
        public String description() {
            return code.reason().text();
        }
    }

    /** One reason for which a job, or one of its groups, waits. Immutable. */
    public static final class Wait {
        /** Orders waits by the nearest constant, then by group, and then by code. */
        @Internal
        public static final Comparator<Wait> ORDER =
                Comparator.comparing(Wait::reason).thenComparing(Wait::group).thenComparing(Wait::codedReason);

        private final CodedReason reason;
        private final Reason nearest;
        private final String group;
        private final int allocationCount;
        private final long untilMs;

        private Wait(CodedReason reason, String group, int allocationCount, long untilMs) {
            this.reason = reason;
            nearest = Objects.requireNonNull(
                    reason.code().nearestIn(Reason.BY_CODE),
                    "the reason of a wait maps to no constant of JobState.Reason");
            this.group = Objects.requireNonNull(group);
            this.allocationCount = allocationCount;
            this.untilMs = untilMs;
        }

        /** A wait of the whole job that no time ends. */
        public static Wait of(Reason reason) {
            return ofCoded(reason.code().reason());
        }

        /**
         * A wait of the whole job that no time ends. The code of the reason, or one of its nearest codes, must be that
         * of a {@link Reason}.
         */
        @Internal
        public static Wait ofCoded(CodedReason reason) {
            return new Wait(reason, "", 0, 0);
        }

        /** The same wait for so many allocations of a group. */
        public Wait withGroup(String newGroup, int newAllocationCount) {
            return new Wait(reason, newGroup, newAllocationCount, untilMs);
        }

        /** The same wait with another {@link #untilMs()}. */
        public Wait withUntilMs(long newUntilMs) {
            return new Wait(reason, group, allocationCount, newUntilMs);
        }

        /** The constant that is nearest to {@link #codedReason()}. */
        public Reason reason() {
            return nearest;
        }

        /** The exact reason. Its text completes "the job waits for". JSON has only the nearest constant. */
        public CodedReason codedReason() {
            return reason;
        }

        /** The group that waits; empty if the whole job waits. */
        public String group() {
            return group;
        }

        /** How many allocations wait; 0 if the whole job waits. */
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
                    && reason.equals(that.reason)
                    && group.equals(that.group)
                    && allocationCount == that.allocationCount
                    && untilMs == that.untilMs;
        }

        @Override
        public int hashCode() {
            return Objects.hash(reason, group, allocationCount, untilMs);
        }

        @Override
        public String toString() {
            return nearest.text()
                    + (group.isEmpty() ? "" : " (" + allocationCount + " of " + group + ")")
                    + (untilMs == 0 ? "" : " until " + untilMs);
        }

        record WaitJson(Reason reason, String group, int allocationCount, long untilMs) {}

        @JsonValue
        WaitJson toJson() {
            return new WaitJson(nearest, group, allocationCount, untilMs);
        }

        @JsonCreator
        static Wait fromJson(WaitJson json) {
            return new Wait(json.reason().code().reason(), json.group(), json.allocationCount(), json.untilMs());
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

    /** The waits, ordered by reason and group; empty unless the job is {@link Phase#WAITING}. */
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
