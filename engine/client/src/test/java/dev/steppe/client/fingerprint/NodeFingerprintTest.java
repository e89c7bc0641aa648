package dev.steppe.client.fingerprint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverStatus;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is found out about a machine, in a copy of the kernel's files. */
final class NodeFingerprintTest {
    private static final Resources NOTHING = new Resources(0, 0, 0);

    @TempDir
    private Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    @Test
    void filesAndProgramsDescribeTheMachine() throws IOException {
        write("proc/self/status", "Name:\tjava\nCpus_allowed_list:\t0-2,6\n");
        write("proc/cpuinfo", "processor\t: 0\nmodel name\t: Fast 9000\ncpu MHz\t\t: 2400.53\n");
        write("etc/os-release", "NAME=\"Debian GNU/Linux\"\nID=debian\nVERSION_ID=\"12\"\n");
        write("proc/sys/kernel/hostname", "small-0\n");
        write("smi", "#!/bin/sh\necho 'GPU-1, Tesla T4, 15360, 550.1'\necho 'GPU-2, Tesla T4, 15360, 550.1'\n");
        Files.setPosixFilePermissions(root.resolve("smi"), PosixFilePermissions.fromString("rwx------"));
        Node declared = Node.of("n1", "dc1", NOTHING).toBuilder()
                .attributes(new TreeMap<>(Map.of("os.version", "of the operator")))
                .build();
        Map<String, DriverStatus> drivers = Map.of(
                "exec", DriverStatus.healthy("", new TreeMap<>(Map.of("driver.exec", "1"))),
                "ill", new DriverStatus(true, false, "broken", new TreeMap<>()),
                "docker", DriverStatus.absent("not installed"));

        NodeFingerprint fingerprint =
                NodeFingerprint.of(root, root.resolve("smi").toString());
        MachineSize size = fingerprint.measure(root);
        Node node = fingerprint.describe(declared, size, NOTHING, drivers, root);

        assertEquals(List.of(0, 1, 2, 6), size.cores());
        Resources capacity = size.capacity(MachineConfig.DETECTED, new Resources(600, 0, 0));
        assertEquals(4 * 2_400 - 600, capacity.cpuMhz());
        assertTrue(capacity.memoryMb() > 100 && capacity.diskMb() > 0, size.toString());
        assertEquals("broken", node.attributes().get("unique.driver.ill.description"));
        assertEquals("Fast 9000", node.attributes().get("cpu.modelname"));
        assertEquals("debian", node.attributes().get("os.name"));
        assertEquals("of the operator", node.attributes().get("os.version"));
        assertEquals("small-0", node.attributes().get("unique.hostname"));
        assertEquals("1", node.attributes().get("driver.exec"));
        assertEquals(Map.of("exec", true, "ill", false), node.equipment().drivers());
        DeviceGroup gpus = size.devices().get(0);
        assertEquals("nvidia/gpu/Tesla T4", gpus.id());
        assertEquals("15360 MiB", gpus.attributes().get("memory"));
        assertEquals(
                List.of("GPU-1", "GPU-2"),
                gpus.instances().stream().map(DeviceGroup.Instance::id).toList());
    }

    @Test
    void aFailedProbeForDevicesIsNamed() throws IOException {
        write("smi", "#!/bin/sh\nexit 18\n");
        Files.setPosixFilePermissions(root.resolve("smi"), PosixFilePermissions.fromString("rwx------"));
        MachineSize size =
                NodeFingerprint.of(root, root.resolve("smi").toString()).measure(root);
        assertEquals(root.resolve("smi") + " has ended with code 18", size.deviceFault());
    }

    @Test
    void statedSizeReplacesTheDetectedOne() throws IOException {
        write("proc/self/status", "Cpus_allowed_list:\t0-3\n");
        MachineConfig stated = new MachineConfig(
                MachineConfig.Networks.DETECTED,
                new MachineConfig.Totals(8_000, 1_024, 5_000),
                new MachineConfig.Cores(List.of(), List.of(0)));

        NodeFingerprint fingerprint =
                NodeFingerprint.of(root, root.resolve("no-gpus").toString()).with(stated);
        MachineSize size = fingerprint.measure(root);
        Resources reserved = new Resources(100, 24, 1_000);
        Node node = fingerprint.describe(Node.of("n1", "dc1", NOTHING), size, reserved, Map.of(), root);

        assertEquals(new Resources(5_900, 1_000, 4_000), size.capacity(stated, reserved));
        assertEquals(List.of(1, 2, 3), size.offeredCores(stated));
        assertEquals(2_000, size.coreMhz(stated));
        assertEquals("", size.deviceFault(), "most machines have no GPUs");
        assertEquals("8000", node.attributes().get("cpu.totalcompute"));
        assertEquals("5900", node.attributes().get("cpu.usablecompute"));
    }

    @Test
    void systemHasTheAttributesThatNomadGivesIt() throws IOException {
        write("etc/os-release", "ID=debian\nVERSION_ID=\"12\"\n");
        write("etc/debian_version", "12.11\n");
        write("proc/self/mounts", "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n");
        write("sys/devices/system/node/online", "0-1\n");
        write("sys/devices/system/node/node1/cpulist", "4-7\n");
        Map<String, String> attributes = SystemAttributes.of(new MachineFiles(root));
        assertEquals("12.11", attributes.get("os.version"));
        assertEquals("2", attributes.get("os.cgroups.version"));
        assertEquals("2", attributes.get("numa.node.count"));
        assertEquals("4-7", attributes.get("numa.node1.cores"));
    }

    @Test
    void thisMachineCanBeDescribed() throws IOException {
        NodeFingerprint fingerprint = NodeFingerprint.ofThisMachine();
        Node node =
                fingerprint.describe(Node.of("n1", "dc1", NOTHING), fingerprint.measure(root), NOTHING, Map.of(), root);
        assertEquals("linux", node.attributes().get("kernel.name"));
        assertEquals("host", node.equipment().networks().get(0).mode());
        assertEquals(
                node.attributes().get("unique.network.ip-address"),
                node.equipment().networks().get(0).addresses().get(0).address());
    }
}
