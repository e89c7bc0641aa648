package dev.steppe.state.table;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.page.NameIndex;
import dev.steppe.state.page.OrdinalRun;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.ChildRows.Family;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Indexes jobs by their current versions, so that nobody scans the job table for the children of a parent or for the
 * jobs that run on every node. Owned by the thread of the transaction.
 */
final class JobLookups {
    private final TreeSet<JobKey> onEveryNode = new TreeSet<>();
    private final RowTable<Family> families = new RowTable<>();
    private ChildRows children = new ChildRows(NameIndex.empty(), families.rows());

    /** Jobs whose current version runs on every node, ordered; read-only. */
    SortedSet<JobKey> onEveryNode() {
        return onEveryNode;
    }

    /** The children, with the writes of this batch. */
    ChildRows children() {
        return children;
    }

    /** Whether a job with this current specification, which may be null, is in an index. */
    static boolean isIndexed(@Nullable Job spec) {
        return isOnEveryNode(spec) || !ChildRows.parentIdOf(spec).isEmpty();
    }

    private static boolean isOnEveryNode(@Nullable Job spec) {
        return spec != null && spec.type().isOnEveryNode();
    }

    /**
     * Updates the indexes after the job at {@code ordinal} of {@code jobs} was written; its current specification was
     * {@code before}.
     */
    void onWrite(int ordinal, @Nullable Job before, Rows<Object> jobs) {
        JobKey key = JobRow.keyOf(jobs.at(ordinal));
        Job spec = JobRow.specOf(jobs.at(ordinal));
        if (isOnEveryNode(spec)) {
            onEveryNode.add(key);
        } else if (isOnEveryNode(before)) {
            onEveryNode.remove(key);
        }
        String formerParentId = ChildRows.parentIdOf(before);
        String parentId = ChildRows.parentIdOf(spec);
        if (parentId.equals(formerParentId)) {
            return;
        }
        if (!formerParentId.isEmpty()) {
            removeChild(new JobKey(key.namespace(), formerParentId), jobs);
        }
        if (!parentId.isEmpty()) {
            addChild(new JobKey(key.namespace(), parentId), ordinal);
        }
    }

    private void addChild(JobKey parent, int child) {
        NameIndex<JobKey> ordinals = children.ordinals;
        int ordinal = ordinals.get(parent);
        if (ordinal == NameIndex.ABSENT) {
            int next = families.rows().ordinalCount();
            families.append(0, next, new Family(OrdinalRun.EMPTY.with(child), 1), 0, false);
            ordinals = ordinals.with(parent, next);
        } else {
            Family family = families.rows().at(ordinal);
            OrdinalRun run = family.jobs();
            if (child > run.at(run.rowCount() - 1)) {
                run = run.with(child);
            } else if (!run.contains(child)) {
                run = run.including(child);
            }
            families.replace(ordinal, new Family(run, family.childCount() + 1), 0, false);
        }
        children = new ChildRows(ordinals, families.rows());
    }

    /** Removes a child in amortised O(1): the row numbers of former children are dropped when they are the majority. */
    private void removeChild(JobKey parent, Rows<Object> jobs) {
        NameIndex<JobKey> ordinals = children.ordinals;
        int ordinal = ordinals.get(parent);
        Family family = families.rows().at(ordinal);
        int childCount = family.childCount() - 1;
        if (childCount == 0) {
            families.remove(ordinal);
            ordinals = ordinals.without(parent);
        } else {
            OrdinalRun run = family.jobs();
            if (2 * childCount < run.rowCount()) {
                run = run.retain(job -> ChildRows.isChild(job, parent, jobs));
            }
            families.replace(ordinal, new Family(run, childCount), 0, false);
        }
        children = new ChildRows(ordinals, families.rows());
    }

    /** Ends the batch: {@link #children()} may then be shared with readers. */
    void endBatch() {
        families.endBatch();
    }
}
