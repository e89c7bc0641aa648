package dev.steppe.leader.retention;

import dev.steppe.backlog.TaskChunk;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.fsm.RequestedJob;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.List;

/** Estimates what versions and children of jobs add to the state, with the allocations that they request. */
public final class JobGrowth {
    /** The size of the rows that come with a version or a child. */
    static final int ROWS_BYTES = 512;

    private JobGrowth() {}

    static Growth ofVersions(Command command, StateView view) {
        List<RequestedJob> jobs = RequestedJob.allOf(command, view);
        Growth sum = command instanceof Command.Submit submit ? ofTasks(submit) : Growth.NONE;
        for (int i = 0; i < jobs.size(); i++) {
            sum = sum.plus(of(jobs.get(i).spec(), jobs.get(i).source(), view));
        }
        return sum;
    }

    private static Growth ofTasks(Command.Submit submit) {
        long bytes = 0;
        for (Submission item : submit.items()) {
            for (WaitingTask task : item.tasks()) {
                bytes += TaskChunk.TASK_BYTES
                        + task.name().length()
                        + task.input().lengthBytes();
            }
        }
        return Growth.of(bytes, Limit.NEW_WORK);
    }

    /**
     * The growth by a submitted job. A version that the state already has, even with lower counts, is a revert, a start
     * or a step down, and passes beyond the budget. Any other version is new work, unless it updates a job that is not
     * stopped and requests no more allocations.
     */
    public static Growth of(Job job, Opaque source, StateView view) {
        JobVersion current = view.job(job.key());
        if (current != null && isKept(job, view)) {
            return ofKept(job, source, current, view);
        }
        Job running = current == null || current.stopped() ? null : current.spec();
        long addedBytes = addedAllocationsBytes(job, running == null ? 0 : countOf(running, view), view);
        return new Growth(
                ROWS_BYTES + HeapSize.of(job) + HeapSize.of(source) + addedBytes + dependencyBytes(job),
                running == null || addedBytes > 0 ? Limit.NEW_WORK : Limit.CHANGE);
    }

    /**
     * The growth by a version that the state already has. The size of the state includes the allocations of the current
     * version, even if the job is stopped.
     */
    private static Growth ofKept(Job job, Opaque source, JobVersion current, StateView view) {
        Growth version = !current.stopped() && job.equals(current.spec())
                ? ofEvaluation(view)
                : new Growth(ROWS_BYTES + HeapSize.of(job), Limit.LAST);
        long addedBytes = HeapSize.of(source) + addedAllocationsBytes(job, countOf(current.spec(), view), view);
        return version.plus(Growth.of(addedBytes, Limit.UPKEEP));
    }

    /**
     * The growth by one evaluation. It counts only while planning is paused: otherwise a planner soon concludes the
     * evaluation, which can then be collected.
     */
    static Growth ofEvaluation(StateView view) {
        return view.config().pausesPlanning() ? new Growth(RowSize.QUEUED_BYTES, Limit.UPKEEP) : Growth.NONE;
    }

    static Growth ofChildren(Command.Dispatch dispatch, StateView view) {
        Growth sum = Growth.NONE;
        for (int i = 0; i < dispatch.items().size(); i++) {
            ChildRequest item = dispatch.items().get(i);
            JobKey child = item.namedChild();
            if (child == null || view.job(child) == null) {
                // A payload is stored in Base64.
                long ownBytes = HeapSize.of(item.meta()) + HeapSize.of(item.payload()) * 4 / 3;
                sum = sum.plus(ofChild(item.parent(), ownBytes, view));
            }
        }
        return sum;
    }

    static Growth ofChild(JobKey parentKey, long ownBytes, StateView view) {
        JobVersion parent = view.job(parentKey);
        // The parent may be on its way through the log.
        long inheritedBytes = parent == null
                ? 0
                : HeapSize.withoutGroups(parent.spec()) + addedAllocationsBytes(parent.spec(), 0, view);
        return new Growth(ROWS_BYTES + ownBytes + inheritedBytes, Limit.NEW_WORK);
    }

    /** Each dependency has two rows, whose keys are longest once it is met. */
    private static long dependencyBytes(Job job) {
        List<String> ids = Dependency.allOf(job);
        long bytes = 0;
        for (int i = 0; i < ids.size(); i++) {
            var key = new DependencyRows.Key(job.key(), DependencyRows.Role.FOLLOWED_BY, ids.get(i));
            Opaque value = DependencyRows.TABLE.values().encode(Dependency.SUCCESS);
            bytes += 2 * RowSize.of(DependencyRows.TABLE.storedKey(key), value);
        }
        return bytes;
    }

    private static boolean isKept(Job job, StateView view) {
        return view.jobVersions(job.key()).stream().anyMatch(version -> RequestedJob.isWithin(job, version));
    }

    private static long addedAllocationsBytes(Job job, long countBefore, StateView view) {
        return Math.max(0, countOf(job, view) - countBefore) * RowSize.ALLOCATION_BYTES;
    }

    private static long countOf(Job job, StateView view) {
        long count = 0;
        for (int i = 0; i < job.groups().size(); i++) {
            count += job.groups().get(i).count();
        }
        return job.type().isOnEveryNode() ? count * Math.max(1, view.nodeCount()) : count;
    }
}
