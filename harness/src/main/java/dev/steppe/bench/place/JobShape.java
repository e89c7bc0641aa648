package dev.steppe.bench.place;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.Workload;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The jobs of a benchmark. From {@link #SIZES} to {@link #SERVICE}, each has small tasks of a size of its own. */
public enum JobShape {
    /** {@link BatchWork}; where the fleet has platforms, every second job is limited to two of them. */
    BATCH,
    /** The same, placed as a whole or not at all. */
    ALL_AT_ONCE,
    /** The small tasks of {@link BatchJobGenerator}; needs a fleet with platforms. */
    LOAD,
    /** Equal jobs with small tasks. */
    SAME,
    /** Nothing but the size differs. */
    SIZES,
    /** {@link #SIZES} with bandwidth as a named amount; needs a fleet {@code links}. */
    AMOUNT,
    /** Constraints of its own on kernel and generation; needs a fleet {@code same}, {@code racks} or {@code own}. */
    CONSTRAINT,
    /** Limited to one node by its name. */
    PINNED,
    /** Prefers a random platform or rack. */
    AFFINITY,
    /** Spread evenly over the platforms or racks. */
    SPREAD,
    /** {@link #CONSTRAINT}, {@link #AFFINITY} and {@link #SPREAD} together. */
    ALL,
    /** At most one allocation on each node. */
    DISTINCT_HOSTS,
    /** A service with two dynamic ports and a deployment. */
    SERVICE,
    /** The jobs of {@link Workload#mixed}, which have their own counts; needs a fleet {@code mixed}. */
    MIXED;

    /** Two dynamic ports. */
    public static final GroupNeeds PORTS = new GroupNeeds(
            new NetworkAsk(
                    "",
                    List.of(
                            new NetworkAsk.Port("http", 0, 0, "", false),
                            new NetworkAsk.Port("admin", 0, 0, "", false))),
            List.of(),
            false,
            false);

    /** Endless jobs of {@code jobSize} allocations with different ids, determined by the fleet. For one thread. */
    public Supplier<Job> jobs(Fleet fleet, int jobSize) {
        if (this == MIXED && fleet.kind() != Fleet.Kind.MIXED) {
            throw new IllegalArgumentException("the shape MIXED needs its pools: choose a fleet such as mixed10k");
        }
        BatchWork batch = new BatchWork(fleet.seed() + 1, 1, jobSize, fleet.hasPlatforms());
        BatchJobGenerator load = new BatchJobGenerator("load", fleet.seed());
        Workload mixed = Workload.mixed(fleet.seed());
        SplittableRandom random = new SplittableRandom(fleet.seed());
        List<Node> nodes = fleet.nodes();
        AtomicInteger madeCount = new AtomicInteger();
        return () -> switch (this) {
            case BATCH -> batch.get();
            case ALL_AT_ONCE -> batch.get().withAllAtOnce(true);
            case LOAD -> load.next(jobSize);
            case MIXED -> mixed.job(madeCount.getAndIncrement());
            default -> {
                Task task = this == SAME
                        ? Task.of("run", "exec", 100, 256)
                        : Task.of("run", "exec", random.nextInt(10, 210), random.nextInt(16, 528));
                task = this == AMOUNT ? task.withAmount(Fleet.BANDWIDTH, random.nextInt(1, 100)) : task;
                Node someNode = nodes.get(random.nextInt(nodes.size()));
                yield job(madeCount.getAndIncrement(), TaskGroup.of("work", jobSize, task), fleet, someNode);
            }
        };
    }

    private Job job(int number, TaskGroup plain, Fleet fleet, Node someNode) {
        if (this == SERVICE) {
            return Job.of("job-" + number, plain.withUpdate(Update.DEFAULT).withNeeds(PORTS));
        }
        TaskGroup group = plain.withConstraints(
                switch (this) {
                    case CONSTRAINT, ALL ->
                        List.of(
                                new Constraint("${attr.kernel.version}", "version", ">= 5." + number),
                                new Constraint("${meta.generation}", ">=", "" + number % 9));
                    case PINNED -> List.of(new Constraint("${node.unique.name}", "=", someNode.name()));
                    case DISTINCT_HOSTS -> List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true"));
                    default -> List.of();
                });
        if (this == AFFINITY || this == ALL) {
            group = group.withAffinity(
                    new Constraint(fleet.zoneTarget(), "=", fleet.zoneOf(someNode)), 1 + number % 100);
        }
        return Job.batch("job-" + number, this == SPREAD || this == ALL ? group.withSpread(fleet.zoneTarget()) : group);
    }
}
