package dev.steppe.codec;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.util.List;

/** Codecs of the history of allocations. */
public final class HistoryCodecs {
    /** A requested transition of an allocation; one byte if there is none. */
    static final ValueCodec<History.Transition> TRANSITION = ValueCodec.<History.Transition>of(
                    HistoryCodecs::putTransition, HistoryCodecs::takeTransition)
            .unless(History.Transition.NONE);

    /** The reported states of an allocation's tasks; one byte if there are none. */
    static final ValueCodec<History.Tasks> TASKS = ValueCodec.<History.Tasks>of(
                    (tasks, out) -> out.var(tasks.finishedAtMs())
                            .flag(tasks.hasSucceeded())
                            .var(tasks.runningSinceMs()),
                    in -> new History.Tasks(in.var(), in.flag(), in.var()))
            .unless(History.Tasks.UNHEARD);

    /** The reported states of tasks of several allocations. */
    static final ValueCodec<List<History.Tasks>> REPORTED = TASKS.rows();

    /** Written in place of the code of a tracker's last attempt: a number of losses follows, and then that code. */
    private static final int HAS_LOSSES = 63;

    private static final ValueCodec<List<History.Attempt>> ATTEMPTS = ValueCodec.<History.Attempt>of(
                    (attempt, out) -> {
                        out.var(attempt.atMs());
                        BasicCodecs.ALLOCATION_ID.putOptional(attempt.previous(), out);
                        out.text(attempt.previousNodeId()).var(attempt.delayMs());
                    },
                    in -> new History.Attempt(
                            in.var(), BasicCodecs.ALLOCATION_ID.takeOptional(in), in.text(), in.var()))
            .rows();

    private static final ValueCodec<History.Tracker> TRACKER = ValueCodec.<History.Tracker>of(
                    HistoryCodecs::putTracker, HistoryCodecs::takeTracker)
            .unless(History.Tracker.NONE);

    private static final ValueCodec<List<History.ServerState>> STATES = ValueCodec.<History.ServerState>of(
                    (state, out) -> {
                        EnumCodec.CLIENT_STATUS.put(state.client(), out);
                        out.var(state.atMs());
                    },
                    in -> new History.ServerState(EnumCodec.CLIENT_STATUS.take(in), in.var()))
            .rows();

    /** The history of an allocation; one byte if it is empty, and about twelve if the allocation only runs. */
    public static final ValueCodec<History> HISTORY = ValueCodec.<History>of(
                    (history, out) -> {
                        BasicCodecs.ALLOCATION_ID.putOptional(history.next(), out);
                        BasicCodecs.ALLOCATION_ID.putOptional(history.preemptedBy(), out);
                        TRANSITION.put(history.transition(), out);
                        TRACKER.put(history.tracker(), out);
                        out.var(history.followUpEvalId());
                        STATES.put(history.states(), out);
                        TASKS.put(history.tasks(), out);
                        // The difference takes fewer bytes than the time.
                        out.var(history.createTimeMs()).var(history.modifyTimeMs() - history.createTimeMs());
                    },
                    HistoryCodecs::takeHistory)
            .unless(History.NONE);

    private HistoryCodecs() {}

    /**
     * Writes a transition as four flags. If the shutdown delay is skipped, four unset flags come first, which no
     * earlier build wrote.
     */
    private static void putTransition(History.Transition transition, ValueWriter out) {
        if (transition.noShutdownDelay()) {
            out.flag(false).flag(false).flag(false).flag(false);
        }
        out.flag(transition.migrate())
                .flag(transition.reschedule())
                .flag(transition.forceReschedule())
                .flag(transition.migrateDisablePlacement());
    }

    private static History.Transition takeTransition(WireReader in) throws MalformedBytes {
        History.Transition first = new History.Transition(in.flag(), in.flag(), in.flag(), in.flag());
        return first.equals(History.Transition.NONE)
                ? new History.Transition(in.flag(), in.flag(), in.flag(), in.flag(), true)
                : first;
    }

    private static void putTracker(History.Tracker tracker, ValueWriter out) {
        ATTEMPTS.put(tracker.attempts(), out);
        if (tracker.lossCount() > 0) {
            out.var(HAS_LOSSES).var(tracker.lossCount());
        }
        EnumCodec.LAST_ATTEMPT.put(tracker.last(), out);
    }

    private static History.Tracker takeTracker(WireReader in) throws MalformedBytes {
        List<History.Attempt> attempts = ATTEMPTS.take(in);
        int code = in.number();
        if (code != HAS_LOSSES) {
            return new History.Tracker(attempts, EnumCodec.LAST_ATTEMPT.constant(code));
        }
        int lossCount = in.number();
        if (lossCount <= 0) {
            throw MalformedBytes.unsupported("a tracker has " + lossCount + " losses");
        }
        return new History.Tracker(attempts, EnumCodec.LAST_ATTEMPT.take(in), lossCount);
    }

    private static History takeHistory(WireReader in) throws MalformedBytes {
        AllocationId next = BasicCodecs.ALLOCATION_ID.takeOptional(in);
        AllocationId preemptedBy = BasicCodecs.ALLOCATION_ID.takeOptional(in);
        History.Transition transition = TRANSITION.take(in);
        History.Tracker tracker = TRACKER.take(in);
        long followUpEvalId = in.var();
        List<History.ServerState> states = STATES.take(in);
        History.Tasks tasks = TASKS.take(in);
        long createTimeMs = in.var();
        return new History(
                next,
                preemptedBy,
                transition,
                tracker,
                followUpEvalId,
                states,
                tasks,
                createTimeMs,
                createTimeMs + in.var());
    }
}
