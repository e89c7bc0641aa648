package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything that {@link GroupConditions} reads of a job and its group, without the checks of embedders: groups with
 * equal requirements can run on the same nodes.
 */
public record GroupRequirements(
        List<String> datacenters,
        String pool,
        List<Constraint> ofJob,
        List<Constraint> ofGroup,
        List<OfTask> tasks,
        NetworkAsk network,
        boolean needsPlugins) {
    /** What a task requires. */
    public record OfTask(String driver, List<Constraint> constraints, List<DeviceAsk> devices) {}

    static GroupRequirements of(Job job, TaskGroup group) {
        List<OfTask> tasks = new ArrayList<>(group.tasks().size());
        for (Task task : group.tasks()) {
            tasks.add(new OfTask(task.driver(), task.constraints(), task.needs().devices()));
        }
        return new GroupRequirements(
                job.datacenters(),
                job.nodePool(),
                job.constraints(),
                group.constraints(),
                tasks,
                group.needs().network(),
                GroupConditions.needsPlugins(group));
    }
}
