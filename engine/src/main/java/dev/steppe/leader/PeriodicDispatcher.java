package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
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
 */
final class PeriodicDispatcher {
    private final Map<JobKey, Entry> entries = new TreeMap<>();
    /** Immutable: replaced as a whole. */
    private SortedMap<JobKey, String> skipped = Collections.emptySortedMap();

    private final DeadlineQueue<JobKey> launches = new DeadlineQueue<>();

    /** A periodic job, and when its next child is due. */
    private record Entry(long createIndex, long jobModifyIndex, Timetable times, long dueMs) {}

    /** Jobs that cannot start a child, each with the reason in a message. The map is immutable. */
    SortedMap<JobKey, String> skipped() {
        return skipped;
    }

    /** This server leads: reads every periodic job of {@code view}. */
    void start(StateView view) {
        stop();
        view.forEachJob(
                spec -> spec.lineage().periodic() != null,
                row -> follow(row, Math.max(row.submitTimeMs(), view.lastLaunchMs(row.key()))));
    }

    /** This server no longer leads: forgets everything. */
    void stop() {
        entries.clear();
        launches.clear();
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
                    && known.createIndex() == row.indexes().createIndex()
                    && known.jobModifyIndex() == row.indexes().jobModifyIndex();
            if (row == null || row.stopped()) {
                forget(key);
            } else if (!isKnown) {
                follow(row, row.submitTimeMs());
            }
        }
    }

    /** Proposes a child for each job that is due at {@code wallMs}. */
    void onTime(long wallMs, Consumer<Command> proposals) {
        if (wallMs < launches.nextMs()) {
            return;
        }
        for (JobKey key : launches.takeDue(wallMs)) {
            Entry entry = Objects.requireNonNull(entries.get(key));
            proposals.accept(new Command.LaunchPeriodic(key, entry.dueMs()));
            schedule(key, entry, wallMs);
        }
    }

    private void follow(JobVersion row, long sinceMs) {
        Lineage.Periodic periodic = row.spec().lineage().periodic();
        if (periodic == null || !periodic.enabled() || row.stopped()) {
            forget(row.key());
            return;
        }
        Timetable times = Timetable.read(periodic.crons(), periodic.timeZone());
        note(row.key(), times.problem());
        Entry entry = new Entry(row.indexes().createIndex(), row.indexes().jobModifyIndex(), times, Long.MAX_VALUE);
        schedule(row.key(), entry, sinceMs);
    }

    private void schedule(JobKey key, Entry entry, long afterMs) {
        long dueMs = entry.times().nextMs(afterMs).orElse(DeadlineQueue.NEVER);
        entries.put(key, new Entry(entry.createIndex(), entry.jobModifyIndex(), entry.times(), dueMs));
        launches.set(key, dueMs);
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
