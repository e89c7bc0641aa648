package dev.steppe.server;

import com.fasterxml.jackson.annotation.JsonCreator;
import dev.steppe.applier.ApplierConfig;
import dev.steppe.base.Api;
import dev.steppe.base.Required;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one server of one region.
 *
 * @param raft its Raft group and member id
 * @param directory holds the log, the Raft metadata and the identity; created if absent
 * @param lanes addresses for clients and other regions
 * @param work threads, planners, heartbeats and retention
 * @param watcher settings passed to the rollout watcher, uninterpreted
 * @param watcherName the name of the rollout watcher's provider; empty = the default one
 * @param isNonVoting this server adds itself to its region as a learner that is never promoted, plans nothing, and
 *     relays the requests of its clients to the leader. It must be {@linkplain RaftConfig.Options#joining() joining}
 * @param maxLevel the region is not raised above this {@linkplain ApplyRule level} while this server is a member
 */
@Api
public record ServerConfig(
        RaftConfig raft,
        Path directory,
        Lanes lanes,
        Work work,
        SortedMap<String, String> watcher,
        String watcherName,
        boolean isNonVoting,
        int maxLevel) {

    /** Refuses a non-voting server that is one of the first members, or has no lane for requests. */
    public ServerConfig {
        ApplyRule.checkMaxLevel(maxLevel);
        if (isNonVoting && (!raft.options().isJoining() || lanes.address().isEmpty())) {
            throw new IllegalArgumentException(
                    "a non-voting server joins over its lanes: set RaftConfig.Options.joining() and an address");
        }
    }

    /** A server that agrees to the newest level. */
    public ServerConfig(
            RaftConfig raft,
            Path directory,
            Lanes lanes,
            Work work,
            SortedMap<String, String> watcher,
            String watcherName,
            boolean isNonVoting) {
        this(raft, directory, lanes, work, watcher, watcherName, isNonVoting, ApplyRule.NEWEST_LEVEL);
    }

    /** A copy that holds its region at {@code level}, so that the release of that level can still open its data. */
    public ServerConfig withMaxLevel(int level) {
        return new ServerConfig(raft, directory, lanes, work, watcher, watcherName, isNonVoting, level);
    }

    /** A server that may vote. */
    public ServerConfig(
            RaftConfig raft,
            Path directory,
            Lanes lanes,
            Work work,
            SortedMap<String, String> watcher,
            String watcherName) {
        this(raft, directory, lanes, work, watcher, watcherName, false);
    }

    /** The planners of this server: none if it is non-voting. */
    int plannerCount() {
        return isNonVoting ? 0 : work.planners();
    }

    /** The beginning of the names of its threads. */
    String serverName() {
        return region() + "-" + raft.memberId();
    }

    /** A server with the default rollout watcher. */
    public ServerConfig(RaftConfig raft, Path directory, Lanes lanes, Work work, SortedMap<String, String> watcher) {
        this(raft, directory, lanes, work, watcher, "");
    }

    /** Name of the region. */
    public String region() {
        return raft.region();
    }

    /**
     * Connections with clients and other regions, never those of Raft.
     *
     * @param federationId equal for all regions that know each other, and for their clients
     * @param address where this server listens, {@code host:port}; empty = it does not listen
     * @param regions every region of the federation with the addresses of its servers, this region included. Servers of
     *     this region that are not listed are reached on the port after their Raft port
     * @param clientsOwnJobs whether the certificate of a client may also submit, change and stop jobs; if not, it
     *     speaks for its own node only. Without certificates every client may
     * @param authoritativeRegion the region from which all others copy ACLs, namespaces, quotas and node pools; the
     *     same on all servers of the federation. Empty = each region has its own
     * @param discovery whether regions beyond {@code regions}, and their present servers, are learned
     */
    public record Lanes(
            long federationId,
            String address,
            List<RegionLane> regions,
            boolean clientsOwnJobs,
            String authoritativeRegion,
            Discovery discovery) {
        /** No listening, no other region. */
        public static final Lanes NONE = new Lanes(1, "", List.of());

        /** Lanes without an authoritative region. */
        public Lanes(long federationId, String address, List<RegionLane> regions, boolean clientsOwnJobs) {
            this(federationId, address, regions, clientsOwnJobs, "", Discovery.OFF);
        }

        /** Lanes whose clients may own jobs. */
        public Lanes(long federationId, String address, List<RegionLane> regions) {
            this(federationId, address, regions, true);
        }

        /** Takes an ordered copy. */
        public Lanes {
            regions = List.copyOf(regions);
            Required.value("Lanes.authoritativeRegion", authoritativeRegion);
            Required.value("Lanes.discovery", discovery);
        }

        /** A copy with another discovery. */
        public Lanes with(Discovery newDiscovery) {
            return new Lanes(federationId, address, regions, clientsOwnJobs, authoritativeRegion, newDiscovery);
        }

        /** A copy with another authoritative region. */
        public Lanes withAuthoritativeRegion(String region) {
            return new Lanes(federationId, address, regions, clientsOwnJobs, region, discovery);
        }
    }

    /**
     * How a region learns of others ({@code engine/docs/operate/federation.md}); equal on all its servers.
     *
     * @param isEnabled whether regions with a server's certificate may join, and changes of their servers are followed
     * @param joinAddresses servers of other regions, {@code host:port} of their lanes; each is tried until it is joined
     * @param retryIntervalMs the pause after a failed join; 0 = it grows from half a second to 15 s
     * @param retryMaxCount how often the join of an address is repeated before it is given up; 0 = without end
     */
    public record Discovery(boolean isEnabled, List<String> joinAddresses, long retryIntervalMs, int retryMaxCount) {
        /** No discovery: only the configured regions exist, and they keep their configured servers. */
        public static final Discovery OFF = new Discovery(false, List.of());

        /** A discovery that never gives up an address. */
        public Discovery(boolean isEnabled, List<String> joinAddresses) {
            this(isEnabled, joinAddresses, 0, 0);
        }

        /** Takes an ordered copy; refuses negative numbers, and addresses unless it is enabled. */
        public Discovery {
            if (retryIntervalMs < 0 || retryMaxCount < 0) {
                throw new IllegalArgumentException("retryIntervalMs and retryMaxCount must not be negative: "
                        + retryIntervalMs + ", " + retryMaxCount);
            }
            joinAddresses = Required.list("Discovery.joinAddresses", joinAddresses);
            if (!isEnabled && !joinAddresses.isEmpty()) {
                throw new IllegalArgumentException("joining " + joinAddresses + " needs discovery to be enabled");
            }
        }
    }

    /**
     * One region of the federation.
     *
     * @param servers by member id
     */
    public record RegionLane(String region, List<ServerLane> servers) {
        /** Takes an ordered copy. */
        public RegionLane {
            servers = List.copyOf(servers);
        }
    }

    /** The address of one server for clients and other regions, {@code host:port}. */
    public record ServerLane(int memberId, String address) {}

    /**
     * Threads, planners, heartbeats and retention.
     *
     * @param planners planners of this server, 0..64; 0 = none even while it leads
     * @param heartbeatMs the longest time between two heartbeats of a node, unless there are many nodes; after twice
     *     this time without one the node is down ({@code engine/docs/operate/nodes.md#heartbeats}). 0 = nodes never
     *     time out
     * @param closing when a node on which plans keep failing becomes ineligible
     * @param retention how long ended rows are kept
     * @param history how many allocations can still be looked up after their removal; equal on all servers of a region
     * @param reservation stored as the region's setting if it has none; null = the default of a new region
     */
    public record Work(
            ThreadLayout layout,
            IdleChoice idle,
            int planners,
            long heartbeatMs,
            ApplierConfig.Closing closing,
            Retention retention,
            HistoryLimits history,
            @Nullable ReservationConfig reservation) {
        /** Settings without a preset for reservations. */
        public Work(
                ThreadLayout layout,
                IdleChoice idle,
                int planners,
                long heartbeatMs,
                ApplierConfig.Closing closing,
                Retention retention,
                HistoryLimits history) {
            this(layout, idle, planners, heartbeatMs, closing, retention, history, null);
        }

        /** Settings with no automatic closing of nodes, the default retention and no history. */
        public Work(ThreadLayout layout, IdleChoice idle, int planners, long heartbeatMs) {
            this(
                    layout,
                    idle,
                    planners,
                    heartbeatMs,
                    ApplierConfig.Closing.NEVER,
                    Retention.DEFAULT,
                    HistoryLimits.NONE);
        }

        /** A copy with another retention and history. */
        public Work with(Retention newRetention, HistoryLimits newHistory) {
            return new Work(layout, idle, planners, heartbeatMs, closing, newRetention, newHistory, reservation);
        }

        /** A copy with another setting for reservations. */
        public Work with(@Nullable ReservationConfig newReservation) {
            return new Work(layout, idle, planners, heartbeatMs, closing, retention, history, newReservation);
        }

        /** Refuses numbers out of range. */
        public Work {
            if (planners < 0 || planners > 64 || heartbeatMs < 0) {
                throw new IllegalArgumentException(
                        "planners must be 0..64 and heartbeatMs not negative: " + planners + ", " + heartbeatMs);
            }
        }
    }

    /**
     * The JSON form, whose level is optional: JSON that an earlier release wrote lacks it, and 0 would hold the region
     * at the first level.
     */
    record Json(
            RaftConfig raft,
            Path directory,
            Lanes lanes,
            Work work,
            SortedMap<String, String> watcher,
            String watcherName,
            boolean isNonVoting,
            @Nullable Integer maxLevel) {}

    @JsonCreator
    static ServerConfig fromJson(Json json) {
        return new ServerConfig(
                json.raft(),
                json.directory(),
                json.lanes(),
                json.work(),
                json.watcher(),
                json.watcherName(),
                json.isNonVoting(),
                Objects.requireNonNullElse(json.maxLevel(), ApplyRule.NEWEST_LEVEL));
    }
}
