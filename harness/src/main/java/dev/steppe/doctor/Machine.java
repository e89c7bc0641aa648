package dev.steppe.doctor;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/** Facts of this machine and JVM that change what is measured on it. */
public final class Machine {
    private static final String CPUS = "sys/devices/system/cpu";

    /** A path, and the options with which the launcher only moves the JVM's warnings to standard error. */
    private static final List<String> UNREPORTED = List.of("-Xbootclasspath", "-Xlog:disable", "-Xlog:all=warning");

    private Machine() {}

    /**
     * The facts by name, without those that the system does not tell. {@code fingerprint} is a checksum of the others:
     * where it is equal, figures can be compared.
     */
    public static SortedMap<String, String> environment(MachineFiles files) {
        return environment(files, new Disk("", ""));
    }

    /** The same with the disk and the file system of {@code directory}, or of its nearest parent that exists. */
    public static SortedMap<String, String> environment(MachineFiles files, Path directory) {
        try {
            return environment(files, Disk.of(files, directory.toRealPath()));
        } catch (IOException absent) {
            Path parent = directory.toAbsolutePath().getParent();
            return parent == null ? environment(files) : environment(files, parent);
        }
    }

    private static SortedMap<String, String> environment(MachineFiles files, Disk disk) {
        SortedMap<String, String> facts = new TreeMap<>();
        facts.put("disk", disk.device());
        facts.put("fileSystem", disk.fileSystem());
        facts.put("java", System.getProperty("java.vm.name") + " " + Runtime.version());
        facts.put("os", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        facts.put("arch", System.getProperty("os.arch"));
        facts.put("processors", String.valueOf(Runtime.getRuntime().availableProcessors()));
        facts.put("heapMaxMb", String.valueOf(Runtime.getRuntime().maxMemory() >> 20));
        facts.put("collector", collector());
        facts.put("flags", String.join(" ", flags()));
        facts.put("cpu", files.field("proc/cpuinfo", "model name"));
        long memoryKb = MachineFiles.number(files.field("proc/meminfo", "MemTotal"));
        facts.put("memoryMb", memoryKb < 0 ? "" : String.valueOf(memoryKb >> 10));
        facts.put("governor", governor(files));
        facts.put("clockSource", clockSource(files));
        facts.put("hugePages", hugePages(files));
        ControlGroup limits = ControlGroup.of(files, "self");
        facts.put("coresMax", limits.cores() == 0 ? "" : String.valueOf(limits.cores()));
        facts.put("memoryMaxMb", limits.memoryMb() == 0 ? "" : String.valueOf(limits.memoryMb()));
        facts.values().removeIf(String::isEmpty);
        CRC32 checksum = new CRC32();
        checksum.update(facts.toString().getBytes(StandardCharsets.UTF_8));
        facts.put("fingerprint", String.format(Locale.ROOT, "%08x", checksum.getValue()));
        return facts;
    }

    /** The {@link #flags(List)} of this JVM. */
    static List<String> flags() {
        return flags(ManagementFactory.getRuntimeMXBean().getInputArguments());
    }

    /**
     * The options that begin with {@code -X}, each in its last position. Others are left out: system properties may
     * hold passwords, and results are passed on. So is the path of a class archive, which differs between
     * installations.
     */
    static List<String> flags(List<String> options) {
        List<String> flags = new ArrayList<>();
        for (String option : options) {
            if (option.startsWith("-X") && UNREPORTED.stream().noneMatch(option::startsWith)) {
                boolean isArchive = option.startsWith("-XX:SharedArchiveFile=") || option.startsWith("-XX:AOTCache=");
                String flag = isArchive ? option.substring(0, option.indexOf('=')) : option;
                flags.remove(flag);
                flags.add(flag);
            }
        }
        return List.copyOf(flags);
    }

    /** Names of the garbage collectors, such as {@code G1 Young Generation, G1 Old Generation}. */
    static String collector() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(GarbageCollectorMXBean::getName)
                .collect(Collectors.joining(", "));
    }

    /** The frequency governors of all cores; empty if the system does not tell, as in most virtual machines. */
    static String governor(MachineFiles files) {
        return files.names(CPUS, "cpu").stream()
                .map(cpu -> files.text(CPUS + "/" + cpu + "/cpufreq/scaling_governor"))
                .filter(governor -> !governor.isEmpty())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    static String clockSource(MachineFiles files) {
        return files.text("sys/devices/system/clocksource/clocksource0/current_clocksource");
    }

    /** When memory is given in huge pages: {@code always}, {@code madvise} or {@code never}; empty if unknown. */
    static String hugePages(MachineFiles files) {
        String words = files.text("sys/kernel/mm/transparent_hugepage/enabled");
        int from = words.indexOf('[');
        int to = words.indexOf(']');
        return from < 0 || to < from ? "" : words.substring(from + 1, to);
    }
}
