package dev.steppe.agent.config;

import dev.steppe.agent.config.AgentConfig.Client;
import dev.steppe.agent.config.AgentConfig.Limits;
import dev.steppe.agent.config.AgentConfig.Listening;
import dev.steppe.agent.config.AgentConfig.OtherRegion;
import dev.steppe.agent.config.AgentConfig.Server;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.api.WatcherConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.hcl.HclDocument;
import dev.steppe.ip.InterfaceAddress;
import dev.steppe.model.config.ApplyRule;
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
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads an {@link AgentConfig}, and reports everything that is wrong with it at once. */
public final class AgentConfigReader {
    /** The port of a server's log where an address names none. */
    public static final int RPC_PORT = 4_647;

    private static final int HTTP_PORT = 4_646;
    private static final int PORT_MAX = HostAddress.PORT_MAX;
    private static final int VOTERS_MAX = 7;
    private static final int MEMBER_MAX = 127;
    private static final int PLANNERS_MAX = 64;
    private static final int CONNECTIONS_MAX = 1_000_000;
    private static final String MEMBERS = "members";
    private static final String NAME_THE_SERVERS = "servers do not discover each other. Give each a server.id, and list"
            + " all as server.members = { \"1\" = \"HOST\", \"2\" = \"HOST\", \"3\" = \"HOST\" }";

    private final ConfigSources sources;
    private final ConfigSection root;
    private final Addresses addresses;
    private final String bindHost;

    private AgentConfigReader(ConfigSources sources, List<InterfaceAddress> machine) {
        this.sources = sources;
        root = sources.root();
        addresses = new Addresses(
                machine, !root.section("tls").text("cert_file", "").isEmpty());
        bindHost = addresses.text(root, "bind_addr", "127.0.0.1");
    }

    /**
     * A configuration with the source of each setting.
     *
     * @param warnings one for each setting that is taken but has no effect, or not all of it
     * @param invalidValues the warnings about invalid values, which defaults replace
     */
    public record Reading(
            AgentConfig config, List<Setting> settings, List<String> warnings, List<String> invalidValues) {}

    /**
     * Reads a file, or all files of a directory that end with {@code .hcl} or {@code .json}; later ones win.
     *
     * @param environment variables such as {@code STEPPE_PORTS_HTTP}, which win over files
     * @param options by path, such as {@code ports.http}; they win over everything
     */
    public static Reading read(List<Path> places, Map<String, String> environment, Map<String, String> options)
            throws OperatingFault, IOException {
        return read(places, environment, options, InterfaceAddress.ofThisMachine());
    }

    /** The same for a machine with these addresses. */
    static Reading read(
            List<Path> places,
            Map<String, String> environment,
            Map<String, String> options,
            List<InterfaceAddress> machine)
            throws OperatingFault, IOException {
        List<Path> paths = filesOf(places);
        ConfigSources sources = new ConfigSources(documents(paths), environment, options);
        AgentConfig config = new AgentConfigReader(sources, machine).config(paths);
        List<String> problems = sources.problems();
        if (!problems.isEmpty() || config == null) {
            throw new OperatingFault(String.join(System.lineSeparator(), problems));
        }
        return new Reading(config, sources.settings(), sources.warnings(), sources.invalidValues());
    }

    /** Reads the settings of a development agent, and refuses all others. */
    public static ExpiryConfig readForDevelopment(
            List<Path> places, Map<String, String> environment, Map<String, String> options, Consumer<String> warnings)
            throws OperatingFault, IOException {
        ConfigSources sources = new ConfigSources(documents(filesOf(places)), environment, options);
        ConfigSection server = sources.root().section("server");
        if (server.isUnread("enabled") && !server.flag("enabled", true)) {
            server.problem("enabled", "is false, but a development agent is a server: remove it");
        }
        ExpiryConfig config = ExpiryConfig.read(server);
        List<String> problems = new ArrayList<>(sources.problems());
        if (!problems.isEmpty()) {
            problems.add("--dev takes only the server's settings of retention and heartbeats");
            throw new OperatingFault(String.join(System.lineSeparator(), problems));
        }
        sources.warnings().forEach(warnings);
        return config;
    }

    private static List<HclDocument> documents(List<Path> files) throws IOException, OperatingFault {
        List<HclDocument> documents = new ArrayList<>();
        for (Path file : files) {
            HclDocument document = HclDocument.read(file);
            if (!document.isWellFormed()) {
                // Anything more would only list the settings that the file has as missing.
                throw new OperatingFault(document.problems().get(0).text());
            }
            documents.add(document);
        }
        return documents;
    }

    private static List<Path> filesOf(List<Path> places) throws IOException, OperatingFault {
        List<Path> files = new ArrayList<>();
        for (Path place : places) {
            files.addAll(filesOf(place));
        }
        return files;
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
    private @Nullable AgentConfig config(List<Path> files) {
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
        HostAddress http = bound("http", ports.whole("http", 1, PORT_MAX, HTTP_PORT));
        Server server = server(region, ports, root.section("server"));
        HostAddress advertised = advertised(http, server);
        List<Path> agentFiles = new ArrayList<>(files);
        agentFiles.add(Path.of(directory));
        ConsulSection consul = new ConsulSection(root);
        Client client = new ClientSection(root, addresses, consul).read(server, tls, agentFiles);
        ConsulAdvertisement advertisement = consul.advertisement();
        if (client == null && !root.section("server").flag("enabled", false)) {
            sources.violation("the agent is neither a server nor a client: set server.enabled or client.enabled");
        }
        Limits limits = limits(root.section("limits"));
        AclConfig acl = AclConfig.read(root.section("acl"), Path.of(directory));
        if (acl.mode() == AclConfig.Mode.ON && tls == null) {
            root.section("acl")
                    .warn("enabled", "does not stop a local program that poses as an agent: add a tls section");
        }
        ClientCertificates clientCertificates = clientCertificates(root.section("tls"), acl);
        AuditConfig audit = AuditConfig.read(root.section("audit"), Path.of(directory));
        UiConfig ui = UiConfig.read(root.section("ui"));
        System.Logger.Level logLevel = logLevel();
        ignoreUnreadAddresses();
        NomadSettings.judge(root);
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
                        acl,
                        clientCertificates,
                        audit,
                        ui,
                        advertisement,
                        logLevel)
                : null;
    }

    private void ignoreUnreadAddresses() {
        for (String service : List.of("rpc", "serf")) {
            root.section("advertise")
                    .ignore(service, "servers are reached at their address in server.members and the port after it");
            root.section("addresses").ignore(service, "only a server listens there");
        }
    }

    private static Limits limits(ConfigSection section) {
        Limits defaults = Limits.DEFAULT;
        return new Limits(
                section.whole("rpc_max_conns", 1, CONNECTIONS_MAX, defaults.linksMax()),
                perClient(section, "rpc_max_conns_per_client", defaults.linksPerAddressMax()),
                section.whole("http_max_conns", 1, CONNECTIONS_MAX, defaults.httpMax()),
                perClient(section, "http_max_conns_per_client", defaults.httpPerAddressMax()));
    }

    /** With 0, only the limit of all clients together holds. */
    private static int perClient(ConfigSection section, String name, int whenAbsent) {
        int limit = section.whole(name, 0, CONNECTIONS_MAX, whenAbsent);
        return limit == 0 ? CONNECTIONS_MAX : limit;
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

    /** Where {@code service} listens: at its entry in {@code addresses}, or else at {@code bind_addr}. */
    private HostAddress bound(String service, int port) {
        ConfigSection overrides = root.section("addresses");
        List<String> hosts = List.of(addresses.text(overrides, service, "").split(" ", -1));
        boolean isOverridden = !hosts.get(0).isEmpty();
        ConfigSection section = isOverridden ? overrides : root;
        String name = isOverridden ? service : "bind_addr";
        String host = isOverridden ? hosts.get(0) : bindHost;
        if (hosts.size() > 1) {
            overrides.warn(service, "has several addresses; the agent listens only at " + host);
        }
        HostAddress address = HostAddress.parse(host, port);
        if (address == null || address.port() != port) {
            section.problem(name, "must be an address of this machine, without a port");
            return new HostAddress("127.0.0.1", port);
        }
        if (!addresses.isPermitted(address)) {
            section.problem(
                    name,
                    "must be a loopback address, as there is no tls section; steppe tls create makes certificates");
        }
        return address;
    }

    private static TlsConfig.@Nullable Pem tls(ConfigSection section) {
        String authorities = section.text("ca_file", "");
        String certificate = section.text("cert_file", "");
        String key = section.text("key_file", "");
        String lists = section.text("crl_file", "");
        boolean hasFiles = !(authorities.isEmpty() && certificate.isEmpty() && key.isEmpty() && lists.isEmpty());
        for (String service : List.of("http", "rpc")) {
            boolean isWanted = section.flag(service, hasFiles);
            if (isWanted && !hasFiles) {
                section.problem(service, "is true, but tls needs ca_file, cert_file and key_file");
            } else if (!isWanted && hasFiles) {
                section.warn(service, "is ignored: with certificates, every connection uses TLS");
            }
        }
        if (!hasFiles) {
            return null;
        }
        Map<String, String> files = Map.of("ca_file", authorities, "cert_file", certificate, "key_file", key);
        new TreeMap<>(files).forEach((name, file) -> {
            if (file.isEmpty()) {
                section.problem(name, "is missing: tls needs ca_file, cert_file and key_file");
            }
        });
        return new TlsConfig.Pem(
                Path.of(authorities),
                Path.of(certificate),
                Path.of(key),
                lists.isEmpty() ? Optional.empty() : Optional.of(Path.of(lists)));
    }

    private static ClientCertificates clientCertificates(ConfigSection tls, AclConfig acl) {
        String name = "verify_https_client";
        boolean isDeclined = !tls.flag(name, true);
        if (acl.mode() != AclConfig.Mode.ON) {
            if (isDeclined) {
                tls.warn(name, "is ignored: without acl.enabled = true, every caller needs a certificate");
            }
            return ClientCertificates.OF_OPERATORS;
        }
        if (tls.flag(name, false)) {
            return ClientCertificates.OF_CLUSTER;
        }
        return isDeclined ? ClientCertificates.OPTIONAL : ClientCertificates.UNLESS_TOKEN;
    }

    private HostAddress advertised(HostAddress http, @Nullable Server server) {
        ConfigSection section = root.section("advertise");
        String text = section.text("http", "");
        if (!text.isEmpty()) {
            return Objects.requireNonNullElse(addresses.reached(section, "http", text, http.port()), http);
        }
        if (!http.isWildcard()) {
            return http;
        }
        HostAddress own = server == null ? null : server.members().get(server.id());
        HostAddress address = own == null ? null : new HostAddress(own.host(), http.port());
        if (address == null || address.isWildcard()) {
            HostAddress detected = addresses.privateAddress(http.port());
            address = detected == null ? address : detected;
        }
        if (address == null) {
            section.problem("http", "is missing: " + http.host() + " is no address at which others reach this agent");
        }
        return Objects.requireNonNullElse(address, http);
    }

    /** Where the only server of a region is reached: at {@code advertise.rpc}, or else where it listens. */
    private HostAddress onlyMember(int port) {
        ConfigSection section = root.section("advertise");
        String text = section.text("rpc", "");
        HostAddress address = text.isEmpty() ? null : addresses.server(section, "rpc", text, port);
        return address == null ? bound("rpc", port) : address;
    }

    /**
     * The servers of other regions to join. Nomad's servers also find those of their own region like this, and a server
     * that expected so would start a region of its own.
     */
    private List<HostAddress> joinAddresses(ConfigSection server, boolean knowsOwnRegion) {
        List<HostAddress> found = new ArrayList<>();
        for (ConfigSection section : List.of(server, server.section("server_join"))) {
            for (String name : List.of("retry_join", "start_join")) {
                if (!knowsOwnRegion && !section.texts(name).isEmpty()) {
                    section.problem(
                            name,
                            "cannot be honoured: " + NAME_THE_SERVERS
                                    + ". A region of one server that joins others sets bootstrap_expect = 1");
                }
                for (String text : section.texts(name)) {
                    HostAddress address = HostAddress.parse(text, HostAddress.JOIN_PORT);
                    if (address != null && addresses.isPermitted(address)) {
                        found.add(address);
                    } else if (knowsOwnRegion) {
                        // Not quoted: the query for a cloud may contain its credentials.
                        section.warn(
                                name, "has an entry that is ignored: write HOST or HOST:PORT, on loopback without tls");
                    }
                }
            }
        }
        return found;
    }

    private @Nullable Server server(String region, ConfigSection ports, ConfigSection section) {
        boolean isEnabled = section.flag("enabled", false);
        int id = section.whole("id", 1, MEMBER_MAX, 1);
        SortedMap<Integer, HostAddress> members = members(section);
        boolean hasMembers = !members.isEmpty();
        int expected = section.whole("bootstrap_expect", 0, MEMBER_MAX, 0);
        List<HostAddress> joinAddresses = joinAddresses(section, hasMembers || expected == 1 || !isEnabled);
        RetryConfig joinRetries = RetryConfig.read(List.of(section, section.section("server_join")));
        if (isEnabled && !hasMembers) {
            members.put(id, onlyMember(ports.whole("rpc", 1, PORT_MAX - 1, RPC_PORT)));
        }
        HostAddress own = members.get(id);
        int rpcPort = ports.whole("rpc", 1, PORT_MAX - 1, own == null || !hasMembers ? RPC_PORT : own.port());
        int serfPort = ports.whole("serf", 1, PORT_MAX, rpcPort + 1);
        SortedMap<String, OtherRegion> others = others(region);
        String keyFile = section.text("variables_key_file", "");
        boolean isNonVoting = section.flag("non_voting_server", false);
        boolean isJoining = section.flag("joins", false) || isNonVoting;
        int plannerCount = plannerCount(section, isNonVoting);
        int maxLevel = section.whole("max_level", 1, ApplyRule.NEWEST_LEVEL, ApplyRule.NEWEST_LEVEL);
        WatcherConfig watcher =
                new WatcherConfig(section.text("rollout_watcher", ""), section.textMap("rollout_watcher_config"));
        String authoritativeRegion = authoritativeRegion(section);
        QueueSections queue = QueueSections.read(section);
        ExpiryConfig expiry = ExpiryConfig.read(section);
        IdentityConfig identities =
                IdentityConfig.read(section, root.defaultSection("vault").section("default_identity"));
        EventConfig events = EventConfig.read(section);
        boolean listsOnlyPassing = section.flag("list_only_passing_services", false);
        boolean warmsUp = section.flag("warm_up", true);
        if (!isEnabled) {
            return null;
        }
        if (own == null) {
            section.problem("id", "is " + id + ", and server.members has no such server: add it to the list");
            return null;
        }
        checkMemberCount(section, members.size(), isJoining);
        checkExpected(section, expected, members.size() - (isNonVoting ? 1 : 0), hasMembers);
        return new Server(
                id,
                members,
                listening(ports, own, rpcPort, serfPort),
                others,
                joinAddresses,
                joinRetries,
                keyFile.isEmpty() ? null : Path.of(keyFile),
                isJoining,
                isNonVoting,
                plannerCount,
                expiry,
                maxLevel,
                watcher,
                authoritativeRegion,
                queue,
                events,
                listsOnlyPassing,
                identities,
                warmsUp);
    }

    private static void checkMemberCount(ConfigSection section, int count, boolean isJoining) {
        if (isJoining ? count < 2 : count % 2 == 0 || count > VOTERS_MAX) {
            section.problem(
                    MEMBERS,
                    "has " + count + " servers; "
                            + (isJoining
                                    ? "one that joins names those of the region and itself"
                                    : "a region begins with 1, 3, 5 or 7"));
        }
    }

    private Listening listening(ConfigSection ports, HostAddress own, int rpcPort, int serfPort) {
        Listening listening = new Listening(bound("rpc", rpcPort), bound("serf", serfPort));
        boolean isDirect = own.host().equals(listening.log().host());
        if (isDirect && (rpcPort != own.port() || serfPort != rpcPort + 1)) {
            ports.problem(
                    serfPort == rpcPort + 1 ? "rpc" : "serf",
                    "does not fit to server.members, where this server has " + own + " and the port after it");
        }
        return listening;
    }

    private static int plannerCount(ConfigSection section, boolean isNonVoting) {
        if (!isNonVoting) {
            return section.whole("num_schedulers", 1, PLANNERS_MAX, ServerDefaults.planners());
        }
        if (section.whole("num_schedulers", 0, PLANNERS_MAX, 0) > 0) {
            section.warn("num_schedulers", "is ignored: a non-voting server plans nothing");
        }
        return 0;
    }

    private static String authoritativeRegion(ConfigSection section) {
        String region = section.text("authoritative_region", "");
        if (!region.isEmpty() && !PeerIdentity.isRegionName(region)) {
            section.problem("authoritative_region", "must have 1 to 64 small letters, digits and -");
        }
        return region;
    }

    private static void checkExpected(ConfigSection section, int expected, int memberCount, boolean hasMembers) {
        if (expected > 0 && expected != memberCount) {
            section.problem(
                    "bootstrap_expect",
                    "is " + expected
                            + (hasMembers ? ", and server.members has " + memberCount : ", but " + NAME_THE_SERVERS));
        }
    }

    private SortedMap<Integer, HostAddress> members(ConfigSection section) {
        SortedMap<Integer, HostAddress> members = new TreeMap<>();
        section.textMap(MEMBERS).forEach((key, text) -> {
            boolean isId = key.length() <= 3 && !key.isEmpty() && key.chars().allMatch(c -> c >= '0' && c <= '9');
            int id = isId ? Integer.parseInt(key) : 0;
            HostAddress address = addresses.server(section, MEMBERS, text, RPC_PORT);
            if (id < 1 || id > MEMBER_MAX) {
                section.problem(MEMBERS, "has the id " + key + "; ids are numbers from 1 to " + MEMBER_MAX);
            } else if (address != null) {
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
            if (name.equals(region)) {
                return; // The agents of all regions may share a file.
            }
            if (!PeerIdentity.isRegionName(name)) {
                section.problem(MEMBERS, "must be those of a region with small letters, digits and - as its name");
            } else if (members.isEmpty()) {
                section.problem(MEMBERS, "is missing: name the servers of the region");
            }
            HostAddress http = text.isEmpty() ? null : addresses.reached(section, "http", text, HTTP_PORT);
            others.put(name, new OtherRegion(members, http));
        });
        return others;
    }
}
