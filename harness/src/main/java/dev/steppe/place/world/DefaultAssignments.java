package dev.steppe.place.world;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Assigns resources to allocations whose document does not list them: what their job requests, with the first free
 * cores and devices. Static ports are assigned; dynamic ports are unknown and stay unassigned. Allocations with listed
 * resources must be added first.
 */
final class DefaultAssignments {
    private final Map<String, Occupancy> nodes = new HashMap<>(); // Looked up, never iterated.

    /** Marks the resources of a live allocation as taken. */
    void take(Node node, Held held) {
        occupancyOf(node).take(held);
    }

    /** Returns the live allocation with the resources that {@code group} asks for, taken from {@code node}. */
    Allocation granted(Allocation allocation, TaskGroup group, Node node) {
        Occupancy occupancy = occupancyOf(node);
        TreeSet<Integer> cores = new TreeSet<>();
        List<Held.Device> devices = new ArrayList<>();
        for (Task task : group.tasks()) {
            int wanted = cores.size() + task.needs().coreCount();
            for (int core : node.equipment().cores().ids()) {
                if (cores.size() < wanted && !occupancy.isCoreTaken(core)) {
                    cores.add(core);
                }
            }
            for (DeviceAsk request : task.needs().devices()) {
                List<Held.Device> given = devices(task.name(), request, node, occupancy);
                devices.addAll(given);
                occupancy.take(new Held(List.of(), List.of(), given, 0));
            }
        }
        Held held = new Held(ports(group, node), List.copyOf(cores), devices, 0);
        occupancy.take(new Held(held.ports(), held.cores(), List.of(), 0));
        Resources demand = group.resources();
        int coresMhz = cores.size() * node.equipment().cores().coreMhz();
        return with(
                allocation,
                new Resources(Math.addExact(demand.cpuMhz(), coresMhz), demand.memoryMb(), demand.diskMb()),
                held);
    }

    /** The allocation with other resources. */
    static Allocation with(Allocation allocation, Resources resources, Held held) {
        return allocation.toBuilder().resources(resources).held(held).build();
    }

    private static List<Held.Port> ports(TaskGroup group, Node node) {
        List<Held.Port> ports = new ArrayList<>();
        for (NetworkAsk.Port port : group.needs().network().ports()) {
            if (port.isStatic()) {
                String alias = port.hostNetwork().isEmpty() ? NodeNetwork.DEFAULT_ALIAS : port.hostNetwork();
                ports.add(new Held.Port(
                        port.label(),
                        port.staticPort(),
                        port.to() == -1 ? port.staticPort() : port.to(),
                        AllocatedReader.addressOf(node, alias),
                        port.ignoreCollision()));
            }
        }
        return ports;
    }

    /** Devices of the first model with enough of them, else of several models; empty if there are too few. */
    private static List<Held.Device> devices(String task, DeviceAsk request, Node node, Occupancy occupancy) {
        int wanted = Math.max(1, request.count());
        List<Held.Device> mixed = new ArrayList<>();
        int left = wanted;
        for (DeviceGroup group : node.equipment().devices()) {
            boolean isMeant = List.of(group.type(), group.vendor() + "/" + group.type(), group.id())
                    .contains(request.name());
            List<String> free = group.instances().stream()
                    .map(DeviceGroup.Instance::id)
                    .filter(id -> isMeant && occupancy.isDeviceFree(group.id(), id, request.thousandths()))
                    .limit(wanted)
                    .toList();
            if (free.size() == wanted) {
                return List.of(new Held.Device(task, group.id(), free, request.thousandths()));
            }
            List<String> some = free.subList(0, Math.min(left, free.size()));
            if (!some.isEmpty()) {
                mixed.add(new Held.Device(task, group.id(), some, request.thousandths()));
                left -= some.size();
            }
        }
        return left == 0 ? mixed : List.of();
    }

    private Occupancy occupancyOf(Node node) {
        return nodes.computeIfAbsent(node.id(), _ -> new Occupancy(node));
    }
}
