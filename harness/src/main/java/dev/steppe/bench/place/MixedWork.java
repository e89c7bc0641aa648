package dev.steppe.bench.place;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Nodes of 32, 64 and 96 cores with 4 GiB each, and batch jobs whose allocations have half a core to eight cores and 1
 * to 8 GiB a core: 40 sizes. Owned by one thread.
 */
public final class MixedWork {
    private static final int CORE_MHZ = 1_000;
    private static final int GIB = 1_024;
    private static final int DISK_MB = 500;
    private static final int[] HALF_CORES = {1, 2, 4, 8, 16};
    private static final int GIB_A_CORE_MAX = 8;
    private static final String PLATFORM = "${attr." + FleetGenerator.PLATFORM + "}";
    private static final List<Resources> CAPACITIES = List.of(capacity(32), capacity(64), capacity(96));

    private final String name;
    private final SplittableRandom random;
    private final Preference preference;
    private final Shape shape;
    private int madeCount;

    /**
     * The shape of the jobs.
     *
     * @param groupSize allocations of each group
     * @param isBound whether every second job is limited to two platforms
     * @param isWhole whether jobs must be placed as a whole or not at all
     */
    public record Shape(int groupCount, int groupSize, boolean isBound, boolean isWhole) {
        /** Jobs with groups of {@code groupSize} allocations, half of them limited to two platforms. */
        public static Shape of(int groupSize) {
            return new Shape(1, groupSize, true, false);
        }

        /** The same, placed as a whole or not at all. */
        public static Shape whole(int groupSize) {
            return new Shape(1, groupSize, true, true);
        }
    }

    /** {@code preference} refers to the platform of the nodes. */
    public MixedWork(long seed, Preference preference, Shape shape) {
        this.shape = shape;
        name = preference.name().toLowerCase(Locale.ROOT) + "-" + seed + "-";
        random = new SplittableRandom(seed);
        this.preference = preference;
    }

    /** {@code nodeCount} nodes in three sizes. */
    public static List<Node> nodes(long seed, int nodeCount) {
        return new FleetGenerator(seed, CAPACITIES).nodes(nodeCount);
    }

    /** The memory of all nodes, MiB. */
    public static long memoryMb(StateView view) {
        return IntStream.range(0, view.nodes().nodeCount())
                .mapToLong(i -> view.nodeAt(i).node().capacity().memoryMb())
                .sum();
    }

    /** By node: the number of its platform. */
    public static int[] platforms(StateView view) {
        return IntStream.range(0, view.nodes().nodeCount())
                .map(i -> platform(view.nodeAt(i).node()))
                .toArray();
    }

    private static int platform(Node node) {
        String own = Objects.requireNonNull(node.attributes().get(FleetGenerator.PLATFORM));
        int number = 0;
        while (!own.equals(FleetGenerator.platform(number))) {
            number++;
        }
        return number;
    }

    private static Resources capacity(int coreCount) {
        return new Resources(coreCount * CORE_MHZ, coreCount * 4 * GIB, coreCount * 10 * GIB);
    }

    /** Allocations of one job. */
    int jobSize() {
        return shape.groupCount() * shape.groupSize();
    }

    /** The next job. */
    public Job next() {
        int platform = random.nextInt(FleetGenerator.PLATFORM_COUNT);
        List<Constraint> constraints = random.nextBoolean() || !shape.isBound()
                ? List.of()
                : List.of(new Constraint(
                        PLATFORM,
                        Constraint.Operator.SET_CONTAINS_ANY,
                        FleetGenerator.platform(platform) + "," + FleetGenerator.platform(platform + 1)));
        TaskGroup[] groups =
                IntStream.range(0, shape.groupCount()).mapToObj(this::nextGroup).toArray(TaskGroup[]::new);
        Job job =
                Job.of(name + madeCount++, groups).withConstraints(constraints).withType(JobType.BATCH);
        return shape.isWhole() ? allAtOnce(job) : job;
    }

    /** The same job, placed as a whole or not at all. */
    public static Job allAtOnce(Job job) {
        return job.toBuilder().allAtOnce(true).build();
    }

    private TaskGroup nextGroup(int number) {
        int halfCores = HALF_CORES[random.nextInt(HALF_CORES.length)];
        int memoryMb = halfCores * (1 + random.nextInt(GIB_A_CORE_MAX)) * GIB / 2;
        Task task = Task.of("run", "exec", halfCores * CORE_MHZ / 2, memoryMb);
        TaskGroup plain = TaskGroup.of("work-" + number, shape.groupSize(), task);
        return plain.toBuilder()
                .count(shape.groupSize())
                .constraints(
                        preference == Preference.DISTINCT_HOSTS
                                ? List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true"))
                                : List.of())
                .update(Update.NONE)
                .diskMb(DISK_MB)
                .preferences(preferences())
                .policies(GroupPolicies.OF_SERVICE.withReschedule(Reschedule.OF_BATCH))
                .build();
    }

    private Preferences preferences() {
        return switch (preference) {
            case AFFINITY ->
                new Preferences(
                        List.of(new Affinity(
                                new Constraint(PLATFORM, Constraint.Operator.EQUAL, FleetGenerator.platform(0)), 100)),
                        List.of());
            case SPREAD -> new Preferences(List.of(), List.of(new Spread(PLATFORM, 100, List.of())));
            default -> Preferences.NONE;
        };
    }
}
