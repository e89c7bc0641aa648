package dev.steppe.model.placement;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of an allocation that later decisions depend on ({@code engine/docs/reference/allocations.md#names}).
 * Times are log time in milliseconds; 0 = not known.
 *
 * @param next allocation that replaces it; null if none
 * @param preemptedBy allocation that preempted it; null if none
 * @param transition pending request to migrate, reschedule or stop it
 * @param tracker reschedule attempts of it and its predecessors
 * @param followUpEvalId evaluation scheduled to check it later; 0 = none
 * @param states client statuses set by the server, oldest first
 * @param tasks summary of its tasks, as reported by the client
 * @param createTimeMs when it was placed
 * @param modifyTimeMs when it last changed
 */
public record History(
        @Nullable AllocationId next,
        @Nullable AllocationId preemptedBy,
        Transition transition,
        Tracker tracker,
        long followUpEvalId,
        List<ServerState> states,
        Tasks tasks,
        long createTimeMs,
        long modifyTimeMs) {
    /** No history. */
    public static final History NONE =
            new History(null, null, Transition.NONE, Tracker.NONE, 0, List.of(), Tasks.UNHEARD, 0, 0);

    /** Takes an ordered copy. */
    public History {
        states = List.copyOf(states);
    }

    /**
     * What a drain, an operator or a deployment requested for the allocation.
     *
     * @param noShutdownDelay its client stops the tasks without their shutdown delays
     */
    public record Transition(
            boolean migrate,
            boolean reschedule,
            boolean forceReschedule,
            boolean migrateDisablePlacement,
            boolean noShutdownDelay) {
        /** No request. */
        public static final Transition NONE = new Transition(false, false, false, false);

        /** A transition that keeps the shutdown delays. */
        public Transition(
                boolean migrate, boolean reschedule, boolean forceReschedule, boolean migrateDisablePlacement) {
            this(migrate, reschedule, forceReschedule, migrateDisablePlacement, false);
        }

        /** What this or {@code other} requests. */
        public Transition and(Transition other) {
            return new Transition(
                    migrate || other.migrate,
                    reschedule || other.reschedule,
                    forceReschedule || other.forceReschedule,
                    migrateDisablePlacement || other.migrateDisablePlacement,
                    noShutdownDelay || other.noShutdownDelay);
        }
    }

    /** A client status set by the server, and when. */
    public record ServerState(Allocation.ClientStatus client, long atMs) {}

    /**
     * Summary of an allocation's tasks.
     *
     * @param finishedAtMs when the last task ended; 0 = none has ended
     * @param hasSucceeded whether there are tasks and all of them ended successfully
     * @param runningSinceMs since when the leader task, or else the oldest task, has run without a restart; 0 = not
     *     known
     */
    public record Tasks(long finishedAtMs, boolean hasSucceeded, long runningSinceMs) {
        /** The client has reported nothing. */
        public static final Tasks UNHEARD = new Tasks(0, false, 0);
    }

    /**
     * Reschedule attempts ({@code engine/docs/jobs/rescheduling.md}).
     *
     * @param attempts oldest first
     * @param last outcome of the last attempt
     * @param lossCount how often it and its predecessors were lost; 0 unless its group has {@code maxLosses}
     */
    public record Tracker(
            List<Attempt> attempts,
            Last last,
            @JsonUnlessDefault int lossCount) {
        /** No attempts. */
        public static final Tracker NONE = new Tracker(List.of(), Last.NEVER);

        /** Takes an ordered copy. */
        public Tracker {
            attempts = List.copyOf(attempts);
            if (lossCount < 0) {
                throw new IllegalArgumentException("Tracker.lossCount must not be negative: " + lossCount);
            }
        }

        /** A tracker without losses. */
        public Tracker(List<Attempt> attempts, Last last) {
            this(attempts, last, 0);
        }

        /** A copy with another number of losses. */
        public Tracker withLossCount(int newLossCount) {
            return newLossCount == lossCount ? this : new Tracker(attempts, last, newLossCount);
        }
    }

    /** One reschedule: the allocation that it replaced, and the delay before it. */
    public record Attempt(long atMs, @Nullable AllocationId previous, String previousNodeId, long delayMs) {}

    /** Outcome of the last reschedule attempt. */
    public enum Last {
        NEVER,
        PLACED,
        FOUND_NO_NODE
    }

    /** A copy with another transition. */
    public History withTransition(Transition newTransition) {
        return toBuilder().transition(newTransition).build();
    }

    /** A copy with another tracker. */
    public History withTracker(Tracker newTracker) {
        return toBuilder().tracker(newTracker).build();
    }

    /** A copy with other server states and another follow-up evaluation (0 = none). */
    public History withStates(List<ServerState> newStates, long newFollowUpEvalId) {
        return toBuilder().followUpEvalId(newFollowUpEvalId).states(newStates).build();
    }

    /** The history of an allocation that was replaced by {@code newNext} or preempted by {@code newPreemptedBy}. */
    public History withSuccessor(@Nullable AllocationId newNext, @Nullable AllocationId newPreemptedBy) {
        return toBuilder().next(newNext).preemptedBy(newPreemptedBy).build();
    }

    /** The history after the allocation's client reported its tasks at {@code nowMs}. */
    public History withTasks(Tasks newTasks, long nowMs) {
        return toBuilder().tasks(newTasks).modifyTimeMs(nowMs).build();
    }

    /** A builder that starts with the components of this record. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Builds a history. Used by one thread. */
    public static final class Builder {
        private @Nullable AllocationId next;
        private @Nullable AllocationId preemptedBy;
        private Transition transition;
        private Tracker tracker;
        private long followUpEvalId;
        private List<ServerState> states;
        private Tasks tasks;
        private long createTimeMs;
        private long modifyTimeMs;

        private Builder(History start) {
            next = start.next;
            preemptedBy = start.preemptedBy;
            transition = start.transition;
            tracker = start.tracker;
            followUpEvalId = start.followUpEvalId;
            states = start.states;
            tasks = start.tasks;
            createTimeMs = start.createTimeMs;
            modifyTimeMs = start.modifyTimeMs;
        }

        public Builder next(@Nullable AllocationId value) {
            next = value;
            return this;
        }

        public Builder preemptedBy(@Nullable AllocationId value) {
            preemptedBy = value;
            return this;
        }

        public Builder transition(Transition value) {
            transition = value;
            return this;
        }

        public Builder tracker(Tracker value) {
            tracker = value;
            return this;
        }

        public Builder followUpEvalId(long value) {
            followUpEvalId = value;
            return this;
        }

        public Builder states(List<ServerState> value) {
            states = value;
            return this;
        }

        public Builder tasks(Tasks value) {
            tasks = value;
            return this;
        }

        public Builder createTimeMs(long value) {
            createTimeMs = value;
            return this;
        }

        public Builder modifyTimeMs(long value) {
            modifyTimeMs = value;
            return this;
        }

        public History build() {
            return new History(
                    next, preemptedBy, transition, tracker, followUpEvalId, states, tasks, createTimeMs, modifyTimeMs);
        }
    }
}
