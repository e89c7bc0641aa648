package dev.steppe.leader;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.Claims;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.planner.JobInspection;
import dev.steppe.planner.Planner;
import dev.steppe.queue.QueueReport;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link JobSweep} that plans: dry runs of a slice of the jobs. Owned by a planner agent. It has a
 * planner of its own for each pass, so that it neither trusts nor disturbs the caches of the agent's planner.
 */
final class JobExaminer {
    /** A slice ends with the job that reaches this cost. */
    static final int SLICE_ROWS = 1_000;

    /** What a job costs besides its rows and nodes. */
    private static final int JOB_ROWS = 16;
    /** The additional cost of a job that finds no node, for the report of its failure. */
    private static final int FAILURE_ROWS = 256;

    /** How many finished tasks cost as much as one row. Smaller slices would mostly pay for waking the threads. */
    private static final int SKIPPED_PER_ROW = 16;

    /** A planner keeps its last view on the heap; it is dropped if real work holds up the pass for so many entries. */
    private static final long IDLE_ENTRIES_MAX = 1 << 14;

    private @Nullable Planner planner;
    private AppendedView.@Nullable Lineage lineage;
    private long plannedIndex;

    /** The jobs from {@code fromOrdinal} on, in {@code view} under its {@code claims}, at log time {@code nowMs}. */
    record Slice(AppendedView view, Claims claims, int fromOrdinal, long nowMs) {}

    /**
     * The result of a slice.
     *
     * @param nextOrdinal where the next slice begins; {@link StateContent#NONE} at the end of the pass
     * @param rowCount its cost: the rows and nodes that were read
     */
    record Report(Slice slice, List<Finding> findings, int nextOrdinal, long rowCount) {}

    /** An evaluation of {@code job} would make this {@code change}. */
    record Finding(JobKey job, String change) {}

    /** Called in every duty cycle with the index of the newest view. */
    void onIndex(long index) {
        if (planner != null && Math.abs(index - plannedIndex) > IDLE_ENTRIES_MAX) {
            planner = null;
        }
    }

    /** Examines jobs with a planner like {@code model}, as long as the agent {@code isIdle}. */
    Report examine(Slice slice, Planner model, BooleanSupplier isIdle) {
        if (!slice.view().lineage().equals(lineage)) {
            lineage = slice.view().lineage();
            planner = null;
        }
        StateView view = slice.view().uncommitted();
        plannedIndex = view.index();
        StateContent content = view.content();
        List<Finding> findings = new ArrayList<>();
        long rowCount = 0;
        int skippedCount = 0;
        int ordinal = content.jobFrom(slice.fromOrdinal());
        while (ordinal != StateContent.NONE && rowCount < SLICE_ROWS && isIdle.getAsBoolean()) {
            if (content.hasSucceededAtOnce(ordinal)) {
                rowCount += skippedCount++ % SKIPPED_PER_ROW == 0 ? 1 : 0;
            } else {
                rowCount += examine(content.jobKeyAt(ordinal), slice, model, findings);
            }
            ordinal = content.jobFrom(ordinal + 1);
        }
        if (ordinal == StateContent.NONE) {
            planner = null;
        }
        return new Report(slice, findings, ordinal, rowCount);
    }

    /** No evaluation changes a batch job whose success is stored, and an idle engine may keep many such jobs. */
    private static boolean isHistory(JobVersion job, StateView view) {
        KeyValue outcome = job.spec().type() == JobType.BATCH ? RunOutcomes.row(view, job.key(), job) : null;
        return outcome != null && RunOutcomes.isSuccess(outcome) && !view.isUnderWay(job.key());
    }

    /** Examines one job, adds its finding to {@code findings}, and returns the cost in rows. */
    private long examine(JobKey key, Slice slice, Planner model, List<Finding> findings) {
        StateView view = slice.view().uncommitted();
        JobVersion job = view.job(key);
        if (job != null && isHistory(job, view)) {
            return 1;
        }
        return JOB_ROWS + (job == null ? 0 : plan(job, slice, model, findings));
    }

    private long plan(JobVersion job, Slice slice, Planner model, List<Finding> findings) {
        StateView view = slice.view().uncommitted();
        JobInspection inspection = new JobInspection(view, job, slice.nowMs());
        if (!inspection.isAtRest()) {
            return inspection.rowCount();
        }
        Planner own = planner == null ? model.renewed() : planner;
        planner = own;
        long nodesBefore = own.visitedNodeCount() + own.copiedNodeCount();
        try {
            String change =
                    inspection.change(own, slice.claims(), QueueReport.positionOfStored(job, view, slice.claims()));
            if (change != null) {
                findings.add(new Finding(job.key(), change));
            }
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            PlannerFault.emit(0, e); // An evaluation would throw too, and repair nothing.
            planner = null;
        }
        long scannedCount = inspection.readsEveryNode()
                ? (long) view.nodeCount() * job.spec().groups().size()
                : 0;
        long nodeCount = scannedCount + own.visitedNodeCount() + own.copiedNodeCount() - nodesBefore;
        return inspection.rowCount() + nodeCount + (inspection.isQueued() ? FAILURE_ROWS : 0);
    }
}
