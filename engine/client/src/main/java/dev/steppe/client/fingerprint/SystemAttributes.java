package dev.steppe.client.fingerprint;

import dev.steppe.client.driver.SignalName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The attributes of a node that describe its kernel, distribution and layout of memory, under Nomad's names. */
final class SystemAttributes {
    private static final String NUMA = "sys/devices/system/node/";

    private SystemAttributes() {}

    /** What cannot be read is left out. */
    static SortedMap<String, String> of(MachineFiles files) {
        SortedMap<String, String> attributes = new TreeMap<>();
        String arch = System.getProperty("os.arch", "");
        attributes.put("kernel.name", "linux");
        attributes.put("kernel.arch", arch.equals("amd64") ? "x86_64" : arch);
        attributes.put("kernel.version", System.getProperty("os.version", ""));
        String distribution = files.value("etc/os-release", "ID", '=');
        // Debian names its point release only in a file of its own.
        String pointRelease = distribution.equals("debian") ? files.line("etc/debian_version") : "";
        attributes.put("os.name", distribution);
        attributes.put(
                "os.version", pointRelease.isEmpty() ? files.value("etc/os-release", "VERSION_ID", '=') : pointRelease);
        attributes.put("os.signals", String.join(",", SignalName.all()));
        attributes.put("os.cgroups.version", controlGroupVersion(files));
        attributes.put("unique.hostname", files.line("proc/sys/kernel/hostname"));
        List<Integer> numaNodes = Processors.numbers(files.line(NUMA + "online"));
        if (!numaNodes.isEmpty()) {
            attributes.put("numa.node.count", Integer.toString(numaNodes.size()));
        }
        for (int numaNode : numaNodes) {
            attributes.put("numa.node" + numaNode + ".cores", files.line(NUMA + "node" + numaNode + "/cpulist"));
        }
        attributes.values().removeIf(String::isEmpty);
        return attributes;
    }

    /** A machine that mounts both versions has its controllers in version 1. */
    private static String controlGroupVersion(MachineFiles files) {
        List<String> mounts = files.lines("proc/self/mounts");
        if (mounts.stream().anyMatch(mount -> mount.contains(" /sys/fs/cgroup cgroup2 "))) {
            return "2";
        }
        return mounts.stream().anyMatch(mount -> mount.contains(" /sys/fs/cgroup/")) ? "1" : "";
    }
}
