package dev.steppe.rank.preempt;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.rank.Victims;
import dev.steppe.rank.preempt.Preemption.Neighbours;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One node and its allocations. */
final class Neighbourhood implements Neighbours {
    static final JobKey OWN = JobKey.of("own");

    /** Matches devices by a prefix of their name; supports nothing else. */
    static final NodeReader READING = new NodeReader() {
        @Override
        public Predicate<Node> condition(Constraint condition) {
            return node -> true;
        }

        @Override
        public Value target(String text) {
            return node -> text;
        }

        @Override
        public Predicate<DeviceGroup> devices(DeviceAsk request) {
            return group -> group.id().startsWith(request.name());
        }

        @Override
        public Predicate<DeviceGroup> deviceCondition(Constraint condition) {
            return group -> true;
        }
    };

    final List<Allocation> live = new ArrayList<>();
    private final Map<AllocationId, int[]> facts = new HashMap<>();

    /** A node with cores 0 to {@code coreCount - 1} and two groups of devices. */
    static Node node(Resources capacity, int coreCount, int gpuCount, int fpgaCount) {
        Equipment plain = Equipment.PLAIN;
        Equipment equipment = new Equipment(
                plain.drivers(),
                new Equipment.Cores(IntStream.range(0, coreCount).boxed().toList(), 0),
                List.of(devices("gpu", gpuCount), devices("fpga", fpgaCount)),
                List.of(NodeNetwork.HOST),
                plain.ports(),
                plain.volumes(),
                plain.plugins(),
                0);
        return new Node("n", "n", "dc1", "", new TreeMap<>(), new TreeMap<>(), capacity, "default", equipment);
    }

    private static DeviceGroup devices(String name, int count) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, count)
                .mapToObj(number -> new DeviceGroup.Instance(Integer.toString(number), true))
                .toList();
        return new DeviceGroup("v", "t", name, instances, new TreeMap<>());
    }

    /**
     * Adds an allocation of {@code job}. {@code itsFacts}: its priority, then optionally {@code most} and {@code gone}
     * as in the cases.
     */
    Allocation add(JobKey job, Resources amounts, Held held, int... itsFacts) {
        Allocation allocation = new Allocation(
                AllocationId.of(1, live.size() + 1, 0),
                new Allocation.Slot(job, "web", 0),
                "n",
                new Allocation.Origin(1, 0, 0),
                amounts,
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1,
                held,
                History.NONE);
        live.add(allocation);
        facts.put(allocation.id(), itsFacts);
        return allocation;
    }

    /** A group with this request. */
    static TaskGroup group(Resources amounts, int coreCount, List<DeviceAsk> devices, List<NetworkAsk.Port> ports) {
        Task task = Task.of("t", "exec", amounts.cpuMhz(), amounts.memoryMb())
                .with(new TaskNeeds(coreCount, 0, 0, devices), TaskLife.MAIN);
        GroupNeeds needs = new GroupNeeds(new NetworkAsk("", ports), List.of(), false, false);
        return TaskGroup.of("g", 1, task)
                .withUpdate(Update.DEFAULT)
                .withDiskMb(amounts.diskMb())
                .with(Preferences.NONE, GroupPolicies.OF_SERVICE, needs);
    }

    /** The victims for an allocation of {@link #OWN}; null if preemption does not help or is not needed. */
    @Nullable
    Victims victims(Node node, int priority, TaskGroup group) {
        return new Preemption(OWN, priority, this)
                .of(node, live, List.of(), need(group))
                .victims();
    }

    /** Whether the group fits without preemption. */
    boolean haveCapacity(Node node, TaskGroup group) {
        GroupNeed need = need(group);
        return GroupNeed.isCovered(need.lackingOn(node, live)) && need.hasParts(node, live, List.of());
    }

    private static GroupNeed need(TaskGroup group) {
        return new GroupNeed(
                group,
                new GroupRequest(group, new GroupRequest.Rules(false, true, ApplyRule.NEWEST_LEVEL), READING),
                READING);
    }

    @Override
    public int priority(Allocation allocation) {
        return facts.get(allocation.id())[0];
    }

    @Override
    public int migrateMaxParallel(Allocation allocation) {
        int[] own = facts.get(allocation.id());
        return own.length > 1 ? own[1] : 0;
    }

    @Override
    public int evictedCount(Allocation allocation) {
        int[] own = facts.get(allocation.id());
        return own.length > 2 ? own[2] : 0;
    }

    @Override
    public @Nullable Victim gangOf(Allocation allocation) {
        return null;
    }
}
