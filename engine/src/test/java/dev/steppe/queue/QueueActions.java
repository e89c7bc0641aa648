package dev.steppe.queue;

import static net.jqwik.api.Arbitraries.frequency;
import static net.jqwik.api.Arbitraries.integers;
import static net.jqwik.api.Arbitraries.just;
import static net.jqwik.api.Arbitraries.of;
import static net.jqwik.api.Combinators.combine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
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
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.retention.Cutoffs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Tuple;
import net.jqwik.api.state.Transformer;

/** The events of a queue's history. Each prints as the call that makes it, so a shrunk chain reads as an example. */
final class QueueActions {
    static final List<String> QUOTAS = List.of("q0", "q1");

    private static final Arbitrary<Boolean> FLAGS = of(false, true);
    private static final Arbitrary<String> NODE_IDS = of("n0", "n1", "n2", "n3", "n4");
    private static final Arbitrary<String> NAMESPACES = of("a", "b");
    private static final Arbitrary<String> JOB_IDS = of("j7", "j6", "j5", "j4", "j3", "service2", "service1", "system");

    private QueueActions() {}

    /** What a group needs besides cores and GPUs. */
    enum Need {
        NOTHING,
        RACK_0,
        NODE_1,
        DISTINCT_HOSTS,
        DISTINCT_RACKS,
        PORT
    }

    record Group(int count, int cores, int gpuCount, Need need) {
        TaskGroup named(String name) {
            Task task = Task.of("t", "exec", Resources.cores(cores).memoryMib(100));
            if (gpuCount > 0) {
                DeviceAsk gpu = new DeviceAsk("gpu", gpuCount, 0, List.of(), List.of());
                task = task.with(new TaskNeeds(0, 0, 0, List.of(gpu)), task.life());
            }
            TaskGroup group = TaskGroup.of(name, count, task);
            NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
            return switch (need) {
                case NOTHING -> group;
                case RACK_0 -> constrained(group, "${meta.rack}", Constraint.Operator.EQUAL, "r0");
                case NODE_1 -> constrained(group, "${node.unique.id}", Constraint.Operator.EQUAL, "n1");
                case DISTINCT_HOSTS -> constrained(group, "", Constraint.Operator.DISTINCT_HOSTS, "true");
                case DISTINCT_RACKS -> constrained(group, "${meta.rack}", Constraint.Operator.DISTINCT_PROPERTY, "1");
                case PORT ->
                    group.with(group.preferences(), group.policies(), new GroupNeeds(port, List.of(), false, false));
            };
        }

        private static TaskGroup constrained(TaskGroup group, String left, Constraint.Operator operator, String right) {
            return group.withConstraints(List.of(new Constraint(left, operator, right)));
        }

        @Override
        public String toString() {
            return "new Group(%d, %d, %d, Need.%s)".formatted(count, cores, gpuCount, need);
        }
    }

    /** Submissions, ends, nodes that join or change, and rarer disturbances. */
    static Arbitrary<Transformer<QueueWorld>> events() {
        return Arbitraries.frequencyOf(
                Tuple.of(39, eventsUnderOneLeader()),
                Tuple.of(1, just(event(QueueWorld::changeLeader, "changeLeader"))));
    }

    static Arbitrary<Transformer<QueueWorld>> eventsUnderOneLeader() {
        return Arbitraries.frequencyOf(
                Tuple.of(14, submissions()),
                Tuple.of(12, integers().between(0, 19).map(QueueActions::end)),
                Tuple.of(5, registrations()),
                Tuple.of(1, combine(NAMESPACES, JOB_IDS).as(QueueActions::stop)),
                Tuple.of(1, combine(NAMESPACES, JOB_IDS).as(QueueActions::evaluate)),
                Tuple.of(1, integers().between(0, 19).map(seconds -> pass(1_000L * seconds + 500))),
                Tuple.of(1, combine(of(-1L, 9_999L, 19_999L), FLAGS).as(QueueActions::reserve)),
                Tuple.of(1, combine(NAMESPACES, of(1, 2, 3)).as(QueueActions::weigh)),
                Tuple.of(1, combine(FLAGS, FLAGS).as(QueueActions::preempt)),
                Tuple.of(1, combine(NODE_IDS, FLAGS).as(QueueActions::setEligible)),
                Tuple.of(1, NODE_IDS.map(QueueActions::lose)));
    }

    /** Quotas that change, and that the second namespace shares, gets and loses. */
    static Arbitrary<Transformer<QueueWorld>> quotaChanges() {
        Arbitrary<Transformer<QueueWorld>> limits = combine(
                        of(QUOTAS),
                        integers().between(1, 8),
                        of(0, 100, 200, 300, 400, 500),
                        of("gpu", "acme/gpu/g1"),
                        of(-1, 0, 1, 2))
                .as(QueueActions::limit);
        return Arbitraries.frequencyOf(
                Tuple.of(4, limits),
                Tuple.of(2, of(QUOTAS).map(quota -> assign("b", quota))),
                Tuple.of(1, just(write(Quota.ASSIGNMENTS.delete("b", Command.ANY_INDEX), "unassign", "b"))));
    }

    static Arbitrary<Transformer<QueueWorld>> interleavings() {
        return of(0, 1, 2, 3).array(int[].class).ofMinSize(1).ofMaxSize(7).map(QueueActions::step);
    }

    private static Arbitrary<Transformer<QueueWorld>> registrations() {
        return combine(NODE_IDS, of(2, 3, 4, 5, 6), of("r0", "r1"), of(0, 0, 0, 1, 2, 3))
                .as(QueueActions::register);
    }

    private static Arbitrary<Transformer<QueueWorld>> submissions() {
        Arbitrary<Integer> gpuCounts = frequency(Tuple.of(8, 0), Tuple.of(1, 1), Tuple.of(1, 2));
        Arbitrary<Need> needs = Arbitraries.frequencyOf(Tuple.of(1, just(Need.NOTHING)), Tuple.of(2, of(Need.class)));
        Arbitrary<Group> group =
                combine(of(1, 2, 3), of(1, 2, 3), gpuCounts, needs).as(Group::new);
        Arbitrary<Group[]> groups = Arbitraries.frequencyOf(
                Tuple.of(3, group.array(Group[].class).ofSize(1)),
                Tuple.of(1, group.array(Group[].class).ofSize(2)));
        Arbitrary<Boolean> allAtOnce = frequency(Tuple.of(4, false), Tuple.of(1, true));
        Arbitrary<Long> limitsMs = of(0L, 0L, 0L, 0L, 1_000L, 12_000L, 30_000L, 55_000L);
        return combine(NAMESPACES, JOB_IDS, of(30, 40, 50), allAtOnce, limitsMs, groups)
                .as(QueueActions::submit);
    }

    /** The id decides the type. Only a batch job has a time limit, and a system job has counts up to 2. */
    static Transformer<QueueWorld> submit(
            String namespace, String id, int priority, boolean allAtOnce, long limitMs, Group... groups) {
        JobType type =
                id.equals("system") ? JobType.SYSTEM : id.startsWith("service") ? JobType.SERVICE : JobType.BATCH;
        TaskGroup[] named = IntStream.range(0, groups.length)
                .mapToObj(i -> groups[i].named("g" + (groups.length - i)))
                .map(group -> type == JobType.SYSTEM ? group.withCount(Math.min(2, group.count())) : group)
                .toArray(TaskGroup[]::new);
        Job job = Job.of(id, named)
                .withType(type)
                .withKey(new JobKey(namespace, id))
                .withPriority(priority)
                .withAllAtOnce(allAtOnce);
        Job limited = type == JobType.BATCH && limitMs > 0 ? QueueWorld.limited(job, limitMs) : job;
        Command command = new Command.Submit(limited, Command.ANY_INDEX, 0);
        return apply(command, "submit", namespace, id, priority, allAtOnce, limitMs, groups);
    }

    static Transformer<QueueWorld> register(String id, int cores, String rack, int gpuCount) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, gpuCount)
                .mapToObj(i -> new DeviceGroup.Instance("gpu" + i, true))
                .toList();
        List<DeviceGroup> devices =
                gpus.isEmpty() ? List.of() : List.of(new DeviceGroup("acme", "gpu", "g1", gpus, new TreeMap<>()));
        Node node = QueueWorld.node(id, cores).toBuilder()
                .meta(new TreeMap<>(Map.of("rack", rack)))
                .equipment(Equipment.PLAIN.toBuilder().devices(devices).build())
                .build();
        return apply(new Command.RegisterNodes(List.of(node)), "register", id, cores, rack, gpuCount);
    }

    /** Ends one of the allocations that run or shut down, counted round. */
    static Transformer<QueueWorld> end(int number) {
        Consumer<QueueWorld> action = world -> {
            List<Allocation> present = present(world);
            if (!present.isEmpty()) {
                world.end(present.get(number % present.size()));
            }
        };
        return event(action, "end", number);
    }

    static List<Allocation> present(QueueWorld world) {
        List<Allocation> present = new ArrayList<>(world.live());
        IntStream.range(0, world.view().nodeCount())
                .forEach(ordinal -> present.addAll(world.view().shuttingDownOn(ordinal)));
        return present;
    }

    /** The node goes down, and is collected once the queue has reacted. */
    static Transformer<QueueWorld> lose(String nodeId) {
        Consumer<QueueWorld> action = world -> {
            world.apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
            world.settle();
            long index = world.view().index();
            Cutoffs cutoffs = new Cutoffs(index, index, index, index, index);
            world.apply(new Command.Collect(cutoffs, List.of(), List.of(), List.of(), List.of(), List.of(nodeId)));
        };
        return event(action, "lose", nodeId);
    }

    /** See {@link QueueWorld#step}. */
    static Transformer<QueueWorld> step(int... choices) {
        return event(
                world -> IntStream.of(choices).forEach(world::step),
                "step",
                IntStream.of(choices).boxed().toArray());
    }

    /** The event happens, and the region comes to rest, while the next planner has planned and not yet answered. */
    static Transformer<QueueWorld> race(Transformer<QueueWorld> event) {
        return Transformer.mutate(
                "race(" + event.transformation() + ")",
                world -> world.beforeNextAnswer(() -> event.apply(world).settle()));
    }

    static Transformer<QueueWorld> stop(String namespace, String id) {
        return apply(new Command.StopJob(new JobKey(namespace, id)), "stop", namespace, id);
    }

    static Transformer<QueueWorld> evaluate(String namespace, String id) {
        return apply(new Command.EvaluateJob(new JobKey(namespace, id), false), "evaluate", namespace, id);
    }

    static Transformer<QueueWorld> pass(long ms) {
        return event(world -> world.pass(ms), "pass", ms);
    }

    static Transformer<QueueWorld> reserve(long afterMs, boolean backfills) {
        return event(world -> world.reserve(new ReservationConfig(afterMs, backfills)), "reserve", afterMs, backfills);
    }

    static Transformer<QueueWorld> weigh(String namespace, int weight) {
        return write(QueueSettings.WEIGHTS.put(namespace, weight, Command.ANY_INDEX), "weigh", namespace, weight);
    }

    static Transformer<QueueWorld> preempt(boolean batch, boolean service) {
        SchedulerConfig.Preemption preemption = new SchedulerConfig.Preemption(true, false, batch, service);
        SchedulerConfig config =
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, preemption, false, false, false);
        return apply(new Command.SetSchedulerConfig(config), "preempt", batch, service);
    }

    static Transformer<QueueWorld> setEligible(String nodeId, boolean isEligible) {
        NodeRow.Eligibility eligibility = isEligible ? NodeRow.Eligibility.ELIGIBLE : NodeRow.Eligibility.INELIGIBLE;
        return apply(new Command.SetEligibility(List.of(nodeId), eligibility), "setEligible", nodeId, isEligible);
    }

    static Transformer<QueueWorld> limit(String quota, int cores, int memoryMb, String device, int deviceCount) {
        QuotaLimit limit = QuotaLimit.of(Resources.cores(cores).memoryMib(1).cpuMhz(), memoryMb)
                .withDevices(device, deviceCount);
        Write write = Quota.TABLE.put(quota, Quota.of(limit), Command.ANY_INDEX);
        return write(write, "limit", quota, cores, memoryMb, device, deviceCount);
    }

    static Transformer<QueueWorld> assign(String namespace, String quota) {
        return write(Quota.ASSIGNMENTS.put(namespace, quota, Command.ANY_INDEX), "assign", namespace, quota);
    }

    private static Transformer<QueueWorld> write(Write write, String name, Object... arguments) {
        return event(world -> world.write(write), name, arguments);
    }

    private static Transformer<QueueWorld> apply(Command command, String name, Object... arguments) {
        return event(world -> world.apply(command), name, arguments);
    }

    static Transformer<QueueWorld> event(Consumer<QueueWorld> action, String name, Object... arguments) {
        return Transformer.mutate(name + "(" + text(arguments) + ")", action);
    }

    private static String text(Object argument) {
        if (argument instanceof Object[] many) {
            return Stream.of(many).map(QueueActions::text).collect(Collectors.joining(", "));
        }
        return argument instanceof String ? "\"" + argument + "\"" : argument.toString();
    }
}
