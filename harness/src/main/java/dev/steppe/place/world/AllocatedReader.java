package dev.steppe.place.world;

import dev.steppe.jobspec.ObjectReader;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeNetwork.Address;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the resources that an allocation holds on its node, where the document lists them; see
 * {@code engine/docs/measure/place.md#allocations}.
 */
final class AllocatedReader {
    private final ObjectReader allocated;
    private final @Nullable Node node;
    private final @Nullable TaskGroup group;

    /**
     * @param node null if the document does not contain it
     * @param group from the job version that the allocation runs; null if the document does not contain it
     */
    AllocatedReader(ObjectReader allocated, @Nullable Node node, @Nullable TaskGroup group) {
        this.allocated = allocated;
        this.node = node;
        this.group = group;
    }

    /**
     * The maximum over the phases of the tasks, plus the CPU of reserved cores; see
     * {@code engine/docs/reference/feasibility.md#resources-of-a-group}.
     */
    Resources resources() {
        List<Task> tasks = new ArrayList<>();
        int coresMhz = 0;
        for (Map.Entry<String, ObjectReader> entry : allocated.named("Tasks").entrySet()) {
            ObjectReader cpu = entry.getValue().part("Cpu");
            int coreCount = cpu.numbers("ReservedCores").size();
            int cpuMhz = cpu.count("CpuShares", coreCount * coreMhz());
            coresMhz += coreCount == 0 ? 0 : cpuMhz;
            tasks.add(Task.of(
                            entry.getKey(),
                            "",
                            coreCount == 0 ? cpuMhz : 0,
                            entry.getValue().part("Memory").count("MemoryMB", 0))
                    .with(TaskNeeds.NONE, life(entry.getKey())));
        }
        Resources together = TaskGroup.of("", 1, tasks.toArray(Task[]::new)).resources();
        return new Resources(
                together.cpuMhz() + coresMhz,
                together.memoryMb(),
                allocated.part("Shared").count("DiskMB", 0));
    }

    private int coreMhz() {
        return node == null ? 0 : node.equipment().cores().coreMhz();
    }

    /** The lifecycle in the document, else that in the group. */
    private TaskLife life(String task) {
        ObjectReader life = allocated.part("TaskLifecycles").object(task);
        if (life != null) {
            TaskLife.Phase phase = life.word("Hook", TaskLife.Phase.class, TaskLife.Phase.MAIN);
            return new TaskLife(phase, life.flag("Sidecar", false), false, 0);
        }
        if (group != null) {
            for (Task candidate : group.tasks()) {
                if (candidate.name().equals(task)) {
                    return candidate.life();
                }
            }
        }
        return TaskLife.MAIN;
    }

    Held held() {
        TreeSet<Integer> cores = new TreeSet<>();
        List<Held.Device> devices = new ArrayList<>();
        Ports ports = new Ports();
        ObjectReader shared = allocated.part("Shared");
        ports.add(shared.objects("Ports"), "");
        ports.addNetworks(shared);
        long memoryMaxMb = 0;
        boolean isUnlimited = false;
        boolean isOversubscribed = false;
        for (Map.Entry<String, ObjectReader> entry : allocated.named("Tasks").entrySet()) {
            ObjectReader task = entry.getValue();
            cores.addAll(task.part("Cpu").numbers("ReservedCores"));
            ports.addNetworks(task);
            for (ObjectReader device : task.objects("Devices")) {
                devices.add(new Held.Device(
                        entry.getKey(),
                        device.text("Vendor", "") + "/" + device.text("Type", "") + "/" + device.text("Name", ""),
                        device.texts("DeviceIDs", List.of()),
                        device.count("Thousandths", 0)));
            }
            int most = task.part("Memory").integer("MemoryMaxMB", 0, -1);
            isUnlimited |= most < 0;
            isOversubscribed |= most != 0;
            memoryMaxMb += most > 0 ? most : task.part("Memory").count("MemoryMB", 0);
        }
        int held = isUnlimited ? -1 : isOversubscribed ? (int) Math.min(Integer.MAX_VALUE, memoryMaxMb) : 0;
        return new Held(ports.ports, List.copyOf(cores), devices, held);
    }

    /** The address for a port without one: the first named {@code default}, else any. */
    static String addressOf(@Nullable Node node, String alias) {
        String any = "";
        for (NodeNetwork network :
                node == null ? List.<NodeNetwork>of() : node.equipment().networks()) {
            for (Address address : network.addresses()) {
                if (address.alias().equals(alias)) {
                    return address.address();
                }
                any = any.isEmpty() ? address.address() : any;
            }
        }
        return any;
    }

    /** Ports in document order; a port listed in two places counts once. */
    private final class Ports {
        private final List<Held.Port> ports = new ArrayList<>();
        private final TreeSet<String> seen = new TreeSet<>();

        void addNetworks(ObjectReader owner) {
            for (ObjectReader network : owner.objects("Networks")) {
                String address = network.text("IP", "");
                add(network.objects("ReservedPorts"), address);
                add(network.objects("DynamicPorts"), address);
            }
        }

        void add(List<ObjectReader> list, String addressOfNetwork) {
            for (ObjectReader port : list) {
                String label = port.text("Label", "");
                int number = port.count("Value", 0);
                String address = port.text("HostIP", addressOfNetwork);
                if (!isAddress(address)) {
                    address = addressOf(node, NodeNetwork.DEFAULT_ALIAS);
                }
                if (seen.add(label + " " + number)) {
                    ports.add(new Held.Port(label, number, port.integer("To", 0, -1), address, isShared(label)));
                }
            }
        }

        /** If the node lists no networks, its ports still count as taken, whatever address they name. */
        private boolean isAddress(String text) {
            return node != null
                    && node.equipment().networks().stream()
                            .flatMap(network -> network.addresses().stream())
                            .anyMatch(candidate -> candidate.address().equals(text));
        }

        private boolean isShared(String label) {
            return group != null
                    && group.needs().network().ports().stream()
                            .filter(candidate -> candidate.label().equals(label))
                            .anyMatch(NetworkAsk.Port::ignoreCollision);
        }
    }
}
