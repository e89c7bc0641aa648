package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides what a job may give its container on this node. Each rule lists what is harmless; anything else needs the
 * operator's consent. A method returns the value that it has accepted.
 */
record ContainerRights(EngineSettings settings, TaskLaunch.Directories directories) {
    /** What engines give every container. */
    private static final List<String> DEFAULT_CAPABILITIES = List.of(
            "AUDIT_WRITE",
            "CHOWN",
            "DAC_OVERRIDE",
            "FOWNER",
            "FSETID",
            "KILL",
            "MKNOD",
            "NET_BIND_SERVICE",
            "NET_RAW",
            "SETFCAP",
            "SETGID",
            "SETPCAP",
            "SETUID",
            "SYS_CHROOT");

    private static final Set<String> SAFE_RUNTIMES = Set.of("crun", "nvidia", "runc");
    private static final Set<String> SAFE_NAMESPACES =
            Set.of("", "auto", "keep-id", "nomap", "none", "private", "shareable");
    private static final Set<String> SAFE_SECURITY_OPTIONS =
            Set.of("no-new-privileges", "no-new-privileges:true", "no-new-privileges=true");
    private static final Set<String> SAFE_VOLUME_OPTIONS = Set.of(
            "",
            "O",
            "U",
            "Z",
            "cached",
            "consistent",
            "delegated",
            "exec",
            "nocopy",
            "nodev",
            "noexec",
            "nosuid",
            "private",
            "ro",
            "rprivate",
            "rshared",
            "rslave",
            "rw",
            "shared",
            "slave",
            "z");
    private static final Set<String> SAFE_LOG_DRIVERS = Set.of("journald", "json-file", "k8s-file", "local");
    private static final Set<String> SAFE_LOG_OPTIONS = Set.of(
            "compress",
            "env",
            "env-regex",
            "labels",
            "labels-regex",
            "max-buffer-size",
            "max-file",
            "max-size",
            "mode",
            "tag");

    /** What the engine keeps of the output while no client runs. */
    private static final Map<String, String> LOG_LIMITS = Map.of("max-size", "20m", "max-file", "2");

    /** Refuses a value that is not empty, unless the operator has allowed privileged containers. */
    <T> T privileged(String option, T value) throws DriverFault {
        if (!value.equals("") && !value.equals(List.of()) && !settings.allowsPrivileged()) {
            throw DriverFault.lasting("the option \"" + option + "\" gives a container rights on the machine, which"
                    + " is off on this node; its operator can allow it by allow_privileged");
        }
        return value;
    }

    String namespaceMode(String option, String mode) throws DriverFault {
        boolean isSafe = SAFE_NAMESPACES.contains(mode) || mode.startsWith("keep-id:") || mode.startsWith("auto:size=");
        return isSafe && !mode.contains("mapping") ? mode : privileged(option, mode);
    }

    List<String> securityOptions(String option, List<String> values) throws DriverFault {
        return SAFE_SECURITY_OPTIONS.containsAll(values) ? values : privileged(option, values);
    }

    String runtime(String runtime) throws DriverFault {
        if (runtime.isEmpty() || settings.list("allow_runtimes").contains(runtime)) {
            return runtime;
        } else if (settings.has("allow_runtimes")) {
            throw notListed("runtime", runtime, "allow_runtimes");
        }
        return SAFE_RUNTIMES.contains(runtime) ? runtime : privileged("runtime", runtime);
    }

    List<String> addedCapabilities(List<String> wanted) throws DriverFault {
        for (String capability : wanted) {
            if (!settings.has("allow_caps") && !DEFAULT_CAPABILITIES.contains(bare(capability))) {
                privileged("cap_add", capability);
            } else if (!isAllowed(bare(capability))) {
                throw notListed("capability", capability, "allow_caps");
            }
        }
        return wanted;
    }

    /** The capabilities to drop: the job's own list, and the engine's defaults that {@code allow_caps} leaves out. */
    List<String> droppedCapabilities(List<String> wanted) {
        if (!settings.has("allow_caps")) {
            return wanted;
        }
        List<String> dropped = new ArrayList<>(wanted);
        DEFAULT_CAPABILITIES.stream().filter(name -> !isAllowed(name)).forEach(dropped::add);
        return dropped;
    }

    private boolean isAllowed(String capability) {
        return !settings.has("allow_caps")
                || settings.list("allow_caps").stream()
                        .map(ContainerRights::bare)
                        .anyMatch(allowed -> allowed.equals(capability) || allowed.equals("ALL"));
    }

    private static String bare(String capability) {
        String name = capability.toUpperCase(Locale.ROOT);
        return name.startsWith("CAP_") ? name.substring("CAP_".length()) : name;
    }

    private static DriverFault notListed(String kind, String value, String option) {
        return DriverFault.lasting(
                "the " + kind + " " + value + " is off on this node; its operator can add it to " + option);
    }

    /** The task's limit, or else the node's; 0 = none. */
    long pidsLimit(long wanted) throws DriverFault {
        if (settings.pidsLimit() > 0 && wanted > settings.pidsLimit()) {
            throw DriverFault.lasting(
                    "\"pids_limit\" in the task's config is above this node's, " + settings.pidsLimit() + "; lower it");
        }
        return wanted == 0 ? settings.pidsLimit() : wanted;
    }

    /** The engine's {@code LogConfig} for a log driver that the job has chosen. */
    Map<String, Object> logging(String type, Map<String, String> options) throws DriverFault {
        if (!isReadable(type) || options.containsKey("cache-disabled")) {
            throw DriverFault.lasting("with this \"logging\" the client could not read the container's output; remove"
                    + " it, and set logs { disabled = true } to keep none");
        }
        if (!SAFE_LOG_DRIVERS.contains(type) || !SAFE_LOG_OPTIONS.containsAll(options.keySet())) {
            privileged("logging", type);
        }
        return logConfig(type, options);
    }

    /** The client copies the output from the log driver, so the engine must be able to read it back. */
    static boolean isReadable(String logDriver) {
        return !logDriver.equals("none") && !logDriver.startsWith("passthrough");
    }

    static Map<String, Object> logConfig(String type, Map<String, String> options) {
        Map<String, String> all = new TreeMap<>(type.equals("json-file") ? LOG_LIMITS : Map.of());
        all.putAll(options);
        return Map.of("Type", type, "Config", all);
    }

    /**
     * A path of the task's own or of the shared directory, or any other one only if the operator allows that. Another
     * task's {@code local} may be read; the client relies on nobody changing it while that task does not run.
     */
    Path hostPath(String source, boolean isReadOnly) throws DriverFault {
        Path task = directories.task();
        Path path = task.resolve(source).normalize();
        boolean isOwn = path.startsWith(task) || path.startsWith(directories.shared());
        int depth = task.getNameCount();
        boolean isOfSibling = path.getNameCount() > depth
                && path.startsWith(task.resolveSibling(path.getName(depth - 1)).resolve("local"));
        if (source.startsWith("/") || !(isOwn || isOfSibling)) {
            requireHostVolumes("the volume \"" + source + "\" is outside of the task's directory and of ../alloc");
        } else if (!isOwn && !isReadOnly) {
            requireHostVolumes("the volume \"" + source + "\" belongs to another task and is not read-only");
        }
        return path;
    }

    /** A volume of the engine, which all jobs share. */
    String namedVolume(String name) throws DriverFault {
        requireHostVolumes("the volume \"" + name + "\" is one of the engine's");
        return name;
    }

    /** Podman has options that name further directories of the machine. */
    void checkVolumeOptions(List<String> options) throws DriverFault {
        for (String option : options) {
            if (!SAFE_VOLUME_OPTIONS.contains(option)) {
                requireHostVolumes("a volume has the option \"" + option + "\"");
            }
        }
    }

    private void requireHostVolumes(String demand) throws DriverFault {
        if (!settings.allowsHostVolumes()) {
            throw DriverFault.lasting(
                    demand + ", which is off on this node; its operator can allow it by allow_host_volumes");
        }
    }
}
