package dev.steppe.workload;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Generates batch jobs with one group of small allocations in {@link #REQUEST_CLASS_COUNT} sizes. Every second job
 * requires a platform that a quarter of a {@link FleetGenerator}'s nodes have.
 */
public final class BatchJobGenerator {
    /** Number of different request sizes. */
    static final int REQUEST_CLASS_COUNT = 40;

    private static final int[] CPU_MHZ = {10, 15, 20, 25, 30, 40, 50, 60};
    private static final int[] MEMORY_MB = {16, 32, 48, 64, 96};
    private static final int DISK_MB = 50;

    private final String prefix;
    private final SplittableRandom random;
    private final List<String> platforms;
    private int madeCount;

    /** Jobs depend on {@code seed} alone; their ids begin with {@code prefix}. */
    public BatchJobGenerator(String prefix, long seed) {
        this(prefix, seed, List.of());
    }

    /** The same, but jobs require only platforms of {@code fleet}, unless it is empty. A small fleet may lack some. */
    public BatchJobGenerator(String prefix, long seed, List<Node> fleet) {
        this.prefix = prefix;
        random = new SplittableRandom(seed);
        platforms = IntStream.range(0, FleetGenerator.PLATFORM_COUNT)
                .mapToObj(FleetGenerator::platform)
                .filter(platform -> fleet.isEmpty() || fleet.stream().anyMatch(node -> isOf(node, platform)))
                .toList();
    }

    private static boolean isOf(Node node, String platform) {
        return platform.equals(node.attributes().get(FleetGenerator.PLATFORM));
    }

    /** The next job, with {@code count} allocations. */
    public Job next(int count) {
        int requestClass = random.nextInt(REQUEST_CLASS_COUNT);
        String platform = platforms.get(random.nextInt(platforms.size()));
        List<Constraint> constraints = madeCount % 2 == 0
                ? List.of()
                : List.of(
                        new Constraint("${attr." + FleetGenerator.PLATFORM + "}", Constraint.Operator.EQUAL, platform));
        Task task = Task.of(
                "run", "exec", CPU_MHZ[requestClass % CPU_MHZ.length], MEMORY_MB[requestClass / CPU_MHZ.length]);
        TaskGroup plain = TaskGroup.of("work", count, task);
        TaskGroup sized = TaskGroup.of(plain.name(), count)
                .withTasks(plain.tasks())
                .withUpdate(Update.NONE)
                .withDiskMb(DISK_MB)
                .withMeta(plain.meta())
                .withOpaque(plain.opaque());
        GroupPolicies policies = new GroupPolicies(
                Reschedule.OF_BATCH,
                sized.policies().migrate(),
                sized.policies().disconnect(),
                0,
                null);
        TaskGroup group = sized.with(sized.preferences(), policies, sized.needs());
        return Job.of(prefix + "-" + madeCount++, group)
                .withConstraints(constraints)
                .withType(JobType.BATCH);
    }
}
