package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.page.NameIndex;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index from a parent to its children: the jobs whose current version names it, whether or not it exists. Derived
 * from the jobs, so in neither hash nor snapshot. Immutable once its batch has ended.
 */
public final class ChildRows {
    final NameIndex<JobKey> ordinals;
    final Rows<Family> families;

    /**
     * The children of one parent.
     *
     * @param jobs row numbers in the job table; up to half of them are no longer children
     */
    record Family(OrdinalRun jobs, int childCount) {}

    ChildRows(NameIndex<JobKey> ordinals, Rows<Family> families) {
        this.ordinals = ordinals;
        this.families = families;
    }

    /** The row numbers of the children, of which up to half are no longer children. */
    public OrdinalRun ordinalsOf(JobKey parent) {
        int ordinal = ordinals.get(parent);
        return ordinal == NameIndex.ABSENT
                ? OrdinalRun.EMPTY
                : families.at(ordinal).jobs();
    }

    /** The current versions of the children, given the jobs of the same state. O(children). */
    public List<JobVersion> of(JobKey parent, Rows<Object> jobs) {
        OrdinalRun run = ordinalsOf(parent);
        List<JobVersion> children = new ArrayList<>();
        JobRow row = new JobRow(jobs);
        for (int i = 0; i < run.rowCount(); i++) {
            if (isChild(run.at(i), parent, jobs)) {
                children.add(Objects.requireNonNull(row.at(jobs, run.at(i)).current()));
            }
        }
        return children;
    }

    /** Whether there is a job at {@code ordinal}, which is of the parent's namespace, and it is a child. */
    static boolean isChild(int ordinal, JobKey parent, Rows<Object> jobs) {
        return parentIdOf(JobRow.specOf(jobs.orNull(ordinal))).equals(parent.id());
    }

    /** The id of the job's parent; empty if the job has no parent, or no version. */
    static String parentIdOf(@Nullable Job spec) {
        return spec == null ? "" : spec.lineage().parentId();
    }
}
