package dev.steppe.sim.engine;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What is taken of a node, and what fits there, computed plainly and without the planner's code. It knows the requests
 * and constraints of {@link RandomJobs}.
 */
final class NodeUsage {
    private final Node node;
    private final Set<Integer> ports = new HashSet<>(); // look-up only, as are the next two
    private final Set<Integer> cores = new HashSet<>();
    private final Set<String> devices = new HashSet<>();
    private long cpuMhz;
    private long memoryMb;
    private long diskMb;

    NodeUsage(Node node) {
        this.node = node;
    }

    /** Whether the node could take another allocation of the group now, without preemption. */
    static boolean fits(StateView view, int ordinal, Job job, TaskGroup group) {
        NodeRow row = view.nodeAt(ordinal);
        if (!acceptsWork(row) || !admits(row.node(), job, group)) {
            return false;
        }
        NodeUsage usage = new NodeUsage(row.node());
        List<Allocation> live = view.liveAllocationsOn(ordinal);
        live.forEach(allocation -> usage.addAmounts(allocation.resources()));
        Stream.concat(live.stream(), view.shuttingDownOn(ordinal).stream()).forEach(allocation -> {
            usage.addPorts(allocation.held());
            usage.addCoresAndDevices(allocation.held());
        });
        boolean isOnePerNode = wantsDistinctHosts(group) || job.type().isOnEveryNode();
        return usage.hasFree(group)
                && (!isOnePerNode || ofGroup(live, job.key(), group.name()).isEmpty());
    }

    static boolean acceptsWork(NodeRow node) {
        return node.status() == NodeStatus.READY && node.eligibility() == NodeRow.Eligibility.ELIGIBLE;
    }

    /** Whether the datacenters and the constraints on racks allow the node. */
    static boolean admits(Node node, Job job, TaskGroup group) {
        for (Constraint constraint : group.constraints()) {
            if (constraint.left().equals(RandomJobs.RACK)) {
                boolean isEqual = constraint.right().equals(node.meta().get("rack"));
                if (isEqual != (constraint.operator() == Constraint.Operator.EQUAL)) {
                    return false;
                }
            }
        }
        return job.datacenters().contains(node.datacenter());
    }

    static boolean wantsDistinctHosts(TaskGroup group) {
        return group.constraints().contains(RandomJobs.DISTINCT_HOSTS);
    }

    static List<Allocation> ofGroup(List<Allocation> rows, JobKey job, String group) {
        return rows.stream()
                .filter(row ->
                        row.slot().job().equals(job) && row.slot().group().equals(group))
                .toList();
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
        int deviceCount = held.devices().stream()
                .mapToInt(device -> device.instances().size())
                .sum();
        return hasPorts
                && row.resources().equals(amounts(group, node))
                && held.cores().size() == task(group).needs().coreCount()
                && deviceCount == deviceCount(group);
    }

    private static Task task(TaskGroup group) {
        return group.tasks().get(0);
    }

    private static int deviceCount(TaskGroup group) {
        return task(group).needs().devices().stream().mapToInt(DeviceAsk::count).sum();
    }

    private static Resources amounts(TaskGroup group, Node node) {
        Task task = task(group);
        int coresMhz = task.needs().coreCount() * node.equipment().cores().coreMhz();
        return new Resources(task.cpuMhz() + coresMhz, task.memoryMb(), group.diskMb());
    }

    private static boolean isDynamic(Node node, int port) {
        Equipment.Ports range = node.equipment().ports();
        return port >= range.dynamicMin() && port <= range.dynamicMax();
    }

    void addAmounts(Resources amounts) {
        cpuMhz += amounts.cpuMhz();
        memoryMb += amounts.memoryMb();
        diskMb += amounts.diskMb();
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
                areFree &= devices.add(instance) && deviceIds().contains(instance);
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

    /** CPU, memory and disk. */
    List<Long> free() {
        Resources capacity = node.capacity();
        return List.of(capacity.cpuMhz() - cpuMhz, capacity.memoryMb() - memoryMb, capacity.diskMb() - diskMb);
    }

    boolean hasFree(Resources amounts) {
        List<Long> free = free();
        return free.get(0) >= amounts.cpuMhz() && free.get(1) >= amounts.memoryMb() && free.get(2) >= amounts.diskMb();
    }

    private boolean hasFree(TaskGroup group) {
        Equipment equipment = node.equipment();
        long dynamicCount = equipment.ports().dynamicMax() - equipment.ports().dynamicMin() + 1L;
        dynamicCount -= ports.stream().filter(port -> isDynamic(node, port)).count();
        for (NetworkAsk.Port port : group.needs().network().ports()) {
            if (port.staticPort() == 0 ? --dynamicCount < 0 : ports.contains(port.staticPort())) {
                return false;
            }
        }
        return hasFree(amounts(group, node))
                && cores.size() + task(group).needs().coreCount()
                        <= equipment.cores().ids().size()
                && devices.size() + deviceCount(group) <= deviceIds().size();
    }
}
