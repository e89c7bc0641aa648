package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.time.Timeline;
import dev.steppe.model.timetable.Timetable;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Starts the children of periodic jobs at their times. Owned by the leader agent. Times are Unix milliseconds of the
 * leader's wall clock, as cron expressions refer to it. A child is named by its launch time, so that two leaders cannot
 * start it twice.
 *
 * <p>If launch times passed without a leader, only the first one after the last child is made up for. A job whose
 * schedule this server cannot read, because its JDK does not know the time zone, starts no children here;
 * {@link #skipped()} names it.
 *
 * <p>A clock that is set back by up to {@link Timeline#SKEW_MAX_MS} repeats no launch time. After a larger step, jobs
 * follow the new time, and only the names of the children prevent repetitions.
 */
final class PeriodicDispatcher {
    private final Map<JobKey, Entry> entries = new TreeMap<>();
    /** The skipped jobs with their reasons. The map is immutable, and replaced as a whole. */
    private SortedMap<JobKey, String> skipped = Collections.emptySortedMap();

    private final DeadlineQueue<JobKey> launches = new DeadlineQueue<>();

    /** An upper bound of the times from which the entries are scheduled. */
    private long latestSinceMs;
    /** The wall clock of the last duty cycle. */
    private long lastWallMs;

    /**
     * A periodic job, whose next child is due at its first launch time after {@code sinceMs}.
     *
     * @param reachedMs {@code sinceMs} before the clock was last set back; 0 if it never was
     */
    private record Entry(JobVersion.Indexes indexes, Timetable times, long sinceMs, long reachedMs) {
        Entry since(long newSinceMs) {
            return new Entry(indexes, times, newSinceMs, reachedMs);
        }

        long dueMs() {
            return times.nextMs(sinceMs).orElse(DeadlineQueue.NEVER);
        }
    }

    /**
     * A launch that is due.
     *
     * @param jobModifyIndex of the parent's version
     * @param firstMissedMs the next launch time if that has passed too, as may others up to {@code wallMs}; else 0
     */
    record Due(Command.LaunchPeriodic command, long jobModifyIndex, long firstMissedMs, long wallMs) {}

    /** Jobs that cannot start a child, each with the reason in a message. The map is immutable. */
    SortedMap<JobKey, String> skipped() {
        return skipped;
    }

    /** This server leads: reads every periodic job of {@code view}. */
    void start(StateView view) {
        stop();
        view.forEachJob(spec -> spec.lineage().periodic() != null, row -> follow(row, handledUntilMs(row, view)));
    }

    /** The time of the job's submission or of its last launch, also a skipped one, whichever the log has later. */
    private static long handledUntilMs(JobVersion row, StateView view) {
        SkippedLaunch skip = SkippedLaunch.of(view, row);
        if (skip != null && skip.cause() == SkippedLaunch.Cause.REFUSED && skip.isCurrent(view, row.key())) {
            return skip.launchMs();
        }
        long launchMs = view.lastLaunchMs(row.key());
        JobVersion child = view.job(new Command.LaunchPeriodic(row.key(), launchMs).child());
        boolean hasLaunchedSince =
                child != null && child.indexes().createIndex() > row.indexes().jobModifyIndex();
        return hasLaunchedSince ? launchMs : Math.max(row.submitTimeMs(), launchMs);
    }

    /** This server no longer leads: forgets everything. */
    void stop() {
        entries.clear();
        launches.clear();
        latestSinceMs = 0;
        lastWallMs = 0;
        skipped = Collections.emptySortedMap();
    }

    /** The view directly after the last one was published. */
    void published(StateView view) {
        if (!view.journal().hasPeriodicJobs()) {
            return;
        }
        for (JobKey key : view.journal().jobs()) {
            JobVersion row = view.job(key);
            Entry known = entries.get(key);
            if (known == null && (row == null || row.spec().lineage().periodic() == null)) {
                continue; // It is neither scheduled nor skipped.
            }
            boolean isKnown = row != null
                    && known != null
                    && known.indexes().createIndex() == row.indexes().createIndex()
                    && known.indexes().jobModifyIndex() == row.indexes().jobModifyIndex();
            if (row == null || row.stopped()) {
                forget(key);
            } else if (!isKnown) {
                // The submit time is by the clock of any server, which may be far behind.
                long sinceMs = handledUntilMs(row, view);
                follow(row, sinceMs < lastWallMs - Timeline.SKEW_MAX_MS ? lastWallMs : sinceMs);
            }
        }
    }

    /** Proposes a child for each job that is due at {@code wallMs}. */
    void onTime(long wallMs, Consumer<Due> proposals) {
        lastWallMs = wallMs;
        if (latestSinceMs > wallMs + Timeline.SKEW_MAX_MS) {
            setBack(wallMs);
        }
        if (wallMs < launches.nextMs()) {
            return;
        }
        for (JobKey key : launches.takeDue(wallMs)) {
            Entry entry = Objects.requireNonNull(entries.get(key));
            long dueMs = entry.dueMs();
            if (dueMs <= entry.reachedMs() && entry.reachedMs() <= wallMs) {
                schedule(key, entry.since(entry.reachedMs())); // The clock was behind, so this time was not missed.
            } else {
                long nextMs = entry.since(dueMs).dueMs();
                proposals.accept(new Due(
                        new Command.LaunchPeriodic(key, dueMs),
                        entry.indexes().jobModifyIndex(),
                        nextMs <= wallMs ? nextMs : 0,
                        wallMs));
                schedule(key, entry.since(wallMs));
            }
        }
    }

    /** Reschedules from now every job that was scheduled from a time in the future. */
    private void setBack(long wallMs) {
        latestSinceMs = 0;
        new TreeMap<>(entries).forEach((key, entry) -> {
            boolean isAhead = entry.sinceMs() > wallMs + Timeline.SKEW_MAX_MS;
            schedule(key, isAhead ? new Entry(entry.indexes(), entry.times(), wallMs, entry.sinceMs()) : entry);
        });
    }

    private void follow(JobVersion row, long sinceMs) {
        Lineage.Periodic periodic = row.spec().lineage().periodic();
        if (periodic == null || !periodic.enabled() || row.stopped()) {
            forget(row.key());
            return;
        }
        Timetable times = Timetable.read(periodic.crons(), periodic.timeZone());
        note(row.key(), times.problem());
        schedule(row.key(), new Entry(row.indexes(), times, sinceMs, 0));
    }

    private void schedule(JobKey key, Entry entry) {
        entries.put(key, entry);
        launches.set(key, entry.dueMs());
        latestSinceMs = Math.max(latestSinceMs, entry.sinceMs());
    }

    private void forget(JobKey key) {
        entries.remove(key);
        launches.remove(key);
        note(key, "");
    }

    /** Records why the job is skipped; empty = it is not. */
    private void note(JobKey key, String reason) {
        if (reason.isEmpty() && !skipped.containsKey(key)) {
            return;
        }
        TreeMap<JobKey, String> next = new TreeMap<>(skipped);
        next.remove(key);
        if (!reason.isEmpty()) {
            next.put(key, reason);
        }
        skipped = Collections.unmodifiableSortedMap(next);
    }
}
