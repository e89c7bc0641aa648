package dev.steppe.state;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.JobRow;
import org.jspecify.annotations.Nullable;

/**
 * Reads jobs one by one, oldest first, so that a reader can pause between any two. It creates no records. The state
 * must not change meanwhile, which a view never does. Owned by one thread.
 */
@Internal
public final class JobCursor {
    private final Rows<Object> rows;
    private final JobRow row;
    /** The ordinals to read; null = all. */
    private final @Nullable OrdinalRun run;

    private int nextPlace;

    private JobCursor(Rows<Object> rows, @Nullable OrdinalRun run) {
        this.rows = rows;
        this.run = run;
        row = new JobRow(rows);
    }

    /** A cursor over every job that has a row, including jobs that are only staged, or purged and not yet collected. */
    public static JobCursor ofAll(StateReads state) {
        return new JobCursor(state.jobRows(), null);
    }

    /**
     * A cursor over the children of {@code parent}. It may include former children, so the caller must check the
     * lineage.
     */
    public static JobCursor ofFamily(StateReads state, JobKey parent) {
        return new JobCursor(state.jobRows(), state.childRows().ordinalsOf(parent));
    }

    /** Moves to the next job; false if there is none. */
    public boolean next() {
        int ordinal = run == null ? rows.next(nextPlace) : nextIn(run);
        if (ordinal == Rows.ABSENT) {
            return false;
        }
        nextPlace = run == null ? ordinal + 1 : nextPlace;
        row.at(rows, ordinal);
        return true;
    }

    private int nextIn(OrdinalRun ordinals) {
        while (nextPlace < ordinals.rowCount()) {
            int ordinal = ordinals.at(nextPlace++);
            if (rows.has(ordinal)) {
                return ordinal;
            }
        }
        return Rows.ABSENT;
    }

    public JobKey key() {
        return row.key();
    }

    /** The current specification; null if the job has none. */
    public @Nullable Job spec() {
        return row.spec();
    }

    public boolean hasDeployments() {
        return row.deployments().rowCount() > 0;
    }
}
