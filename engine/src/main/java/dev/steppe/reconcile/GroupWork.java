package dev.steppe.reconcile;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.VolumeAsk;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the tasks of a group do, as opposed to where, when and with how much they do it. Finished work is repeated only
 * if this changes ({@code engine/docs/jobs/jobs.md#running-a-batch-job-again}).
 *
 * @param tasks by name, as their order has no effect
 */
public record GroupWork(Opaque opaque, List<VolumeAsk> volumes, SortedMap<String, TaskWork> tasks) {
    /** What one task does; {@code meta} has its labels, and those of its group and job. */
    public record TaskWork(
            String driver,
            Opaque opaque,
            SortedMap<String, String> env,
            SortedMap<String, String> meta,
            TaskLife.Phase phase,
            boolean isSidecar,
            boolean isLeader) {}

    /** Whether both jobs have the group, and its tasks do the same in both. */
    public static boolean isSame(Job from, Job to, String group) {
        TaskGroup before = from.group(group).orElse(null);
        TaskGroup after = to.group(group).orElse(null);
        return before != null && after != null && of(from, before).equals(of(to, after));
    }

    private static GroupWork of(Job job, TaskGroup group) {
        SortedMap<String, String> inherited = OrderedCopy.overlay(job.labels(), group.labels());
        SortedMap<String, TaskWork> tasks = new TreeMap<>();
        for (Task task : group.tasks()) {
            SortedMap<String, String> meta = OrderedCopy.overlay(inherited, task.labels());
            TaskLife life = task.life();
            tasks.put(
                    task.name(),
                    new TaskWork(
                            task.driver(),
                            task.opaque(),
                            task.env(),
                            meta,
                            life.phase(),
                            life.sidecar(),
                            life.leader()));
        }
        return new GroupWork(group.opaque(), group.needs().volumes(), tasks);
    }
}
