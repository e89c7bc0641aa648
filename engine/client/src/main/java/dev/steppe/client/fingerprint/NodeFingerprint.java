package dev.steppe.client.fingerprint;

import com.sun.management.OperatingSystemMXBean;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.ip.InterfaceAddress;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes this machine as a node. Blocks, for some hundred milliseconds if there are GPUs. */
public final class NodeFingerprint {
    private static final int DESCRIPTION_MAX = 500;
    private static final long MIB = 1 << 20;
    private static final String GPU_PROGRAM = "nvidia-smi";

    private final MachineFiles files;
    private final String gpuProgram;
    private final MachineConfig config;

    private NodeFingerprint(MachineFiles files, String gpuProgram, MachineConfig config) {
        this.config = config;
        this.files = files;
        this.gpuProgram = gpuProgram;
    }

    /** Describes the machine on which it is called. */
    public static NodeFingerprint ofThisMachine() {
        return new NodeFingerprint(new MachineFiles(Path.of("/")), GPU_PROGRAM, MachineConfig.DETECTED);
    }

    /** Fails if the default network of {@code stated} selects no address of this machine. */
    public static void checkNetworks(MachineConfig stated) throws IOException {
        List<NodeNetwork> unused = HostNetworks.of(stated.networks(), InterfaceAddress.ofThisMachine());
    }

    /** Describes the machine whose files are below {@code root}, with another program that lists GPUs. */
    static NodeFingerprint of(Path root, String gpuProgram) {
        return new NodeFingerprint(new MachineFiles(root), gpuProgram, MachineConfig.DETECTED);
    }

    /** The same, but what {@code stated} says is not detected. */
    public NodeFingerprint with(MachineConfig stated) {
        return new NodeFingerprint(files, gpuProgram, stated);
    }

    /**
     * The node {@code declared} with everything that was found out. Attributes that it has already are kept, and its
     * networks, unless it has only the plain host network.
     *
     * @param reserved kept for other programs
     * @param drivers what each driver says
     * @param directory where allocations will keep their files
     */
    public Node describe(Node declared, Resources reserved, Map<String, DriverStatus> drivers, Path directory)
            throws IOException {
        MachineConfig.Totals totals = config.totals();
        Processors processors = Processors.of(files).withTotalMhz(totals.cpuMhz());
        List<Integer> cores =
                processors.ids().stream().filter(config.cores()::offers).toList();
        long usableMhz =
                (long) processors.totalMhz() * cores.size() / processors.ids().size();
        FileStore store = Files.getFileStore(directory);
        long memoryBytes = totals.memoryMb() > 0 ? totals.memoryMb() * MIB : memoryBytes();
        long freeDiskBytes = store.getUsableSpace();
        Equipment equipment = declared.equipment();
        List<NodeNetwork> networks = equipment.networks().equals(Equipment.PLAIN.networks())
                ? HostNetworks.of(config.networks(), InterfaceAddress.ofThisMachine())
                : equipment.networks();
        SortedMap<String, String> attributes = new TreeMap<>();
        processors(processors, attributes);
        attributes.put("cpu.reservablecores", Integer.toString(cores.size()));
        attributes.put("cpu.usablecompute", Integer.toString(left(usableMhz, reserved.cpuMhz())));
        attributes.putAll(SystemAttributes.of(files));
        attributes.put(TaskVault.ATTRIBUTE, "false"); // Vault's provider overrides it.
        attributes.put("memory.totalbytes", Long.toString(memoryBytes));
        attributes.put("unique.storage.volume", store.name());
        attributes.put("unique.storage.bytestotal", Long.toString(store.getTotalSpace()));
        // Not what is free: the allocations that have filled the disk are counted by their own size.
        long diskBytes = totals.diskMb() > 0 ? totals.diskMb() * MIB : store.getTotalSpace();
        attributes.put("unique.storage.bytesoffered", Long.toString(diskBytes));
        attributes.put("unique.storage.bytesfree", Long.toString(freeDiskBytes));
        networks.stream()
                .flatMap(network -> network.addresses().stream())
                .filter(address -> address.alias().equals(NodeNetwork.DEFAULT_ALIAS))
                .findFirst()
                .ifPresent(address -> attributes.put("unique.network.ip-address", address.address()));
        SortedMap<String, Boolean> health = new TreeMap<>();
        drivers.forEach((name, status) -> {
            if (status.detected()) {
                attributes.putAll(status.attributes());
                health.put(name, status.healthy());
                String description = status.description();
                if (!description.isEmpty()) {
                    attributes.put(
                            "unique.driver." + name + ".description",
                            description.substring(0, Math.min(description.length(), DESCRIPTION_MAX)));
                }
            }
        });
        attributes.putAll(declared.attributes());
        return declared.toBuilder()
                .attributes(attributes)
                .capacity(new Resources(
                        left(usableMhz, reserved.cpuMhz()),
                        left(memoryBytes / MIB, reserved.memoryMb()),
                        left(diskBytes / MIB, reserved.diskMb())))
                .equipment(equipment.toBuilder()
                        .drivers(health)
                        .cores(new Equipment.Cores(cores, processors.coreMhz()))
                        .devices(NvidiaDevices.listedBy(gpuProgram))
                        .networks(networks)
                        .build())
                .build();
    }

    private static int left(long total, int reserved) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, total - reserved));
    }

    private static void processors(Processors processors, Map<String, String> attributes) {
        String arch = System.getProperty("os.arch", "");
        attributes.put("cpu.arch", arch.equals("aarch64") ? "arm64" : arch);
        attributes.put("cpu.frequency", Integer.toString(processors.frequencyMhz()));
        attributes.put("cpu.numcores", Integer.toString(processors.ids().size()));
        attributes.put("cpu.totalcompute", Integer.toString(processors.totalMhz()));
        if (!processors.model().isEmpty()) {
            attributes.put("cpu.modelname", processors.model());
        }
    }

    /** What the machine has, or less if this process is limited. */
    private static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
