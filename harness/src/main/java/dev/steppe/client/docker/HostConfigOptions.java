package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The options of a task that few containers need, as the engine's {@code HostConfig} has them. */
final class HostConfigOptions {
    /** What engines give every container; the operator's consent is needed for more. */
    private static final Set<String> USUAL_CAPABILITIES = Set.of(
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

    /**
     * Runtimes, log drivers and log options that need no consent. Others can reach files and sockets of the machine.
     */
    private static final Set<String> SAFE_RUNTIMES = Set.of("", "crun", "nvidia", "runc");

    private static final Set<String> SAFE_LOG_DRIVERS = Set.of("journald", "json-file", "local");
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

    private static final List<String> PROPAGATIONS =
            List.of("private", "rprivate", "shared", "rshared", "slave", "rslave");

    private final TaskLaunch launch;
    private final TaskOptions config;
    private final DriverContext context;

    HostConfigOptions(TaskLaunch launch, TaskOptions config, DriverContext context) {
        this.launch = launch;
        this.config = config;
        this.context = context;
    }

    /** Adds what the task says. */
    void addTo(Map<String, Object> host) throws DriverFault {
        // Podman refuses a resolver for a container without a network.
        TaskLaunch.Dns dns = ContainerSpec.network(config).equals("none") ? TaskLaunch.Dns.NONE : launch.dns();
        put(host, "Dns", textsOr("dns_servers", dns.servers()));
        put(host, "DnsSearch", textsOr("dns_search_domains", dns.searches()));
        put(host, "DnsOptions", textsOr("dns_options", dns.options()));
        put(host, "GroupAdd", config.texts("group_add"));
        put(host, "Sysctls", config.textMap("sysctl"));
        put(host, "ShmSize", config.number("shm_size"));
        put(host, "PidsLimit", config.number("pids_limit"));
        put(host, "Ulimits", ulimits());
        put(host, "CapAdd", capabilities());
        put(host, "Devices", devices());
        put(host, "SecurityOpt", permitted("security_opt", config.texts("security_opt")));
        put(host, "IpcMode", permitted("ipc_mode", config.text("ipc_mode", "")));
        put(host, "PidMode", permitted("pid_mode", config.text("pid_mode", "")));
        put(host, "UsernsMode", permitted("userns_mode", config.text("userns_mode", "")));
        put(host, "UTSMode", permitted("uts_mode", config.text("uts_mode", "")));
        String runtime = config.text("runtime", "");
        put(host, "Runtime", SAFE_RUNTIMES.contains(runtime) ? runtime : permitted("runtime", runtime));
        put(host, "LogConfig", logging());
    }

    private List<String> textsOr(String option, List<String> ofGroup) throws DriverFault {
        List<String> own = config.texts(option);
        return own.isEmpty() ? ofGroup : own;
    }

    private static void put(Map<String, Object> host, String name, Object value) {
        boolean isEmpty = value.equals("") || value.equals(List.of()) || value.equals(Map.of()) || value.equals(0L);
        if (!isEmpty) {
            host.put(name, value);
        }
    }

    /** Refuses what gives a container rights on the machine, unless the operator has allowed privileged ones. */
    private <T> T permitted(String option, T value) throws DriverFault {
        boolean isEmpty = value.equals("") || value.equals(List.of());
        if (!isEmpty && !context.isSet("allow_privileged")) {
            throw DriverFault.lasting("the option \"" + option + "\" gives a container rights on the machine, which"
                    + " is off on this node; its operator can allow it by allow_privileged");
        }
        return value;
    }

    private List<String> capabilities() throws DriverFault {
        List<String> wanted = config.texts("cap_add");
        List<String> others = wanted.stream()
                .filter(one -> !USUAL_CAPABILITIES.contains(bare(one)))
                .toList();
        permitted("cap_add", others);
        return wanted;
    }

    private static String bare(String capability) {
        String name = capability.toUpperCase(Locale.ROOT);
        return name.startsWith("CAP_") ? name.substring("CAP_".length()) : name;
    }

    /** {@code nofile = "2048:4096"}, or one number for both limits. */
    private List<Map<String, Object>> ulimits() throws DriverFault {
        List<Map<String, Object>> limits = new ArrayList<>();
        for (Map.Entry<String, String> limit : config.textMap("ulimit").entrySet()) {
            String text = limit.getValue();
            int colon = text.indexOf(':');
            limits.add(Map.of(
                    "Name",
                    limit.getKey(),
                    "Soft",
                    TaskOptions.whole("ulimit", colon < 0 ? text : text.substring(0, colon)),
                    "Hard",
                    TaskOptions.whole("ulimit", text.substring(colon + 1))));
        }
        return limits;
    }

    private List<Map<String, Object>> devices() throws DriverFault {
        List<Map<String, Object>> devices = new ArrayList<>();
        for (TaskOptions device : config.objects("devices")) {
            String path = device.text("host_path");
            devices.add(Map.of(
                    "PathOnHost", path,
                    "PathInContainer", device.text("container_path", path),
                    "CgroupPermissions", device.text("cgroup_permissions", "rwm")));
            device.refuseRest("docker");
        }
        return permitted("devices", devices);
    }

    /** The engine's log driver. The client copies the output from there, so the engine must be able to read it back. */
    private Map<String, Object> logging() throws DriverFault {
        String type = "json-file";
        Map<String, String> options = new TreeMap<>();
        for (TaskOptions logging : config.objects("logging")) {
            type = logging.text("type", logging.text("driver", type));
            options.putAll(logging.textMap("config"));
            logging.refuseRest("docker");
        }
        if (type.equals("none") || type.startsWith("passthrough") || options.containsKey("cache-disabled")) {
            throw DriverFault.lasting("with this \"logging\" the client could not read the container's output; remove"
                    + " it, and set logs { disabled = true } to keep none");
        }
        if (!SAFE_LOG_DRIVERS.contains(type) || !SAFE_LOG_OPTIONS.containsAll(options.keySet())) {
            permitted("logging", type);
        }
        if (type.equals("json-file")) {
            LOG_LIMITS.forEach(options::putIfAbsent);
        }
        return Map.of("Type", type, "Config", options);
    }

    /** The mounts of the job's {@code config}, besides the volumes of its group. */
    List<Map<String, Object>> mounts() throws DriverFault {
        List<Map<String, Object>> mounts = new ArrayList<>();
        List<TaskOptions> wanted = new ArrayList<>(config.objects("mount"));
        wanted.addAll(config.objects("mounts"));
        for (TaskOptions mount : wanted) {
            String type = mount.text("type", "volume");
            String source = mount.text("source", "");
            Map<String, Object> one = new TreeMap<>();
            one.put("Type", type);
            one.put("Target", mount.text("target"));
            one.put("ReadOnly", mount.flag("readonly", false));
            if (type.equals("bind")) {
                one.put("Source", hostPath(launch, context, source).toString());
                put(one, "BindOptions", bindOptions(mount));
            } else if (type.equals("tmpfs")) {
                one.put("TmpfsOptions", tmpfs(mount));
            } else if (type.equals("volume") && context.isSet("allow_host_volumes")) {
                one.put("Source", source);
                put(one, "VolumeOptions", volumeOptions(mount));
            } else {
                throw DriverFault.lasting("the mount at " + mount.text("target") + " has the type \"" + type
                        + "\"; this node knows bind and tmpfs, and volume if its operator sets allow_host_volumes");
            }
            mount.refuseRest("docker");
            mounts.add(one);
        }
        return mounts;
    }

    private static Map<String, Object> bindOptions(TaskOptions mount) throws DriverFault {
        Map<String, Object> options = new TreeMap<>();
        for (TaskOptions block : mount.objects("bind_options")) {
            String propagation = block.text("propagation", "rprivate");
            if (!PROPAGATIONS.contains(propagation)) {
                throw DriverFault.lasting("a mount has the propagation \"" + propagation + "\"; use one of "
                        + String.join(", ", PROPAGATIONS));
            }
            options.put("Propagation", propagation);
            block.refuseRest("docker");
        }
        return options;
    }

    private static Map<String, Object> volumeOptions(TaskOptions mount) throws DriverFault {
        Map<String, Object> options = new TreeMap<>();
        for (TaskOptions block : mount.objects("volume_options")) {
            options.put("NoCopy", block.flag("no_copy", false));
            put(options, "Labels", block.textMap("labels"));
            for (TaskOptions driver : block.objects("driver_config")) {
                options.put(
                        "DriverConfig", Map.of("Name", driver.text("name", ""), "Options", driver.textMap("options")));
                driver.refuseRest("docker");
            }
            block.refuseRest("docker");
        }
        return options;
    }

    private static Map<String, Object> tmpfs(TaskOptions mount) throws DriverFault {
        Map<String, Object> options = new TreeMap<>();
        for (TaskOptions one : mount.objects("tmpfs_options")) {
            put(options, "SizeBytes", one.number("size"));
            put(options, "Mode", one.number("mode"));
            one.refuseRest("docker");
        }
        return options;
    }

    /** A path of the task's own, or any other one only if the operator allows that. */
    static Path hostPath(TaskLaunch launch, DriverContext context, String source) throws DriverFault {
        Path own = launch.directories().task();
        Path path = own.resolve(source).normalize();
        boolean isOwn = !source.startsWith("/") && path.startsWith(own);
        if (!isOwn && !context.isSet("allow_host_volumes")) {
            throw DriverFault.lasting("the volume \"" + source + "\" is outside of the task's directory, which is off"
                    + " on this node; its operator can allow it");
        }
        return path;
    }
}
