package dev.steppe.doctor;

import java.util.ArrayList;
import java.util.List;

/**
 * The limits that a container, or a service manager, sets for a process: the tightest of its control group and those
 * above it.
 *
 * @param cores 0 if there is no limit
 * @param memoryMb 0 if there is no limit
 * @param throttledCount how often the group has been stopped because it had used up its cores
 * @param isKnown whether the system has control groups
 */
record ControlGroup(double cores, long memoryMb, long throttledCount, boolean isKnown) {
    private static final String MOUNT = "sys/fs/cgroup/";
    /** Version 1 writes a number near 2^63 for no limit. */
    private static final long UNLIMITED_MB = 1L << 40;

    /** {@code process} is its directory below {@code /proc}. */
    static ControlGroup of(MachineFiles files, String process) {
        boolean isVersion2 = !files.text(MOUNT + "cgroup.controllers").isEmpty();
        double cores = 0;
        long memoryMb = 0;
        long throttledCount = 0;
        boolean isKnown = isVersion2;
        for (String group : isVersion2 ? groups(files, process, "0::") : List.of("")) {
            String cpu = MOUNT + (isVersion2 ? group : "cpu/");
            String memory = MOUNT + (isVersion2 ? group + "memory.max" : "memory/memory.limit_in_bytes");
            cores = tighter(cores, isVersion2 ? coresOf(files.text(cpu + "cpu.max")) : coresOfVersion1(files, cpu));
            long bytes = MachineFiles.number(files.text(memory));
            isKnown |= bytes >= 0;
            memoryMb = bytes < 0 || bytes >> 20 >= UNLIMITED_MB
                    ? memoryMb
                    : (long) tighter((double) memoryMb, (double) (bytes >> 20));
            throttledCount = Math.max(throttledCount, throttled(files.text(cpu + "cpu.stat")));
        }
        return new ControlGroup(cores, memoryMb, throttledCount, isKnown);
    }

    /** The group of the process and those above it, each with a slash at its end; the topmost is empty. */
    private static List<String> groups(MachineFiles files, String process, String hierarchy) {
        String path = files.text("proc/" + process + "/cgroup")
                .lines()
                .filter(line -> line.startsWith(hierarchy))
                .map(line -> line.substring(hierarchy.length()))
                .findFirst()
                .orElse("/");
        List<String> groups = new ArrayList<>(List.of(""));
        // A container sees the path of its host in some setups; such directories are then not there.
        for (int end = path.indexOf('/', 1);
                path.length() > 1 && !path.contains("..");
                end = path.indexOf('/', end + 1)) {
            groups.add(path.substring(1, end < 0 ? path.length() : end) + "/");
            if (end < 0) {
                break;
            }
        }
        return groups;
    }

    private static double tighter(double left, double right) {
        return left == 0 ? right : right == 0 ? left : Math.min(left, right);
    }

    /**
     * The number of cores that a limit {@code QUOTA PERIOD} allows, where the quota may be {@code max}; 0 = no limit.
     */
    private static double coresOf(String limit) {
        long quota = MachineFiles.number(limit);
        long period = MachineFiles.number(limit.substring(limit.indexOf(' ') + 1));
        return quota <= 0 || period <= 0 ? 0 : (double) quota / period;
    }

    private static double coresOfVersion1(MachineFiles files, String group) {
        return coresOf(files.text(group + "cpu.cfs_quota_us") + " " + files.text(group + "cpu.cfs_period_us"));
    }

    private static long throttled(String statistics) {
        return statistics
                .lines()
                .filter(line -> line.startsWith("nr_throttled "))
                .mapToLong(line -> MachineFiles.number(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElse(0);
    }
}
