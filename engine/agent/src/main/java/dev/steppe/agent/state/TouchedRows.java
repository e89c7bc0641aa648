package dev.steppe.agent.state;

import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.state.Found.Interest;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs, nodes and keys that a view has changed and that blocking queries wait for. Other rows cost a look-up
 * each, and leave no object behind. On the thread of the feed.
 */
final class TouchedRows {
    /** Rows of a journal that are looked up one by one; a longer journal counts as touching all. */
    private static final int ROWS_MAX = 20_000;

    private final BlockingQueries queries;
    private final Set<Interest> touched = new HashSet<>();
    /** Neighbouring rows are mostly of one job. */
    private @Nullable JobKey lastJob;

    private TouchedRows(BlockingQueries queries) {
        this.queries = queries;
    }

    /** Null if there are too many rows to name. */
    static @Nullable Set<Interest> of(StateView view, BlockingQueries queries) {
        if (view.journal().rowCount() > ROWS_MAX) {
            return null;
        }
        TouchedRows rows = new TouchedRows(queries);
        rows.addAll(view, view.journal());
        return rows.touched;
    }

    private void addAll(StateView view, Journal journal) {
        journal.jobs().forEach(this::addJob);
        if (journal.hasJobs()) {
            add(new Found.OfScalingPolicies());
        }
        boolean hasNodeReads = queries.hasNodeReads();
        if (hasNodeReads) {
            journal.forEachNode(
                    ordinal -> add(new Found.OfNode(view.nodeAt(ordinal).node().id())));
        }
        for (String key : journal.keys()) {
            add(new Found.OfKey(key));
            addJob(ScalingHistory.TABLE.keyOf(key));
        }
        ReportedTasks.forEachChanged(view, row -> {
            addJob(row.job());
            if (hasNodeReads) {
                add(new Found.OfNode(row.nodeId()));
            }
        });
        for (long id : journal.evaluations()) {
            Evaluation row = view.evaluation(id);
            addJob(row == null ? null : row.job());
        }
        for (long id : journal.deployments()) {
            Deployment row = view.deployment(id);
            addJob(row == null ? null : row.job());
        }
    }

    private void addJob(@Nullable JobKey job) {
        if (job != null && !job.equals(lastJob)) {
            lastJob = job;
            add(new Found.OfJob(job));
        }
    }

    private void add(Interest rows) {
        if (queries.hasReadsOf(rows)) {
            touched.add(rows);
        }
    }
}
