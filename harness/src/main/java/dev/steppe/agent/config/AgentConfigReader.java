package dev.steppe.agent.config;

import dev.steppe.agent.config.AgentConfig.Client;
import dev.steppe.agent.config.AgentConfig.Limits;
import dev.steppe.agent.config.AgentConfig.Listening;
import dev.steppe.agent.config.AgentConfig.OtherRegion;
import dev.steppe.agent.config.AgentConfig.PortRange;
import dev.steppe.agent.config.AgentConfig.Server;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.api.WatcherConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.cluster.ServerDefaults;
import dev.steppe.hcl.HclDocument;
import dev.steppe.hcl.NearestName;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads an {@link AgentConfig}, and reports everything that is wrong with it at once. */
public final class AgentConfigReader {
    /** The port of a server's log where an address names none. */
    public static final int RPC_PORT = 4_647;

    private static final int HTTP_PORT = 4_646;
    private static final int PORT_MAX = 65_535;
    private static final int VOTERS_MAX = 7;
    private static final int MEMBER_MAX = 127;
    private static final int PLANNERS_MAX = 64;
    private static final int ANY = Integer.MAX_VALUE;
    private static final int CONNECTIONS_MAX = 1_000_000;
    private static final String MEMBERS = "members";

    private final ConfigSources sources;
    private final ConfigSection root;
    private final boolean hasTls;
    private final String bindHost;

    private AgentConfigReader(ConfigSources sources) {
        this.sources = sources;
        root = sources.root();
        hasTls = !root.section("tls").text("cert_file", "").isEmpty();
        bindHost = root.text("bind_addr", "127.0.0.1");
    }

    /** A configuration with the source of each setting. */
    public record Reading(AgentConfig config, List<Setting> settings) {}

    /**
     * Reads a file, or all files of a directory that end with {@code .hcl} or {@code .json}; later ones win.
     *
     * @param environment variables such as {@code STEPPE_PORTS_HTTP}, which win over files
     * @param options by path, such as {@code ports.http}; they win over everything
     */
    public static Reading read(List<Path> places, Map<String, String> environment, Map<String, String> options)
            throws OperatingFault, IOException {
        List<HclDocument> files = new ArrayList<>();
        for (Path place : places) {
            for (Path file : filesOf(place)) {
                files.add(HclDocument.read(file));
            }
        }
        ConfigSources sources = new ConfigSources(files, environment, options);
        AgentConfig config = new AgentConfigReader(sources).config();
        List<String> problems = sources.problems();
        if (!problems.isEmpty() || config == null) {
            throw new OperatingFault(String.join(System.lineSeparator(), problems));
        }
        return new Reading(config, sources.settings());
    }

    private static List<Path> filesOf(Path place) throws IOException, OperatingFault {
        if (!Files.isDirectory(place)) {
            return List.of(place);
        }
        try (Stream<Path> files = Files.list(place)) {
            List<Path> found = files.filter(file ->
                            file.toString().endsWith(".hcl") || file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
            if (found.isEmpty()) {
                throw new OperatingFault(place + " has no file that ends with .hcl or .json: put one there");
            }
            return found;
        }
    }

    /** Null if something is wrong; the sources know what. */
    private @Nullable AgentConfig config() {
        String region = root.text("region", "global");
        if (!PeerIdentity.isRegionName(region)) {
            root.problem("region", "must have 1 to 64 small letters, digits and -");
        }
        String datacenter = root.text("datacenter", "dc1");
        if (datacenter.isEmpty()) {
            root.problem("datacenter", "must not be empty");
        }
        String name = root.text("name", hostName());
        String directory = root.text("data_dir", "");
        if (directory.isEmpty()) {
            root.problem("data_dir", "is missing: name a directory on a disk");
        }
        TlsConfig.Pem tls = tls(root.section("tls"));
        ConfigSection ports = root.section("ports");
        HostAddress http = bound("ports.http", ports.whole("http", 1, PORT_MAX, HTTP_PORT));
        Server server = server(region, ports, root.section("server"));
        HostAddress advertised = advertised(http, server);
        Client client = client(root.section("client"), server, drivers(), tls);
        if (server == null && client == null) {
            sources.breach("the agent is neither a server nor a client: set server.enabled or client.enabled");
        }
        Limits limits = limits(root.section("limits"));
        System.Logger.Level logLevel = logLevel();
        return sources.problems().isEmpty()
                ? new AgentConfig(
                        region,
                        datacenter,
                        name,
                        Path.of(directory),
                        http,
                        advertised,
                        server,
                        client,
                        tls,
                        limits,
                        logLevel)
                : null;
    }

    private static Limits limits(ConfigSection section) {
        Limits usual = Limits.DEFAULT;
        return new Limits(
                section.whole("rpc_max_conns", 1, CONNECTIONS_MAX, usual.linksMax()),
                section.whole("rpc_max_conns_per_client", 1, CONNECTIONS_MAX, usual.linksPerAddressMax()),
                section.whole("http_max_conns", 1, CONNECTIONS_MAX, usual.httpMax()),
                section.whole("http_max_conns_per_client", 1, CONNECTIONS_MAX, usual.httpPerAddressMax()));
    }

    private System.Logger.Level logLevel() {
        String word = root.text("log_level", "info");
        System.Logger.Level level = AgentLog.level(word);
        if (level == null) {
            root.problem("log_level", "must be trace, debug, info, warn or error");
        }
        return level == null ? System.Logger.Level.INFO : level;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private HostAddress bound(String what, int port) {
        String host = bindHost.indexOf(':') >= 0 && !bindHost.startsWith("[") ? "[" + bindHost + "]" : bindHost;
        HostAddress address = HostAddress.parse(host, port);
        if (address == null) {
            root.problem("bind_addr", "must be an address of this machine, without a port");
            return new HostAddress("127.0.0.1", port);
        }
        if (!isPermitted(address)) {
            root.problem("bind_addr", "must be a loopback address for " + what + ", as there is no tls section");
        }
        return address;
    }

    /** Without TLS, nothing may leave this machine. */
    private boolean isPermitted(HostAddress address) {
        return hasTls || address.isLoopback();
    }

    private static TlsConfig.@Nullable Pem tls(ConfigSection section) {
        String authorities = section.text("ca_file", "");
        String certificate = section.text("cert_file", "");
        String key = section.text("key_file", "");
        if (authorities.isEmpty() && certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        Map<String, String> files = Map.of("ca_file", authorities, "cert_file", certificate, "key_file", key);
        new TreeMap<>(files).forEach((name, file) -> {
            if (file.isEmpty()) {
                section.problem(name, "is missing: tls needs ca_file, cert_file and key_file");
            }
        });
        return new TlsConfig.Pem(Path.of(authorities), Path.of(certificate), Path.of(key));
    }

    private HostAddress advertised(HostAddress http, @Nullable Server server) {
        ConfigSection section = root.section("advertise");
        String text = section.text("http", "");
        HostAddress address = text.isEmpty() ? http : HostAddress.parse(text, http.port());
        if (address == null || !isPermitted(address)) {
            section.problem("http", address == null ? "must be HOST or HOST:PORT" : beyond(address));
            return http;
        }
        if (text.isEmpty() && (bindHost.equals("0.0.0.0") || bindHost.equals("::"))) {
            HostAddress own = server == null ? null : server.members().get(server.id());
            if (own == null) {
                section.problem("http", "is missing: " + bindHost + " is no address at which others reach this agent");
            } else {
                return new HostAddress(own.host(), http.port());
            }
        }
        return address;
    }

    private static String beyond(HostAddress address) {
        return "is at " + address.host() + ", and connections beyond this machine need a tls section";
    }

    private @Nullable Server server(String region, ConfigSection ports, ConfigSection section) {
        boolean isEnabled = section.flag("enabled", false);
        int id = section.whole("id", 1, MEMBER_MAX, 1);
        SortedMap<Integer, HostAddress> members = members(section);
        int expected = section.whole("bootstrap_expect", 1, MEMBER_MAX, Math.max(1, members.size()));
        if (isEnabled && members.isEmpty()) {
            members.put(id, new HostAddress(bindHost, ports.whole("rpc", 1, PORT_MAX - 1, RPC_PORT)));
        }
        HostAddress own = members.get(id);
        int rpcPort = ports.whole("rpc", 1, PORT_MAX - 1, own == null ? RPC_PORT : own.port());
        int serfPort = ports.whole("serf", 1, PORT_MAX, rpcPort + 1);
        SortedMap<String, OtherRegion> others = others(region);
        String keyFile = section.text("variables_key_file", "");
        boolean isJoining = section.flag("joins", false);
        int plannerCount = section.whole("num_schedulers", 1, PLANNERS_MAX, ServerDefaults.planners());
        WatcherConfig watcher =
                new WatcherConfig(section.text("rollout_watcher", ""), section.textMap("rollout_watcher_config"));
        if (!isEnabled) {
            return null;
        }
        if (own == null) {
            section.problem("id", "is " + id + ", and server.members has no such server: add it to the list");
            return null;
        }
        if (isJoining ? members.size() < 2 : members.size() % 2 == 0 || members.size() > VOTERS_MAX) {
            section.problem(
                    MEMBERS,
                    "has " + members.size() + " servers; "
                            + (isJoining
                                    ? "one that joins names those of the region and itself"
                                    : "a region begins with 1, 3, 5 or 7"));
        }
        if (expected != members.size()) {
            section.problem("bootstrap_expect", "is " + expected + ", and server.members has " + members.size());
        }
        boolean isDirect = own.host().equals(bindHost);
        if (isDirect && (rpcPort != own.port() || serfPort != rpcPort + 1)) {
            ports.problem(
                    serfPort == rpcPort + 1 ? "rpc" : "serf",
                    "does not fit to server.members, where this server has " + own + " and the port after it");
        }
        Listening listening = new Listening(bound("ports.rpc", rpcPort), bound("ports.serf", serfPort));
        return new Server(
                id,
                members,
                listening,
                others,
                keyFile.isEmpty() ? null : Path.of(keyFile),
                isJoining,
                plannerCount,
                watcher);
    }

    private SortedMap<Integer, HostAddress> members(ConfigSection section) {
        SortedMap<Integer, HostAddress> members = new TreeMap<>();
        section.textMap(MEMBERS).forEach((key, text) -> {
            boolean isId = key.length() <= 3 && !key.isEmpty() && key.chars().allMatch(one -> one >= '0' && one <= '9');
            int id = isId ? Integer.parseInt(key) : 0;
            HostAddress address = HostAddress.parse(text, RPC_PORT);
            if (id < 1 || id > MEMBER_MAX) {
                section.problem(MEMBERS, "has the id " + key + "; ids are numbers from 1 to " + MEMBER_MAX);
            } else if (address == null || address.port() == PORT_MAX) {
                section.problem(MEMBERS, "has the address " + text + "; write HOST or HOST:PORT");
            } else if (!isPermitted(address)) {
                section.problem(MEMBERS, beyond(address));
            } else {
                members.put(id, address);
            }
        });
        return members;
    }

    private SortedMap<String, OtherRegion> others(String region) {
        SortedMap<String, OtherRegion> others = new TreeMap<>();
        root.labelled("other_region").forEach((name, section) -> {
            SortedMap<Integer, HostAddress> members = members(section);
            String text = section.text("http", "");
            HostAddress http = HostAddress.parse(text, HTTP_PORT);
            if (name.equals(region)) {
                return; // The agents of all regions may share a file.
            }
            if (!PeerIdentity.isRegionName(name)) {
                section.problem(MEMBERS, "must be those of a region with small letters, digits and - as its name");
            } else if (members.isEmpty()) {
                section.problem(MEMBERS, "is missing: name the servers of the region");
            }
            if (!text.isEmpty() && (http == null || !isPermitted(http))) {
                section.problem("http", http == null ? "must be HOST or HOST:PORT" : beyond(http));
            }
            others.put(name, new OtherRegion(members, text.isEmpty() ? null : http));
        });
        return others;
    }

    private Map<String, Map<String, String>> drivers() {
        Map<String, Map<String, String>> drivers = new TreeMap<>();
        SortedMap<String, DriverValidator> installed = DriverValidator.installed();
        root.labelled("plugin").forEach((name, section) -> {
            SortedMap<String, String> options = section.textMap("config");
            DriverValidator driver = installed.get(name);
            if (driver != null) {
                options.forEach((option, value) -> checkOption(section, driver.options(), option, value));
            }
            drivers.put(name, options);
        });
        return drivers;
    }

    private static void checkOption(ConfigSection plugin, List<DriverOption> known, String name, String value) {
        for (DriverOption option : known) {
            if (option.name().equals(name)) {
                if (!option.accepts().test(value)) {
                    plugin.problem("config", "has " + name + " = \"" + value + "\"; it must be " + option.expected());
                }
                return;
            }
        }
        List<String> names = known.stream().map(DriverOption::name).toList();
        plugin.problem("config", "has no option " + name + NearestName.advice(name, names, "remove it"));
    }

    /** The certificate of a client beside a server; the authorities are those of the agent. */
    private static TlsConfig.@Nullable Pem clientTls(ConfigSection section, TlsConfig.@Nullable Pem agentTls) {
        String certificate = section.text("cert_file", "");
        String key = section.text("key_file", "");
        if (certificate.isEmpty() && key.isEmpty()) {
            return null;
        }
        if (agentTls == null || certificate.isEmpty() || key.isEmpty()) {
            section.problem("cert_file", "needs client.tls.key_file beside it, and the tls section of the agent");
            return null;
        }
        return new TlsConfig.Pem(agentTls.authorities(), Path.of(certificate), Path.of(key));
    }

    private static SortedMap<String, AgentConfig.HostVolume> volumes(ConfigSection section) {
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

    private @Nullable Client client(
            ConfigSection section,
            @Nullable Server server,
            Map<String, Map<String, String>> drivers,
            TlsConfig.@Nullable Pem agentTls) {
        boolean isEnabled = section.flag("enabled", false);
        List<HostAddress> servers = new ArrayList<>();
        for (String text : section.texts("servers")) {
            HostAddress address = HostAddress.parse(text, RPC_PORT);
            if (address == null || address.port() == PORT_MAX || !isPermitted(address)) {
                section.problem(
                        "servers",
                        address == null || isPermitted(address)
                                ? "has the address " + text + "; write HOST or HOST:PORT"
                                : beyond(address));
            } else {
                servers.add(address);
            }
        }
        String pool = section.text("node_pool", "default");
        String nodeClass = section.text("node_class", "");
        SortedMap<String, String> meta = section.textMap("meta");
        ConfigSection kept = section.section("reserved");
        Resources reserved = new Resources(
                kept.whole("cpu", 0, ANY, 0), kept.whole("memory", 0, ANY, 0), kept.whole("disk", 0, ANY, 0));
        Equipment.Ports usual = Equipment.Ports.DEFAULT;
        PortRange dynamic = new PortRange(
                section.whole("min_dynamic_port", 1, PORT_MAX, usual.dynamicMin()),
                section.whole("max_dynamic_port", 1, PORT_MAX, usual.dynamicMax()));
        SortedMap<String, AgentConfig.HostVolume> volumes = volumes(section);
        TlsConfig.Pem tls = clientTls(section.section("tls"), agentTls);
        if (!isEnabled) {
            return null;
        }
        if (server != null && agentTls != null && tls == null) {
            section.problem("tls", "is missing: a client needs a certificate of its own beside that of the server");
        }
        if (dynamic.first() > dynamic.last()) {
            section.problem("min_dynamic_port", "must not be above client.max_dynamic_port");
        }
        if (pool.isEmpty() || pool.equals("all")) {
            section.problem("node_pool", "must be the name of a pool; all stands for every pool");
        }
        if (servers.isEmpty() && server != null) {
            servers.addAll(server.members().values());
        }
        if (servers.isEmpty()) {
            section.problem("servers", "is missing: name the servers of the region");
        }
        return new Client(servers, pool, nodeClass, meta, reserved, dynamic, drivers, volumes, tls);
    }
}
