package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The options of a task that only the driver {@code docker} has. */
final class DockerOptions {
    private static final String DRIVER = "docker";
    private static final List<String> PROPAGATIONS =
            List.of("private", "rprivate", "shared", "rshared", "slave", "rslave");
    private static final long MEMORY_MAX_MIB = Integer.MAX_VALUE;

    private final ContainerSpec spec;
    private final TaskOptions config;
    private final ContainerRights rights;

    private DockerOptions(ContainerSpec spec) {
        this.spec = spec;
        config = spec.config();
        rights = spec.rights();
    }

    static ContainerSpec read(TaskLaunch launch, EngineSettings settings) throws DriverFault {
        DockerOptions options = new DockerOptions(new ContainerSpec(launch, settings));
        options.readProcess();
        options.readLimits();
        options.readRights();
        options.readLogging();
        options.readVolumes();
        options.config.refuseRest(DRIVER);
        return options.spec;
    }

    private void readProcess() throws DriverFault {
        spec.set("WorkingDir", config.text("work_dir", ""));
        spec.set("OpenStdin", config.flag("interactive", false));
        if (spec.isInGroupNetwork()) {
            spec.ignore("mac_address", "the interface belongs to the network of the group");
        } else {
            spec.set("MacAddress", config.text("mac_address", ""));
        }
        spec.setHost("GroupAdd", config.texts("group_add"));
        spec.setDns(config.texts("dns_servers"), config.texts("dns_search_domains"), config.texts("dns_options"));
        for (TaskOptions checks : config.objects("healthchecks")) {
            if (checks.flag("disable", false)) {
                spec.set("Healthcheck", Map.of("Test", List.of("NONE")));
            }
            checks.refuseRest(DRIVER);
        }
        if (config.flag(ContainerSpec.ADVERTISE_IPV6, false)) {
            spec.addLabels(Map.of(ContainerSpec.IPV6_LABEL, "true"));
        }
        spec.ignore("container_exists_attempts", "each start has a container name of its own");
        if (!spec.image().verifiesTls()) {
            spec.warnings().add("auth.tls_verify has no effect with Docker; list the registry as insecure there");
        }
    }

    private void readLimits() throws DriverFault {
        spec.setHost("ShmSize", config.number("shm_size"));
        spec.setHost("StorageOpt", config.textMap("storage_opt"));
        TaskLimits limits = spec.launch().limits();
        long hardBytes = Math.min(config.number("memory_hard_limit"), MEMORY_MAX_MIB) * ContainerSpec.MIB;
        if (limits.memoryMaxBytes() > 0 && hardBytes > limits.memoryMaxBytes()) {
            spec.setHost("Memory", hardBytes);
            spec.setHost("MemoryReservation", limits.memoryBytes());
        }
        spec.limitSwap();
        spec.setHost("CpusetCpus", config.text("cpuset_cpus", ""));
    }

    private void readRights() throws DriverFault {
        spec.setHost("SecurityOpt", rights.securityOptions("security_opt", config.texts("security_opt")));
        spec.setHost("PidMode", namespaceMode("pid_mode"));
        spec.setHost("UsernsMode", namespaceMode("userns_mode"));
        spec.setHost("UTSMode", namespaceMode("uts_mode"));
        spec.setHost("CgroupnsMode", namespaceMode("cgroupns"));
        spec.setHost("Runtime", rights.runtime(config.text("runtime", "")));
        List<Map<String, Object>> devices = new ArrayList<>();
        for (TaskOptions device : config.objects("devices")) {
            String path = device.text("host_path");
            devices.add(Map.of(
                    "PathOnHost", path,
                    "PathInContainer", device.text("container_path", path),
                    "CgroupPermissions", device.text("cgroup_permissions", "rwm")));
            device.refuseRest(DRIVER);
        }
        spec.setHost("Devices", rights.privileged("devices", devices));
    }

    private String namespaceMode(String option) throws DriverFault {
        return rights.namespaceMode(option, config.text(option, ""));
    }

    private void readLogging() throws DriverFault {
        Map<String, String> ofNode = spec.settings().block("logging");
        spec.setHost(
                "LogConfig",
                ContainerRights.logConfig(
                        ofNode.getOrDefault("type", "json-file"),
                        spec.settings().block("logging.config")));
        for (TaskOptions logging : config.objects("logging")) {
            String type = logging.text("type", logging.text("driver", "json-file"));
            spec.setHost("LogConfig", rights.logging(type, logging.textMap("config")));
            logging.refuseRest(DRIVER);
        }
    }

    private void readVolumes() throws DriverFault {
        String volumeDriver = config.text("volume_driver", "");
        spec.setHost("VolumeDriver", volumeDriver.isEmpty() ? "" : rights.namedVolume(volumeDriver));
        spec.readVolumes(!volumeDriver.isEmpty());
        for (String option : List.of("mount", "mounts")) {
            for (TaskOptions mount : config.objects(option)) {
                spec.addMount(mount(mount));
                mount.refuseRest(DRIVER);
            }
        }
    }

    private Map<String, Object> mount(TaskOptions mount) throws DriverFault {
        String type = mount.text("type", "volume");
        String source = mount.text("source", "");
        Map<String, Object> fields = new TreeMap<>();
        fields.put("Type", type);
        fields.put("Target", mount.text("target"));
        fields.put("ReadOnly", mount.flag("readonly", false));
        // Files often have the blocks of several types; only those of the mount's type are passed on.
        Map<String, Object> bind = bindOptions(mount);
        Map<String, Object> tmpfs = tmpfsOptions(mount);
        Map<String, Object> volume = volumeOptions(mount);
        switch (type) {
            case "bind" -> {
                fields.put(
                        "Source",
                        rights.hostPath(source, mount.flag("readonly", false)).toString());
                ContainerSpec.put(fields, "BindOptions", bind);
            }
            case "tmpfs" -> fields.put("TmpfsOptions", tmpfs);
            case "volume" -> {
                fields.put("Source", rights.namedVolume(source));
                ContainerSpec.put(fields, "VolumeOptions", volume);
            }
            default ->
                throw DriverFault.lasting("the mount at " + mount.text("target") + " has the type \"" + type
                        + "\"; use bind, tmpfs or volume");
        }
        Map<String, Map<String, Object>> blocks = new TreeMap<>(Map.of("bind", bind, "tmpfs", tmpfs, "volume", volume));
        blocks.forEach((blockType, block) -> {
            if (!blockType.equals(type) && !block.isEmpty()) {
                spec.warnings().add(blockType + "_options has no effect in a mount of the type " + type);
            }
        });
        return fields;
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
            block.refuseRest(DRIVER);
        }
        return options;
    }

    private static Map<String, Object> volumeOptions(TaskOptions mount) throws DriverFault {
        Map<String, Object> options = new TreeMap<>();
        for (TaskOptions block : mount.objects("volume_options")) {
            options.put("NoCopy", block.flag("no_copy", false));
            ContainerSpec.put(options, "Labels", block.textMap("labels"));
            for (TaskOptions driver : block.objects("driver_config")) {
                options.put(
                        "DriverConfig", Map.of("Name", driver.text("name", ""), "Options", driver.textMap("options")));
                driver.refuseRest(DRIVER);
            }
            block.refuseRest(DRIVER);
        }
        return options;
    }

    private static Map<String, Object> tmpfsOptions(TaskOptions mount) throws DriverFault {
        Map<String, Object> options = new TreeMap<>();
        for (TaskOptions block : mount.objects("tmpfs_options")) {
            ContainerSpec.put(options, "SizeBytes", block.number("size"));
            ContainerSpec.put(options, "Mode", block.number("mode"));
            block.refuseRest(DRIVER);
        }
        return options;
    }
}
