package dev.steppe.agent.config;

import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.api.WatcherConfig;
import dev.steppe.client.ClientSettings;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.transport.tls.TlsConfig;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one agent: a server of a region, a client that runs tasks, or both.
 *
 * @param name of the machine
 * @param directory where servers and clients keep their data, each in a directory of its own
 * @param http where the API listens
 * @param advertisedHttp where others reach the API
 * @param server null if this is no server
 * @param client null if this is no client
 * @param tls null for plaintext, which is for loopback addresses only
 * @param audit null if there is no audit log
 * @param advertisement null if the agent does not register itself in Consul
 * @param logLevel the least severe lines that the log shows
 */
public record AgentConfig(
        String region,
        String datacenter,
        String name,
        Path directory,
        HostAddress http,
        HostAddress advertisedHttp,
        @Nullable Server server,
        @Nullable Client client,
        TlsConfig.@Nullable Pem tls,
        Limits limits,
        AclConfig acl,
        ClientCertificates clientCertificates,
        @Nullable AuditConfig audit,
        UiConfig ui,
        @Nullable ConsulAdvertisement advertisement,
        System.Logger.Level logLevel) {

    /** The same with the settings of {@code other} that a reload can change. */
    public AgentConfig withReloadableOf(AgentConfig other) {
        TlsConfig.Pem files = tls == null || other.tls == null
                ? tls
                : new TlsConfig.Pem(tls.authorities(), tls.chain(), tls.key(), other.tls.revocations());
        return new AgentConfig(
                region,
                datacenter,
                name,
                directory,
                http,
                advertisedHttp,
                server,
                client,
                files,
                limits,
                acl,
                clientCertificates,
                audit,
                ui,
                advertisement,
                other.logLevel);
    }

    /**
     * A server of the region. Every address names the port of the log; requests arrive at the port after it.
     *
     * @param id of this server in {@code members}
     * @param members the first servers of the region
     * @param listening where this server listens
     * @param others the other regions, by name
     * @param joinAddresses where servers of regions to join accept requests
     * @param variablesKeyFile the keys of the region's variables; null for the default file in the data directory
     * @param isJoining whether it was added to a region that runs; {@code members} are then those of now, and itself
     * @param isNonVoting whether it is the proxy of a site, which joins by itself and never votes
     * @param plannerCount planners that run in parallel while this server leads
     * @param maxLevel the apply level beyond which the region is not raised
     * @param watcher the plugin that rolls jobs out over regions
     * @param authoritativeRegion whose ACLs, namespaces, quotas and node pools all regions copy; empty if none
     * @param listsOnlyPassing whether a service has only the instances whose checks pass
     * @param warmsUp whether the process runs generated jobs in a region of its own while this server is idle
     */
    public record Server(
            int id,
            SortedMap<Integer, HostAddress> members,
            Listening listening,
            SortedMap<String, OtherRegion> others,
            List<HostAddress> joinAddresses,
            RetryConfig joinRetries,
            @Nullable Path variablesKeyFile,
            boolean isJoining,
            boolean isNonVoting,
            int plannerCount,
            ExpiryConfig expiry,
            int maxLevel,
            WatcherConfig watcher,
            String authoritativeRegion,
            QueueSections queue,
            EventConfig events,
            boolean listsOnlyPassing,
            IdentityConfig identities,
            boolean warmsUp) {
        /** Takes ordered copies. */
        public Server {
            members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
            others = Collections.unmodifiableSortedMap(new TreeMap<>(others));
            joinAddresses = List.copyOf(joinAddresses);
        }
    }

    /**
     * Connections at a time; more are refused. A link is a connection of a client or of another server for requests.
     *
     * @param linksMax to a server
     * @param linksPerAddressMax to a server from one address
     * @param httpMax to the HTTP API
     * @param httpPerAddressMax to the HTTP API from one address
     */
    public record Limits(int linksMax, int linksPerAddressMax, int httpMax, int httpPerAddressMax) {
        /** Enough for 10,000 machines, also if they share an address. */
        public static final Limits DEFAULT = new Limits(20_000, 12_000, 20_000, 10_000);
    }

    /** Where a server listens: for the other servers of its region, and for everybody's requests. */
    public record Listening(HostAddress log, HostAddress requests) {}

    /**
     * A region that is reached over the network.
     *
     * @param http where one of its servers has the API; null if it is not known
     */
    public record OtherRegion(
            SortedMap<Integer, HostAddress> members,
            @Nullable HostAddress http) {
        /** Takes an ordered copy. */
        public OtherRegion {
            members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        }
    }

    /**
     * A client that runs tasks.
     *
     * @param servers of its region; the addresses are those of their logs
     * @param joinTimeoutMs the agent ends unless it reaches a server within this time after its start; 0 = never
     * @param reserved what of the machine is kept for other programs
     * @param ports those that tasks may get
     * @param drivers the options of each driver, by its name; checked for the drivers that list theirs
     * @param volumes of the machine that jobs may use, by name
     * @param tls the client's own certificate; null to use the agent's
     * @param settings what the client itself acts on, with the agent's files that tasks must not see
     */
    public record Client(
            List<HostAddress> servers,
            long joinTimeoutMs,
            String nodePool,
            String nodeClass,
            SortedMap<String, String> meta,
            Resources reserved,
            Equipment.Ports ports,
            Map<String, Map<String, String>> drivers,
            SortedMap<String, HostVolume> volumes,
            TlsConfig.@Nullable Pem tls,
            ClientSettings settings) {
        /** Takes ordered copies. */
        public Client {
            servers = List.copyOf(servers);
            meta = Collections.unmodifiableSortedMap(new TreeMap<>(meta));
            drivers = Collections.unmodifiableMap(new TreeMap<>(drivers));
            volumes = Collections.unmodifiableSortedMap(new TreeMap<>(volumes));
        }
    }

    /** A directory or file of the machine; whether it exists is checked when the client starts. */
    public record HostVolume(Path path, boolean isReadOnly) {}
}
