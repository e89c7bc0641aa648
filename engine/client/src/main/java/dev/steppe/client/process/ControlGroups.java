package dev.steppe.client.process;

import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The control groups of a driver's tasks, one for each run, of version 1 or 2. They limit a task, count what it uses
 * and find every process that belongs to it. What the machine or the client's rights do not allow is left out, and
 * {@link #problem} says so. Stateless apart from the kernel's files; any thread.
 */
final class ControlGroups {
    private static final int REMOVE_ROUNDS = 100;
    private static final long REMOVE_AGAIN_NS = 10_000_000;
    private static final int PERIOD_US = 100_000;
    private static final int SHARES_MIN = 2;
    private static final int SHARES_MAX = 262_144;
    private static final int WEIGHT_MAX = 10_000;
    /** Files that not every kernel has. */
    private static final List<String> SWAP_FILES =
            List.of("memory.swap.max", "memory.memsw.limit_in_bytes", "memory.swappiness");

    private final GroupHierarchy hierarchy;
    private final String owner;

    /** @param owner keeps the groups of several clients and drivers on one machine apart */
    ControlGroups(GroupHierarchy hierarchy, String owner) {
        this.hierarchy = hierarchy;
        this.owner = owner;
    }

    /** Which limits tasks lack, and why; empty if they have all. */
    String problem() {
        return hierarchy.problem();
    }

    /**
     * Makes the groups of a run and returns their directories.
     *
     * @param limits null = none
     * @param isCpuHard whether the task gets no more than its share of the processors even if they are idle
     * @param pidsMax processes and threads of a task with limits; 0 = any number
     */
    List<Path> create(String runId, @Nullable TaskLimits limits, boolean isCpuHard, int pidsMax) throws IOException {
        Map<String, String> values = new LinkedHashMap<>();
        if (limits != null) {
            values.putAll(hierarchy.isUnified() ? unified(limits, isCpuHard) : separate(limits, isCpuHard));
            if (!limits.cores().isEmpty()) {
                values.put("cpuset.cpus", coreList(limits));
            }
            if (pidsMax > 0) {
                values.put("pids.max", Integer.toString(pidsMax));
            }
        }
        List<Path> groups = new ArrayList<>();
        for (Path parent : hierarchy.accounting()) {
            groups.add(create(parent, runId));
        }
        for (Map.Entry<String, String> value : values.entrySet()) {
            String file = value.getKey();
            Path parent = hierarchy.parent(file.substring(0, file.indexOf('.')));
            if (parent != null) {
                Path group = parent.resolve(name(runId));
                if (!groups.contains(group)) {
                    groups.add(create(parent, runId));
                }
                write(group.resolve(file), value.getValue());
            }
        }
        return groups;
    }

    private Path create(Path parent, String runId) throws IOException {
        Path group = Files.createDirectories(parent.resolve(name(runId)));
        if (!hierarchy.isUnified() && parent.equals(hierarchy.parent("cpuset"))) {
            GroupHierarchy.inheritCores(group);
        }
        return group;
    }

    private static void write(Path file, String value) throws IOException {
        try {
            Files.writeString(file, value);
        } catch (IOException e) {
            if (!SWAP_FILES.contains(String.valueOf(file.getFileName()))) {
                throw e;
            }
        }
    }

    private static Map<String, String> unified(TaskLimits limits, boolean isCpuHard) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("memory.max", limits.memoryMaxBytes() == 0 ? "max" : Long.toString(limits.memoryMaxBytes()));
        values.put("memory.low", Long.toString(limits.memoryBytes()));
        values.put("memory.swap.max", "0");
        long shares = shares(limits);
        values.put(
                "cpu.weight", Long.toString(1 + (shares - SHARES_MIN) * (WEIGHT_MAX - 1) / (SHARES_MAX - SHARES_MIN)));
        if (isCpuHard) {
            values.put("cpu.max", quotaUs(limits) + " " + PERIOD_US);
        }
        return values;
    }

    private static Map<String, String> separate(TaskLimits limits, boolean isCpuHard) {
        Map<String, String> values = new LinkedHashMap<>();
        String maxBytes = limits.memoryMaxBytes() == 0 ? "-1" : Long.toString(limits.memoryMaxBytes());
        values.put("memory.limit_in_bytes", maxBytes);
        values.put("memory.soft_limit_in_bytes", Long.toString(limits.memoryBytes()));
        values.put("memory.memsw.limit_in_bytes", maxBytes); // memory and swap together
        values.put("memory.swappiness", "0");
        values.put("cpu.shares", Long.toString(shares(limits)));
        if (isCpuHard) {
            values.put("cpu.cfs_period_us", Integer.toString(PERIOD_US));
            values.put("cpu.cfs_quota_us", Long.toString(quotaUs(limits)));
        }
        return values;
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
        return candidates(runId).stream()
                .filter(group -> group.toFile().isDirectory())
                .toList();
    }

    /** Where the run may have groups. */
    private List<Path> candidates(String runId) {
        String name = name(runId);
        return hierarchy.searched().stream().map(parent -> parent.resolve(name)).toList();
    }

    private String name(String runId) {
        return owner + "." + runId;
    }

    /** Whether the kernel has killed a process of the run because its memory was used up. */
    boolean isOomKilled(String runId) {
        String file = hierarchy.isUnified() ? "memory.events" : "memory.oom_control";
        return number(candidates(runId), file, "oom_kill").orElse(0) > 0;
    }

    /** What the run uses; null if nothing counts it. */
    @Nullable
    TaskStats stats(String runId) {
        List<Path> groups = of(runId);
        OptionalLong memoryBytes =
                number(groups, hierarchy.isUnified() ? "memory.current" : "memory.usage_in_bytes", "");
        OptionalLong cpuUs = number(groups, "cpu.stat", "usage_usec");
        OptionalLong cpuNs =
                cpuUs.isPresent() ? OptionalLong.of(cpuUs.getAsLong() * 1_000) : number(groups, "cpuacct.usage", "");
        if (memoryBytes.isEmpty() || cpuNs.isEmpty()) {
            return null;
        }
        return new TaskStats(memoryBytes.getAsLong(), cpuNs.getAsLong(), residentBytes(groups));
    }

    /** Anonymous memory and mapped files, without the cache of files that were only read or written. */
    private long residentBytes(List<Path> groups) {
        boolean isUnified = hierarchy.isUnified();
        OptionalLong anonymous = number(groups, "memory.stat", isUnified ? "anon" : "total_rss");
        OptionalLong mapped = number(groups, "memory.stat", isUnified ? "file_mapped" : "total_mapped_file");
        return anonymous.isEmpty() ? TaskStats.UNKNOWN : anonymous.getAsLong() + mapped.orElse(0);
    }

    /** The number after {@code name} in a file of any of the groups; its only number if the name is empty. */
    private static OptionalLong number(List<Path> groups, String file, String name) {
        try {
            return groups.stream()
                    .flatMap(group -> GroupHierarchy.lines(group.resolve(file)).stream())
                    .map(line -> line.split(" ", -1))
                    .filter(words -> name.isEmpty() ? words.length == 1 : words.length == 2 && words[0].equals(name))
                    .mapToLong(words -> Long.parseLong(words[words.length - 1]))
                    .findFirst();
        } catch (NumberFormatException unknownFormat) {
            return OptionalLong.empty();
        }
    }

    /** The processes of the run, as far as groups know them. Those in other pid namespaces are left out. */
    List<String> processes(String runId) {
        return of(runId).stream()
                .flatMap(group -> GroupHierarchy.lines(group.resolve("cgroup.procs")).stream())
                .filter(pid -> !pid.equals("0"))
                .distinct()
                .toList();
    }

    /** Kills every process of the run at once; false if this kernel cannot. */
    boolean kill(String runId) {
        for (Path group : candidates(runId)) {
            Path kill = group.resolve("cgroup.kill");
            if (kill.toFile().exists()) {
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
        for (Path parent : hierarchy.searched()) {
            for (Path group : children(parent)) {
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
