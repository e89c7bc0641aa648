package dev.steppe.planner;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Jobs of every type on nodes with everything, and random events; drawn from one seed. */
final class RandomRegion {
    private static final int NODES = 6;
    private static final int JOBS = 5;
    private static final List<JobType> TYPES =
            List.of(JobType.SERVICE, JobType.SERVICE, JobType.BATCH, JobType.SYSTEM, JobType.SYSBATCH);

    private final SplittableRandom random;
    private final EngineWorld world;

    RandomRegion(SplittableRandom random, EngineWorld world) {
        this.random = random;
        this.world = world;
        for (int i = 0; i < NODES; i++) {
            world.nodes(node(i));
        }
        boolean preempts = random.nextBoolean();
        world.apply(new Command.SetSchedulerConfig(new SchedulerConfig(
                random.nextBoolean() ? SchedulerConfig.Algorithm.BINPACK : SchedulerConfig.Algorithm.SPREAD,
                new SchedulerConfig.Preemption(true, preempts, preempts, preempts),
                random.nextBoolean(),
                false,
                false)));
    }

    /** Causes one random event. */
    void disturb() {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> submit(random.nextInt(JOBS));
            case 3 -> nodeChanges();
            case 4, 5, 6 -> clientsReport();
            case 7 -> world.pass(random.nextInt(30_000));
            case 8 -> operate();
            case 9 -> markSome();
            default -> deploymentMoves();
        }
    }

    private String nodeId() {
        return "n" + random.nextInt(NODES);
    }

    private JobKey key() {
        return JobKey.of("job" + random.nextInt(JOBS));
    }

    private void nodeChanges() {
        switch (random.nextInt(4)) {
            case 0 -> world.status(NodeStatus.DOWN, nodeId());
            case 1 -> world.status(NodeStatus.DISCONNECTED, nodeId());
            case 2 -> {
                NodeRow.Eligibility[] all = NodeRow.Eligibility.values();
                world.apply(new Command.SetEligibility(List.of(nodeId()), all[random.nextInt(all.length)]));
            }
            default -> {
                for (int i = 0; i < NODES; i++) {
                    world.status(NodeStatus.READY, "n" + i);
                    world.apply(new Command.SetEligibility(List.of("n" + i), NodeRow.Eligibility.ELIGIBLE));
                }
            }
        }
    }

    private void clientsReport() {
        for (Allocation allocation : world.live(key())) {
            NodeRow node = world.view().node(allocation.nodeId());
            if (node != null && node.status() == NodeStatus.READY) {
                int dice = random.nextInt(8);
                ClientStatus client =
                        dice == 0 ? ClientStatus.FAILED : dice == 1 ? ClientStatus.COMPLETE : ClientStatus.RUNNING;
                Health health = dice == 0 || dice == 2 ? Health.UNHEALTHY : Health.HEALTHY;
                History.Tasks tasks = dice < 2
                        ? new History.Tasks(world.nowMs(), dice == 1, 0)
                        : new History.Tasks(0, false, world.nowMs());
                world.apply(Command.Report.of(
                        allocation.nodeId(), List.of(new ReportItem(allocation.id(), client, health, tasks))));
            }
        }
    }

    private void operate() {
        JobKey job = key();
        JobVersion row = world.view().job(job);
        switch (random.nextInt(5)) {
            case 0 -> world.apply(new Command.StopJob(job));
            case 1 -> world.apply(new Command.PurgeJob(job, 0));
            case 2 -> world.apply(new Command.ScaleGroup(job, "web", random.nextInt(6), Command.ANY_INDEX, 0));
            case 3 ->
                world.apply(new Command.RevertJob(job, row == null ? 0 : row.version() / 2, Command.ANY_INDEX, 0));
            default -> world.apply(new Command.EvaluateJob(job, random.nextBoolean()));
        }
    }

    private void markSome() {
        List<Allocation> live = world.live(key());
        if (!live.isEmpty()) {
            boolean migrates = random.nextBoolean();
            boolean isOver = random.nextInt(3) == 0;
            History.Transition transition = new History.Transition(migrates || isOver, !migrates, false, isOver);
            world.apply(new Command.MarkAllocations(
                    List.of(live.get(random.nextInt(live.size())).id()), transition, Evaluation.Trigger.ALLOC_STOP));
        }
    }

    private void deploymentMoves() {
        JobVersion job = world.view().job(key());
        Deployment active = job == null ? null : world.view().activeDeployment(job);
        if (active != null) {
            switch (random.nextInt(5)) {
                case 0 -> world.apply(new Command.FailDeployment(active.id(), StatusReason.OPERATOR, ""));
                case 1 -> world.apply(new Command.PauseDeployment(active.id(), random.nextBoolean()));
                default -> {
                    world.heal(active.job());
                    world.apply(new Command.PromoteDeployment(active.id(), List.of()));
                }
            }
        }
    }

    private Node node(int number) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", number == 0 ? "windows" : "linux");
        attributes.put("rack", "r" + number % 3);
        DeviceGroup gpus = new DeviceGroup(
                "nvidia",
                "gpu",
                "t4",
                List.of(new DeviceGroup.Instance("g0", true), new DeviceGroup.Instance("g1", number != 2)),
                new TreeMap<>());
        Equipment equipment = new Equipment(
                new TreeMap<>(),
                new Equipment.Cores(List.of(0, 1, 2, 3), 1_000),
                List.of(gpus),
                List.of(NodeNetwork.HOST),
                new Equipment.Ports(20_000, 20_000 + random.nextInt(6), List.of()),
                new TreeMap<>(),
                new TreeMap<>(),
                random.nextInt(4) == 0 ? 3 : 0);
        return new Node(
                "n" + number,
                "n" + number,
                "dc" + number % 2,
                "c1",
                attributes,
                new TreeMap<>(),
                new Resources(4_000, 1_000 * (1 + random.nextInt(4)), 5_000),
                Job.DEFAULT_POOL,
                equipment);
    }

    private void submit(int number) {
        JobType type = TYPES.get(number);
        String release = "r" + random.nextInt(3);
        TaskGroup web = group("web", type, release);
        List<TaskGroup> groups = random.nextInt(3) == 0 && !type.isOnEveryNode()
                ? List.of(web, group("api", type, release))
                : List.of(web);
        Job plain = Job.of("job" + number)
                .withPriority(1 + random.nextInt(100))
                .withAllAtOnce(random.nextInt(6) == 0)
                .withDatacenters(random.nextInt(5) == 0 ? List.of("dc1") : List.of("*"))
                .withConstraints(constraints())
                .withGroups(groups)
                .withOpaque(JobFixture.job("any").opaque());
        world.apply(new Command.Submit(plain.withType(type), Command.ANY_INDEX, 0));
    }

    private List<Constraint> constraints() {
        return switch (random.nextInt(6)) {
            case 0 -> List.of(new Constraint("${attr.kernel.name}", Constraint.Operator.EQUAL, "linux"));
            case 1 -> List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, ""));
            case 2 -> List.of(new Constraint("${attr.rack}", Constraint.Operator.DISTINCT_PROPERTY, "2"));
            default -> List.of();
        };
    }

    private TaskGroup group(String name, JobType type, String release) {
        int count = type.isOnEveryNode() ? 1 : random.nextInt(6);
        TaskGroup plain = JobFixture.group(name, count, update(type), release);
        Task task = plain.tasks().get(0);
        boolean isPlain = random.nextBoolean();
        List<DeviceAsk> devices = isPlain || random.nextBoolean()
                ? List.of()
                : List.of(new DeviceAsk("gpu", random.nextBoolean() ? 1 : 0, 400, List.of(), List.of()));
        int coreCount = isPlain ? 0 : random.nextInt(2);
        Task shaped = Task.of(task.name(), task.driver(), coreCount == 0 ? 500 : 0, 256)
                .withEnv(task.env())
                .withMeta(task.meta())
                .withOpaque(task.opaque())
                .with(new TaskNeeds(coreCount, isPlain ? 0 : 512, 0, whole(devices)), TaskLife.MAIN);
        NetworkAsk network = isPlain
                ? NetworkAsk.NONE
                : new NetworkAsk(
                        "",
                        List.of(
                                new NetworkAsk.Port("admin", random.nextBoolean() ? 8_080 : 0, 0, "", false),
                                new NetworkAsk.Port("http", 0, -1, "", false)));
        Preferences preferences = random.nextInt(3) == 0 && !type.isOnEveryNode()
                ? new Preferences(List.of(), List.of(new Spread("${attr.rack}", 50, shares())))
                : Preferences.NONE;
        return plain.withTasks(List.of(shaped))
                .with(preferences, policies(type), new GroupNeeds(network, List.of(), random.nextBoolean(), false));
    }

    /** Makes requests for fractions valid, which must be for one instance. */
    private static List<DeviceAsk> whole(List<DeviceAsk> requests) {
        return requests.stream()
                .map(request -> request.count() == 0
                        ? request
                        : new DeviceAsk(
                                request.name(), request.count(), 0, request.constraints(), request.affinities()))
                .toList();
    }

    private List<Spread.Share> shares() {
        return random.nextBoolean() ? List.of() : List.of(new Spread.Share("r1", 20), new Spread.Share("r2", 80));
    }

    private Update update(JobType type) {
        if (type.runsToCompletion() || random.nextInt(4) == 0) {
            return Update.NONE;
        }
        int canary = random.nextInt(3) == 0 ? (type == JobType.SYSTEM ? 40 : 1 + random.nextInt(2)) : 0;
        return JobFixture.rolling(1 + random.nextInt(3)).withCanary(canary, canary > 0 && random.nextBoolean());
    }

    private GroupPolicies policies(JobType type) {
        @Nullable
        Reschedule reschedule = switch (random.nextInt(3)) {
            case 0 -> new Reschedule(2, 600_000, 5_000, Reschedule.Growth.CONSTANT, 0, false);
            case 1 -> new Reschedule(0, 0, 5_000, Reschedule.Growth.EXPONENTIAL, 60_000, true);
            default -> Reschedule.NEVER;
        };
        long lostAfterMs = random.nextBoolean() ? 0 : 20_000;
        Disconnect.Keep[] keeps = Disconnect.Keep.values();
        return new GroupPolicies(
                type.isOnEveryNode() ? Reschedule.NEVER : reschedule,
                Migrate.DEFAULT,
                new Disconnect(
                        lostAfterMs,
                        lostAfterMs == 0 && random.nextInt(4) == 0 ? 10_000 : 0,
                        random.nextInt(3) != 0,
                        keeps[random.nextInt(keeps.length)]),
                0,
                null);
    }
}
