package dev.steppe.replay;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.List;

/** Creates jobs for traces, which do not specify disks, updates or preferences. Stateless. */
final class TraceJobs {
    /** Disk capacity of every node in MiB; never exhausted. */
    static final int DISK_CAPACITY_MB = 1_000_000_000;

    private static final int DISK_MB = 10;

    private TraceJobs() {}

    /** A group of {@code count} allocations with one task. */
    static TaskGroup group(String name, int count, Task task) {
        return TaskGroup.of(name, count, task)
                .withUpdate(Update.NONE)
                .withDiskMb(DISK_MB)
                .withPolicies(GroupPolicies.OF_SERVICE.withReschedule(Reschedule.OF_BATCH));
    }

    /** A batch job without constraints. */
    static Job job(String id, List<TaskGroup> groups) {
        return Job.of(id, groups.toArray(TaskGroup[]::new)).withType(JobType.BATCH);
    }
}
