package dev.steppe.keyvalue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The last launch of a periodic job that did not take place, and why
 * ({@code engine/docs/jobs/jobs.md#skipped-launches}). The leader writes the row; apply does not read it.
 *
 * @param jobModifyIndex the job modify index of the version that was not launched
 * @param launchMs when the launch was due, in Unix milliseconds; 0 if the timetable is unreadable
 * @param lastLaunchMs the job's {@link StateReads#lastLaunchMs} afterwards
 * @param reason a clause for people
 */
public record SkippedLaunch(Cause cause, long jobModifyIndex, long launchMs, long lastLaunchMs, String reason) {
    /** The skipped launches, keyed by the job, which owns the row. */
    public static final KeyValueTable<JobKey, SkippedLaunch> TABLE = new KeyValueTable<>(
            "skipped-launch/",
            KeyCodec.JOB,
            RowCodec.json(
                    1,
                    skip -> new JsonFields()
                            .put("Cause", skip.cause.name())
                            .put("JobModifyIndex", skip.jobModifyIndex)
                            .put("LaunchMs", skip.launchMs)
                            .put("LastLaunchMs", skip.lastLaunchMs)
                            .put("Reason", skip.reason),
                    fields -> new SkippedLaunch(
                            Cause.valueOf(fields.text("Cause")),
                            fields.number("JobModifyIndex"),
                            fields.number("LaunchMs"),
                            fields.number("LastLaunchMs"),
                            fields.text("Reason"))),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    /** Why a launch was skipped; stored by name. */
    public enum Cause {
        /** The job prohibits overlap, and a child was unfinished. */
        OVERLAP,
        /** The launch time passed unnoticed, or the log did not accept the launch. */
        MISSED,
        /** The budget, the apply level or the rules of admission refused the launch. */
        REFUSED,
        /** The leader cannot read the timetable, so no launch is ever due. */
        UNREADABLE
    }

    /** The last skipped launch of the version {@code job}; null if it has skipped none, or the row is unreadable. */
    public static @Nullable SkippedLaunch of(StateReads state, JobVersion job) {
        KeyValue row = TABLE.stored(state, job.key());
        try {
            SkippedLaunch skip = row == null ? null : TABLE.decode(row);
            return skip != null && skip.jobModifyIndex == job.indexes().jobModifyIndex() ? skip : null;
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }

    /** Whether this row is still current: the job has not been launched since, or cannot be. */
    public boolean isCurrent(StateReads state, JobKey job) {
        return cause == Cause.UNREADABLE || state.lastLaunchMs(job) == lastLaunchMs;
    }

    /** A sentence for people. */
    public String message() {
        return cause == Cause.UNREADABLE
                ? "It is not launched: " + reason + "."
                : "Its launch of " + Instant.ofEpochMilli(launchMs) + " was skipped: " + reason + ".";
    }
}
