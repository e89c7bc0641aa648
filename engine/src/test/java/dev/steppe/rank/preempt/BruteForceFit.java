package dev.steppe.rank.preempt;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides by brute force whether a node fits a group in addition to {@code live}: tries every device for every request.
 */
record BruteForceFit(Node node, List<Allocation> live) {
    boolean has(TaskGroup group) {
        int cores = group.tasks().get(0).needs().coreCount();
        int cpuMhz =
                group.resources().cpuMhz() + cores * node.equipment().cores().coreMhz();
        int memoryMb = group.resources().memoryMb();
        int diskMb = group.resources().diskMb();
        Map<String, Integer> taken = new HashMap<>();
        for (Allocation allocation : live) {
            cpuMhz += allocation.resources().cpuMhz();
            memoryMb += allocation.resources().memoryMb();
            diskMb += allocation.resources().diskMb();
            cores += allocation.held().cores().size();
            for (Held.Device device : allocation.held().devices()) {
                int share = device.thousandths() == 0 ? 1_000 : device.thousandths();
                device.instances().forEach(id -> taken.merge(device.group() + id, share, Integer::sum));
            }
            for (Held.Port port : allocation.held().ports()) {
                if (group.needs().network().ports().stream()
                        .anyMatch(request -> request.staticPort() == port.number())) {
                    return false;
                }
            }
        }
        int allocationsMax = node.equipment().allocationsMax();
        boolean hasCores = group.tasks().get(0).needs().coreCount() == 0
                || cores <= node.equipment().cores().ids().size();
        return cpuMhz <= node.capacity().cpuMhz()
                && memoryMb <= node.capacity().memoryMb()
                && diskMb <= node.capacity().diskMb()
                && hasCores
                && (allocationsMax == 0 || live.size() < allocationsMax)
                && hasDevices(group.tasks().get(0).needs().devices(), 0, 0, taken);
    }

    /** Whether request {@code next}, which has {@code given} devices so far, and all later ones can be met. */
    private boolean hasDevices(List<DeviceAsk> requests, int next, int given, Map<String, Integer> taken) {
        if (next == requests.size()) {
            return true;
        }
        DeviceAsk request = requests.get(next);
        if (given == Math.max(1, request.count())) {
            return hasDevices(requests, next + 1, 0, taken);
        }
        int share = request.thousandths() == 0 ? 1_000 : request.thousandths();
        for (DeviceGroup group : node.equipment().devices()) {
            for (DeviceGroup.Instance instance : group.instances()) {
                String key = group.id() + instance.id();
                int before = taken.getOrDefault(key, 0);
                if (group.id().startsWith(request.name()) && before + share <= 1_000) {
                    taken.put(key, before + share);
                    boolean isMet = hasDevices(requests, next, given + 1, taken);
                    taken.put(key, before);
                    if (isMet) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
