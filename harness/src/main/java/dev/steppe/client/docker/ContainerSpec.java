package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A task as the engine's API describes a container.
 *
 * @param pull how the engine gets the image
 * @param body of the request that creates the container
 */
record ContainerSpec(ImagePull pull, Map<String, Object> body) {
    private static final int PORT_MAX = 65_535;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long NANOS_PER_THOUSANDTH = 1_000_000;

    /** @param labels by which the driver finds the container again */
    static ContainerSpec of(TaskLaunch launch, DriverContext context, Map<String, String> labels) throws DriverFault {
        TaskOptions config = launch.config().unread();
        ImagePull pull = ImagePull.of(config);
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("Image", config.text("image"));
        put(body, "Entrypoint", config.texts("entrypoint"));
        put(body, "Cmd", command(config));
        put(body, "Hostname", config.text("hostname", ""));
        put(body, "WorkingDir", config.text("work_dir", ""));
        put(body, "User", launch.user());
        body.put("OpenStdin", config.flag("interactive", false));
        body.put(
                "Env",
                launch.env().entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
        Map<String, String> allLabels = new TreeMap<>(config.textMap("labels"));
        allLabels.putAll(labels);
        body.put("Labels", allLabels);
        Map<String, Object> host = host(launch, config, context);
        Map<String, Object> ports = ports(launch, config);
        if (!ports.isEmpty()) {
            Map<String, Object> exposed = new TreeMap<>();
            ports.keySet().forEach(port -> exposed.put(port, Map.of()));
            body.put("ExposedPorts", exposed);
            host.put("PortBindings", ports);
        }
        body.put("HostConfig", host);
        Map<String, Object> endpoint = endpoint(config);
        if (!endpoint.isEmpty()) {
            body.put("NetworkingConfig", Map.of("EndpointsConfig", Map.of(network(config), endpoint)));
        }
        config.refuseRest("docker");
        return new ContainerSpec(pull, body);
    }

    /** The paths of the machine that the container mounts. */
    List<Path> sources() {
        JsonNode host = JSON.valueToTree(body.get("HostConfig"));
        List<Path> sources = new ArrayList<>();
        for (JsonNode bind : host.path("Binds")) {
            sources.add(Path.of(bind.asText().substring(0, bind.asText().indexOf(':'))));
        }
        for (JsonNode mount : host.path("Mounts")) {
            if (mount.path("Type").asText().equals("bind")) {
                sources.add(Path.of(mount.path("Source").asText()));
            }
        }
        return sources;
    }

    /** The container's names and addresses in a network of the engine. */
    private static Map<String, Object> endpoint(TaskOptions config) throws DriverFault {
        Map<String, Object> addresses = new TreeMap<>();
        put(addresses, "IPv4Address", config.text("ipv4_address", ""));
        put(addresses, "IPv6Address", config.text("ipv6_address", ""));
        Map<String, Object> endpoint = new TreeMap<>();
        put(endpoint, "Aliases", config.texts("network_aliases"));
        if (!addresses.isEmpty()) {
            endpoint.put("IPAMConfig", addresses);
        }
        if (!endpoint.isEmpty() && List.of("bridge", "host", "none").contains(network(config))) {
            throw DriverFault.lasting("network_aliases, ipv4_address and ipv6_address need a network that was created"
                    + " in the engine; name it in network_mode");
        }
        return endpoint;
    }

    private static List<String> command(TaskOptions config) throws DriverFault {
        List<String> command = new ArrayList<>();
        String program = config.text("command", "");
        if (!program.isEmpty()) {
            command.add(program);
        }
        command.addAll(config.texts("args"));
        return command;
    }

    private static void put(Map<String, Object> body, String name, Object value) {
        if (!value.equals("") && !value.equals(List.of())) {
            body.put(name, value);
        }
    }

    private static Map<String, Object> host(TaskLaunch launch, TaskOptions config, DriverContext context)
            throws DriverFault {
        Map<String, Object> host = new LinkedHashMap<>();
        host.put("Binds", binds(launch, config, context));
        HostConfigOptions others = new HostConfigOptions(launch, config, context);
        List<Map<String, Object>> mounts = new ArrayList<>(mounts(launch));
        mounts.addAll(others.mounts());
        put(host, "Mounts", mounts);
        others.addTo(host);
        host.put("NetworkMode", network(config));
        put(host, "ExtraHosts", config.texts("extra_hosts"));
        put(host, "CapDrop", config.texts("cap_drop"));
        host.put("ReadonlyRootfs", config.flag("readonly_rootfs", false));
        host.put("Init", config.flag("init", false));
        boolean isPrivileged = config.flag("privileged", false);
        if (isPrivileged && !context.isSet("allow_privileged")) {
            throw DriverFault.lasting("privileged containers are off on this node; its operator can allow them");
        }
        host.put("Privileged", isPrivileged);
        var limits = launch.limits();
        host.put("CpuShares", limits.cpuMhz());
        if (limits.memoryMaxBytes() > 0) {
            host.put("Memory", limits.memoryMaxBytes());
        }
        if (limits.memoryMaxBytes() != limits.memoryBytes()) {
            host.put("MemoryReservation", limits.memoryBytes());
        }
        if (config.flag("cpu_hard_limit", false)) {
            host.put("NanoCpus", limits.cpuThousandths() * NANOS_PER_THOUSANDTH);
        }
        put(
                host,
                "CpusetCpus",
                String.join(",", limits.cores().stream().map(String::valueOf).toList()));
        List<String> gpus = launch.devices().stream()
                .filter(device -> device.group().startsWith("nvidia/gpu/"))
                .flatMap(device -> device.ids().stream())
                .toList();
        if (!gpus.isEmpty()) {
            Map<String, Object> request =
                    Map.of("Driver", "nvidia", "DeviceIDs", gpus, "Capabilities", List.of(List.of("gpu")));
            host.put("DeviceRequests", List.of(request));
        }
        return host;
    }

    /** The volumes of the group that the task mounts. */
    private static List<Map<String, Object>> mounts(TaskLaunch launch) {
        List<Map<String, Object>> mounts = new ArrayList<>();
        for (TaskLaunch.Mount mount : launch.mounts()) {
            Map<String, Object> one = new TreeMap<>();
            one.put("Type", "bind");
            one.put("Source", mount.source().toString());
            one.put("Target", Path.of("/").resolve(mount.destination()).toString());
            one.put("ReadOnly", mount.isReadOnly());
            mounts.add(one);
        }
        return mounts;
    }

    /** The network that a task names; {@code bridge} if none. */
    static String network(TaskOptions config) throws DriverFault {
        String network = config.text("network_mode", "bridge");
        if (network.startsWith("container:")) {
            throw DriverFault.lasting(
                    "a container cannot join the network \"" + network + "\" of another one; use bridge" + " or host");
        }
        return network;
    }

    /**
     * The task's directories, and what the job mounts: paths of its own, and others only if the operator allows them.
     */
    private static List<String> binds(TaskLaunch launch, TaskOptions config, DriverContext context) throws DriverFault {
        TaskLaunch.Directories directories = launch.directories();
        List<String> binds = new ArrayList<>();
        binds.add(directories.shared() + ":/alloc");
        binds.add(directories.local() + ":/local");
        binds.add(directories.secrets() + ":/secrets");
        for (String volume : config.texts("volumes")) {
            int colon = volume.indexOf(':');
            String source = colon < 0 ? "" : volume.substring(0, colon);
            if (source.isEmpty()) {
                throw DriverFault.lasting("the volume \"" + volume + "\" is malformed; write SOURCE:TARGET");
            }
            binds.add(HostConfigOptions.hostPath(launch, context, source) + volume.substring(colon));
        }
        return binds;
    }

    /** The ports inside the container by label. Leaves out values whose {@code ${…}} is not replaced yet. */
    static Map<String, Integer> portMap(TaskOptions config) throws DriverFault {
        Map<String, Integer> ports = new TreeMap<>();
        for (Map.Entry<String, String> entry : config.textMap("port_map").entrySet()) {
            if (!entry.getValue().contains("${")) {
                ports.put(entry.getKey(), mappedPort(entry.getValue()));
            }
        }
        return ports;
    }

    private static int mappedPort(String digits) throws DriverFault {
        long port = TaskOptions.whole("port_map", digits);
        if (port < 1 || port > PORT_MAX) {
            throw DriverFault.lasting(
                    "\"port_map\" in the task's config has the port " + port + "; use 1 to " + PORT_MAX);
        }
        return (int) port;
    }

    /** The ports that the job publishes by their labels, for both protocols. */
    private static Map<String, Object> ports(TaskLaunch launch, TaskOptions config) throws DriverFault {
        Map<String, String> mapped = config.textMap("port_map");
        Set<String> labels = new TreeSet<>(config.texts("ports"));
        labels.addAll(mapped.keySet());
        Map<String, List<Map<String, String>>> bindings = new TreeMap<>();
        for (String label : labels) {
            TaskLaunch.Port port = launch.ports().stream()
                    .filter(one -> one.label().equals(label))
                    .findFirst()
                    .orElseThrow(() -> DriverFault.lasting(
                            "the task publishes the port \"" + label + "\", which its group does not have"));
            Map<String, String> address = Map.of("HostIp", port.address(), "HostPort", Integer.toString(port.number()));
            String mapping = mapped.get(label);
            int inside = mapping == null ? port.to() : mappedPort(mapping);
            for (String protocol : List.of("/tcp", "/udp")) {
                bindings.computeIfAbsent(inside + protocol, key -> new ArrayList<>())
                        .add(address);
            }
        }
        return new TreeMap<>(bindings);
    }
}
