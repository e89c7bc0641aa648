package dev.steppe.rank.fragment;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A random small region with devices of three models. */
final class DeviceRegion {
    static final int NODE_COUNT = 12;

    private static final List<String> TYPES = List.of("gpu", "fpga", "tpu");

    final StateStore store = new StateStore();
    final List<Job> jobs = new ArrayList<>();
    private final SplittableRandom random;
    private final List<Allocation> live = new ArrayList<>();
    private long index;
    private long sequence;

    DeviceRegion(long seed) {
        random = new SplittableRandom(seed);
        for (int i = 0; i < NODE_COUNT; i++) {
            putNode(i);
        }
        addJobs(1 + random.nextInt(20));
    }

    /** Replaces the node with this id, with up to six devices of one model. */
    void putNode(int number) {
        String type = TYPES.get(random.nextInt(TYPES.size()));
        List<DeviceGroup.Instance> instances = new ArrayList<>();
        for (int i = random.nextInt(7); i > 0; i--) {
            instances.add(new DeviceGroup.Instance("d" + i, random.nextInt(10) > 0));
        }
        Equipment plain = Equipment.PLAIN;
        Equipment equipment = new Equipment(
                plain.drivers(),
                plain.cores(),
                instances.isEmpty() ? List.of() : List.of(new DeviceGroup("v", type, "m", instances, new TreeMap<>())),
                plain.networks(),
                plain.ports(),
                plain.volumes(),
                plain.plugins(),
                0);
        int amount = 2_000 + random.nextInt(8) * 1_000;
        Resources capacity = new Resources(amount, amount * 2, 1_000_000);
        String id = "n" + number;
        store.tx()
                .putNode(
                        new Node(id, id, "dc1", "", new TreeMap<>(), new TreeMap<>(), capacity, "default", equipment),
                        NodeStatus.READY,
                        index + 1);
    }

    void addJobs(int count) {
        for (int i = 0; i < count; i++) {
            Job job = Job.of("job-" + jobs.size(), randomGroup());
            jobs.add(job);
            put(job, 0);
        }
    }

    void put(Job job, long version) {
        store.tx().putJob(new JobVersion(job, version, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
    }

    TaskGroup randomGroup() {
        int kind = random.nextInt(4);
        String type = TYPES.get(random.nextInt(TYPES.size()));
        return group(
                1 + random.nextInt(3),
                100 + random.nextInt(9) * 100,
                switch (kind) {
                    case 0 -> List.of();
                    case 1 -> List.of(new DeviceAsk(type, 1 + random.nextInt(3), 0, List.of(), List.of()));
                    default -> List.of(new DeviceAsk(type, 0, 1 + random.nextInt(999), List.of(), List.of()));
                });
    }

    static TaskGroup group(int count, int amount, List<DeviceAsk> devices) {
        Task task = Task.of("t", "exec", amount, amount).with(new TaskNeeds(0, 0, 0, devices), TaskLife.MAIN);
        return TaskGroup.of("g", count, task);
    }

    /** Adds and removes a few allocations, with devices where some are free. */
    void churn() {
        for (int i = random.nextInt(6); i > 0; i--) {
            int ordinal = random.nextInt(NODE_COUNT);
            Held held = randomHeld(store.tx().nodeAt(ordinal).node(), ordinal);
            Allocation allocation = allocation(AllocationId.of(1, ++sequence, 0), "n" + ordinal, held);
            boolean fits = store.tx().freeCpuMhz(ordinal) >= 100 && store.tx().freeMemoryMb(ordinal) >= 100;
            if (fits) {
                store.tx().putAllocation(allocation);
                live.add(allocation);
            }
        }
        while (!live.isEmpty() && random.nextInt(3) == 0) {
            Allocation allocation = live.remove(random.nextInt(live.size()));
            store.tx()
                    .putAllocation(allocation.withStatus(
                            new Allocation.Status(
                                    Allocation.DesiredStatus.STOP,
                                    Allocation.ClientStatus.COMPLETE,
                                    Allocation.Health.UNKNOWN,
                                    ""),
                            index + 1));
        }
    }

    private Held randomHeld(Node node, int ordinal) {
        List<DeviceGroup> groups = node.equipment().devices();
        if (groups.isEmpty() || random.nextInt(4) == 0) {
            return Held.NONE;
        }
        DeviceGroup group = groups.get(0);
        DeviceGroup.Instance instance =
                group.instances().get(random.nextInt(group.instances().size()));
        int taken = 0;
        for (Allocation other : store.tx().liveAllocationsOn(ordinal)) {
            for (Held.Device device : other.held().devices()) {
                boolean isIt =
                        device.group().equals(group.id()) && device.instances().contains(instance.id());
                taken += !isIt ? 0 : device.thousandths() == 0 ? 1_000 : device.thousandths();
            }
        }
        int share = taken == 0 && random.nextBoolean() ? 0 : Math.min(1_000 - taken, 50 + random.nextInt(600));
        boolean isThere = instance.healthy() && taken < 1_000;
        return isThere
                ? new Held(
                        List.of(),
                        List.of(),
                        List.of(new Held.Device("t", group.id(), List.of(instance.id()), share == 1_000 ? 0 : share)),
                        0)
                : Held.NONE;
    }

    static Allocation allocation(AllocationId id, String nodeId, Held held) {
        return new Allocation(
                id,
                new Allocation.Slot(JobKey.of("job-0"), "g", (int) id.sequence()),
                nodeId,
                new Allocation.Origin(1, 0, 0),
                new Resources(100, 100, 0),
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1,
                held,
                History.NONE);
    }

    StateView commit() {
        index++;
        return store.commit(index, index);
    }
}
