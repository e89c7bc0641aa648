package dev.steppe.server;

import dev.steppe.api.EngineEnvironment;
import dev.steppe.archive.Archive;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.Claims;
import dev.steppe.command.CommandOutcome;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.fsm.HistorySink;
import dev.steppe.fsm.ReplayAudit;
import dev.steppe.leader.AgentWiring;
import dev.steppe.leader.GuardedWatch;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.node.flight.EntryWatch;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.rank.Scorer;
import dev.steppe.rebalance.MoveRequests;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.spi.RolloutWatcherProvider;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Wires the parts of one server in this order: log and state, the agents of {@link AgentWiring}, connections. Nothing
 * runs before {@link RegionServer#open} hands the agents to their host.
 */
final class ServerWiring {
    /** Tickets begin at a random number of nine digits, which nobody mistakes for the short id of a row. */
    private static final long TICKET_BASE_MIN = 100_000_000;

    private static final String ACCEPT_REPLAY = "steppe.acceptReplay";
    private static final long TICKET_BASE_RANGE = 800_000_000;
    private static final String ARCHIVE_FOLDER = "archive";

    private final ServerConfig config;
    private final ServerTuning tuning;
    private final ServerWorld world;
    private final ServerMeter meter;
    private final AgentWiring agentWiring;
    private boolean isBeyondMaxLevel;

    /** Passes the progress of the log to the meter and to the embedder's watch. */
    private record MeteredWatch(ServerMeter meter, EntryWatch watch) implements EntryWatch {
        @Override
        public void written(int memberId, long lastIndex, int byteCount) {
            meter.onWritten(lastIndex, byteCount);
            watch.written(memberId, lastIndex, byteCount);
        }

        @Override
        public void forced(int memberId, long tookNs) {
            meter.onForced(tookNs);
            watch.forced(memberId, tookNs);
        }

        @Override
        public void committed(int memberId, long index) {
            meter.onCommitted(index);
            watch.committed(memberId, index);
        }
    }

    private ServerWiring(ServerConfig config, ServerTuning tuning, ServerWorld world) {
        this.config = config;
        this.tuning = tuning;
        this.world = world.with(new GuardedWatch(world.watch()));
        meter = new ServerMeter(world.clock());
        agentWiring = new AgentWiring(directory(), StateStore.ofEmptyLog().view(), this::onView);
    }

    static ServerParts wire(ServerConfig config, ServerTuning tuning, ServerWorld world) throws OperatingFault {
        return new ServerWiring(config, tuning, world).wire();
    }

    private ServerParts wire() throws OperatingFault {
        Archive archive = archive();
        ReplayAudit audit = new ReplayAudit(PluginChecks::installed, ServerWiring::warn, this::stopsAtLoss);
        StateMachine<CommandOutcome> fsm = agentWiring.newStateMachine(
                archive == null ? HistorySink.NONE : archive.recorder(),
                config.maxLevel(),
                audit,
                world.views() instanceof EntryViewListener listener ? listener::needsEveryEntry : () -> false);
        RaftNode<CommandOutcome> raft = open(fsm, archive);
        audit.replaysUpTo(raft.status().indexes().lastIndex());
        try {
            if (archive != null) {
                archive.open();
            } else if (!tuning.environment().isInMemory()) {
                Archive.delete(config.directory().resolve(ARCHIVE_FOLDER));
            }
            return wire(raft, archive);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (archive != null) {
                archive.close();
            }
            raft.close();
            throw fault;
        }
    }

    private RaftNode<CommandOutcome> open(StateMachine<CommandOutcome> fsm, @Nullable Archive archive)
            throws OperatingFault {
        try {
            return tuning.environment().isInMemory()
                    ? RaftNode.open(
                            config.raft(),
                            Objects.requireNonNullElseGet(tuning.memoryDisk(), MemoryDisk::new)
                                    .hold(),
                            nodeWorld(),
                            fsm,
                            agentWiring)
                    : RaftNode.open(config.raft(), config.directory(), nodeWorld(), fsm, agentWiring);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (archive != null) {
                archive.abandon(); // A snapshot may have opened it before the fault.
            }
            throw fault;
        }
    }

    /** The archive; null if no history is kept, and its library is then not needed. */
    private @Nullable Archive archive() {
        Path folder = config.directory().resolve(ARCHIVE_FOLDER);
        long clusterId = config.raft().clusterId();
        if (tuning.archiveMaxBytes() > 0) {
            return new Archive(folder, clusterId, tuning.archiveMaxBytes());
        }
        HistoryLimits limits = config.work().history();
        return limits.isNone() ? null : new Archive(folder, clusterId, limits);
    }

    private boolean stopsAtLoss(String loss) {
        if (Boolean.getBoolean(ACCEPT_REPLAY)) {
            warn(loss + "; continuing without it, since " + ACCEPT_REPLAY + " is set");
            return false;
        }
        String message = loss + ". The log in " + config.directory() + " is intact, but seems written with other"
                + " FeasibilityCheck plugins. Start with the former checks, and change them once the region is at level"
                + " 3 and this server has taken its snapshot. If they have not changed, or to give up such allocations,"
                + " start with -D" + ACCEPT_REPLAY + "=true";
        world.haltSwitch().halt(HaltSwitch.FAULT, message, new OperatingFault(message));
        return true;
    }

    private static void warn(String message) {
        System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, message);
    }

    private void onView(StateView view) {
        if (view.level() > config.maxLevel() && !isBeyondMaxLevel) {
            isBeyondMaxLevel = true;
            warn("this server is set to hold level " + config.maxLevel() + ", but region " + config.region()
                    + " is at level " + view.level() + " already, and a level is never lowered: remove max_level, or"
                    + " restore a backup from before the upgrade to go back");
        }
        meter.onApplied(view.index() - view.shift().index());
        world.watch().applied(config.raft().memberId(), view.index());
        try {
            world.views().onView(view);
        } catch (Throwable e) {
            CallbackFault.threw(world.views(), e);
        }
    }

    private NodeWorld nodeWorld() {
        ServerWorld.Network network = world.network();
        return new NodeWorld(
                world.clock(),
                world.entropy().get(),
                world.haltSwitch(),
                network == null ? null : network::raftLane,
                new MeteredWatch(meter, world.watch()),
                world.wallClock());
    }

    private ServerParts wire(RaftNode<CommandOutcome> node, @Nullable Archive archive) throws OperatingFault {
        Membership membership = node.status().group().membership();
        if (config.isNonVoting()
                && membership.voterCount() == 1
                && membership.isVoter(config.raft().memberId())) {
            throw new OperatingFault(
                    "server " + config.raft().memberId() + " is the only voter of its region and cannot"
                            + " be non-voting: add another server and promote it first");
        }
        node.leaseOnlyIf(() -> agentWiring.published().get().follows(ApplyRule.LEADERS_HOLD_LEASES));
        ShiftedLog raft = new ShiftedLog(node, agentWiring.published());
        long ticketBase = TICKET_BASE_MIN + world.entropy().get().nextBelow(TICKET_BASE_RANGE);
        AgentWiring.Agents wired = agentWiring.wire(
                raft,
                scheduling(),
                plugin(config.watcherName(), config.watcher()),
                new AgentWiring.Environment(
                        world.wallClock(),
                        world.watch(),
                        ticketBase,
                        world.entropy().get(),
                        meter));
        wired.limitHeap(Runtime.getRuntime().maxMemory());
        LeaderAgent leader = wired.leader();
        connectToWorld(leader);
        ExternalLinks forward = forward(raft, leader);
        wired.connect(forward);
        if (forward != null) {
            agentWiring.replicate(
                    config.lanes().authoritativeRegion(),
                    forward,
                    world.entropy().get());
        }
        leader.connect(new RegionMembers(config, world.clock(), raft, forward, world.network() == null));
        if (config.isNonVoting()) {
            leader.neverVote(config.raft().members().stream()
                    .filter(member -> member.id() == config.raft().memberId())
                    .findFirst()
                    .orElseThrow());
        }
        List<Agent> agents = new ArrayList<>(node.agents());
        agents.addAll(wired.all());
        if (archive != null && config.work().layout() != ThreadLayout.INVOKED) {
            agents.add(archive.agent()); // Without threads, the apply agent also writes the archive.
        }
        return new ServerParts(
                node,
                agentWiring.published(),
                leader,
                wired.federation(),
                wired.pendingRegistrations(),
                forward,
                archive,
                meter,
                agentWiring::requestedSnapshotIndex,
                wired::planners,
                agents);
    }

    private AgentWiring.Scheduling scheduling() {
        ServerConfig.Work work = config.work();
        int entryMaxBytes = config.raft().maxEntryBytes();
        PlannerConfig planning = PlannerConfig.DEFAULT.withEntryBytes(entryMaxBytes);
        List<Scorer> scorers = scorers(tuning.environment());
        PluginChecks checks = checks(tuning.environment());
        List<Planner> planners = new ArrayList<>();
        // Apply cannot re-run a check of neighbours, so plans that are made in parallel could together violate it.
        int count = checks.seeNeighbours() ? Math.min(1, config.plannerCount()) : config.plannerCount();
        if (count < config.plannerCount()) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.WARNING, "a NeighbourCheck is installed: this server uses one planner");
        }
        for (int i = 0; i < count; i++) {
            planners.add(new Planner(tuning.planning().apply(planning.at(i, count)), scorers, checks));
        }
        return new AgentWiring.Scheduling(
                planners, work.closing(), entryMaxBytes, tuning.heartbeatConfig(work), work.retention());
    }

    /**
     * The scorers for planners that belong together: new instances of the installed scorers, then those of the
     * environment.
     */
    static List<Scorer> scorers(EngineEnvironment environment) {
        Stream<Scorer> installed = ServiceLoader.load(Scorer.class, ServerWiring.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get);
        return Stream.concat(installed, environment.scorers().stream()).toList();
    }

    /** The installed checks, then those of the environment. */
    static PluginChecks checks(EngineEnvironment environment) {
        return new PluginChecks(Stream.concat(PluginChecks.installed().all().stream(), environment.checks().stream())
                .toList());
    }

    static AgentWiring.@Nullable Plugin plugin(String name, SortedMap<String, String> settings) throws OperatingFault {
        RolloutWatcherProvider provider = WatcherProviders.choose(WatcherProviders.installed(), name);
        if (provider == null) {
            return null;
        }
        try {
            return AgentWiring.Plugin.of(provider, settings);
        } catch (IllegalArgumentException refusal) {
            throw new OperatingFault(
                    "the rollout watcher " + provider.name() + " refuses its settings: " + refusal.getMessage(),
                    refusal);
        }
    }

    private RegionDirectory directory() {
        TreeMap<String, List<Integer>> servers = new TreeMap<>();
        servers.put(
                config.region(),
                config.raft().members().stream().map(member -> member.id()).toList());
        for (RegionLane region : config.lanes().regions()) {
            if (!region.region().equals(config.region()) || !region.servers().isEmpty()) {
                servers.put(
                        region.region(),
                        region.servers().stream().map(ServerLane::memberId).toList());
            }
        }
        return new RegionDirectory(config.region(), config.raft().memberId(), servers);
    }

    private void connectToWorld(LeaderAgent leader) {
        leader.limitState(tuning.stateMaxBytes());
        leader.keepExpiredTokens(tuning.expiredTokenMs());
        leader.connect(world.variables());
        ReservationConfig reservation = config.work().reservation();
        if (reservation != null) {
            leader.presetReservation(reservation);
        }
        QueuePolicy policy = tuning.queuePolicy();
        if (policy != null) {
            leader.presetQueuePolicy(policy);
        }
        TimeLimitPolicy timeLimits = tuning.timeLimits();
        if (timeLimits != null) {
            leader.presetTimeLimits(timeLimits);
        }
        if (world.declaresNamespaces()) {
            leader.declareNamespaces();
        }
        if (world.acls() != ServerWorld.AclEnforcement.AS_REGION) {
            boolean areEnforced = world.acls() == ServerWorld.AclEnforcement.ALWAYS;
            leader.enforce(new FederationState.Acls(view -> areEnforced, world.wallClock()::time));
        }
        leader.beginEpochs(world.wallClock(), world.entropy().get());
    }

    private @Nullable ExternalLinks forward(ShiftedLog raft, LeaderAgent leader) throws OperatingFault {
        ServerWorld.Network network = world.network();
        if (network == null || config.lanes().address().isEmpty()) {
            return null;
        }
        // A later incarnation ends the links of an earlier one, and a second cluster with this region's name looks like
        // one to the transport. Where regions may join, the directory decides instead.
        long incarnation = config.lanes().discovery().isEnabled()
                ? Long.MAX_VALUE
                : world.wallClock().time();
        PeerIdentity self = new PeerIdentity(
                config.lanes().federationId(),
                config.region(),
                PeerRole.SERVER,
                config.raft().memberId(),
                config.raft().clusterId(),
                incarnation);
        Transport lane = network.forwardLane(self);
        FailStop failStop = FailStop.of(world.haltSwitch());
        DirectoryStore store = new DirectoryStore(
                config, raft, agentWiring.published(), leader, world.entropy().get());
        RegionFederation directory = new RegionFederation(config, lane, failStop, leader, store, world.clock());
        ExternalLinks forward =
                new ExternalLinks(config, lane, network.credentials() != null, failStop, leader, directory, raft);
        try {
            forward.open();
            return forward;
        } catch (OperatingFault | RuntimeException | Error fault) {
            forward.close();
            throw fault;
        }
    }

    static MoveRequests moveRequests(EngineEnvironment environment) {
        return new MoveRequests(scorers(environment), checks(environment));
    }

    /** Plans moves by the checks of the planners. */
    static Rebalancer rebalancer(EngineEnvironment environment, Function<StateView, Claims> claims) {
        return new Rebalancer(checks(environment), scorers(environment), claims);
    }
}
