package dev.steppe.client.fingerprint;

import com.sun.management.OperatingSystemMXBean;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.ip.InterfaceAddress;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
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
        var _ = HostNetworks.of(stated.networks(), InterfaceAddress.ofThisMachine());
    }

    /** Describes the machine whose files are below {@code root}, with another program that lists GPUs. */
    static NodeFingerprint of(Path root, String gpuProgram) {
        return new NodeFingerprint(new MachineFiles(root), gpuProgram, MachineConfig.DETECTED);
    }

    /** The same, but what {@code stated} says is not detected. */
    public NodeFingerprint with(MachineConfig stated) {
        return new NodeFingerprint(files, gpuProgram, stated);
    }

    /** Probes the size of the machine, whose allocations keep their files in {@code directory}. */
    public MachineSize measure(Path directory) throws IOException {
        Processors processors = Processors.of(files);
        List<DeviceGroup> devices = List.of();
        String deviceFault = "";
        try {
            devices = NvidiaDevices.listedBy(gpuProgram);
        } catch (IOException fault) {
            deviceFault = String.valueOf(fault.getMessage());
        }
        long diskBytes = Files.getFileStore(directory).getTotalSpace();
        return new MachineSize(
                processors.ids(), processors.frequencyMhz(), memoryBytes(), diskBytes, devices, deviceFault);
    }

    /**
     * The node {@code declared} with the attributes, drivers and networks that were found out. Attributes that it has
     * already are kept, and its networks, unless it has only the plain host network.
     *
     * @param reserved kept for other programs
     * @param drivers what each driver says
     * @param directory where allocations will keep their files
     */
    public Node describe(
            Node declared, MachineSize detected, Resources reserved, Map<String, DriverStatus> drivers, Path directory)
            throws IOException {
        FileStore store = Files.getFileStore(directory);
        Equipment equipment = declared.equipment();
        List<NodeNetwork> networks = equipment.networks().equals(Equipment.PLAIN.networks())
                ? HostNetworks.of(config.networks(), InterfaceAddress.ofThisMachine())
                : equipment.networks();
        SortedMap<String, String> attributes = new TreeMap<>();
        processors(detected, reserved, attributes);
        attributes.putAll(SystemAttributes.of(files));
        attributes.put(TaskVault.ATTRIBUTE, "false"); // Vault's provider overrides it.
        attributes.put("memory.totalbytes", Long.toString(detected.totalMemoryBytes(config)));
        attributes.put("unique.storage.volume", store.name());
        attributes.put("unique.storage.bytestotal", Long.toString(detected.diskBytes()));
        attributes.put("unique.storage.bytesoffered", Long.toString(detected.totalDiskBytes(config)));
        attributes.put("unique.storage.bytesfree", Long.toString(store.getUsableSpace()));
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
                .equipment(
                        equipment.toBuilder().drivers(health).networks(networks).build())
                .build();
    }

    private void processors(MachineSize detected, Resources reserved, Map<String, String> attributes) {
        String arch = System.getProperty("os.arch", "");
        attributes.put("cpu.arch", arch.equals("aarch64") ? "arm64" : arch);
        attributes.put("cpu.frequency", Integer.toString(detected.frequencyMhz()));
        attributes.put("cpu.numcores", Integer.toString(detected.cores().size()));
        attributes.put("cpu.totalcompute", Integer.toString(detected.totalMhz(config)));
        attributes.put(
                "cpu.reservablecores",
                Integer.toString(detected.offeredCores(config).size()));
        attributes.put(
                "cpu.usablecompute",
                Integer.toString(detected.capacity(config, reserved).cpuMhz()));
        String model = files.value("proc/cpuinfo", "model name", ':');
        if (!model.isEmpty()) {
            attributes.put("cpu.modelname", model);
        }
    }

    /** What the machine has, or less if this process is limited. */
    private static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }
}
