package dev.steppe.rank;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** A random fleet: nodes of a few classes in a few datacenters, some down, some partly full. */
public final class FleetFixture {
    /** The job whose allocations fill the nodes. */
    public static final JobKey FILLER = JobKey.of("filler");

    private final StateStore store = new StateStore();
    private final SplittableRandom random;
    private final List<Allocation> live = new ArrayList<>();
    private long index;
    private long sequence;
    private int nextOrdinal;

    /** A fleet of {@code nodeCount} nodes; equal for equal seeds. */
    public FleetFixture(long seed, int nodeCount) {
        random = new SplittableRandom(seed);
        next();
        for (int i = 0; i < nodeCount; i++) {
            putNode(i);
        }
        store.tx().putJob(new JobVersion(fillerJob(), 0, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
        commit();
    }

    /** The store; changes are visible after {@link #commit}. */
    public StateStore store() {
        return store;
    }

    /** The log index of the rows that are written next. */
    public long next() {
        return ++index;
    }

    /** The view with everything written so far. */
    public StateView commit() {
        return store.commit(index, index);
    }

    /** Writes node {@code number} again, with other amounts and possibly down. */
    public void putNode(int number) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", random.nextInt(4) == 0 ? "windows" : "linux");
        attributes.put("rack", "r" + random.nextInt(3));
        attributes.put("unique.serial", "s" + number);
        TreeMap<String, String> meta = new TreeMap<>();
        if (random.nextInt(3) == 0) {
            meta.put("tier", "gold");
        }
        String id = "node-" + number;
        NodeRow before = store.tx().node(id);
        int unit = 1 + random.nextInt(8);
        Resources capacity = before != null
                ? before.node().capacity()
                : new Resources(unit * 1_000, (1 + random.nextInt(8)) * 1_024, 4_000 + random.nextInt(4) * 2_000);
        Node node = new Node(
                id, "name-" + number, "dc" + random.nextInt(3), "c" + random.nextInt(2), attributes, meta, capacity);
        NodeStatus status = random.nextInt(8) == 0 ? NodeStatus.DOWN : NodeStatus.READY;
        store.tx().putNode(node, status, index);
    }

    /** Places about {@code count} allocations of the filler job where they fit. */
    public void fill(int count) {
        for (int i = 0; i < count; i++) {
            NodeRow node = store.tx().nodeAt(random.nextInt(store.tx().nodes().nodeCount()));
            Resources demand = randomDemand();
            int ordinal = node.ordinal();
            boolean fits = demand.cpuMhz() <= store.tx().freeCpuMhz(ordinal)
                    && demand.memoryMb() <= store.tx().freeMemoryMb(ordinal)
                    && demand.diskMb() <= store.tx().freeDiskMb(ordinal);
            if (fits) {
                Allocation allocation =
                        allocation(FILLER, "g", nextOrdinal++, node.node().id(), 0, demand);
                store.tx().putAllocation(allocation);
                live.add(allocation);
            }
        }
    }

    /** A running allocation. */
    public Allocation allocation(JobKey job, String group, int ordinal, String nodeId, long version, Resources holds) {
        return new Allocation(
                AllocationId.of(1, ++sequence, 0),
                new Allocation.Slot(job, group, ordinal),
                nodeId,
                new Allocation.Origin(1, version, 0),
                holds,
                null,
                0,
                new Allocation.Status(
                        Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, ""),
                index,
                index);
    }

    /** Stops about {@code count} allocations of the filler job. */
    public void drain(int count) {
        for (int i = 0; i < count && !live.isEmpty(); i++) {
            Allocation allocation = live.remove(random.nextInt(live.size()));
            store.tx()
                    .putAllocation(allocation.withStatus(
                            new Allocation.Status(
                                    Allocation.DesiredStatus.STOP,
                                    Allocation.ClientStatus.COMPLETE,
                                    Allocation.Health.UNKNOWN,
                                    ""),
                            index));
        }
    }

    /** The request of a random allocation. */
    public Resources randomDemand() {
        return new Resources(100 + random.nextInt(15) * 100, 64 + random.nextInt(15) * 64, 10 + random.nextInt(700));
    }

    private static Job fillerJob() {
        Task task = Task.of("t", "exec", 100, 64);
        TaskGroup group = TaskGroup.of("g", 1, task).withUpdate(Update.DEFAULT).withDiskMb(10);
        return Job.of("filler", group).withKey(FILLER);
    }
}
