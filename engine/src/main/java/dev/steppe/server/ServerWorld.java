package dev.steppe.server;

import dev.steppe.base.Api;
import dev.steppe.base.Entropy;
import dev.steppe.gateway.VariableReader;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a server: clocks, randomness, network and listeners.
 *
 * @param clock monotonic; used for every time-out
 * @param wallClock for times shown to people, and to detect that the machine was suspended
 * @param entropy a new random source for each owner; called only while servers are wired, by one thread
 * @param haltSwitch pressed once when a fault has stopped the server, which then ends by itself;
 *     {@link HaltSwitch#process()} ends the whole process, for a program that is only a server
 * @param network null: no network (one voter, no clients or regions)
 * @param views receives each new view
 * @param watch receives the progress of entries and plans
 * @param variables reads variables for the tasks of clients
 * @param declaresNamespaces whether this server makes its region refuse jobs in namespaces that nobody created; the
 *     region then does so for good
 * @param acls when other regions need tokens, and certificates of clients own no jobs
 */
@Api
public record ServerWorld(
        NanoClock clock,
        EpochClock wallClock,
        Supplier<Entropy> entropy,
        HaltSwitch haltSwitch,
        @Nullable Network network,
        ViewListener views,
        ServerWatch watch,
        VariableReader variables,
        boolean declaresNamespaces,
        AclEnforcement acls) {
    /** When a server enforces ACLs on its links. */
    public enum AclEnforcement {
        /** Once its region has ACLs, and until it has first copied an authoritative region. */
        AS_REGION,
        /** Also before that, when no token is valid. */
        ALWAYS,
        /** ACLs are turned off. */
        NEVER
    }

    /** The environment of a server that enforces ACLs once its region has any. */
    public ServerWorld(
            NanoClock clock,
            EpochClock wallClock,
            Supplier<Entropy> entropy,
            HaltSwitch haltSwitch,
            @Nullable Network network,
            ViewListener views,
            ServerWatch watch,
            VariableReader variables,
            boolean declaresNamespaces) {
        this(
                clock,
                wallClock,
                entropy,
                haltSwitch,
                network,
                views,
                watch,
                variables,
                declaresNamespaces,
                AclEnforcement.AS_REGION);
    }

    /** The environment of a server whose region accepts jobs in every namespace. */
    public ServerWorld(
            NanoClock clock,
            EpochClock wallClock,
            Supplier<Entropy> entropy,
            HaltSwitch haltSwitch,
            @Nullable Network network,
            ViewListener views,
            ServerWatch watch,
            VariableReader variables) {
        this(clock, wallClock, entropy, haltSwitch, network, views, watch, variables, false);
    }

    /** An environment without a {@link VariableReader}. */
    public ServerWorld(
            NanoClock clock,
            EpochClock wallClock,
            Supplier<Entropy> entropy,
            HaltSwitch haltSwitch,
            @Nullable Network network,
            ViewListener views,
            ServerWatch watch) {
        this(clock, wallClock, entropy, haltSwitch, network, views, watch, VariableReader.NONE);
    }

    /** An environment without a {@link ServerWatch}. */
    public ServerWorld(
            NanoClock clock,
            EpochClock wallClock,
            Supplier<Entropy> entropy,
            HaltSwitch haltSwitch,
            @Nullable Network network,
            ViewListener views) {
        this(clock, wallClock, entropy, haltSwitch, network, views, ServerWatch.NONE);
    }

    /**
     * How a server reaches others. The event loops may be shared by all servers of a process, but Raft and client
     * connections need separate loops.
     *
     * @param credentials the server's TLS material for all connections; null for plaintext, which is allowed only
     *     between loopback addresses
     * @param audit receives every connection that was refused
     * @param forwardBounds limits of the connections with clients, other servers' requests and other regions
     * @param isRaftLoopExclusive whether no other server uses {@code raftLoops}. In the shared layout, that loop then
     *     also runs the agents that replicate and force the log; close the server before the loops
     */
    public record Network(
            TcpLoops raftLoops,
            TcpLoops forwardLoops,
            @Nullable TlsCredentials credentials,
            LinkAudit audit,
            TcpConfig.Bounds forwardBounds,
            boolean isRaftLoopExclusive) {

        /** A network whose loops other servers may use as well. */
        public Network(
                TcpLoops raftLoops,
                TcpLoops forwardLoops,
                @Nullable TlsCredentials credentials,
                LinkAudit audit,
                TcpConfig.Bounds forwardBounds) {
            this(raftLoops, forwardLoops, credentials, audit, forwardBounds, false);
        }

        /** A network with the default limits. */
        public Network(
                TcpLoops raftLoops, TcpLoops forwardLoops, @Nullable TlsCredentials credentials, LinkAudit audit) {
            this(raftLoops, forwardLoops, credentials, audit, TcpConfig.Bounds.USUAL);
        }

        /** A copy with other limits for accepted links, in total and from one address. */
        public Network withLinks(int acceptedMax, int acceptedPerAddressMax) {
            TcpConfig.Bounds defaults = forwardBounds;
            return new Network(
                    raftLoops,
                    forwardLoops,
                    credentials,
                    audit,
                    new TcpConfig.Bounds(
                            defaults.frameMaxBytes(),
                            defaults.inFlightMaxBytes(),
                            defaults.inFlightMaxCount(),
                            acceptedMax,
                            acceptedPerAddressMax,
                            Math.min(acceptedMax, HANDSHAKES_MAX)),
                    isRaftLoopExclusive);
        }

        /** A copy for a server that is the only user of its Raft loop. */
        public Network withExclusiveRaftLoop() {
            return new Network(raftLoops, forwardLoops, credentials, audit, forwardBounds, true);
        }

        /** The most handshakes at a time; many clients connect at once when a server has started. */
        private static final int HANDSHAKES_MAX = 4_096;

        /** Plaintext between loopback addresses: demos and tests on one machine. */
        public static Network plaintextOnLoopback(TcpLoops raftLoops, TcpLoops forwardLoops) {
            return new Network(raftLoops, forwardLoops, null, LinkAudit.NONE);
        }

        /** Presses {@code server} if one of the loops fails, until the returned action is run. */
        Runnable stopsWith(HaltSwitch server) {
            Runnable raft = raftLoops.stopsWith(server);
            Runnable forward = forwardLoops.stopsWith(server);
            return () -> {
                raft.run();
                forward.run();
            };
        }

        TcpTransport raftLane(PeerIdentity self) {
            TcpTransport transport = lane("raft", raftLoops, TcpConfig.Bounds.USUAL, self);
            transport.announceBuild(OwnBuild.name());
            return transport;
        }

        TcpTransport forwardLane(PeerIdentity self) {
            return lane("forward", forwardLoops, forwardBounds, self);
        }

        private TcpTransport lane(String name, TcpLoops loops, TcpConfig.Bounds bounds, PeerIdentity self) {
            TcpConfig secured = TcpConfig.defaults(name).withBounds(bounds);
            TcpConfig config = credentials == null ? secured.withPlaintextLoopback() : secured;
            return new TcpTransport(loops, self, config, credentials, audit);
        }
    }

    /** Receives each view before all other readers, on the apply agent: must be quick; what it throws is logged. */
    @FunctionalInterface
    public interface ViewListener {
        /** {@code view} was applied by this server; its journal continues the view before. */
        void onView(StateView view);
    }

    /**
     * The platform's clocks and randomness, no network; a fault ends the server, is logged, and does not end the
     * process.
     */
    public static ServerWorld real() {
        return new ServerWorld(
                SystemClocks.nano(),
                SystemClocks.epoch(),
                SeededEntropy::fromSystem,
                HaltSwitch.log(),
                null,
                view -> {});
    }

    /** A copy whose randomness follows from {@code seed}; each owner gets a stream of its own. */
    public ServerWorld seeded(long seed) {
        SeededEntropy root = new SeededEntropy(seed);
        return new ServerWorld(
                clock, wallClock, root::split, haltSwitch, network, views, watch, variables, declaresNamespaces, acls);
    }

    /** A copy with a network and a listener for views. */
    public ServerWorld with(Network newNetwork, ViewListener newViews) {
        return new ServerWorld(
                clock,
                wallClock,
                entropy,
                haltSwitch,
                newNetwork,
                newViews,
                watch,
                variables,
                declaresNamespaces,
                acls);
    }

    /** A copy with another listener for views. */
    public ServerWorld withViews(ViewListener newViews) {
        return new ServerWorld(
                clock, wallClock, entropy, haltSwitch, network, newViews, watch, variables, declaresNamespaces, acls);
    }

    /** A copy with another halt switch. */
    public ServerWorld with(HaltSwitch newSwitch) {
        return new ServerWorld(
                clock, wallClock, entropy, newSwitch, network, views, watch, variables, declaresNamespaces, acls);
    }

    /** A copy with another wall clock. */
    public ServerWorld with(EpochClock newWallClock) {
        return new ServerWorld(
                clock, newWallClock, entropy, haltSwitch, network, views, watch, variables, declaresNamespaces, acls);
    }

    /** A copy with a listener for the progress of entries and plans. */
    public ServerWorld with(ServerWatch newWatch) {
        return new ServerWorld(
                clock, wallClock, entropy, haltSwitch, network, views, newWatch, variables, declaresNamespaces, acls);
    }

    /** A copy with a reader of variables. */
    public ServerWorld with(VariableReader newVariables) {
        return new ServerWorld(
                clock, wallClock, entropy, haltSwitch, network, views, watch, newVariables, declaresNamespaces, acls);
    }

    /** A copy with another enforcement of ACLs. */
    public ServerWorld with(AclEnforcement newAcls) {
        return new ServerWorld(
                clock, wallClock, entropy, haltSwitch, network, views, watch, variables, declaresNamespaces, newAcls);
    }

    /** A copy that {@link #declaresNamespaces}. */
    public ServerWorld withDeclaredNamespaces() {
        return new ServerWorld(clock, wallClock, entropy, haltSwitch, network, views, watch, variables, true, acls);
    }
}
