package dev.steppe.verify;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.Occupancy;
import dev.steppe.feasible.DeviceMatch;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies that the ports, cores and devices of a placement match the requests of its group and are free. */
final class AssignedResourcesCheck {
    private static final int SAME_AS_HOST = -1;

    private AssignedResourcesCheck() {}

    /** The first mismatch with the requests of the group, or null. Ignores other allocations. */
    static @Nullable String ofRequest(Held held, TaskGroup group, Node node, int memoryMaxMb, PlanContext context) {
        String reason = ofPorts(held.ports(), group.needs().network().ports(), node);
        if (reason == null) {
            reason = ofCores(held.cores(), group);
        }
        if (reason == null) {
            reason = ofDevices(held.devices(), group, node, context);
        }
        if (reason != null) {
            return reason;
        }
        boolean hasOtherAmounts = context.view().follows(ApplyRule.AMOUNTS_HAVE_NAMES)
                ? !GroupAmounts.areHeld(held, group, context.view().follows(ApplyRule.AMOUNTS_FOLLOW_PHASES))
                : held.hasAmounts();
        if (hasOtherAmounts) {
            return "it has other named amounts than its group asks for";
        }
        return held.memoryMaxMb() == memoryMaxMb
                ? null
                : "it may use " + held.memoryMaxMb() + " MiB of memory, must be " + memoryMaxMb;
    }

    /**
     * Marks the parts of the placement as taken, up to the first part that is not free. Returns the message for that
     * part, which the placement itself may have taken; null if all are free.
     */
    static @Nullable String take(Held held, Occupancy occupancy) {
        List<Held> parts = new ArrayList<>();
        held.ports().forEach(port -> parts.add(new Held(List.of(port), List.of(), List.of(), 0)));
        held.cores().forEach(core -> parts.add(new Held(List.of(), List.of(core), List.of(), 0)));
        for (Held.Device device : held.devices()) {
            for (String instance : device.instances()) {
                Held.Device single =
                        new Held.Device(device.task(), device.group(), List.of(instance), device.thousandths());
                parts.add(new Held(List.of(), List.of(), List.of(single), 0));
            }
        }
        for (Held part : parts) {
            String conflict = occupancy.conflict(part);
            if (conflict != null) {
                return conflict + " is not free";
            }
            occupancy.take(part);
        }
        return null;
    }

    private static @Nullable String ofPorts(List<Held.Port> ports, List<NetworkAsk.Port> requests, Node node) {
        if (ports.size() != requests.size()) {
            return "it has " + ports.size() + " ports, its group asks for " + requests.size();
        }
        for (int i = 0; i < requests.size(); i++) {
            if (!isRequested(ports.get(i), requests.get(i), node)) {
                return ports.get(i) + " is not what its group asks for: " + requests.get(i);
            }
        }
        return null;
    }

    private static boolean isRequested(Held.Port port, NetworkAsk.Port request, Node node) {
        Equipment.Ports range = node.equipment().ports();
        boolean isNumber = request.isStatic()
                ? port.number() == request.staticPort()
                : port.number() >= range.dynamicMin() && port.number() <= range.dynamicMax();
        int to = request.to() == SAME_AS_HOST ? port.number() : request.to();
        return isNumber
                && port.label().equals(request.label())
                && port.to() == to
                && port.shared() == request.ignoreCollision()
                && isAddress(port.address(), request.hostNetwork(), node);
    }

    private static boolean isAddress(String address, String hostNetwork, Node node) {
        String alias = hostNetwork.isEmpty() ? NodeNetwork.DEFAULT_ALIAS : hostNetwork;
        boolean isTarget = alias.contains("${"); // the alias depends on the node's attributes
        List<NodeNetwork> networks = node.equipment().networks();
        for (int network = 0; network < networks.size(); network++) {
            List<NodeNetwork.Address> addresses = networks.get(network).addresses();
            for (int i = 0; i < addresses.size(); i++) {
                NodeNetwork.Address candidate = addresses.get(i);
                if (candidate.address().equals(address)
                        && (isTarget || candidate.alias().equals(alias))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static @Nullable String ofCores(List<Integer> cores, TaskGroup group) {
        int requested = 0;
        for (Task task : group.tasks()) {
            requested += task.needs().coreCount();
        }
        return cores.size() == requested ? null : "it has " + cores.size() + " cores, its group asks for " + requested;
    }

    private static @Nullable String ofDevices(
            List<Held.Device> devices, TaskGroup group, Node node, PlanContext context) {
        boolean mayMix = context.view().follows(ApplyRule.EXACT_DEVICES);
        int next = 0;
        for (Task task : group.tasks()) {
            for (DeviceAsk request : task.needs().devices()) {
                int end = endOfModels(devices, next, request, mayMix);
                if (!areRequested(devices.subList(next, end), task, context.matchOf(request), node)) {
                    return "task " + task.name() + " lacks devices that it requests: " + request.name();
                }
                next = end;
            }
        }
        return next == devices.size() ? null : "it has devices that no task requests: " + devices.get(next);
    }

    /** The end of the rows that together have as many devices as requested; a single row unless models may be mixed. */
    private static int endOfModels(List<Held.Device> devices, int from, DeviceAsk request, boolean mayMix) {
        int end = from;
        int count = 0;
        while (end < devices.size() && (end == from || (mayMix && count < countOf(request)))) {
            count += devices.get(end).instances().size();
            end++;
        }
        return end;
    }

    private static int countOf(DeviceAsk request) {
        return request.thousandths() == 0 ? request.count() : 1;
    }

    private static boolean areRequested(List<Held.Device> models, Task task, DeviceMatch match, Node node) {
        DeviceAsk request = match.ask();
        int count = 0;
        Set<String> groups = new HashSet<>(); // never iterated
        for (Held.Device device : models) {
            count += device.instances().size();
            boolean isRequested = device.task().equals(task.name())
                    && device.thousandths() == request.thousandths()
                    && (models.size() == 1 || !device.instances().isEmpty())
                    && groups.add(device.group())
                    && areFit(device, match, node);
            if (!isRequested) {
                return false;
            }
        }
        return !models.isEmpty() && count == countOf(request);
    }

    /** Whether the node's devices of that group match the request, and these instances may be assigned. */
    private static boolean areFit(Held.Device device, DeviceMatch request, Node node) {
        for (DeviceGroup group : node.equipment().devices()) {
            if (group.id().equals(device.group())) {
                return request.isMetBy(group)
                        && group.instances().stream()
                                .filter(instance -> device.instances().contains(instance.id()))
                                .allMatch(request::allows);
            }
        }
        return false;
    }
}
