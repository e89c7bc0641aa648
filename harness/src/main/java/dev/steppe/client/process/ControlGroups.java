package dev.steppe.client.process;

import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The control groups of a driver's tasks, one for each run, of version 1 or 2. They limit a task, count what it uses
 * and find every process that belongs to it. Without the right to make groups there are none, and {@link #problem} says
 * so. Stateless apart from the kernel's files; any thread.
 */
final class ControlGroups {
    private static final String PARENT = "steppe";
    private static final int REMOVE_ROUNDS = 100;
    private static final long REMOVE_AGAIN_NS = 10_000_000;
    private static final int PERIOD_US = 100_000;
    private static final int SHARES_MIN = 2;
    private static final int SHARES_MAX = 262_144;
    private static final int WEIGHT_MAX = 10_000;

    private final Path root;
    private final String owner;
    private final boolean isUnified;
    private final String problem;

    private ControlGroups(Path root, String owner, boolean isUnified, String problem) {
        this.root = root;
        this.owner = owner;
        this.isUnified = isUnified;
        this.problem = problem;
    }

    /**
     * The groups below {@code root}, usually {@code /sys/fs/cgroup}.
     *
     * @param owner keeps the groups of several clients on one machine apart
     */
    static ControlGroups under(Path root, String owner) {
        boolean isUnified = Files.exists(root.resolve("cgroup.controllers"));
        ControlGroups groups = new ControlGroups(root, owner, isUnified, "");
        try {
            groups.prepare();
            return groups;
        } catch (IOException e) {
            String problem = "tasks have no limits, because the client may not make control groups: " + e;
            return new ControlGroups(root, owner, isUnified, problem);
        }
    }

    /** Why tasks have no limits; empty if they have. */
    String problem() {
        return problem;
    }

    private void prepare() throws IOException {
        if (!isUnified) {
            for (String controller : List.of("memory", "cpu")) {
                if (!Files.isDirectory(root.resolve(controller))) {
                    throw new IOException(root + " has no controller " + controller);
                }
                createParent(root.resolve(controller));
            }
            return;
        }
        Path parent = createParent(root);
        for (Path one : List.of(root, parent)) {
            Files.writeString(one.resolve("cgroup.subtree_control"), "+memory +cpu +cpuset +pids");
        }
    }

    /** Another client may have created it, as another user. */
    private static Path createParent(Path tree) throws IOException {
        Path parent = Files.createDirectories(tree.resolve(PARENT));
        if (!Files.isWritable(parent)) {
            throw new IOException(parent + " may not be written");
        }
        return parent;
    }

    /**
     * Makes the groups of a run and returns their directories.
     *
     * @param limits null = none
     * @param isCpuHard whether the task gets no more than its share of the processors even if they are idle
     */
    List<Path> create(String runId, @Nullable TaskLimits limits, boolean isCpuHard) throws IOException {
        if (!problem.isEmpty()) {
            return List.of();
        }
        List<Path> groups = new ArrayList<>();
        if (isUnified) {
            Path group = Files.createDirectories(group("", runId));
            write(group, limits == null ? Map.of() : unified(limits, isCpuHard));
            groups.add(group);
            return groups;
        }
        Map<String, Map<String, String>> controllers = limits == null ? Map.of() : separate(limits, isCpuHard);
        for (String controller : List.of("memory", "cpu", "cpuacct", "cpuset", "unified")) {
            boolean isNeeded = !controller.equals("cpuset") || controllers.containsKey("cpuset");
            if (isNeeded && Files.isDirectory(root.resolve(controller))) {
                Path group = Files.createDirectories(group(controller, runId));
                if (controller.equals("cpuset")) {
                    inheritNodes(group);
                }
                write(group, controllers.getOrDefault(controller, Map.of()));
                groups.add(group);
            }
        }
        return groups;
    }

    /** A group for cores accepts no process until it and its parent name cores and memory nodes. */
    private void inheritNodes(Path group) throws IOException {
        Path parent = root.resolve("cpuset").resolve(PARENT);
        for (String file : List.of("cpuset.cpus", "cpuset.mems")) {
            String all = Files.readString(root.resolve("cpuset").resolve(file)).strip();
            Files.writeString(parent.resolve(file), all);
            Files.writeString(group.resolve(file), all);
        }
    }

    private static void write(Path group, Map<String, String> values) throws IOException {
        for (Map.Entry<String, String> value : values.entrySet()) {
            Files.writeString(group.resolve(value.getKey()), value.getValue());
        }
    }

    private static Map<String, String> unified(TaskLimits limits, boolean isCpuHard) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("memory.max", limits.memoryMaxBytes() == 0 ? "max" : Long.toString(limits.memoryMaxBytes()));
        values.put("memory.low", Long.toString(limits.memoryBytes()));
        long shares = shares(limits);
        values.put(
                "cpu.weight", Long.toString(1 + (shares - SHARES_MIN) * (WEIGHT_MAX - 1) / (SHARES_MAX - SHARES_MIN)));
        if (isCpuHard) {
            values.put("cpu.max", quotaUs(limits) + " " + PERIOD_US);
        }
        if (!limits.cores().isEmpty()) {
            values.put("cpuset.cpus", coreList(limits));
        }
        return values;
    }

    private static Map<String, Map<String, String>> separate(TaskLimits limits, boolean isCpuHard) {
        Map<String, String> memory = new LinkedHashMap<>();
        memory.put("memory.limit_in_bytes", limits.memoryMaxBytes() == 0 ? "-1" : "" + limits.memoryMaxBytes());
        memory.put("memory.soft_limit_in_bytes", Long.toString(limits.memoryBytes()));
        Map<String, String> cpu = new LinkedHashMap<>();
        cpu.put("cpu.shares", Long.toString(shares(limits)));
        if (isCpuHard) {
            cpu.put("cpu.cfs_period_us", Integer.toString(PERIOD_US));
            cpu.put("cpu.cfs_quota_us", Long.toString(quotaUs(limits)));
        }
        Map<String, Map<String, String>> controllers = new LinkedHashMap<>(Map.of("memory", memory, "cpu", cpu));
        if (!limits.cores().isEmpty()) {
            controllers.put("cpuset", Map.of("cpuset.cpus", coreList(limits)));
        }
        return controllers;
    }

    private static long shares(TaskLimits limits) {
        return Math.max(SHARES_MIN, Math.min(SHARES_MAX, limits.cpuMhz()));
    }

    /** Processor time in each period; the kernel refuses less than a millisecond. */
    private static long quotaUs(TaskLimits limits) {
        return Math.max(1_000, (long) limits.cpuThousandths() * PERIOD_US / 1_000);
    }

    private static String coreList(TaskLimits limits) {
        return String.join(",", limits.cores().stream().map(String::valueOf).toList());
    }

    /** The groups of a run that exist. */
    List<Path> of(String runId) {
        Stream<String> controllers =
                isUnified ? Stream.of("") : Stream.of("memory", "cpu", "cpuacct", "cpuset", "unified");
        return controllers
                .map(controller -> group(controller, runId))
                .filter(Files::isDirectory)
                .toList();
    }

    private Path group(String controller, String runId) {
        return root.resolve(controller).resolve(PARENT).resolve(owner + "." + runId);
    }

    /** Whether the kernel has killed a process of the run because its memory was used up. */
    boolean isOomKilled(String runId) {
        Path counts = isUnified
                ? group("", runId).resolve("memory.events")
                : group("memory", runId).resolve("memory.oom_control");
        return number(counts, "oom_kill").orElse(0) > 0;
    }

    /** What the run uses; null if nothing counts it. */
    @Nullable
    TaskStats stats(String runId) {
        OptionalLong memoryBytes = isUnified
                ? number(group("", runId).resolve("memory.current"), "")
                : number(group("memory", runId).resolve("memory.usage_in_bytes"), "");
        OptionalLong cpuNs = isUnified
                ? number(group("", runId).resolve("cpu.stat"), "usage_usec")
                : number(group("cpuacct", runId).resolve("cpuacct.usage"), "");
        if (memoryBytes.isEmpty() || cpuNs.isEmpty()) {
            return null;
        }
        return new TaskStats(
                memoryBytes.getAsLong(), cpuNs.getAsLong() * (isUnified ? 1_000 : 1), residentBytes(runId));
    }

    /** Anonymous memory and mapped files, without the cache of files that were only read or written. */
    private long residentBytes(String runId) {
        Path counts = group(isUnified ? "" : "memory", runId).resolve("memory.stat");
        OptionalLong anonymous = number(counts, isUnified ? "anon" : "total_rss");
        OptionalLong mapped = number(counts, isUnified ? "file_mapped" : "total_mapped_file");
        return anonymous.isEmpty() ? TaskStats.UNKNOWN : anonymous.getAsLong() + mapped.orElse(0);
    }

    /** The number after {@code name} in a file of lines; the only number of the file if the name is empty. */
    private static OptionalLong number(Path file, String name) {
        try {
            return Files.readString(file)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .filter(words -> name.isEmpty() ? words.length == 1 : words.length == 2 && words[0].equals(name))
                    .mapToLong(words -> Long.parseLong(words[words.length - 1]))
                    .findFirst();
        } catch (IOException | NumberFormatException absent) {
            return OptionalLong.empty();
        }
    }

    /** The processes of the run, as far as groups know them. */
    List<String> processes(String runId) {
        return of(runId).stream()
                .flatMap(group -> lines(group.resolve("cgroup.procs")).stream())
                .distinct()
                .toList();
    }

    /** The lines of a file; none if it is gone. */
    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException gone) {
            return List.of();
        }
    }

    /** Kills every process of the run at once; false if this kernel cannot. */
    boolean kill(String runId) {
        for (Path group : of(runId)) {
            Path kill = group.resolve("cgroup.kill");
            if (Files.exists(kill)) {
                try {
                    Files.writeString(kill, "1");
                    return true;
                } catch (IOException e) {
                    return false;
                }
            }
        }
        return false;
    }

    /** Removes the groups of the run. A killed process takes a moment to leave them; those that stay do no harm. */
    void remove(String runId) {
        for (Path group : of(runId)) {
            for (int i = 0; i < REMOVE_ROUNDS && !delete(group); i++) {
                LockSupport.parkNanos(REMOVE_AGAIN_NS);
            }
        }
    }

    /** Removes groups of runs that are not in {@code runIds}, such as those that were busy when they were removed. */
    void retain(List<String> runIds) {
        for (Path parent : isUnified ? List.of(root) : Arrays.asList(children(root))) {
            for (Path group : children(parent.resolve(PARENT))) {
                String name = group.getFileName().toString();
                if (name.startsWith(owner + ".") && !runIds.contains(name.substring(owner.length() + 1))) {
                    delete(group);
                }
            }
        }
    }

    private static Path[] children(Path directory) {
        if (!Files.isDirectory(directory)) {
            return new Path[0];
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(Files::isDirectory).toArray(Path[]::new);
        } catch (IOException unreadable) {
            return new Path[0];
        }
    }

    /** False if the group still has processes. */
    private static boolean delete(Path group) {
        try {
            Files.deleteIfExists(group);
            return true;
        } catch (IOException busy) {
            return false;
        }
    }
}
