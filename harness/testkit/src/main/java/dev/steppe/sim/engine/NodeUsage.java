package dev.steppe.sim.engine;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What is taken of a node, and what fits there, computed plainly and without the planner's code. It knows the requests
 * and constraints of {@link RandomJobs} and {@link MixedWork}.
 */
final class NodeUsage {
    static final int WHOLE_DEVICE = 1_000;

    private final Node node;
    private final Set<Integer> ports = new HashSet<>(); // look-up only, as are the next two
    private final Set<Integer> cores = new HashSet<>();
    private final Map<String, Integer> deviceThousandths = new HashMap<>();
    private final SortedMap<String, Long> namedAmounts = new TreeMap<>();
    private long cpuMhz;
    private long memoryMb;
    private long diskMb;
    // Parts that are held without being chosen.
    private long heldPortCount;
    private long heldCoreCount;
    private long heldDeviceCount;

    NodeUsage(Node node) {
        this.node = node;
    }

    /** How many more allocations of the group the node could take, without preemption. */
    static long fittingCount(Outlook outlook, int ordinal, Job job, TaskGroup group) {
        Census census = outlook.census();
        StateView view = census.view();
        NodeRow row = view.nodeAt(ordinal);
        if (!outlook.isOpen().test(ordinal)
                || !acceptsWork(row)
                || !admits(row.node(), job, group)
                || !reachesVolumes(view, row.node(), job, group)) {
            return 0;
        }
        NodeUsage usage = new NodeUsage(row.node());
        Predicate<Allocation> stay = outlook.nodes().stay();
        boolean isOnePerNode = wantsDistinctHosts(group) || job.type().isOnEveryNode();
        for (Allocation live : census.liveOn(ordinal)) {
            if (stay.test(live)) {
                if (isOnePerNode && isOfGroup(live, job.key(), group.name())) {
                    return 0;
                }
                usage.addAmounts(live);
                usage.addParts(live.held());
            }
        }
        for (Allocation ending : census.shuttingDownOn(ordinal)) {
            if (stay.test(ending)) {
                usage.addParts(ending.held());
            }
        }
        outlook.kept().apply(ordinal).forEach(moved -> usage.hold(moved, 1));
        // Holds only take more, and are costly to count.
        long count = usage.fittingCount(group);
        if (count > 0 && !outlook.nodes().holds().isEmpty()) {
            outlook.nodes().holds().forEach(hold -> usage.hold(hold.group(), hold.countOn(ordinal)));
            count = usage.fittingCount(group);
        }
        return isOnePerNode ? Math.min(1, count) : count;
    }

    static boolean fitsAnyGroup(Outlook outlook, int ordinal, Job job) {
        return job.groups().stream().anyMatch(group -> fittingCount(outlook, ordinal, job, group) > 0);
    }

    /** Whether its CSI volumes are ready, and not written by another job alone. */
    private static boolean reachesVolumes(StateView view, Node node, Job job, TaskGroup group) {
        for (VolumeAsk request : group.needs().volumes()) {
            Volume volume = view.volume(job.key().namespace(), request.source());
            if (request.kind() == VolumeAsk.Kind.CSI
                    && (volume == null
                            || !volume.ready()
                            || !node.equipment().plugins().containsKey(volume.where())
                            || isTaken(volume, job.key()))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the volume allows one writer, and another job has claimed it. */
    static boolean isTaken(Volume volume, JobKey job) {
        return volume.modes().contains(MixedWork.SINGLE_WRITER)
                && volume.claims().stream().anyMatch(claim -> !claim.job().equals(job));
    }

    static boolean acceptsWork(NodeRow node) {
        return node.status() == NodeStatus.READY && node.eligibility() == NodeRow.Eligibility.ELIGIBLE;
    }

    /** Whether the datacenters, the pool, the constraints and the kinds of volumes allow the node. */
    static boolean admits(Node node, Job job, TaskGroup group) {
        return admits(node, job)
                && meetsAll(node, group.constraints())
                && group.needs().volumes().stream()
                        .allMatch(request -> request.kind() == VolumeAsk.Kind.HOST
                                ? node.equipment().volumes().containsKey(request.source())
                                : !node.equipment().plugins().isEmpty());
    }

    /** The same for what all groups of the job have in common. */
    static boolean admits(Node node, Job job) {
        return (job.datacenters().contains(node.datacenter())
                        || job.datacenters().contains("*"))
                && (job.nodePool().equals(node.nodePool()) || job.nodePool().equals(Job.ALL_POOL))
                && meetsAll(node, job.constraints());
    }

    private static boolean meetsAll(Node node, List<Constraint> constraints) {
        for (Constraint constraint : constraints) {
            if (!meets(node, constraint)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the node has the devices that the group requests, taken or not. */
    static boolean hasDevices(Node node, TaskGroup group) {
        return new NodeUsage(node).fittingDeviceCount(gpuThousandths(group)) > 0;
    }

    private static boolean meets(Node node, Constraint constraint) {
        if (constraint.equals(RandomJobs.DISTINCT_HOSTS)) {
            return true;
        }
        String value = valueOn(node, constraint.left());
        return switch (constraint.operator()) {
            case EQUAL -> value.equals(constraint.right());
            case NOT_EQUAL -> !value.equals(constraint.right());
            // The workload has only lower bounds, and versions of equal length.
            case VERSION -> (">= " + value).compareTo(constraint.right()) >= 0;
            default -> throw new IllegalArgumentException("the simulation cannot judge " + constraint);
        };
    }

    /** Of a target such as <code>${meta.rack}</code>; empty if the node lacks it. */
    static String valueOn(Node node, String target) {
        if (target.equals(RandomJobs.DATACENTER)) {
            return node.datacenter();
        }
        String key = target.substring(target.indexOf('.') + 1, target.length() - 1);
        return (target.startsWith("${meta.") ? node.meta() : node.attributes()).getOrDefault(key, "");
    }

    static boolean wantsDistinctHosts(TaskGroup group) {
        return group.constraints().contains(RandomJobs.DISTINCT_HOSTS);
    }

    static List<Allocation> ofGroup(List<Allocation> rows, JobKey job, String group) {
        return rows.stream().filter(row -> isOfGroup(row, job, group)).toList();
    }

    private static boolean isOfGroup(Allocation row, JobKey job, String group) {
        return row.slot().job().equals(job) && row.slot().group().equals(group);
    }

    /** Whether an allocation has the amounts, ports, cores and devices that its group requests. */
    static boolean isAsRequested(Allocation row, TaskGroup group, Node node) {
        List<NetworkAsk.Port> requested = group.needs().network().ports();
        Held held = row.held();
        boolean hasPorts = held.ports().size() == requested.size();
        for (int i = 0; hasPorts && i < requested.size(); i++) {
            int number = held.ports().get(i).number();
            int staticPort = requested.get(i).staticPort();
            hasPorts = staticPort == 0 ? isDynamic(node, number) : number == staticPort;
        }
        List<String> healthy = new NodeUsage(node).healthyDeviceIds();
        return hasPorts
                && held.devices().stream().allMatch(device -> healthy.containsAll(device.instances()))
                && row.resources().equals(amounts(group, node))
                && held.amounts().equals(task(group).amounts())
                && held.limits().equals(task(group).limits())
                && held.cores().size() == task(group).needs().coreCount()
                && gpuThousandths(held) == gpuThousandths(group);
    }

    /** The main task. Any other is a sidecar that needs only CPU and memory. */
    private static Task task(TaskGroup group) {
        return group.tasks().get(0);
    }

    static int gpuThousandths(TaskGroup group) {
        int sum = 0;
        for (DeviceAsk request : task(group).needs().devices()) {
            sum += WHOLE_DEVICE * request.count() + request.thousandths();
        }
        return sum;
    }

    static int gpuThousandths(Node node) {
        return node.equipment().devices().isEmpty()
                ? 0
                : WHOLE_DEVICE * new NodeUsage(node).deviceIds().size();
    }

    static int healthyGpuThousandths(Node node) {
        return node.equipment().devices().isEmpty()
                ? 0
                : WHOLE_DEVICE * new NodeUsage(node).healthyDeviceIds().size();
    }

    static long gpuThousandths(Held held) {
        long sum = 0;
        for (Held.Device device : held.devices()) {
            sum += (long) device.instances().size() * thousandthsOfEach(device);
        }
        return sum;
    }

    private static int thousandthsOfEach(Held.Device device) {
        return device.thousandths() == 0 ? WHOLE_DEVICE : device.thousandths();
    }

    private static Resources amounts(TaskGroup group, Node node) {
        int cpuMhz = task(group).needs().coreCount() * node.equipment().cores().coreMhz();
        int memoryMb = 0;
        for (Task task : group.tasks()) {
            cpuMhz += task.cpuMhz();
            memoryMb += task.memoryMb();
        }
        return new Resources(cpuMhz, memoryMb, group.diskMb());
    }

    private static boolean isDynamic(Node node, int port) {
        Equipment.Ports range = node.equipment().ports();
        return port >= range.dynamicMin() && port <= range.dynamicMax();
    }

    void addAmounts(Allocation row) {
        addAmounts(row.resources(), row.held().amounts());
    }

    private void addAmounts(Resources amounts, NamedAmounts named) {
        for (int i = 0; i < named.size(); i++) {
            namedAmounts.merge(named.nameAt(i), named.amountAt(i), Long::sum);
        }
        cpuMhz += amounts.cpuMhz();
        memoryMb += amounts.memoryMb();
        diskMb += amounts.diskMb();
    }

    /** Sets aside the most that so many allocations may take: each share of a device may get a device of its own. */
    private void hold(TaskGroup group, long count) {
        for (long i = 0; i < count; i++) {
            addAmounts(amounts(group, node), task(group).amounts());
            heldCoreCount += task(group).needs().coreCount();
            heldDeviceCount += (gpuThousandths(group) + WHOLE_DEVICE - 1) / WHOLE_DEVICE;
            for (NetworkAsk.Port port : group.needs().network().ports()) {
                if (port.isStatic()) {
                    ports.add(port.staticPort());
                } else {
                    heldPortCount++;
                }
            }
        }
    }

    private void addParts(Held held) {
        if (!held.isNone()) {
            addPorts(held);
            addCoresAndDevices(held);
        }
    }

    /** Returns whether all were free. */
    boolean addPorts(Held held) {
        boolean areFree = true;
        for (Held.Port port : held.ports()) {
            areFree &= ports.add(port.number());
        }
        return areFree;
    }

    /** Returns whether all exist and were free. */
    boolean addCoresAndDevices(Held held) {
        boolean areFree = true;
        for (int core : held.cores()) {
            areFree &= cores.add(core) && node.equipment().cores().ids().contains(core);
        }
        for (Held.Device device : held.devices()) {
            for (String instance : device.instances()) {
                areFree &= deviceThousandths.merge(instance, thousandthsOfEach(device), Integer::sum) <= WHOLE_DEVICE
                        && deviceIds().contains(instance);
            }
        }
        return areFree;
    }

    private List<String> deviceIds() {
        return node.equipment().devices().stream()
                .flatMap(group -> group.instances().stream())
                .map(DeviceGroup.Instance::id)
                .toList();
    }

    private List<String> healthyDeviceIds() {
        return node.equipment().devices().stream()
                .flatMap(group -> group.instances().stream())
                .filter(DeviceGroup.Instance::healthy)
                .map(DeviceGroup.Instance::id)
                .toList();
    }

    /** Whether the amounts exceed what the node has, even if it still has the parts that its probes miss. */
    boolean isOvercommitted() {
        Resources missing = MissingParts.of(node).resources();
        List<Long> free = free();
        return free.get(0) + missing.cpuMhz() < 0
                || free.get(1) + missing.memoryMb() < 0
                || free.get(2) + missing.diskMb() < 0
                || free.stream().skip(3).anyMatch(amount -> amount < 0);
    }

    /** CPU, memory and disk, and then each named amount that is in use. */
    List<Long> free() {
        Resources capacity = node.capacity();
        List<Long> free = new ArrayList<>(
                List.of(capacity.cpuMhz() - cpuMhz, capacity.memoryMb() - memoryMb, capacity.diskMb() - diskMb));
        namedAmounts.keySet().forEach(name -> free.add(freeOf(name)));
        return free;
    }

    private long freeOf(String amountName) {
        return node.amounts().get(amountName) - namedAmounts.getOrDefault(amountName, 0L);
    }

    boolean lacksNamedAmountFor(TaskGroup group) {
        return fittingCount(task(group).amounts()) == 0;
    }

    private long fittingCount(NamedAmounts requested) {
        long count = Long.MAX_VALUE;
        for (int i = 0; i < requested.size(); i++) {
            count = Math.min(count, times(freeOf(requested.nameAt(i)), requested.amountAt(i)));
        }
        return count;
    }

    long fittingCount(TaskGroup group) {
        Resources amounts = amounts(group, node);
        Resources capacity = node.capacity();
        long freeCoreCount = node.equipment().cores().ids().size() - cores.size() - heldCoreCount;
        long count = times(capacity.cpuMhz() - cpuMhz, amounts.cpuMhz());
        count = Math.min(count, times(capacity.memoryMb() - memoryMb, amounts.memoryMb()));
        count = Math.min(count, times(capacity.diskMb() - diskMb, amounts.diskMb()));
        count = Math.min(count, times(freeCoreCount, task(group).needs().coreCount()));
        count = Math.min(count, fittingCount(task(group).amounts()));
        count = Math.min(count, fittingPortCount(group.needs().network().ports()));
        return count == 0 ? 0 : Math.min(count, fittingDeviceCount(gpuThousandths(group)));
    }

    private long fittingPortCount(List<NetworkAsk.Port> requested) {
        long count = Long.MAX_VALUE;
        int dynamicCount = 0;
        for (NetworkAsk.Port port : requested) {
            if (port.isStatic()) {
                count = Math.min(count, ports.contains(port.staticPort()) ? 0 : 1);
            } else {
                dynamicCount++;
            }
        }
        if (dynamicCount == 0) {
            return count;
        }
        Equipment.Ports range = node.equipment().ports();
        long takenCount = heldPortCount
                + ports.stream().filter(port -> isDynamic(node, port)).count();
        return Math.min(count, times(range.dynamicMax() - range.dynamicMin() + 1L - takenCount, dynamicCount));
    }

    private long fittingDeviceCount(int thousandths) {
        if (thousandths == 0) {
            return Long.MAX_VALUE;
        }
        long wholeCount = healthyDeviceIds().stream()
                        .filter(id -> !deviceThousandths.containsKey(id))
                        .count()
                - heldDeviceCount;
        if (thousandths % WHOLE_DEVICE == 0) {
            return times(wholeCount, thousandths / WHOLE_DEVICE);
        } else if (heldDeviceCount > 0) {
            return times(wholeCount, 1);
        }
        return healthyDeviceIds().stream()
                .mapToLong(id -> times(WHOLE_DEVICE - deviceThousandths.getOrDefault(id, 0), thousandths))
                .sum();
    }

    private static long times(long free, long requested) {
        return requested == 0 ? Long.MAX_VALUE : Math.max(0, free) / requested;
    }
}
