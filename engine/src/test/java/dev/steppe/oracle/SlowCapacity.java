package dev.steppe.oracle;

import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife.Phase;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one node has left beside those that live on it ({@code engine/docs/reference/feasibility.md#what-must-fit}),
 * counted anew each time.
 */
final class SlowCapacity {
    private final Node node;
    private final TaskGroup group;
    private final List<Allocation> live;
    private final List<Allocation> keepers;
    private final Set<String> ports = new HashSet<>();
    private final Map<String, Integer> devices = new HashMap<>();
    private double deviceScore = Double.NaN;

    /** {@code keepers}: those that are being stopped; only their ports, devices and cores count. */
    SlowCapacity(Node node, TaskGroup group, List<Allocation> live, List<Allocation> keepers) {
        this.node = node;
        this.group = group;
        this.live = live;
        this.keepers = keepers;
        for (Allocation allocation :
                Stream.concat(live.stream(), keepers.stream()).toList()) {
            allocation.held().ports().forEach(port -> ports.add(port.address() + " " + port.number()));
            for (Held.Device device : allocation.held().devices()) {
                int share = device.thousandths() == 0 ? 1_000 : device.thousandths();
                device.instances().forEach(id -> devices.merge(device.group() + "/" + id, share, Integer::sum));
            }
        }
    }

    /** The first thing that is insufficient; null if the node has capacity. */
    @Nullable
    String shortage() {
        String reason = ports();
        if (reason == null) {
            reason = devices();
        }
        if (reason != null) {
            return reason;
        }
        int allocationsMax = node.equipment().allocationsMax();
        if (allocationsMax > 0 && live.size() >= allocationsMax) {
            return "max allocation exceeded";
        }
        if (usedCpu() > node.capacity().cpuMhz()) {
            return "cpu";
        }
        if (usedMemory() > node.capacity().memoryMb()) {
            return "memory";
        }
        int disk = group.diskMb()
                + live.stream()
                        .mapToInt(allocation -> allocation.resources().diskMb())
                        .sum();
        return disk > node.capacity().diskMb() ? "disk" : null;
    }

    /** All that would be used, the new one included. */
    double usedCpu() {
        int cores = group.tasks().stream()
                .mapToInt(task -> task.needs().coreCount())
                .sum();
        return live.stream()
                        .mapToInt(allocation -> allocation.resources().cpuMhz())
                        .sum()
                + phases(true)
                + (double) cores * node.equipment().cores().coreMhz();
    }

    double usedMemory() {
        return live.stream()
                        .mapToInt(allocation -> allocation.resources().memoryMb())
                        .sum()
                + phases(false);
    }

    /** What its devices are liked; not a number if nobody cares. Known once the node has capacity. */
    double deviceScore() {
        return deviceScore;
    }

    /** 1.3.4. */
    private double phases(boolean isCpu) {
        double before = 0;
        double main = 0;
        double after = 0;
        for (Task task : group.tasks()) {
            double amount =
                    isCpu ? task.cpuMhz() : task.memoryMb() + task.needs().secretsMb();
            Phase phase = task.life().phase();
            before += phase == Phase.PRESTART ? amount : 0;
            after += phase == Phase.POSTSTOP ? amount : 0;
            boolean isMain = phase == Phase.MAIN || phase == Phase.POSTSTART;
            main += isMain || (phase == Phase.PRESTART && task.life().sidecar()) ? amount : 0;
        }
        return Math.max(before, Math.max(main, after));
    }

    private @Nullable String ports() {
        Set<Integer> own = new HashSet<>();
        for (NetworkAsk.Port request : group.needs().network().ports()) {
            String alias = request.hostNetwork().isEmpty() ? "default" : request.hostNetwork();
            boolean isFound = false;
            for (NodeNetwork network : node.equipment().networks()) {
                for (NodeNetwork.Address address : network.addresses()) {
                    isFound = isFound || (address.alias().equals(alias) && take(request, address, own));
                }
            }
            if (!isFound) {
                return request.isStatic()
                        ? "network: reserved port collision " + request.label() + "=" + request.staticPort()
                        : "network: no free dynamic port";
            }
        }
        return null;
    }

    private boolean take(NetworkAsk.Port request, NodeNetwork.Address address, Set<Integer> own) {
        Equipment.Ports range = node.equipment().ports();
        int first = request.isStatic() ? request.staticPort() : range.dynamicMin();
        int last = request.isStatic() ? request.staticPort() : range.dynamicMax();
        for (int number = first; number <= last; number++) {
            boolean isTaken = ports.contains(address.address() + " " + number)
                    || isReserved(range.reserved(), number)
                    || isReserved(address.reserved(), number)
                    || (!request.isStatic() && own.contains(number));
            if (!isTaken || (request.isStatic() && request.ignoreCollision())) {
                ports.add(address.address() + " " + number);
                own.add(number);
                return true;
            }
        }
        return false;
    }

    private static boolean isReserved(List<Equipment.PortRange> ranges, int number) {
        return ranges.stream().anyMatch(range -> range.first() <= number && number <= range.last());
    }

    /** Devices, then cores. */
    private @Nullable String devices() {
        List<DeviceAsk> requests = group.tasks().stream()
                .flatMap(task -> task.needs().devices().stream())
                .toList();
        SlowMatching matching = new SlowMatching(node.equipment().devices(), devices, requests);
        if (!matching.isFound()) {
            return "devices: no devices match request";
        }
        double weights = requests.stream()
                .flatMap(request -> request.affinities().stream())
                .mapToInt(affinity -> Math.abs(affinity.weight()))
                .sum();
        deviceScore = weights == 0 ? Double.NaN : matching.liked() / weights;
        Set<Integer> cores = new HashSet<>(node.equipment().cores().ids());
        live.forEach(allocation -> cores.removeAll(allocation.held().cores()));
        keepers.forEach(allocation -> cores.removeAll(allocation.held().cores()));
        int coreCount = group.tasks().stream()
                .mapToInt(task -> task.needs().coreCount())
                .sum();
        return coreCount > cores.size() ? "cores" : null;
    }
}
