package dev.steppe.server;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineProvider;
import dev.steppe.api.Federation;
import dev.steppe.base.OperatingFault;
import dev.steppe.base.Required;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SteadyClock;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.transport.tcp.NettyTraces;
import dev.steppe.transport.tcp.NettyVersion;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Creates embedded engines: one server, alone without a network, or one of a cluster. */
public final class EmbeddedEngineProvider implements EngineProvider {
    /** The cluster id of all engines, so that an engine that was alone can become the first member of a cluster. */
    private static final long CLUSTER_ID = 1;

    /** An engine honours the lease of an agent in its group; its own lease ends before a round can confirm it. */
    private static final int NO_TRUST_IN_CLOCKS_PPM = 999_999;

    private static final RaftConfig.Timing TIMING = new RaftConfig.Timing(20, 1_000, 2_000);

    /** The directory that messages name for a log in memory; it is never opened. */
    private static final Path NO_DIRECTORY = Path.of("(memory)");

    /** The shortest segments that hold the largest entry of the default limits. */
    private static final RaftConfig.Limits LIMITS_IN_MEMORY = RaftConfig.Limits.SMALL;

    /** Snapshots only bound the memory of the log, as no follower reads it. */
    private static final RaftConfig.Snapshots SNAPSHOTS_IN_MEMORY = new RaftConfig.Snapshots(64L << 20, 0, 0);

    @Override
    public Engine open(EngineConfig config) throws OperatingFault {
        Required.value("config", config);
        ServerWorld world = worldOf(config);
        Cluster cluster = config.cluster();
        if (cluster == null) {
            return open(config, world, null);
        }
        String refusal = NettyVersion.refusal();
        refusal = refusal.isEmpty() ? refusal(cluster) : refusal;
        if (!refusal.isEmpty()) {
            throw new OperatingFault(refusal);
        }
        Runnable cleaner = NettyTraces.cleanerOfThread();
        ClusterLoops loops = new ClusterLoops(config.region() + "-" + cluster.memberId(), cluster, world);
        try {
            return open(config, world, loops);
        } catch (OperatingFault | RuntimeException | Error fault) {
            loops.close();
            throw fault;
        } finally {
            cleaner.run();
        }
    }

    static Engine open(EngineConfig config, ServerWorld world, @Nullable ClusterLoops loops) throws OperatingFault {
        ChangeFeed changes = new ChangeFeed(config.region(), layout(config) == ThreadLayout.INVOKED);
        OpenRequests requests = new OpenRequests(config);
        RegionServer.FaultListener faults = (fault, isDirectoryFree) -> {
            changes.close();
            if (loops != null && isDirectoryFree) {
                loops.close();
            }
            requests.onEnd(fault, isDirectoryFree);
        };
        ServerWorld connected = loops == null ? world.withViews(changes) : world.with(loops.network(), changes);
        ServerTuning tuning = ServerTuning.of(config);
        RegionServer server = RegionServer.open(serverOf(config), tuning, connected, faults);
        EmbeddedEngine engine = new EmbeddedEngine(server, requests, world.wallClock(), changes, loops);
        if (loops == null) { // A member may need others that this thread is yet to open.
            engine.awaitRecovery();
        }
        return engine;
    }

    /** The platform, with the embedder's clock for both time-outs and dates if there is one. */
    static ServerWorld worldOf(EngineConfig config) {
        ServerWorld real = ServerWorld.real();
        InstantSource clock = config.environment().clock();
        if (clock == null) {
            return real;
        }
        long startMs = clock.millis();
        NanoClock elapsed = SteadyClock.of(() -> TimeUnit.MILLISECONDS.toNanos(clock.millis() - startMs));
        return new ServerWorld(elapsed, clock::millis, real.entropy(), real.haltSwitch(), null, real.views());
    }

    static ServerConfig serverOf(EngineConfig config) {
        Cluster cluster = config.cluster();
        ServerConfig.Work work = new ServerConfig.Work(
                        layout(config), IdleChoice.BACK_OFF, config.planners(), config.heartbeatMs())
                .with(config.retention(), config.history());
        return new ServerConfig(
                cluster == null
                        ? raft(config, 1, List.of(new Member(1, "localhost", 0)), false)
                        : raft(config, cluster.memberId(), cluster.members(), cluster.isJoining()),
                Objects.requireNonNullElse(config.directory(), NO_DIRECTORY),
                cluster == null ? ServerConfig.Lanes.NONE : lanes(config, cluster),
                work,
                config.watcher().settings(),
                config.watcher().name(),
                cluster != null && cluster.isNonVoting(),
                config.maxLevel());
    }

    /**
     * The Raft settings of an engine. Heartbeats are frequent, since followers learn from them that an entry is
     * committed, and answer their own requests only then. A single voter elects itself at once, and its timeouts only
     * limit how long its disk may hang before it steps down.
     */
    private static RaftConfig raft(EngineConfig config, int memberId, List<Member> members, boolean isJoining) {
        // Any distance is allowed: the operator who promotes a member has chosen its location.
        RaftConfig.Options options = RaftConfig.Options.DEFAULT
                .withVotersWithin(RaftConfig.Options.ANY_DISTANCE)
                .withLease(NO_TRUST_IN_CLOCKS_PPM);
        boolean isInMemory = config.environment().isInMemory();
        options = isInMemory ? options.with(SNAPSHOTS_IN_MEMORY) : options;
        return new RaftConfig(
                CLUSTER_ID,
                config.region(),
                memberId,
                members,
                TIMING,
                isInMemory ? LIMITS_IN_MEMORY : RaftConfig.Limits.DEFAULT,
                isJoining ? options.joining() : options);
    }

    /** Requests arrive on the port after that of the log; the members are found by the same rule. */
    private static ServerConfig.Lanes lanes(EngineConfig config, Cluster cluster) {
        Member self = cluster.members().stream()
                .filter(member -> member.id() == cluster.memberId())
                .findFirst()
                .orElseThrow();
        String address = self.listenAddress().isEmpty() ? self.address() : self.listenAddress();
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address, colon + 1, address.length(), 10) + 1;
        Federation federation = config.federation();
        ServerConfig.Lanes lanes =
                new ServerConfig.Lanes(CLUSTER_ID, address.substring(0, colon + 1) + port, regions(config));
        List<String> joinAddresses = lanes.regions().stream()
                .flatMap(region -> region.servers().stream())
                .map(ServerLane::address)
                .toList();
        return federation == null
                ? lanes
                : lanes.with(new ServerConfig.Discovery(true, joinAddresses))
                        .withAuthoritativeRegion(federation.authoritativeRegion());
    }

    private static List<RegionLane> regions(EngineConfig config) {
        List<RegionLane> regions = new ArrayList<>(List.of(new RegionLane(config.region(), List.of())));
        Federation federation = config.federation();
        if (federation != null) {
            federation.regions().forEach((name, members) -> {
                if (!name.equals(config.region())) {
                    regions.add(new RegionLane(
                            name,
                            members.stream()
                                    .map(member -> new ServerLane(member.id(), requestAddress(member)))
                                    .toList()));
                }
            });
        }
        return regions;
    }

    /** Where a member accepts requests and other regions. */
    static String requestAddress(Member member) {
        return member.host() + ":" + (member.port() + 1);
    }

    /** What is wrong with the cluster; empty if nothing is. */
    private static String refusal(Cluster cluster) {
        int count = cluster.members().size();
        if (!cluster.isJoining() && (count % 2 == 0 || count > Membership.VOTERS_MAX)) {
            return "a cluster starts with 1, 3, 5 or 7 members, not " + count
                    + ": an engine that is added to one needs Cluster.joining()";
        }
        for (Member member : cluster.members()) {
            String host = member.host();
            if (cluster.credentials() == null && !host.equals("localhost") && !host.startsWith("127.")) {
                return "member " + member.id() + " is at " + host
                        + ", and connections beyond this machine need TLS: give the cluster credentials with tls()";
            }
        }
        return "";
    }

    private static ThreadLayout layout(EngineConfig config) {
        return switch (config.threads()) {
            case DEDICATED -> ThreadLayout.DEDICATED;
            case SHARED -> ThreadLayout.SHARED;
            case INVOKED -> ThreadLayout.INVOKED;
        };
    }
}
