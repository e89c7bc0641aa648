package dev.steppe.state;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Small rows for tests. */
public final class StateSamples {
    private static final SortedMap<String, String> NONE = new TreeMap<>();

    private StateSamples() {}

    /** A node in dc1 with {@code amount} of CPU and memory, and plenty of disk. */
    public static Node node(String id, int amount) {
        return node(id, "dc1", new Resources(amount, amount, 100_000));
    }

    /** A node without attributes. */
    public static Node node(String id, String datacenter, Resources capacity) {
        return new Node(id, "name-" + id, datacenter, "", NONE, NONE, capacity);
    }

    /**
     * A job with one group {@code g} whose allocations request {@code amount} of CPU and memory, and 300 MiB of disk.
     */
    public static Job job(String id, int count, int amount) {
        Task task = Task.of("t", "exec", amount, amount).withEnv(NONE).withMeta(NONE);
        TaskGroup group =
                TaskGroup.of("g", count, task).withUpdate(Update.DEFAULT).withMeta(NONE);
        return Job.of(id, group).withMeta(NONE);
    }

    /** The row of a version that entry {@code index} wrote first. */
    public static JobVersion version(Job spec, long version, long index) {
        return new JobVersion(
                spec,
                version,
                version,
                31 * version + spec.hashCode(),
                false,
                false,
                0,
                new JobVersion.Indexes(1, index, index, 0));
    }

    /** An allocation with this ordinal of group {@code g} of version 0, just placed by entry {@code index}. */
    public static Allocation allocation(AllocationId id, Job job, int ordinal, String nodeId, long index) {
        TaskGroup group = job.groups().get(0);
        return new Allocation(
                id,
                new Allocation.Slot(job.key(), group.name(), ordinal),
                nodeId,
                new Allocation.Origin(1, 0, 0),
                group.resources(),
                null,
                500_000,
                Allocation.Status.PENDING,
                index,
                index);
    }

    /** The same allocation, stopped. */
    public static Allocation stopped(Allocation row, long index) {
        Allocation.Status status = row.status();
        return row.withStatus(
                new Allocation.Status(Allocation.DesiredStatus.STOP, status.client(), status.health(), "not needed"),
                index);
    }

    /** A pending evaluation of the job, created by entry {@code index}. */
    public static Evaluation evaluation(long index, int place, JobKey job) {
        return new Evaluation(
                Evaluation.idAt(index, place),
                job,
                50,
                Evaluation.Trigger.JOB_REGISTER,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                index,
                index);
    }

    /** The last allocation placed with this name, live or terminal, or null. */
    public static Allocation latestIn(VerifyView state, Allocation.Slot slot) {
        Allocation latest = null;
        for (Allocation row : state.allocationsOfJob(slot.job())) {
            latest = row.slot().equals(slot) ? row : latest;
        }
        return latest;
    }
}
