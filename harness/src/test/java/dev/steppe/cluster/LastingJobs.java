package dev.steppe.cluster;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.policy.Update;
import java.util.List;

/**
 * Jobs that must outlast an upgrade unchanged. They use the settings that 1.1.0 stores as meta. Some of their work
 * runs, some waits, and some has finished.
 */
final class LastingJobs {
    static final Command PUT_LIMIT = RegionLimits.put("licence", 2);

    private static final Task TASK = Task.of("t", "exec", 100, 64);
    private static final Task NETWORKED = TASK.withAmount("mbit", 100);

    static final Job FETCH = Job.batch("fetch", TaskGroup.of("g", 1, TASK).withMaxLosses(1));

    /** Two frames run, and the third waits for a licence. */
    static final Job RENDER = Job.batch(
                    "render", TaskGroup.of("g", 3, TASK.withLimit("licence", 1)).withMaxLosses(3))
            .afterSuccessOf("fetch");

    static final Job ENCODE = Job.batch("encode", TaskGroup.of("g", 1, TASK)).afterEndOf("render");

    /** Each job follows those that it awaits. */
    static final List<Job> ALL = List.of(
            Job.of("agent", TaskGroup.of("g", 1, NETWORKED).withUpdate(Update.NONE))
                    .withType(JobType.SYSTEM),
            Job.batch("ring", TaskGroup.of("g", 4, NETWORKED).withMaxLosses(2))
                    .withAllAtOnce(true)
                    .withMemberLoss(MemberLoss.RESTART)
                    .withTopology(Topology.require("${meta.rack}")),
            Job.of("cache", TaskGroup.of("g", 3, NETWORKED).withScoredDisk(500).withUpdate(Update.NONE))
                    .withAllAtOnce(true)
                    .withTopology(Topology.prefer("${meta.rack}")),
            FETCH,
            RENDER,
            ENCODE);

    /** How many allocations each of {@link #ALL} has while the frames run. */
    static final List<Integer> ALLOCATION_COUNTS = List.of(UpgradeLoad.NODE_COUNT, 4, 3, 1, 2, 0);

    private LastingJobs() {}

    static boolean contains(String id) {
        return ALL.stream().anyMatch(job -> job.key().id().equals(id));
    }
}
