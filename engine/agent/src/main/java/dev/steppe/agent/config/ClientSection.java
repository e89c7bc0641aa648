package dev.steppe.agent.config;

import dev.steppe.agent.config.AgentConfig.Client;
import dev.steppe.agent.config.AgentConfig.Server;
import dev.steppe.client.ClientSettings;
import dev.steppe.client.driver.MachineView;
import dev.steppe.client.fingerprint.MachineConfig;
import dev.steppe.client.fingerprint.MachineConfig.HostNetwork;
import dev.steppe.ip.IpNetwork;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.UnknownSettings;
import dev.steppe.model.node.Equipment;
import dev.steppe.transport.tls.TlsConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the {@code client} block of an agent. */
final class ClientSection {
    private static final int ANY = Integer.MAX_VALUE;
    private static final String SERVERS = "servers";

    private final ConfigSection section;
    private final Addresses addresses;
    private final ConsulSection consul;
    private final DriverSections drivers;
    private final VaultSection vault;

    ClientSection(ConfigSection root, Addresses addresses, ConsulSection consul) {
        section = root.section("client");
        this.addresses = addresses;
        this.consul = consul;
        drivers = new DriverSections(root);
        vault = new VaultSection(root);
    }

    /**
     * Null if the agent is no client.
     *
     * @param agentFiles the data directory and the files of the configuration
     */
    @Nullable
    Client read(@Nullable Server server, TlsConfig.@Nullable Pem agentTls, List<Path> agentFiles) {
        boolean isEnabled = section.flag("enabled", false);
        List<HostAddress> servers = servers();
        long joinTimeoutMs = joinTimeoutMs();
        String pool = section.text("node_pool", "default");
        String nodeClass = section.text("node_class", "");
        SortedMap<String, String> meta = meta();
        ConfigSection kept = section.section("reserved");
        Resources reserved = new Resources(
                kept.whole("cpu", 0, ANY, 0), kept.whole("memory", 0, ANY, 0), kept.whole("disk", 0, ANY, 0));
        Equipment.Ports ports = new Equipment.Ports(
                section.whole("min_dynamic_port", 1, HostAddress.PORT_MAX, Equipment.Ports.DEFAULT.dynamicMin()),
                section.whole("max_dynamic_port", 1, HostAddress.PORT_MAX, Equipment.Ports.DEFAULT.dynamicMax()),
                kept.ranges("reserved_ports"));
        SortedMap<String, AgentConfig.HostVolume> volumes = volumes();
        TlsConfig.Pem tls = tls(agentTls);
        List<Path> hidden = new ArrayList<>(agentFiles);
        Stream.of(agentTls, tls).filter(Objects::nonNull).forEach(pem -> hidden.add(pem.key()));
        if (server != null && server.variablesKeyFile() != null) {
            hidden.add(server.variablesKeyFile());
        }
        ClientSettings settings = settings(new MachineView(chrootEnv(), List.of()).hiding(hidden));
        if (!isEnabled) {
            return null;
        }
        if (server != null && agentTls != null && tls == null) {
            section.problem("tls", "is missing: a client needs a certificate of its own beside that of the server");
        }
        if (ports.dynamicMin() > ports.dynamicMax()) {
            section.problem("min_dynamic_port", "must not be above client.max_dynamic_port");
        }
        if (pool.isEmpty() || pool.equals("all")) {
            section.problem("node_pool", "must be the name of a pool; all stands for every pool");
        }
        if (servers.isEmpty() && server != null) {
            servers.addAll(
                    server.isNonVoting()
                            ? server.members()
                                    .subMap(server.id(), server.id() + 1)
                                    .values()
                            : server.members().values());
        }
        if (servers.isEmpty() && !section.hasProblem(SERVERS) && !section.hasProblem("server_join")) {
            section.problem(
                    SERVERS, "is missing: name the servers of the region; Steppe asks neither Consul nor a cloud");
        }
        return new Client(
                servers,
                joinTimeoutMs,
                pool,
                nodeClass,
                meta,
                reserved,
                ports,
                drivers.options(),
                volumes,
                tls,
                settings);
    }

    private ClientSettings settings(MachineView view) {
        ClientSettings defaults = ClientSettings.DEFAULT;
        return vault.addTo(consul.addTo(ClientSettings.builder().view(view), addresses))
                .machine(machine())
                .disk(DiskSettings.disk(section))
                .artifacts(DiskSettings.artifacts(section.section("artifact")))
                .network(NetworkSettings.read(section))
                .disabledDrivers(drivers.disabled())
                .remoteExecDisabled(section.flag("disable_remote_exec", false))
                .killTimeoutMaxMs(section.timeMs("max_kill_timeout", defaults.killTimeoutMaxMs()))
                .build();
    }

    /** With the spelling of the amounts, which {@code node meta apply} can then change like any other key. */
    private SortedMap<String, String> meta() {
        SortedMap<String, String> meta = new TreeMap<>(section.mergedMap("meta"));
        UnknownSettings.ofNode(meta).forEach(warning -> section.warn("meta", warning));
        String violation = SpecSettings.NODE_AMOUNTS.violationIn(meta);
        if (!violation.isEmpty()) {
            section.problem("meta", "has an invalid " + violation);
        }
        section.mergedMap("amounts").forEach((name, text) -> addAmount(name, text, meta));
        if (meta.keySet().stream().filter(SpecSettings.NODE_AMOUNTS::hasKey).count() > AmountRules.NAMES_MAX
                && violation.isEmpty()) {
            section.problem("amounts", "has too many names; name at most " + AmountRules.NAMES_MAX);
        }
        return meta;
    }

    private void addAmount(String name, String text, SortedMap<String, String> meta) {
        String violation = AmountRules.violation(name, AmountRules.parse(text));
        String spelled = meta.putIfAbsent(SpecSettings.NODE_AMOUNTS.key() + name, text);
        if (!violation.isEmpty()) {
            section.problem("amounts", "has an invalid " + name + ": " + violation);
        } else if (spelled != null && AmountRules.parse(spelled) != AmountRules.parse(text)) {
            section.problem(
                    "amounts",
                    "contradicts " + SpecSettings.NODE_AMOUNTS.key() + name + " in client.meta; keep one of them");
        }
    }

    private SortedMap<Path, Path> chrootEnv() {
        SortedMap<Path, Path> paths = new TreeMap<>();
        section.mergedMap("chroot_env").forEach((source, target) -> {
            if (!source.startsWith("/") || target.isEmpty() || (source + target).indexOf('\0') >= 0) {
                section.problem(
                        "chroot_env",
                        "has " + source + ": write an absolute path of the machine = its path in the task");
                return;
            }
            Path inTask = Path.of("/", target).normalize();
            if (inTask.getNameCount() == 0) {
                section.problem("chroot_env", "puts " + source + " at /: name the directories below it");
            }
            paths.put(Path.of(source).normalize(), inTask);
        });
        return paths;
    }

    private List<HostAddress> servers() {
        List<HostAddress> servers = new ArrayList<>();
        addServers(section, SERVERS, servers);
        addServers(section.section("server_join"), "retry_join", servers);
        return servers;
    }

    private long joinTimeoutMs() {
        ConfigSection join = section.section("server_join");
        RetryConfig retries = RetryConfig.read(List.of(join));
        if (retries.intervalMs() > 0 && retries.maxCount() == 0) {
            join.warn(
                    RetryConfig.INTERVAL, "is ignored without retry_max: a client dials its servers at least every 2s");
        }
        if (retries.maxCount() > 0 && join.texts("retry_join").isEmpty()) {
            join.warn(RetryConfig.MAX, "is ignored without retry_join");
            return 0;
        }
        return retries.timeoutMs();
    }

    private void addServers(ConfigSection owner, String name, List<HostAddress> servers) {
        for (String text : owner.texts(name)) {
            if (text.contains("provider=") || text.startsWith("exec=")) {
                // The text may hold credentials.
                owner.warn(name, "has an entry that is ignored: Steppe does not ask a cloud for its servers");
                continue;
            }
            HostAddress address = addresses.server(owner, name, text, AgentConfigReader.RPC_PORT);
            if (address != null && !servers.contains(address)) {
                servers.add(address);
            }
        }
    }

    private MachineConfig machine() {
        String family = section.text("preferred_address_family", "");
        if (!List.of("", "ipv4", "ipv6").contains(family)) {
            section.problem("preferred_address_family", "must be ipv4 or ipv6");
        }
        SortedMap<String, HostNetwork> hostNetworks = new TreeMap<>();
        section.labelled("host_network").forEach((name, network) -> hostNetworks.put(name, hostNetwork(network)));
        return new MachineConfig(
                new MachineConfig.Networks(
                        addresses.text(section, "network_interface", ""), family.equals("ipv6"), hostNetworks),
                new MachineConfig.Totals(
                        section.whole("cpu_total_compute", 0, ANY, 0),
                        section.whole("memory_total_mb", 0, ANY, 0),
                        section.whole("disk_total_mb", 0, ANY, 0)),
                new MachineConfig.Cores(
                        cores(section, "reservable_cores"), cores(section.section("reserved"), "cores")));
    }

    private static List<Integer> cores(ConfigSection owner, String name) {
        return owner.ranges(name).stream()
                .flatMap(range ->
                        IntStream.rangeClosed(range.first(), range.last()).boxed())
                .distinct()
                .toList();
    }

    private HostNetwork hostNetwork(ConfigSection block) {
        String cidr = addresses.text(block, "cidr", "");
        HostNetwork network = new HostNetwork(
                IpNetwork.of(cidr), addresses.text(block, "interface", ""), block.ranges("reserved_ports"));
        if (!cidr.isEmpty() && network.cidr() == null) {
            block.problem("cidr", "is " + cidr + "; write a network such as 10.0.0.0/8 or fd00::/64");
        } else if (cidr.isEmpty() && network.device().isEmpty()) {
            if (!block.hasProblem("cidr") && !block.hasProblem("interface")) {
                block.problem("needs a cidr or an interface");
            }
        } else if (addresses.machine().stream().noneMatch(network::selects)) {
            block.warn("selects no address of this machine: its ports are not placed here");
        }
        return network;
    }

    /** The certificate of a client beside a server; the authorities are those of the agent. */
    private TlsConfig.@Nullable Pem tls(TlsConfig.@Nullable Pem agentTls) {
        ConfigSection tls = section.section("tls");
        String certificate = tls.text("cert_file", "");
        String key = tls.text("key_file", "");
        if (certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        if (agentTls == null || certificate.isEmpty() || key.isEmpty()) {
            tls.problem("cert_file", "needs client.tls.key_file beside it, and the tls section of the agent");
            return null;
        }
        return new TlsConfig.Pem(agentTls.authorities(), Path.of(certificate), Path.of(key));
    }

    private SortedMap<String, AgentConfig.HostVolume> volumes() {
        SortedMap<String, AgentConfig.HostVolume> volumes = new TreeMap<>();
        section.labelled("host_volume").forEach((name, volume) -> {
            String path = volume.text("path", "");
            boolean isReadOnly = volume.flag("read_only", false);
            if (path.startsWith("/") && path.indexOf('\0') < 0) {
                volumes.put(name, new AgentConfig.HostVolume(Path.of(path).normalize(), isReadOnly));
            } else {
                volume.problem("path", path.isEmpty() ? "is missing: name a directory" : "must begin with /");
            }
        });
        return volumes;
    }
}
