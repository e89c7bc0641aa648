package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.jobspec.Jackson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A task as the engine's API describes a container. Reads the options that both drivers have; {@link DockerOptions} and
 * {@link PodmanOptions} add the others. Owned by one thread.
 */
final class ContainerSpec {
    /** Begins the labels by which log shippers and monitors know the containers of Nomad. */
    static final String NOMAD_LABEL = "com.hashicorp.nomad.";

    static final String ADVERTISE_IPV6 = "advertise_ipv6_address";

    static final String IPV6_LABEL = "steppe." + ADVERTISE_IPV6;
    static final long MIB = 1 << 20;
    private static final Set<String> AUTH_KEYS =
            Set.of("identitytoken", "password", "server_address", "tls_verify", "username");
    private static final Set<String> BUILT_IN_NETWORKS =
            Set.of("bridge", "default", "host", "none", "pasta", "private", "slirp4netns", "task");
    private static final int PORT_MAX = 65_535;
    private static final long CFS_PERIOD_US = 100_000;
    private static final long CFS_MIN_US = 1_000;
    private static final long CFS_PERIOD_MAX_US = 1_000_000;
    private static final long OOM_SCORE_MAX = 1_000;

    private final TaskLaunch launch;
    private final TaskOptions config;
    private final EngineSettings settings;
    private final ContainerRights rights;
    private final ImageSource image;
    /** Whether the group has a network of its own, and the container runs in it. */
    private final boolean isInGroupNetwork;

    private final Map<String, Object> body = new LinkedHashMap<>();
    private final Map<String, Object> host = new LinkedHashMap<>();
    private final Map<String, String> labels = new TreeMap<>();
    private final List<String> binds = new ArrayList<>();
    private final List<Map<String, Object>> mounts = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    ContainerSpec(TaskLaunch launch, EngineSettings settings) throws DriverFault {
        this.launch = launch;
        this.settings = settings;
        config = launch.config().unread();
        rights = new ContainerRights(settings, launch.directories());
        image = ImageSource.of(config, settings);
        isInGroupNetwork = !launch.network().isHost() && !leavesGroupNetwork(config);
        config.textMap("auth").keySet().stream()
                .filter(key -> !AUTH_KEYS.contains(key))
                .forEach(key -> warnings.add("auth." + key + " has no effect"));
        body.put("Image", image.name());
        body.put("Labels", labels);
        body.put("HostConfig", host);
        host.put("Binds", binds);
        host.put("Mounts", mounts);
        readProcess();
        readLabels();
        readDirectories();
        readLimits();
        readRights();
        readNetwork();
        readPorts();
    }

    TaskLaunch launch() {
        return launch;
    }

    /** The task's options, which know what has been read. */
    TaskOptions config() {
        return config;
    }

    EngineSettings settings() {
        return settings;
    }

    ContainerRights rights() {
        return rights;
    }

    ImageSource image() {
        return image;
    }

    /** The body of the request that creates the container. */
    Map<String, Object> body() {
        return body;
    }

    /** One for each option that will not work as written. */
    List<String> warnings() {
        return warnings;
    }

    /** Sets a field of the container, unless the value is empty or zero. */
    void set(String field, Object value) {
        put(body, field, value);
    }

    /** The same for a field of its {@code HostConfig}. */
    void setHost(String field, Object value) {
        put(host, field, value);
    }

    boolean hasHost(String field) {
        return host.containsKey(field);
    }

    /** Moves a field of the container to {@code other}, if it is set. */
    void move(String field, Map<String, Object> other) {
        put(other, field, Objects.requireNonNullElse(body.remove(field), ""));
    }

    /** The same for a field of its {@code HostConfig}. */
    void moveHost(String field, Map<String, Object> other) {
        put(other, field, Objects.requireNonNullElse(host.remove(field), ""));
    }

    /** The namespace of its group, if the container is to join one. */
    @Nullable
    Path namespace() {
        return isInGroupNetwork ? launch.network().namespace() : null;
    }

    boolean isInGroupNetwork() {
        return isInGroupNetwork;
    }

    static void put(Map<String, Object> object, String field, Object value) {
        boolean isEmpty = "".equals(value)
                || (value instanceof Long number && number == 0)
                || (value instanceof List<?> list && list.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty());
        if (!isEmpty) {
            object.put(field, value);
        }
    }

    void addLabels(Map<String, String> more) {
        labels.putAll(more);
    }

    void addMount(Map<String, Object> mount) {
        mounts.add(mount);
    }

    /** Accepts an option with a warning. */
    void ignore(String option, String reason) throws DriverFault {
        if (!List.of("", "false", "0").contains(config.text(option, ""))) {
            warnings.add(option + " has no effect: " + reason);
        }
    }

    private void readProcess() throws DriverFault {
        List<String> command = new ArrayList<>(config.texts("args"));
        String program = config.text("command", "");
        if (!program.isEmpty()) {
            command.add(0, program);
        }
        set("Cmd", command);
        set("Entrypoint", textOrTexts("entrypoint"));
        set("Hostname", config.text("hostname", ""));
        set("User", launch.user());
        set("Tty", config.flag("tty", false));
        set(
                "Env",
                launch.env().entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
        setHost("Init", config.flag("init", false));
    }

    private List<String> textOrTexts(String option) throws DriverFault {
        return config.values().get(option) instanceof String text && !text.isEmpty()
                ? List.of(config.text(option))
                : config.texts(option);
    }

    private void readLabels() throws DriverFault {
        labels.putAll(config.textMap("labels"));
        labels.putAll(settings.extraLabels(launch.env()));
        labels.put(NOMAD_LABEL + "alloc_id", launch.allocationId());
    }

    private void readDirectories() throws DriverFault {
        TaskLaunch.Directories directories = launch.directories();
        String label = settings.value("volumes.selinuxlabel");
        // Z would give the shared directory to this container alone.
        bind(directories.shared().toString(), "/alloc", List.of(), label.isEmpty() ? "" : "z");
        bind(directories.local().toString(), "/local", List.of(), label);
        bind(directories.secrets().toString(), "/secrets", List.of(), label);
        for (TaskLaunch.Mount mount : launch.mounts()) {
            readMount(mount, mount.selinuxLabel().isEmpty() ? label : mount.selinuxLabel());
        }
        setHost("ReadonlyRootfs", config.flag("readonly_rootfs", false));
    }

    private void readMount(TaskLaunch.Mount mount, String selinuxLabel) throws DriverFault {
        String target = Path.of("/").resolve(mount.destination()).toString();
        String propagation = switch (mount.propagation()) {
            case "host-to-task" -> "rslave";
            case "bidirectional" -> rights.privileged("propagation_mode", "rshared");
            default -> "rprivate";
        };
        if (!selinuxLabel.isEmpty()) { // Only the older form of a mount can have a label.
            if ((mount.source() + target).contains(":")) {
                throw DriverFault.lasting(
                        "the volume at " + target + " cannot be relabelled, since a path has a colon");
            }
            bind(
                    mount.source().toString(),
                    target,
                    List.of(mount.isReadOnly() ? "ro" : "rw", propagation),
                    selinuxLabel);
            return;
        }
        Map<String, Object> fields = new TreeMap<>();
        fields.put("Type", "bind");
        fields.put("Source", mount.source().toString());
        fields.put("Target", target);
        fields.put("ReadOnly", mount.isReadOnly());
        if (!propagation.equals("rprivate")) {
            fields.put("BindOptions", Map.of("Propagation", propagation));
        }
        mounts.add(fields);
    }

    /** Reads {@code volumes}, whose relative sources are paths of the task, or else names of the engine's volumes. */
    void readVolumes(boolean areNamed) throws DriverFault {
        for (String volume : config.texts("volumes")) {
            String[] parts = volume.split(":", -1);
            if (parts.length < 2 || parts.length > 3 || parts[0].isEmpty()) {
                throw DriverFault.lasting(
                        "the volume \"" + volume + "\" is malformed; write SOURCE:TARGET or SOURCE:TARGET:OPTIONS");
            }
            List<String> options = parts.length == 2 ? List.of() : List.of(parts[2].split(",", -1));
            rights.checkVolumeOptions(options);
            String source = areNamed && !parts[0].contains("/")
                    ? rights.namedVolume(parts[0])
                    : rights.hostPath(
                                    parts[0],
                                    options.contains("ro") && !options.contains("rw") && !options.contains("U"))
                            .toString();
            bind(source, parts[1], options, settings.value("volumes.selinuxlabel"));
        }
    }

    private void bind(String source, String target, List<String> options, String selinuxLabel) {
        List<String> all = new ArrayList<>(options);
        if (!selinuxLabel.isEmpty() && !all.contains("z") && !all.contains("Z")) {
            all.add(selinuxLabel);
        }
        binds.add(source + ":" + target + (all.isEmpty() ? "" : ":" + String.join(",", all)));
    }

    /** The paths of the machine that the container mounts. */
    List<Path> sources() {
        List<Path> sources = new ArrayList<>();
        binds.forEach(bind -> sources.add(Path.of(bind.substring(0, bind.indexOf(':')))));
        for (JsonNode mount : Jackson.MAPPER.<JsonNode>valueToTree(mounts)) {
            if (mount.path("Type").asText().equals("bind")) {
                sources.add(Path.of(mount.path("Source").asText()));
            }
        }
        return sources;
    }

    /** The sources that other tasks of the allocation can change, unless the node allows every path anyway. */
    List<Path> sharedSources() {
        TaskLaunch.Directories own = launch.directories();
        return sources().stream()
                .filter(source -> !settings.allowsHostVolumes()
                        && source.startsWith(own.task().resolve("..").normalize())
                        && !source.startsWith(own.task())
                        && !source.equals(own.shared()))
                .distinct()
                .toList();
    }

    /** Mounts {@code other} wherever the container would mount {@code source}. */
    void replaceSource(Path source, Path other) {
        String prefix = source + ":";
        binds.replaceAll(bind -> bind.startsWith(prefix) ? other + ":" + bind.substring(prefix.length()) : bind);
        mounts.forEach(mount -> mount.replace("Source", source.toString(), other.toString()));
    }

    /** The engines' default is as much swap again as memory. */
    void limitSwap() {
        if (!hasHost("MemorySwap")) {
            setHost("MemorySwap", host.getOrDefault("Memory", 0L)); // memory and swap together
        }
    }

    /** Whether its limit leaves no room for swap. */
    boolean isSwapless() {
        return hasHost("Memory") && Objects.equals(host.get("Memory"), host.get("MemorySwap"));
    }

    private void readLimits() throws DriverFault {
        TaskLimits limits = launch.limits();
        setHost("CpuShares", (long) limits.cpuMhz());
        setHost("Memory", limits.memoryMaxBytes());
        if (limits.memoryMaxBytes() != limits.memoryBytes()) {
            setHost("MemoryReservation", limits.memoryBytes());
        }
        long periodUs = config.number("cpu_cfs_period");
        if (periodUs != 0 && (periodUs < CFS_MIN_US || periodUs > CFS_PERIOD_MAX_US)) {
            throw DriverFault.lasting("\"cpu_cfs_period\" in the task's config must be 1000 to 1000000 microseconds");
        }
        if (config.flag("cpu_hard_limit", false)) {
            periodUs = periodUs == 0 ? CFS_PERIOD_US : periodUs;
            setHost("CpuPeriod", periodUs);
            setHost("CpuQuota", Math.max(CFS_MIN_US, periodUs * limits.cpuThousandths() / 1_000));
        }
        setHost(
                "CpusetCpus",
                String.join(",", limits.cores().stream().map(String::valueOf).toList()));
        setHost("PidsLimit", rights.pidsLimit(config.number("pids_limit")));
        setHost("Ulimits", ulimits());
        long oomScore = Math.max(config.number("oom_score_adj"), settings.oomScoreAdjustment());
        if (oomScore > OOM_SCORE_MAX) {
            throw DriverFault.lasting("\"oom_score_adj\" in the task's config must be 0 to " + OOM_SCORE_MAX);
        }
        setHost("OomScoreAdj", oomScore);
        List<String> gpus = launch.devices().stream()
                .filter(device -> device.group().startsWith("nvidia/gpu/"))
                .flatMap(device -> device.ids().stream())
                .toList();
        if (!gpus.isEmpty()) {
            Map<String, Object> request =
                    Map.of("Driver", "nvidia", "DeviceIDs", gpus, "Capabilities", List.of(List.of("gpu")));
            setHost("DeviceRequests", List.of(request));
        }
    }

    /** {@code nofile = "2048:4096"}, or one number for both limits. */
    private List<Map<String, Object>> ulimits() throws DriverFault {
        List<Map<String, Object>> limits = new ArrayList<>();
        for (Map.Entry<String, String> limit : config.textMap("ulimit").entrySet()) {
            String[] values = limit.getValue().split(":", 2);
            limits.add(Map.of(
                    "Name", limit.getKey(), "Soft", ulimit(values[0]), "Hard", ulimit(values[values.length - 1])));
        }
        return limits;
    }

    private static long ulimit(String text) throws DriverFault {
        return text.equals("-1") || text.equals("unlimited") ? -1 : TaskOptions.whole("ulimit", text);
    }

    private void readRights() throws DriverFault {
        boolean isPrivileged = config.flag("privileged", false);
        if (isPrivileged && !settings.allowsPrivileged()) {
            throw DriverFault.lasting(
                    "privileged containers are off on this node; its operator can allow them by allow_privileged");
        }
        setHost("Privileged", isPrivileged);
        setHost("CapAdd", rights.addedCapabilities(config.texts("cap_add")));
        setHost("CapDrop", rights.droppedCapabilities(config.texts("cap_drop")));
        setHost("Sysctls", config.textMap("sysctl"));
        setHost("IpcMode", rights.namespaceMode("ipc_mode", config.text("ipc_mode", "")));
    }

    private void readNetwork() throws DriverFault {
        String network = network();
        setHost("NetworkMode", network);
        setHost("ExtraHosts", config.texts("extra_hosts"));
        if (!launch.network().isHost()) {
            readGroupNetwork(launch.network());
        }
        if (network.equals("host") && !portMap(config).isEmpty()) {
            warnings.add("port_map has no effect with the network_mode host");
        }
        Map<String, Object> addresses = new TreeMap<>();
        put(addresses, "IPv4Address", config.text("ipv4_address", ""));
        put(addresses, "IPv6Address", config.text("ipv6_address", ""));
        Map<String, Object> endpoint = new TreeMap<>();
        put(endpoint, "Aliases", config.texts("network_aliases"));
        put(endpoint, "IPAMConfig", addresses);
        if (!endpoint.isEmpty() && List.of("bridge", "host", "none").contains(network)) {
            throw DriverFault.lasting("network_aliases, ipv4_address and ipv6_address need a network that was created"
                    + " in the engine; name it in network_mode");
        } else if (!endpoint.isEmpty()) {
            set("NetworkingConfig", Map.of("EndpointsConfig", Map.of(network, endpoint)));
        }
    }

    private void readGroupNetwork(TaskLaunch.Network group) throws DriverFault {
        String own = config.text("network_mode", "");
        if (!isInGroupNetwork) {
            if (!own.equals(group.mode()) && !own.startsWith(PodmanOptions.TASK_NETWORK)) {
                warnings.add("network_mode " + own + " takes the task out of its group's network " + group.mode());
            }
            return;
        } else if (!own.isEmpty() && !own.equals(group.mode())) {
            warnings.add("network_mode has no effect: the task runs in its group's network " + group.mode());
        }
        // By default each container would have another name, which no resolver knows.
        String id = launch.env().getOrDefault("NOMAD_SHORT_ALLOC_ID", "");
        String hostname = config.text("hostname", group.hostname().isEmpty() ? id : group.hostname());
        set("Hostname", hostname);
        if (group.namespace() != null && !hostname.isEmpty()) {
            List<String> hosts = new ArrayList<>(config.texts("extra_hosts"));
            hosts.add(hostname + ":" + (group.address().isEmpty() ? "127.0.0.1" : group.address()));
            setHost("ExtraHosts", hosts);
        }
    }

    /** Whether a task names a network of its own. {@code bridge} is the default, and yields to that of a group. */
    static boolean leavesGroupNetwork(TaskOptions config) throws DriverFault {
        return !network(config).equals("bridge");
    }

    /** Whether a task is in a network that was created in the engine, or wants its IPv6 address to be known. */
    static boolean advertisesAddress(TaskOptions config) throws DriverFault {
        return !BUILT_IN_NETWORKS.contains(network(config).split(":", 2)[0]) || config.flag(ADVERTISE_IPV6, false);
    }

    /** The engine's network; a {@link #namespace} replaces it. */
    String network() throws DriverFault {
        return isInGroupNetwork && launch.network().mode().equals("none") ? "none" : network(config);
    }

    /** The network that a task names; {@code bridge} if none. */
    static String network(TaskOptions config) throws DriverFault {
        String network = config.text("network_mode", "bridge");
        if (network.startsWith("container:") || network.startsWith("ns:")) {
            throw DriverFault.lasting(
                    "a container cannot join the network \"" + network + "\" of another one; use bridge or host");
        }
        return network;
    }

    /** Sets the resolver: each list of the task that is not empty replaces that of its group. */
    void setDns(List<String> servers, List<String> searches, List<String> options) throws DriverFault {
        // Podman refuses a resolver for a container without a network of its own.
        boolean hasNone = network().equals("none") || network().startsWith(PodmanOptions.TASK_NETWORK);
        TaskLaunch.Dns group = hasNone ? TaskLaunch.Dns.NONE : launch.dns();
        List<String> defaults = hasNone || !group.servers().isEmpty() ? group.servers() : settings.list("dns_servers");
        setHost("Dns", servers.isEmpty() ? defaults : servers);
        setHost("DnsSearch", searches.isEmpty() ? group.searches() : searches);
        setHost("DnsOptions", options.isEmpty() ? group.options() : options);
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
    private void readPorts() throws DriverFault {
        Map<String, String> mapped = config.textMap("port_map");
        Set<String> published = new TreeSet<>(config.texts("ports"));
        published.addAll(mapped.keySet());
        if (isInGroupNetwork) {
            launch.ports().forEach(port -> published.add(port.label()));
        }
        Map<String, List<Map<String, String>>> bindings = new TreeMap<>();
        Map<String, Object> exposed = new TreeMap<>();
        for (String label : published) {
            TaskLaunch.Port port = launch.ports().stream()
                    .filter(candidate -> candidate.label().equals(label))
                    .findFirst()
                    .orElseThrow(() -> DriverFault.lasting(
                            "the task publishes the port \"" + label + "\", which its group does not have"));
            Map<String, String> address = Map.of("HostIp", port.address(), "HostPort", Integer.toString(port.number()));
            String mapping = mapped.get(label);
            int inside = mapping == null ? port.to() : mappedPort(mapping);
            for (String protocol : List.of("/tcp", "/udp")) {
                exposed.put(inside + protocol, Map.of());
                bindings.computeIfAbsent(inside + protocol, key -> new ArrayList<>())
                        .add(address);
            }
        }
        // The ports lead into a namespace already.
        if (!isInGroupNetwork || (namespace() == null && network().equals("bridge"))) {
            set("ExposedPorts", exposed);
            setHost("PortBindings", bindings);
        }
    }
}
