package dev.steppe.agent.object;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What an allocation holds on its node, by task and for the group. */
@Schema("AllocatedResources")
public record AllocatedResources(Map<String, OfTask> tasks, Map<String, Object> taskLifecycles, Shared shared) {
    /** When a task runs that is no main task. Those have null in its place. */
    public record Lifecycle(String hook, boolean sidecar) {
        static Object of(TaskLife life) {
            return life.phase() == TaskLife.Phase.MAIN
                    ? NullNode.getInstance()
                    : new Lifecycle(life.phase().name().toLowerCase(Locale.ROOT), life.sidecar());
        }
    }

    /** The share of one task. */
    @ConstantFields("'Networks': null")
    public record OfTask(Cpu cpu, Memory memory, List<Device> devices) {
        static OfTask of(Task task, Held held) {
            return new OfTask(
                    new Cpu(task.cpuMhz(), task.needs().coreCount() == 0 ? List.of() : held.cores()),
                    new Memory(task.memoryMb(), Math.max(0, task.needs().memoryMaxMb())),
                    held.devices().stream()
                            .filter(device -> device.task().equals(task.name()))
                            .map(Device::of)
                            .toList());
        }
    }

    /** MHz, and the cores that no other task uses. */
    public record Cpu(long cpuShares, List<Integer> reservedCores) {}

    /** A {@code memoryMaxMb} of 0 allows no more than {@code memoryMb}. */
    public record Memory(long memoryMb, long memoryMaxMb) {}

    /** The instances of one kind of device. */
    public record Device(String vendor, String type, String name, List<String> deviceIds) {
        static Device of(Held.Device device) {
            String[] parts = device.group().split("/", 3);
            return new Device(
                    parts[0], parts.length > 1 ? parts[1] : "", parts.length > 2 ? parts[2] : "", device.instances());
        }
    }

    /** {@code networks} is null if the group has no network. */
    public record Shared(
            long diskMb, List<Port> ports, @Nullable List<Network> networks) {}

    /** A port with the address of the node. */
    public record Port(String label, int value, int to, String hostIp) {}

    /** The group's network with the ports that it got. */
    @Schema("AllocatedNetwork")
    public record Network(
            String mode,
            List<NetworkPort> reservedPorts,
            List<NetworkPort> dynamicPorts,
            @Omitted @Nullable String ip) {
        static Network of(NetworkAsk wanted, List<Held.Port> ports) {
            List<NetworkPort> reserved = new ArrayList<>();
            List<NetworkPort> dynamic = new ArrayList<>();
            for (Held.Port port : ports) {
                wanted.ports().stream()
                        .filter(request -> request.label().equals(port.label()))
                        .forEach(request -> (request.isStatic() ? reserved : dynamic)
                                .add(new NetworkPort(port.label(), port.number(), port.to(), request.hostNetwork())));
            }
            return new Network(
                    wanted.mode(),
                    reserved,
                    dynamic,
                    ports.isEmpty() ? null : ports.get(0).address());
        }
    }

    /** A port with the name of its host network. */
    public record NetworkPort(String label, int value, int to, String hostNetwork) {}

    /** The resources of {@code row}; {@code group} is null if its version of the job is no longer kept. */
    public static AllocatedResources of(Allocation row, @Nullable TaskGroup group) {
        Held held = row.held();
        Map<String, OfTask> tasks = new LinkedHashMap<>();
        Map<String, Object> lifecycles = new LinkedHashMap<>();
        if (group != null) {
            group.tasks().forEach(task -> lifecycles.put(task.name(), Lifecycle.of(task.life())));
            group.tasks().forEach(task -> tasks.put(task.name(), OfTask.of(task, held)));
        }
        List<Port> ports = held.ports().stream()
                .map(port -> new Port(port.label(), port.number(), port.to(), port.address()))
                .toList();
        NetworkAsk wanted = group == null ? NetworkAsk.NONE : group.needs().network();
        List<Network> networks = wanted.isNone() ? null : List.of(Network.of(wanted, held.ports()));
        return new AllocatedResources(
                tasks, lifecycles, new Shared(row.resources().diskMb(), ports, networks));
    }
}
