package dev.steppe.client;

import dev.steppe.client.fingerprint.MachineConfig;
import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.client.machine.CheckedFile;
import dev.steppe.client.machine.ClientMachine;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The size that the node registers ({@code engine/docs/operate/nodes.md#a-node-that-shrinks}). Any thread.
 *
 * <p>A probe that finds less than before may be wrong, so a record in the client's directory keeps the most that was
 * detected of each part. The node offers what is detected now, and names the rest as {@link MissingParts}. Both follow
 * the current settings, so their sum falls only through a setting or {@link #confirm}, and servers evict by that sum.
 * With 16 GiB recorded, 12 detected and 1 reserved, the capacity is 11 GiB and 4 are missing. Reserving 2 GiB then
 * evicts down to 14.
 */
final class NodeSize {
    private static final System.Logger LOG = System.getLogger(NodeSize.class.getName());

    /** File systems that share a pool change their size all the time; a change below one part in so many is ignored. */
    private static final int DISK_NOISE = 100;

    private final ClientMachine machine;
    private final MachineConfig settings;
    private final Resources reserved;
    private final Path file;
    private final String recordId;
    /** One value, so that the client's thread never waits for a write of the record. */
    private volatile Sizes sizes;

    /** The content of the file; its {@code id} differs from that of a record that was lost. */
    record Stored(String id, MachineSize largest) {}

    private record Sizes(MachineSize detected, MachineSize largest) {}

    /**
     * Compares {@code detected} with the record of an earlier client. Blocks.
     *
     * @param areAmountsLost gives the record another id, so that servers evict nothing for this start
     */
    NodeSize(ClientMachine machine, ClientConfig config, MachineSize detected, boolean areAmountsLost) {
        this.machine = machine;
        settings = config.settings().machine();
        reserved = config.reserved();
        file = config.directory().resolve("size");
        Stored stored =
                machine.onHost(() -> read(file), Optional.<Stored>empty()).orElse(null);
        recordId = stored == null || areAmountsLost
                ? Long.toString(config.epochClock().time())
                : stored.id();
        sizes = new Sizes(detected, stored == null ? detected : largest(stored.largest(), detected));
        if (!new Stored(recordId, sizes.largest).equals(stored)) {
            store(sizes.largest);
        }
        log(MissingParts.NONE, "");
    }

    private static Optional<Stored> read(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(Jackson.MAPPER.readValue(CheckedFile.read(file), Stored.class))
                    : Optional.empty();
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "the earlier size of the node is lost; the node evicts nothing for that", fault);
            return Optional.empty();
        }
    }

    /** Takes note of another look at the machine, and returns the size that counts. Blocks. */
    synchronized MachineSize observe(MachineSize found) {
        Sizes before = sizes;
        long diskBytes = before.detected.diskBytes();
        boolean isNoise = Math.abs(found.diskBytes() - diskBytes) < diskBytes / DISK_NOISE;
        MachineSize detected = isNoise ? found.withDiskBytes(diskBytes) : found;
        MachineSize largest = largest(before.largest, detected);
        if (!largest.equals(before.largest)) {
            store(largest);
        }
        sizes = new Sizes(detected, largest);
        log(missing(before), before.detected.deviceFault());
        return detected;
    }

    MachineSize detected() {
        return sizes.detected;
    }

    /** Gives up the parts that are missing, and returns them. Blocks. */
    synchronized MissingParts confirm() {
        Sizes before = sizes;
        store(before.detected);
        sizes = new Sizes(before.detected, before.detected);
        MissingParts lost = missing(before);
        if (!lost.equals(MissingParts.NONE)) {
            LOG.log(Level.INFO, "an operator has confirmed that the node has lost {0}", lost.list());
        }
        return lost;
    }

    /** A record that is too small would let the next client state a loss, so a failed write leaves none. */
    private void store(MachineSize largest) {
        try {
            machine.onHost(
                    () -> {
                        try {
                            CheckedFile.write(
                                    file, Jackson.MAPPER.writeValueAsBytes(new Stored(recordId, largest)), true);
                            return true;
                        } catch (IOException fault) {
                            Files.deleteIfExists(file);
                            throw fault;
                        }
                    },
                    true);
        } catch (IOException fault) {
            LOG.log(Level.WARNING, "the size of the node cannot be recorded in " + file, fault);
        }
    }

    private void log(MissingParts before, String faultBefore) {
        MissingParts now = missing(sizes);
        String fault = sizes.detected.deviceFault();
        if (!now.equals(before)) {
            boolean isWhole = now.equals(MissingParts.NONE);
            LOG.log(isWhole ? Level.INFO : Level.WARNING, isWhole ? "the node has all its parts again" : now.message());
        }
        if (now.deviceProblem().isEmpty() && !fault.isEmpty() && !fault.equals(faultBefore)) {
            LOG.log(Level.WARNING, "the node offers no GPUs: {0}", fault);
        }
    }

    /** {@code node} with its capacity, cores, devices and missing parts. */
    Node publishedBy(Node node) {
        Sizes now = sizes;
        Equipment equipment = node.equipment().toBuilder()
                .cores(new Equipment.Cores(now.detected.offeredCores(settings), now.detected.coreMhz(settings)))
                .devices(devices(now))
                .build();
        Node sized =
                node.toBuilder().capacity(capacity(now)).equipment(equipment).build();
        return missing(now).publishedBy(sized, recordId);
    }

    /** Fewer cores can mean more capacity, if a setting states the CPU shares of all cores. */
    private Resources capacity(Sizes now) {
        return now.detected.capacity(settings, reserved).min(now.largest.capacity(settings, reserved));
    }

    private MissingParts missing(Sizes now) {
        Resources has = capacity(now);
        Resources had = now.largest.capacity(settings, reserved);
        List<Integer> cores = new ArrayList<>(now.largest.offeredCores(settings));
        cores.removeAll(now.detected.cores());
        long deviceCount = devices(now).stream()
                .flatMap(group -> group.instances().stream())
                .filter(device -> !device.healthy())
                .count();
        String cause = now.detected.deviceFault().isEmpty() ? "not listed as before" : now.detected.deviceFault();
        return new MissingParts(
                new Resources(
                        had.cpuMhz() - has.cpuMhz(), had.memoryMb() - has.memoryMb(), had.diskMb() - has.diskMb()),
                cores,
                deviceCount == 0 ? "" : deviceCount + (deviceCount == 1 ? " GPU (" : " GPUs (") + cause + ")");
    }

    /** All recorded devices; those that are not detected under their model are unhealthy. */
    private static List<DeviceGroup> devices(Sizes now) {
        Map<String, DeviceGroup> detected = byInstance(now.detected.devices());
        List<DeviceGroup> groups = new ArrayList<>();
        for (DeviceGroup group : now.largest.devices()) {
            List<DeviceGroup.Instance> instances = new ArrayList<>();
            for (DeviceGroup.Instance instance : group.instances()) {
                DeviceGroup found = detected.get(instance.id());
                instances.add(new DeviceGroup.Instance(
                        instance.id(), found != null && found.id().equals(group.id())));
            }
            groups.add(with(group, instances));
        }
        return groups;
    }

    private static MachineSize largest(MachineSize recorded, MachineSize detected) {
        TreeSet<Integer> cores = new TreeSet<>(recorded.cores());
        cores.addAll(detected.cores());
        return new MachineSize(
                List.copyOf(cores),
                Math.max(recorded.frequencyMhz(), detected.frequencyMhz()),
                Math.max(recorded.memoryBytes(), detected.memoryBytes()),
                Math.max(recorded.diskBytes(), detected.diskBytes()),
                union(recorded.devices(), detected.devices()),
                "");
    }

    /** A device keeps its recorded model: under a second name, it would be given to a second task. */
    private static List<DeviceGroup> union(List<DeviceGroup> recorded, List<DeviceGroup> detected) {
        Map<String, DeviceGroup> known = byInstance(recorded);
        Map<String, DeviceGroup> groups = new TreeMap<>();
        recorded.forEach(group -> groups.put(group.id(), group));
        for (DeviceGroup group : detected) {
            DeviceGroup earlier = groups.get(group.id());
            List<DeviceGroup.Instance> instances = new ArrayList<>(earlier == null ? List.of() : earlier.instances());
            instances.addAll(group.instances().stream()
                    .filter(instance -> !known.containsKey(instance.id()))
                    .toList());
            if (!instances.isEmpty()) {
                groups.put(group.id(), with(group, instances));
            }
        }
        return List.copyOf(groups.values());
    }

    private static Map<String, DeviceGroup> byInstance(List<DeviceGroup> groups) {
        Map<String, DeviceGroup> byId = new TreeMap<>();
        groups.forEach(group -> group.instances().forEach(instance -> byId.put(instance.id(), group)));
        return byId;
    }

    private static DeviceGroup with(DeviceGroup group, List<DeviceGroup.Instance> instances) {
        return new DeviceGroup(group.vendor(), group.type(), group.name(), instances, group.attributes());
    }
}
