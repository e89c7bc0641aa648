package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The options of a task that only the driver {@code podman} has, or that have another form there. */
final class PodmanOptions {
    /** Begins a {@code network_mode} that names another task of the group. */
    static final String TASK_NETWORK = "task:";

    private static final String DRIVER = "podman";
    private static final String UNITS = "bkmg";
    private static final long SWAPPINESS_MAX = 100;

    private final ContainerSpec spec;
    private final TaskOptions config;
    private final ContainerRights rights;

    private PodmanOptions(ContainerSpec spec) {
        this.spec = spec;
        config = spec.config();
        rights = spec.rights();
    }

    static ContainerSpec read(TaskLaunch launch, EngineSettings settings) throws DriverFault {
        PodmanOptions options = new PodmanOptions(new ContainerSpec(launch, settings));
        options.readProcess();
        options.readNetwork();
        options.readMemory();
        options.readRights();
        options.readLogging();
        options.readVolumes();
        options.config.refuseRest(DRIVER);
        return options.spec;
    }

    private void readProcess() throws DriverFault {
        spec.set("WorkingDir", config.text("working_dir", ""));
        spec.set("User", config.text("user", ""));
        spec.ignore("init_path", "the engine's own init runs; set it in containers.conf");
        config.text("socket", ""); // The driver compares it with the node's.
    }

    private void readNetwork() throws DriverFault {
        String network = config.text("network_mode", "");
        if (network.contains(":") && !network.startsWith(TASK_NETWORK)) {
            rights.privileged("network_mode", network);
        }
        spec.setDns(config.texts("dns"), List.of(), List.of());
    }

    private void readMemory() throws DriverFault {
        spec.setHost("ShmSize", bytes("shm_size"));
        spec.setHost("MemoryReservation", bytes("memory_reservation"));
        spec.setHost("MemorySwap", config.text("memory_swap", "").equals("-1") ? -1 : bytes("memory_swap"));
        spec.limitSwap();
        long swappiness = config.number("memory_swappiness");
        if (swappiness > SWAPPINESS_MAX) {
            throw DriverFault.lasting("\"memory_swappiness\" in the task's config must be 0 to " + SWAPPINESS_MAX);
        } else if (!config.text("memory_swappiness", "").isEmpty()) {
            spec.setHost("MemorySwappiness", (int) swappiness);
        }
    }

    /** A number with the unit {@code b}, {@code k}, {@code m} or {@code g}; 0 if absent. */
    private long bytes(String option) throws DriverFault {
        String text = config.text(option, "0");
        int unit = UNITS.indexOf(text.toLowerCase(Locale.ROOT).charAt(text.length() - 1));
        try {
            long count = TaskOptions.whole(option, unit < 0 ? text : text.substring(0, text.length() - 1));
            return Math.multiplyExact(count, 1L << (10 * Math.max(0, unit)));
        } catch (DriverFault | ArithmeticException e) {
            throw DriverFault.lasting(
                    "\"" + option + "\" in the task's config must be a size such as 64m, not \"" + text + "\"");
        }
    }

    private void readRights() throws DriverFault {
        List<String> security = new ArrayList<>(rights.securityOptions("security_opt", config.texts("security_opt")));
        rights.privileged("selinux_opts", config.texts("selinux_opts"))
                .forEach(label -> security.add("label=" + label));
        String profile = rights.privileged("apparmor_profile", config.text("apparmor_profile", ""));
        if (!profile.isEmpty()) {
            security.add("apparmor=" + profile);
        }
        spec.setHost("SecurityOpt", security);
        spec.setHost("UsernsMode", rights.namespaceMode("userns", config.text("userns", "")));
        List<Map<String, Object>> devices = new ArrayList<>();
        for (String device : rights.privileged("devices", config.texts("devices"))) {
            String[] parts = device.split(":", 3); // HOST[:CONTAINER][:PERMISSIONS]
            boolean hasTarget = parts.length > 1 && parts[1].startsWith("/");
            devices.add(Map.of(
                    "PathOnHost", parts[0],
                    "PathInContainer", parts[hasTarget ? 1 : 0],
                    "CgroupPermissions", parts.length > (hasTarget ? 2 : 1) ? parts[parts.length - 1] : "rwm"));
        }
        spec.setHost("Devices", devices);
    }

    private void readLogging() throws DriverFault {
        EngineSettings settings = spec.settings();
        spec.setHost(
                "LogConfig",
                ContainerRights.logConfig(
                        logDriver(settings.value("logging.driver")), settings.block("logging.options")));
        for (TaskOptions logging : config.objects("logging")) {
            spec.setHost(
                    "LogConfig", rights.logging(logDriver(logging.text("driver", "")), logging.textMap("options")));
            logging.refuseRest(DRIVER);
        }
    }

    /** {@code nomad} means the client's logs alone. */
    private static String logDriver(String name) {
        return name.isEmpty() || name.equals("nomad") ? "json-file" : name;
    }

    private void readVolumes() throws DriverFault {
        spec.readVolumes(false);
        Map<String, String> tmpfs = new TreeMap<>();
        for (String mount : config.texts("tmpfs")) {
            String[] parts = mount.split(":", 2); // TARGET[:OPTIONS]
            tmpfs.put(parts[0], parts.length > 1 ? parts[1] : "");
        }
        spec.setHost("Tmpfs", tmpfs);
    }
}
