package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.ClientRegion;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scenes of {@link RegionBenchmark}. Each method prepares the region for its scene. Owned by one thread. */
public final class RegionScenes {
    static final int SERVICE_SIZE = 1_000;

    private static final int FILLING_JOB_SIZE = 50;
    private static final int SYSTEM_JOBS = 5;

    /** What happens to a region. */
    public enum Event {
        /** A job that fits no node, while another waits. */
        BLOCKED_JOB,
        /** The same with the constraints of {@link JobShape#CONSTRAINT}. */
        BLOCKED_JOB_WITH_CONSTRAINTS,
        /** The same, pinned to a node. */
        BLOCKED_PINNED_JOB,
        /** A job of three allocations that has to evict others from a full fleet. */
        EVICTING_JOB,
        /** The same where all others have one priority. */
        EVICTING_AMONG_EQUALS,
        /** The same on a fleet with room, under a quota that is used up. */
        EVICTING_FOR_QUOTA,
        /** A job that fits no node, while no other waits. Namespaces have weights, and 60 % of the CPU is allocated. */
        FIRST_BLOCKED_JOB,
        /** A job of three large allocations that reserves nodes of a fleet full of batch work. */
        RESERVING_JOB,
        /** A job that runs on every node. */
        SYSTEM_JOB,
        /** A node joins an empty fleet. */
        JOIN,
        /** A node joins a fleet with five system jobs. */
        JOIN_WITH_SYSTEM_JOBS,
        /** The same while they wait for a node that is too small. */
        JOIN_WITH_WAITING_SYSTEM_JOBS,
        /** A node joins the fleet of {@link #FIRST_BLOCKED_JOB}, while jobs wait. */
        JOIN_WITH_WEIGHTS,
        /** A node of a fleet with five system jobs goes down. */
        LOSS_WITH_SYSTEM_JOBS,
        /** A tenth of the nodes goes down, with 60 % of the CPU allocated. Includes the reports of the clients. */
        LOSS_OF_A_TENTH,
        /** The same nodes are drained. */
        DRAIN_OF_A_TENTH
    }

    /** How the next version of a service differs, and how it replaces the allocations. */
    public enum Change {
        NOTHING,
        IN_PLACE,
        AT_ONCE,
        IN_TEN_STEPS,
        IN_TEN_STEPS_WITH_PORTS
    }

    /** The measured work, and what checks it and prepares its next round. */
    record Scene(Runnable play, Runnable checkAndUndo) {}

    private final ClientRegion region;
    private final Fleet fleet;
    private final SplittableRandom random;
    private List<Job> jobs = List.of();
    private int serial;

    RegionScenes(ClientRegion region, Fleet fleet) {
        this.region = region;
        this.fleet = fleet;
        random = new SplittableRandom(fleet.seed());
    }

    Scene submissions(JobShape shape, int jobSize, int jobCount) {
        // Mixed jobs may wait for a quota or for GPUs, and a periodic job has no allocations.
        Consumer<Job> check = shape == JobShape.MIXED
                ? job -> require(job, "planned", !hasEvaluation(job, Evaluation.Status.PENDING))
                : job -> require(job, "placed wholly", region.liveCount(job) == jobSize);
        return submissions(shape.jobs(fleet, jobSize), jobCount, check);
    }

    private Scene submissions(Supplier<Job> source, int jobCount, Consumer<Job> check) {
        jobs = Stream.generate(source).limit(jobCount).toList();
        return new Scene(() -> region.submit(jobs), () -> {
            jobs.forEach(check);
            region.write(
                    jobs.stream().map(job -> new Command.PurgeJob(job.key(), 0)).toList());
            jobs = Stream.generate(source).limit(jobCount).toList();
        });
    }

    Scene of(Event event) {
        return switch (event) {
            case BLOCKED_JOB -> blocked(JobShape.SIZES);
            case BLOCKED_JOB_WITH_CONSTRAINTS -> blocked(JobShape.CONSTRAINT);
            case BLOCKED_PINNED_JOB -> blocked(JobShape.PINNED);
            case EVICTING_JOB -> evictions(UnaryOperator.identity());
            case EVICTING_AMONG_EQUALS -> evictions(job -> job.withPriority(50));
            case EVICTING_FOR_QUOTA -> evictionsForQuota();
            case FIRST_BLOCKED_JOB -> {
                fillWithWeights();
                yield submissions(this::tooLarge, 1, this::requireWaiting);
            }
            case RESERVING_JOB -> reservations();
            case JOIN_WITH_WEIGHTS -> {
                fillWithWeights();
                region.submit(List.of(holderOf(fleet.nodes().get(0))));
                yield oneNode(0, true);
            }
            case JOIN_WITH_WAITING_SYSTEM_JOBS -> {
                region.write(new Command.RegisterNodes(List.of(Node.of("small", "dc1", new Resources(10, 10, 10)))));
                yield oneNode(SYSTEM_JOBS, true);
            }
            case SYSTEM_JOB ->
                submissions(
                        this::systemJob,
                        1,
                        job -> require(job, "on every node", region.liveCount(job) == fleet.nodeCount()));
            case JOIN -> oneNode(0, true);
            case JOIN_WITH_SYSTEM_JOBS -> oneNode(SYSTEM_JOBS, true);
            case LOSS_WITH_SYSTEM_JOBS -> oneNode(SYSTEM_JOBS, false);
            case LOSS_OF_A_TENTH -> tenth(ids -> new Command.SetNodeStatus(ids, NodeStatus.DOWN));
            case DRAIN_OF_A_TENTH -> tenth(ids -> new Command.DrainNodes(ids, DrainSpec.withoutDeadline()));
        };
    }

    private Scene blocked(JobShape shape) {
        region.submit(List.of(tooLarge())); // An empty queue does not follow the fleet.
        Supplier<Job> shaped = shape.jobs(fleet, 1);
        return submissions(
                () -> tooLarge().withConstraints(shaped.get().groups().get(0).constraints()), 1, this::requireWaiting);
    }

    Job tooLarge() {
        return job(1, 1_000_000 + serial % 1_000, 256).withType(JobType.BATCH);
    }

    void requireWaiting(Job job) {
        require(job, "waiting", region.liveCount(job) == 0 && hasEvaluation(job, Evaluation.Status.BLOCKED));
    }

    /** The services request all of the CPU, so those that wait fill every gap that a measured job would fit. */
    private Scene evictions(UnaryOperator<Job> form) {
        fill(100, 2_000, form);
        return evictors(this::hasEvicted);
    }

    private Scene evictionsForQuota() {
        fill(60, 2_000, UnaryOperator.identity());
        store(Quota.TABLE.put("all", Quota.of(QuotaLimit.NONE), Command.ANY_INDEX));
        store(Quota.ASSIGNMENTS.put("default", "all", Command.ANY_INDEX));
        int usedMhz = Math.toIntExact(region.view().quotaUsage("all").cpuMhz());
        store(Quota.TABLE.put("all", Quota.of(QuotaLimit.of(usedMhz, 0)), Command.ANY_INDEX));
        return evictors(job -> region.view().quotaUsage("all").cpuMhz() <= usedMhz);
    }

    private Scene reservations() {
        store(QueueSettings.OF_REGION.put("", ReservationConfig.BY_PRIORITY, Command.ANY_INDEX));
        fill(100, 2_000, job -> job.withType(JobType.BATCH));
        return submissions(() -> job(3, 12_000, 256).withType(JobType.BATCH).withPriority(70), 1, this::requireWaiting);
    }

    private void fillWithWeights() {
        store(QueueSettings.OF_REGION.put("", ReservationConfig.BY_PRIORITY, Command.ANY_INDEX));
        store(QueueSettings.WEIGHTS.put("default", 3, Command.ANY_INDEX));
        fill(60, 2_000, job -> job.withType(JobType.BATCH));
    }

    /** Needs the whole node twice, and so waits for it. */
    private Job holderOf(Node node) {
        return job(2, node.capacity().cpuMhz(), 256)
                .withType(JobType.BATCH)
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", node.id())));
    }

    private Scene evictors(Predicate<Job> hasEvicted) {
        SchedulerConfig.Preemption ofBatchJobs = new SchedulerConfig.Preemption(true, true, true, false);
        region.write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), ofBatchJobs, false, false, false)));
        return submissions(
                () -> job(3, random.nextInt(4_000, 6_000), random.nextInt(1_000, 2_000))
                        .withType(JobType.BATCH)
                        .withPriority(70),
                1,
                job -> require(job, "placed by eviction", region.liveCount(job) == 3 && hasEvicted.test(job)));
    }

    private boolean hasEvicted(Job job) {
        StateView view = region.view();
        return view.allocationsOfJob(job.key()).stream()
                .map(row -> Objects.requireNonNull(view.node(row.nodeId())))
                .anyMatch(node -> !view.shuttingDownOn(node.ordinal()).isEmpty());
    }

    /** A further node joins and is lost in each round; {@code isJoin} tells which of the two is measured. */
    private Scene oneNode(int systemJobCount, boolean isJoin) {
        region.submit(Stream.generate(this::systemJob).limit(systemJobCount).toList());
        region.report();
        Node node = new Fleet(fleet.kind(), fleet.nodeCount() + 1, fleet.seed())
                .nodes()
                .get(fleet.nodeCount());
        Runnable join = () -> region.write(new Command.RegisterNodes(List.of(node)));
        Runnable loss = () -> region.write(new Command.SetNodeStatus(List.of(node.id()), NodeStatus.DOWN));
        Runnable renewal = () -> {
            require(node.id(), "empty", liveCountOn(node.id()) == 0);
            region.write(new Command.PurgeNode(node.id()));
        };
        if (isJoin) {
            return new Scene(join, () -> {
                require(node.id(), "running every system job", liveCountOn(node.id()) == systemJobCount);
                loss.run();
                renewal.run();
            });
        }
        join.run();
        return new Scene(loss, () -> {
            renewal.run();
            join.run();
        });
    }

    /** Each round takes the next tenth of the nodes, which then return empty. */
    private Scene tenth(Function<List<String>, Command> departure) {
        List<Job> services = fill(60, 1_000, UnaryOperator.identity());
        List<Node> nodes = fleet.nodes();
        List<List<Node>> tenths = new ArrayList<>();
        for (int first = 0; first < Math.min(10, nodes.size()); first++) {
            tenths.add(IntStream.iterate(first, i -> i < nodes.size(), i -> i + 10)
                    .mapToObj(nodes::get)
                    .toList());
        }
        Supplier<List<String>> ids = () -> tenths.get(0).stream().map(Node::id).toList();
        return new Scene(
                () -> {
                    List<String> leaving = ids.get();
                    region.write(departure.apply(leaving));
                    region.reportUntil("empty the nodes", () -> leaving.stream().allMatch(id -> liveCountOn(id) == 0));
                },
                () -> {
                    services.forEach(job -> require(job, "replaced", region.liveCount(job) == FILLING_JOB_SIZE));
                    tenths.get(0).forEach(node -> region.write(new Command.RegisterNodes(List.of(node))));
                    region.write(new Command.SetEligibility(ids.get(), NodeRow.Eligibility.ELIGIBLE));
                    Collections.rotate(tenths, -1);
                });
    }

    /** The service alternates between two specifications. */
    Scene update(Change change) {
        boolean isRolling = change == Change.IN_TEN_STEPS || change == Change.IN_TEN_STEPS_WITH_PORTS;
        Job plain = job(SERVICE_SIZE, 250, 256);
        TaskGroup group = plain.groups()
                .get(0)
                .withUpdate(
                        isRolling
                                ? Update.DEFAULT.toBuilder()
                                        .maxParallel(SERVICE_SIZE / 10)
                                        .build()
                                : Update.NONE)
                .withNeeds(change == Change.IN_TEN_STEPS_WITH_PORTS ? JobShape.PORTS : GroupNeeds.NONE);
        Job first = plain.withGroups(List.of(group));
        Job second = switch (change) {
            case NOTHING -> first;
            case IN_PLACE -> first.withPriority(60);
            default -> first.withGroups(List.of(group.withTasks(List.of(Task.of("run", "exec", 250, 320)))));
        };
        jobs = List.of(first, second);
        Scene scene = new Scene(
                () -> {
                    region.submit(jobs.subList(0, 1));
                    region.report();
                },
                () -> {
                    long version = Objects.requireNonNull(region.view().job(first.key()))
                            .version();
                    int count = region.view()
                            .countOfJob(
                                    first.key(),
                                    row -> !row.isTerminal() && row.origin().jobVersion() == version);
                    require(first, "updated wholly", count == SERVICE_SIZE);
                    jobs = List.of(jobs.get(1), jobs.get(0));
                    region.collect(); // Each update would otherwise read the allocations of all earlier ones.
                });
        scene.play().run();
        scene.checkAndUndo().run();
        return scene;
    }

    /**
     * Runs services, or their {@code form}, with tasks of about {@code cpuMhz} that request this share of the fleet's
     * CPU.
     */
    private List<Job> fill(int percent, int cpuMhz, UnaryOperator<Job> form) {
        long wantedMhz = fleet.nodes().stream()
                        .mapToLong(node -> node.capacity().cpuMhz())
                        .sum()
                / 100
                * percent;
        List<Job> services = new ArrayList<>();
        for (long requestedMhz = 0; requestedMhz < wantedMhz; ) {
            int ownMhz = cpuMhz / 2 + random.nextInt(cpuMhz);
            services.add(form.apply(job(FILLING_JOB_SIZE, ownMhz, ownMhz / 2).withPriority(random.nextInt(10, 30))));
            region.submit(services.subList(services.size() - 1, services.size()));
            requestedMhz += (long) FILLING_JOB_SIZE * ownMhz;
        }
        region.report();
        return services;
    }

    private void store(Command.WriteKeyValues.Write setting) {
        region.write(new Command.WriteKeyValues(List.of(setting)));
    }

    private Job systemJob() {
        return job(1, 50, 50).withType(JobType.SYSTEM);
    }

    private Job job(int count, int cpuMhz, int memoryMb) {
        TaskGroup group = TaskGroup.of("work", count, Task.of("run", "exec", cpuMhz, memoryMb));
        return Job.of("job-" + serial++, group.withUpdate(Update.NONE)).withNodePool(Job.ALL_POOL);
    }

    private int liveCountOn(String nodeId) {
        return region.view()
                .liveCountOn(Objects.requireNonNull(region.view().node(nodeId)).ordinal());
    }

    private boolean hasEvaluation(Job job, Evaluation.Status status) {
        return region.view().evaluationsOfJob(job.key()).stream().anyMatch(evaluation -> evaluation.status() == status);
    }

    private static void require(Job job, String state, boolean isTrue) {
        require(job.key().id(), state, isTrue);
    }

    private static void require(String name, String state, boolean isTrue) {
        if (!isTrue) {
            throw new IllegalStateException(name + " is not " + state + ": choose a larger fleet, or another kind");
        }
    }
}
