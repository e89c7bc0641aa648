package dev.steppe.bench.place;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Batch jobs whose allocations have half a core to eight cores and 1 to 8 GiB a core: 40 sizes. Owned by one thread.
 */
public final class BatchWork implements Supplier<Job> {
    private static final int[] HALF_CORES = {1, 2, 4, 8, 16};
    private static final int GIB_A_CORE_MAX = 8;
    private static final int DISK_MB = 500;

    private final String prefix;
    private final SplittableRandom random;
    private final int groupCount;
    private final int groupSize;
    private final boolean isBound;
    private int madeCount;

    /** {@code isBound}: whether every second job is limited to two of the four platforms. */
    public BatchWork(long seed, int groupCount, int groupSize, boolean isBound) {
        prefix = "batch-" + seed + "-";
        random = new SplittableRandom(seed);
        this.groupCount = groupCount;
        this.groupSize = groupSize;
        this.isBound = isBound;
    }

    @Override
    public Job get() {
        int platform = random.nextInt(FleetGenerator.PLATFORM_COUNT);
        List<Constraint> constraints = random.nextBoolean() || !isBound
                ? List.of()
                : List.of(new Constraint(
                        "${attr." + FleetGenerator.PLATFORM + "}",
                        Constraint.Operator.SET_CONTAINS_ANY,
                        FleetGenerator.platform(platform) + "," + FleetGenerator.platform(platform + 1)));
        TaskGroup[] groups =
                IntStream.range(0, groupCount).mapToObj(this::nextGroup).toArray(TaskGroup[]::new);
        return Job.of(prefix + madeCount++, groups).withConstraints(constraints).withType(JobType.BATCH);
    }

    private TaskGroup nextGroup(int number) {
        int halfCores = HALF_CORES[random.nextInt(HALF_CORES.length)];
        Task task = Task.of("run", "exec", halfCores * 500, halfCores * (1 + random.nextInt(GIB_A_CORE_MAX)) * 512);
        return TaskGroup.of("work-" + number, groupSize, task)
                .withUpdate(Update.NONE)
                .withDiskMb(DISK_MB)
                .withPolicies(GroupPolicies.OF_SERVICE.withReschedule(Reschedule.OF_BATCH));
    }
}
