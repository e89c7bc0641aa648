package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.NodeClaim;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.QueuePosition;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Random histories through the production state machine, broker and planner, in random interleavings. */
final class QueuePropertyTest {
    private static final List<String> QUOTAS = List.of("q0", "q1");

    /** A planner that has seen nothing judges each waiting job, so the queue's own filters are not trusted. */
    @Property(tries = 150, seed = "1")
    void noJobWaitsForANodeThatNoJobAheadOfItClaims(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        QueueWorld world = new QueueWorld();
        if (random.nextInt(10) == 0) {
            // In a fleet of this size planners search through an index, which caches what their filters answer.
            world.register(
                    IntStream.range(0, 256).mapToObj(i -> node("tiny" + i, 0.5)).toArray(Node[]::new));
        }
        for (int round = 0; round < 12; round++) {
            for (int event = random.nextInt(1, 10); event > 0; event--) {
                happen(world, random);
                for (int step = random.nextInt(8); step > 0; step--) {
                    world.step(random.nextInt(3));
                }
            }
            world.settle();
            checkAtRest(world);
        }
    }

    /** The same histories under quotas that change, and that namespaces share, get and lose. */
    @Property(tries = 60, seed = "1")
    void useNeverGrowsBeyondAQuotaAndNoJobWaitsWhileQuotaAndNodesHaveRoom(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        QueueWorld world = new QueueWorld();
        world.onEachView(QueuePropertyTest::checkQuotas);
        for (String quota : QUOTAS) {
            world.write(Quota.TABLE.put(quota, randomQuota(random), Command.ANY_INDEX));
        }
        world.write(Quota.ASSIGNMENTS.put("a", "q0", Command.ANY_INDEX));
        if (random.nextInt(10) == 0) {
            world.register(
                    IntStream.range(0, 256).mapToObj(i -> node("tiny" + i, 0.5)).toArray(Node[]::new));
        }
        IntStream.range(0, 4).forEach(i -> world.register(randomNode("n" + i, random)));
        for (int round = 0; round < 12; round++) {
            for (int event = random.nextInt(1, 10); event > 0; event--) {
                String quota = QUOTAS.get(random.nextInt(QUOTAS.size()));
                switch (random.nextInt(40)) {
                    case 0, 1 -> world.write(Quota.TABLE.put(quota, randomQuota(random), Command.ANY_INDEX));
                    case 2, 3 -> world.write(Quota.ASSIGNMENTS.put("b", quota, Command.ANY_INDEX));
                    case 4 -> world.write(Quota.ASSIGNMENTS.delete("b", Command.ANY_INDEX));
                    default -> happen(world, random);
                }
                for (int step = random.nextInt(8); step > 0; step--) {
                    world.step(random.nextInt(3));
                }
            }
            world.settle();
            checkAtRest(world);
        }
    }

    /** A job woken while the settings change under shares; an all-at-once system job that a lost node lets fit. */
    @Example
    void holdsForSeedsThatOnceLostAWakeUp() {
        noJobWaitsForANodeThatNoJobAheadOfItClaims(4_000);
        noJobWaitsForANodeThatNoJobAheadOfItClaims(1_655);
    }

    /** An update that is short of quota is planned without a share. */
    @Example
    void comesToRestForASeedThatOnceDidNot() {
        useNeverGrowsBeyondAQuotaAndNoJobWaitsWhileQuotaAndNodesHaveRoom(-4_146);
    }

    /** The first replacement of an update finds no node, and the second fits where its predecessor runs. */
    @Example
    void holdsForASeedWhoseUpdateOnceStalled() {
        bothHoldForFreshSeeds(-760254);
    }

    @Property(tries = 10_000)
    @Tag("extended")
    void bothHoldForFreshSeeds(@ForAll long seed) {
        noJobWaitsForANodeThatNoJobAheadOfItClaims(seed);
        useNeverGrowsBeyondAQuotaAndNoJobWaitsWhileQuotaAndNodesHaveRoom(seed);
    }

    private static Quota randomQuota(SplittableRandom random) {
        int cpuMhz = Resources.cores(random.nextInt(1, 9)).memoryMib(1).cpuMhz();
        return Quota.of(QuotaLimit.of(cpuMhz, 100 * random.nextInt(6))
                .withDevices(random.nextBoolean() ? "gpu" : "acme/gpu/g1", random.nextInt(-1, 3)));
    }

    /** Sums the allocations itself, so the running sums of the state are not trusted. */
    private static void checkQuotas(StateView before, StateView after) {
        for (String quota : QUOTAS) {
            QuotaLimit limit = Quota.limitOf(after, quota);
            Usage was = usage(before, after, quota);
            Usage is = usage(after, after, quota);
            assertEquals(is, after.quotaUsage(quota));
            assertWithin(limit.cpuMhz(), was.cpuMhz(), is.cpuMhz());
            assertWithin(limit.memoryMb(), was.memoryMb(), is.memoryMb());
            limit.devices()
                    .values()
                    .forEach(count -> assertWithin(1_000L * count, was.deviceThousandths(), is.deviceThousandths()));
        }
    }

    private static void assertWithin(long limit, long before, long after) {
        assertTrue(limit == 0 || after <= Math.max(limit, before), () -> before + " became " + after + " of " + limit);
    }

    private static Usage usage(StateView view, StateView assignments, String quota) {
        return IntStream.range(0, view.nodeCount())
                .mapToObj(view::liveAllocationsOn)
                .flatMap(List::stream)
                .filter(live ->
                        quota.equals(assignments.quotaOf(live.slot().job().namespace())))
                .map(Usage::of)
                .reduce(Usage.NONE, Usage::plus);
    }

    @Property(tries = 50)
    void equalJobsStartInTheOrderOfTheQueue(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        QueueWorld world = new QueueWorld();
        world.register(node("a", 2), node("b", 1), node("c", 1));
        IntStream.range(0, 24).forEach(i -> world.run(batch("w" + i, 1, 1).withPriority(50 + random.nextInt(3))));
        List<JobKey> queue = world.blocked().stream()
                .sorted(Comparator.comparing(QueuePosition::of))
                .map(Evaluation::job)
                .toList();
        int endCount = 0;
        for (int i = 0; endCount < 12; i++) {
            List<Allocation> live = world.live();
            if (random.nextInt(4) == 0 && !live.isEmpty()) {
                world.end(live.get(random.nextInt(live.size())));
                endCount++;
            } else if (random.nextInt(8) == 0) {
                world.submit(batch("arrival" + i, 1, 1));
            }
            world.step(random.nextInt(4));
        }
        world.settle();
        assertEquals(
                queue.subList(0, endCount),
                queue.stream()
                        .filter(job -> !world.view().allocationsOfJob(job).isEmpty())
                        .toList());
    }

    private static void checkAtRest(QueueWorld world) {
        StateView view = world.view();
        Map<JobKey, QueuePosition> positions = new TreeMap<>();
        for (Evaluation row : world.blocked()) {
            assertNull(positions.put(row.job(), QueuePosition.of(row)), "two blocked evaluations of one job");
            Step step = new EvaluationRun(new Planner(PlannerConfig.DEFAULT), row, 0)
                    .plan(view, world.claims(), QueuePosition.of(row));
            List<String> waiting =
                    row.failures().stream().map(GroupFailure::group).toList();
            List<Plan.Place> places =
                    step instanceof Step.Submit submit ? submit.plan().places() : List.of();
            // A planner lets an update stay on a reserved node, but the queue does not wake a job for that.
            boolean isKeptOff = places.stream()
                    .anyMatch(place ->
                            place.previous() != null && world.reservations().containsKey(place.nodeId()));
            // The groups of an all-at-once job are placed greedily, so other scores alone may make them fit.
            boolean fitsByScores = step instanceof Step.Submit whole
                    && whole.plan().allAtOnce()
                    && places.stream().map(Plan.Place::group).distinct().count() > 1
                    && !world.hasGainedSinceAttempt(row.job());
            assertTrue(
                    isKeptOff || fitsByScores || places.stream().noneMatch(place -> waiting.contains(place.group())),
                    () -> "a wake-up was lost: " + row + " could do " + step);
        }
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeClaim claim = world.claims().on(ordinal);
            if (claim != null) {
                assertEquals(List.of(), claim.grants());
                QueuePosition holder = positions.get(claim.reservation().job());
                boolean hasShares = !QueueSettings.of(view).weights().isEmpty();
                QueuePosition ahead = hasShares ? QueuePosition.lastOf(holder.priority() + 1) : holder;
                assertFalse(claim.reservation().lastAdmitted().isBefore(ahead), "it holds against jobs ahead of it");
            }
        }
    }

    private static void happen(QueueWorld world, SplittableRandom random) {
        String nodeId = "n" + random.nextInt(5);
        JobKey job = new JobKey(random.nextBoolean() ? "a" : "b", "j" + random.nextInt(8));
        List<Allocation> present = new ArrayList<>(world.live());
        IntStream.range(0, world.view().nodeCount())
                .forEach(i -> present.addAll(world.view().shuttingDownOn(i)));
        int choice = random.nextInt(40);
        if (choice < 14) {
            world.apply(new Command.SubmitJob(randomJob(job, random), Command.ANY_INDEX, 0));
        } else if (choice < 26 && !present.isEmpty()) {
            world.end(present.get(random.nextInt(present.size())));
        } else if (choice < 31) {
            world.register(randomNode(nodeId, random));
        } else {
            disturb(world, random, nodeId, job);
        }
    }

    private static void disturb(QueueWorld world, SplittableRandom random, String nodeId, JobKey job) {
        switch (random.nextInt(9)) {
            case 0 -> world.changeLeader();
            case 1 -> world.apply(new Command.StopJob(job));
            case 2 -> world.pass(random.nextInt(20_000));
            case 3 -> world.reserve(new ReservationConfig(random.nextInt(3) * 10_000L - 1, random.nextBoolean()));
            case 4 -> world.write(QueueSettings.WEIGHTS.put(job.namespace(), random.nextInt(1, 4), Command.ANY_INDEX));
            case 5 -> world.apply(new Command.EvaluateJob(job, false));
            case 6 ->
                world.apply(new Command.SetSchedulerConfig(new SchedulerConfig(
                        SchedulerConfig.Algorithm.BINPACK,
                        new SchedulerConfig.Preemption(true, false, random.nextBoolean(), random.nextBoolean()),
                        false,
                        false,
                        false)));
            case 7 ->
                world.apply(new Command.SetEligibility(
                        List.of(nodeId),
                        random.nextBoolean() ? NodeRow.Eligibility.ELIGIBLE : NodeRow.Eligibility.INELIGIBLE));
            default -> {
                world.apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
                world.settle();
                long index = world.view().index();
                world.apply(new Command.Collect(
                        new Cutoffs(index, index, index, index, index),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(nodeId)));
            }
        }
    }

    private static Node randomNode(String id, SplittableRandom random) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, random.nextInt(1, 4))
                .mapToObj(i -> new DeviceGroup.Instance("gpu" + i, true))
                .toList();
        List<DeviceGroup> devices = List.of(new DeviceGroup("acme", "gpu", "g1", gpus, new TreeMap<>()));
        return node(id, random.nextInt(2, 7)).toBuilder()
                .meta(new TreeMap<>(Map.of("rack", "r" + random.nextInt(2))))
                .equipment(Equipment.PLAIN.toBuilder()
                        .devices(random.nextBoolean() ? devices : List.of())
                        .build())
                .build();
    }

    private static Job randomJob(JobKey key, SplittableRandom random) {
        JobType type =
                key.id().equals("j0") ? JobType.SYSTEM : key.id().compareTo("j3") < 0 ? JobType.SERVICE : JobType.BATCH;
        List<TaskGroup> groups = new ArrayList<>();
        for (int i = random.nextInt(4) == 0 ? 2 : 1; i > 0; i--) {
            groups.add(randomGroup("g" + i, type == JobType.SYSTEM ? 1 : random.nextInt(1, 4), random));
        }
        Job job = Job.of(key.id(), groups.toArray(TaskGroup[]::new)).withType(type).toBuilder()
                .key(key)
                .priority(30 + 10 * random.nextInt(3))
                .allAtOnce(random.nextInt(5) == 0)
                .build();
        return type == JobType.BATCH && random.nextBoolean() ? limited(job, random.nextInt(1, 60_000)) : job;
    }

    private static TaskGroup randomGroup(String name, int count, SplittableRandom random) {
        Task task = Task.of("t", "exec", Resources.cores(random.nextInt(1, 4)).memoryMib(100));
        if (random.nextInt(5) == 0) {
            DeviceAsk gpu = new DeviceAsk("gpu", random.nextInt(1, 3), 0, List.of(), List.of());
            task = task.with(new TaskNeeds(0, 0, 0, List.of(gpu)), task.life());
        }
        TaskGroup group = TaskGroup.of(name, count, task);
        NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        return switch (random.nextInt(9)) {
            case 0 -> group.withConstraints(List.of(new Constraint("${meta.rack}", Constraint.Operator.EQUAL, "r0")));
            case 1 ->
                group.withConstraints(List.of(new Constraint("${node.unique.id}", Constraint.Operator.EQUAL, "n1")));
            case 2 -> group.withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
            case 3 ->
                group.withConstraints(
                        List.of(new Constraint("${meta.rack}", Constraint.Operator.DISTINCT_PROPERTY, "1")));
            case 4 -> group.with(group.preferences(), group.policies(), new GroupNeeds(port, List.of(), false, false));
            default -> group;
        };
    }
}
