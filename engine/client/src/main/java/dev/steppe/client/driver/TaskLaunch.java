package dev.steppe.client.driver;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A task to start. Every text has its final value: {@code ${…}} is replaced where the client knows it.
 *
 * @param runId identifies this start of the task on this machine; letters, digits and {@code -_.~:@+} only
 * @param allocationId the allocation that the task belongs to
 * @param task the task's name in its group
 * @param user who runs it; empty = the driver's default
 * @param config the driver's part of the job file
 * @param env the whole environment
 * @param directories where the task finds and leaves its files
 * @param ports ports of the machine that belong to the allocation
 * @param devices devices of the machine that belong to the task
 * @param mounts files of the machine that the task sees among its own
 * @param limits how much of the machine it may use
 * @param dns the resolver that its group sets
 * @param fixedOwners the users and groups that the job has set for files; a driver that hands the task's files over to
 *     its user leaves these
 * @param network that of its group
 */
public record TaskLaunch(
        String runId,
        String allocationId,
        String task,
        String user,
        TaskOptions config,
        SortedMap<String, String> env,
        Directories directories,
        List<Port> ports,
        List<Device> devices,
        List<Mount> mounts,
        TaskLimits limits,
        Dns dns,
        Map<Path, FixedOwner> fixedOwners,
        Network network) {
    /** Takes copies. */
    public TaskLaunch {
        env = Collections.unmodifiableSortedMap(new TreeMap<>(env));
        ports = List.copyOf(ports);
        devices = List.copyOf(devices);
        mounts = List.copyOf(mounts);
        fixedOwners = Map.copyOf(fixedOwners);
    }

    /** A task in the host's network. */
    public TaskLaunch(
            String runId,
            String allocationId,
            String task,
            String user,
            TaskOptions config,
            SortedMap<String, String> env,
            Directories directories,
            List<Port> ports,
            List<Device> devices,
            List<Mount> mounts,
            TaskLimits limits,
            Dns dns,
            Map<Path, FixedOwner> fixedOwners) {
        this(
                runId,
                allocationId,
                task,
                user,
                config,
                env,
                directories,
                ports,
                devices,
                mounts,
                limits,
                dns,
                fixedOwners,
                Network.HOST);
    }

    /** A task whose job sets no owner of a file. */
    public TaskLaunch(
            String runId,
            String allocationId,
            String task,
            String user,
            TaskOptions config,
            SortedMap<String, String> env,
            Directories directories,
            List<Port> ports,
            List<Device> devices,
            List<Mount> mounts,
            TaskLimits limits,
            Dns dns) {
        this(runId, allocationId, task, user, config, env, directories, ports, devices, mounts, limits, dns, Map.of());
    }

    /** A task with the default resolver. */
    public TaskLaunch(
            String runId,
            String allocationId,
            String task,
            String user,
            TaskOptions config,
            SortedMap<String, String> env,
            Directories directories,
            List<Port> ports,
            List<Device> devices,
            List<Mount> mounts,
            TaskLimits limits) {
        this(runId, allocationId, task, user, config, env, directories, ports, devices, mounts, limits, Dns.NONE);
    }

    /** A task without mounts. */
    public TaskLaunch(
            String runId,
            String allocationId,
            String task,
            String user,
            TaskOptions config,
            SortedMap<String, String> env,
            Directories directories,
            List<Port> ports,
            List<Device> devices,
            TaskLimits limits) {
        this(runId, allocationId, task, user, config, env, directories, ports, devices, List.of(), limits);
    }

    /** The same task with another config, for a driver that delegates to another driver. */
    public TaskLaunch withConfig(TaskOptions newConfig) {
        return new TaskLaunch(
                runId,
                allocationId,
                task,
                user,
                newConfig,
                env,
                directories,
                ports,
                devices,
                mounts,
                limits,
                dns,
                fixedOwners,
                network);
    }

    /**
     * The network of a task's group.
     *
     * @param mode {@code host}, {@code bridge}, {@code none} or {@code cni/NAME}
     * @param namespace the file of the network namespace that the group's tasks share; ports are already mapped into
     *     it. Null for the host's network and before a start, and for the only task of a group if its driver
     *     {@link TaskDriver#hasOwnNetwork} and is to provide the mode itself
     * @param address of the allocation in the namespace; may be empty
     * @param hostname that the job sets; may be empty
     */
    public record Network(String mode, @Nullable Path namespace, String address, String hostname) {
        /** The mode of a group without a network of its own. */
        public static final String HOST_MODE = "host";

        /** The host's network. */
        public static final Network HOST = new Network(HOST_MODE, null, "", "");

        /** Whether the group has no network of its own. */
        public boolean isHost() {
            return mode.equals(HOST_MODE);
        }
    }

    /**
     * The files of a task.
     *
     * @param task its working directory; contains {@code local}, {@code secrets} and {@code tmp}
     * @param shared the directory of all tasks of the allocation
     * @param stdout the first file for what it writes; {@link #NOWHERE} if its job keeps no logs
     * @param stderr the first file for what it writes to the standard error
     * @param logLimits by which a driver rotates these files. If it only appends to the first, the client frees the
     *     beginning of that.
     */
    public record Directories(Path task, Path shared, Path stdout, Path stderr, LogLimits logLimits) {
        /** Where the output of a task without logs goes. */
        public static final Path NOWHERE = Path.of("/dev/null");

        /** With logs that are not rotated. */
        public Directories(Path task, Path shared, Path stdout, Path stderr) {
            this(task, shared, stdout, stderr, LogLimits.NONE);
        }

        /** Files that the task itself wants to keep. */
        public Path local() {
            return task.resolve("local");
        }

        /** Files that only the task may read. */
        public Path secrets() {
            return task.resolve("secrets");
        }

        /** Files that nobody keeps. */
        public Path tmp() {
            return task.resolve("tmp");
        }
    }

    /** The lines of a {@code resolv.conf}; an empty list leaves the default. */
    public record Dns(List<String> servers, List<String> searches, List<String> options) {
        /** The default resolver. */
        public static final Dns NONE = new Dns(List.of(), List.of(), List.of());

        /** Takes copies. */
        public Dns {
            servers = List.copyOf(servers);
            searches = List.copyOf(searches);
            options = List.copyOf(options);
        }
    }

    /**
     * A port of the machine.
     *
     * @param label its name in the job
     * @param address the address on which it is reserved; may be empty
     * @param number the port of the machine
     * @param to the port inside the task's own network; the same as {@code number} if there is none
     */
    public record Port(String label, String address, int number, int to) {}

    /**
     * Devices of one model.
     *
     * @param group {@code vendor/type/name}, such as {@code nvidia/gpu/Tesla T4}
     * @param ids of the single devices
     */
    public record Device(String group, List<String> ids) {
        /** Takes a copy. */
        public Device {
            ids = List.copyOf(ids);
        }
    }

    /**
     * A directory or file of the machine that the task sees.
     *
     * @param source exists
     * @param destination where the task sees it; a relative path begins in {@link Directories#task}, where the client
     *     has made it
     * @param isReadOnly whether the task may not write it
     * @param propagation {@code private}, {@code host-to-task} or {@code bidirectional}: who sees later mounts below
     *     it. Always {@code private} unless the driver {@link TaskDriver#hasOwnFiles}
     * @param selinuxLabel {@code z} or {@code Z} to have the source relabelled for containers, or empty
     */
    public record Mount(Path source, String destination, boolean isReadOnly, String propagation, String selinuxLabel) {
        /** A private mount without a label. */
        public Mount(Path source, String destination, boolean isReadOnly) {
            this(source, destination, isReadOnly, "private", "");
        }
    }

    /** Whether the job has set the user and the group of a file. */
    public record FixedOwner(boolean hasUser, boolean hasGroup) {
        /** Neither. */
        public static final FixedOwner NONE = new FixedOwner(false, false);
    }
}
