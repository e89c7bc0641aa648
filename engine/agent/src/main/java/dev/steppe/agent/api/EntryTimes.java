package dev.steppe.agent.api;

import dev.steppe.jobspec.Times;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.StateView;

/**
 * When things happened, for people. Rows have log time, or only the index of a log entry; the API has Unix time. The
 * {@link Timeline} of the state translates both. A region below level 2 has none, and shows what this server has
 * observed since it started. Thread-safe.
 */
public final class EntryTimes {
    private final Timeline timeline;
    private final ObservedTimes observed;

    /** Knows no time yet. */
    public EntryTimes() {
        this(Timeline.NONE, new ObservedTimes());
    }

    private EntryTimes(Timeline timeline, ObservedTimes observed) {
        this.timeline = timeline;
        this.observed = observed;
    }

    /** The times of a state with this timeline. */
    EntryTimes with(Timeline newTimeline) {
        return new EntryTimes(newTimeline, observed);
    }

    /** Records a view that was applied at {@code wallMs}; views come in their order. */
    public void applied(StateView view, long wallMs) {
        if (view.timeline().current() == null) {
            observed.applied(view, wallMs);
        }
    }

    private boolean isStored() {
        return timeline.current() != null;
    }

    /** Unix milliseconds of a log time that has passed; 0 for 0, which stands for never. */
    public long wallMs(long logTimeMs) {
        return logTimeMs == 0 ? 0 : isStored() ? timeline.wallMs(logTimeMs) : observed.wallMs(logTimeMs);
    }

    /** Unix milliseconds of a log time in the future, as expected when entry {@code index} was written. */
    long expectedMs(long logTimeMs, long index) {
        return isStored() ? timeline.wallMs(logTimeMs, index) : observed.wallMs(logTimeMs);
    }

    /** Unix milliseconds of a deadline, as expected when it was set, {@code durationMs} before it is due. */
    long deadlineMs(long dueLogTimeMs, long durationMs) {
        return wallMs(Math.max(1, dueLogTimeMs - durationMs)) + durationMs;
    }

    /** Unix milliseconds at which the entry was written; 0 for 0, which stands for none. */
    public long appliedMs(long index) {
        return index == 0 ? 0 : isStored() ? timeline.writtenMs(index) : observed.appliedMs(index);
    }

    /** The same in nanoseconds. */
    public long appliedNanos(long index) {
        return appliedMs(index) * Times.NANOS_PER_MILLI;
    }

    /** Unix nanoseconds of a log time that has passed. */
    long wallNanos(long logTimeMs) {
        return wallMs(logTimeMs) * Times.NANOS_PER_MILLI;
    }
}
