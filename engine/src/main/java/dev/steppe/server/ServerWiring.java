package dev.steppe.server;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.archive.Archive;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.leader.ApplierAgent;
import dev.steppe.leader.DeploymentWatcher;
import dev.steppe.leader.EpochStarter;
import dev.steppe.leader.FederationTasks;
import dev.steppe.leader.GarbageCollector;
import dev.steppe.leader.GuardedWatch;
import dev.steppe.leader.HeartbeatConfig;
import dev.steppe.leader.HeartbeatMonitor;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.leader.LeaderTasks;
import dev.steppe.leader.PendingRegistrations;
import dev.steppe.leader.PeriodicJobs;
import dev.steppe.leader.PlannerAgent;
import dev.steppe.leader.Proposals;
import dev.steppe.leader.RequestHandler;
import dev.steppe.leader.RequestValidator;
import dev.steppe.leader.ViewSink;
import dev.steppe.leader.WatcherAgent;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.time.LogShift;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.rank.Scorer;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Wires the parts of one server in this order: log and state, leader tasks, planners, rollout watcher, connections.
 * Nothing runs before {@link RegionServer#open} hands the agents to their host.
 */
final class ServerWiring {
    private static final int MAILS_MAX = 65_536;
    private static final int VIEWS_MAX = 4_096;
    private static final int LEADER_PROPOSALS_MAX = 4_096;
    /** Tickets begin at a random number of nine digits, which nobody takes for the short id of a row. */
    private static final long TICKET_BASE_MIN = 100_000_000;

    private static final long TICKET_BASE_RANGE = 800_000_000;
    private static final String ARCHIVE_FOLDER = "archive";
    private static final String NO_WATCHER =
            "no rollout watcher is on the class path of this server: a multi-region job"
                    + " cannot be rolled out; add the plugin, or leave out the Multiregion block";

    private final ServerConfig config;
    private final ServerWorld world;
    private final WakeupSignal leaderSignal = new WakeupSignal();
    private final Mailbox<LeaderMessage.Internal> leaderInbox = new Mailbox<>(MAILS_MAX, leaderSignal);
    private final Roles roles;

    private ServerWiring(ServerConfig config, ServerWorld world) {
        this.config = config;
        roles = new Roles(config.raft().memberId());
        this.world = world.with(new GuardedWatch(world.watch()));
    }

    static ServerParts wire(ServerConfig config, ServerWorld world) throws OperatingFault {
        return new ServerWiring(config, world).wire();
    }

    private ServerParts wire() throws OperatingFault {
        Published<StateView> published = new Published<>(StateStore.ofEmptyLog().view());
        ViewSink views = new ViewSink(published, VIEWS_MAX, leaderSignal, this::onView);
        Archive archive = archive();
        EngineFsm fsm =
                EngineFsm.ofLog(views.andThen(roles::onView), archive == null ? HistorySink.NONE : archive.recorder());
        RaftNode<CommandOutcome> raft = open(fsm, archive);
        try {
            if (archive != null) {
                archive.open();
            }
            return wire(raft, published, views, archive);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (archive != null) {
                archive.close();
            }
            raft.close();
            throw fault;
        }
    }

    private RaftNode<CommandOutcome> open(EngineFsm fsm, @Nullable Archive archive) throws OperatingFault {
        try {
            return RaftNode.open(config.raft(), config.directory(), nodeWorld(), fsm, roles);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (archive != null) {
                archive.abandon(); // A snapshot may have opened it before the fault.
            }
            throw fault;
        }
    }

    /** Null if no history is kept; its library is then not needed. */
    private @Nullable Archive archive() {
        HistoryLimits limits = config.work().history();
        return limits.isNone()
                ? null
                : new Archive(
                        config.directory().resolve(ARCHIVE_FOLDER),
                        config.raft().clusterId(),
                        limits);
    }

    private void onView(StateView view) {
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
                world.watch(),
                world.wallClock());
    }

    private ServerParts wire(
            RaftNode<CommandOutcome> node, Published<StateView> published, ViewSink views, @Nullable Archive archive)
            throws OperatingFault {
        ShiftedLog raft = new ShiftedLog(node, published);
        Proposals proposals = new Proposals(raft, leaderInbox, LEADER_PROPOSALS_MAX);
        RolloutWatcherProvider provider = WatcherProviders.choose(WatcherProviders.installed(), config.watcherName());
        FederationState state =
                new FederationState(FederationState.Timing.DEFAULT, directory(), provider == null ? NO_WATCHER : "");
        state.numberTicketsAbove(TICKET_BASE_MIN + world.entropy().get().nextBelow(TICKET_BASE_RANGE));
        FederationTasks federation =
                new FederationTasks(config.region(), raft, state, proposals, leaderInbox, published);
        ApplierAgent applier = new ApplierAgent(
                raft,
                published,
                ApplierConfig.DEFAULT
                        .with(config.work().closing())
                        .withBytesMax(config.raft().maxEntryBytes()),
                world.watch(),
                world.entropy().get());
        List<PlannerAgent> planners = new ArrayList<>();
        LeaderTasks leaderTasks = new LeaderTasks(
                proposals,
                new DeploymentWatcher(provider == null),
                heartbeats(),
                new PeriodicJobs(world.wallClock()),
                new GarbageCollector(config.work().retention()),
                planners);
        List<Scorer> scorers = scorers();
        PlannerConfig planning =
                PlannerConfig.DEFAULT.withEntryBytes(config.raft().maxEntryBytes());
        for (int i = 0; i < config.work().planners(); i++) {
            Planner planner = new Planner(planning.at(i, config.work().planners()), scorers);
            planners.add(new PlannerAgent(i, planner, published, applier, leaderSignal, world.watch()));
        }
        RequestValidator validator = new RequestValidator(config.raft().maxEntryBytes());
        PendingRegistrations pendingRegistrations = new PendingRegistrations();
        RequestHandler handler = new RequestHandler(
                config.region(), validator, proposals, federation, leaderTasks, pendingRegistrations);
        LeaderAgent leader = new LeaderAgent(new LeaderAgent.Parts(
                raft, leaderSignal, leaderInbox, views, published, proposals, federation, leaderTasks, handler));
        connectToWorld(leader, proposals);
        WatcherAgent watching = provider == null
                ? null
                : new WatcherAgent(
                        new WatcherAgent.Plugin(
                                firstWatcher(provider),
                                () -> provider.create(config.watcher()),
                                provider.spiVersion() > 0,
                                state.regions()),
                        raft,
                        intent -> leader.post(new LeaderMessage.Intent(intent)));
        ExternalLinks forward = forward(leader);
        federation.connect(forward, watching);
        leader.connect(new RegionMembers(config, world.clock(), raft, forward, world.network() == null));
        roles.connect(leader, applier);
        List<Agent> agents = agents(node, leader, applier, planners, watching);
        if (archive != null && config.work().layout() != ThreadLayout.INVOKED) {
            agents.add(archive.agent()); // Without threads, the apply agent also writes the archive.
        }
        return new ServerParts(node, published, leader, federation, pendingRegistrations, forward, archive, agents);
    }

    /** New scorers of the embedder, for planners that belong together. */
    static List<Scorer> scorers() {
        return ServiceLoader.load(Scorer.class, ServerWiring.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    private @Nullable HeartbeatMonitor heartbeats() {
        long intervalMs = config.work().heartbeatMs();
        return intervalMs == 0 ? null : new HeartbeatMonitor(HeartbeatConfig.every(intervalMs));
    }

    private static List<Agent> agents(
            RaftNode<CommandOutcome> raft,
            LeaderAgent leader,
            ApplierAgent applier,
            List<PlannerAgent> planners,
            @Nullable WatcherAgent watching) {
        List<Agent> agents = new ArrayList<>(raft.agents());
        agents.add(leader);
        agents.addAll(planners);
        agents.add(applier);
        if (watching != null) {
            agents.add(watching);
        }
        return agents;
    }

    private RolloutWatcher firstWatcher(RolloutWatcherProvider provider) throws OperatingFault {
        try {
            return provider.create(config.watcher());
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

    private void connectToWorld(LeaderAgent leader, Proposals proposals) {
        leader.connect(world.variables());
        ReservationConfig reservation = config.work().reservation();
        if (reservation != null) {
            leader.presetReservation(reservation);
        }
        if (world.declaresNamespaces()) {
            leader.declareNamespaces();
        }
        leader.connect(
                new EpochStarter(proposals, world.wallClock(), world.entropy().get()));
    }

    private @Nullable ExternalLinks forward(LeaderAgent leader) throws OperatingFault {
        ServerWorld.Network network = world.network();
        if (network == null || config.lanes().address().isEmpty()) {
            return null;
        }
        PeerIdentity self = new PeerIdentity(
                config.lanes().federationId(),
                config.region(),
                PeerRole.SERVER,
                config.raft().memberId(),
                config.raft().clusterId(),
                world.wallClock().time());
        ExternalLinks forward = new ExternalLinks(
                config,
                network.forwardLane(self),
                network.credentials() != null,
                FailStop.of(world.haltSwitch()),
                leader);
        try {
            forward.open();
            return forward;
        } catch (OperatingFault | RuntimeException | Error fault) {
            forward.close();
            throw fault;
        }
    }

    /** Forwards changes of role from the apply agent to the agents that act on them. */
    private static final class Roles implements RoleListener {
        private final int memberId;
        private @Nullable LeaderAgent leader;
        private @Nullable ApplierAgent applier;
        private LogShift shift = LogShift.NONE;
        /** Raft's term if this server leads; 0 otherwise. */
        private long ledTerm;

        private Roles(int memberId) {
            this.memberId = memberId;
        }

        void connect(LeaderAgent newLeader, ApplierAgent newApplier) {
            leader = newLeader;
            applier = newApplier;
        }

        /** A restore begins a term for the leader's tasks, which then know nothing of the state before it. */
        void onView(StateView view) {
            boolean isRestored = view.shift().term() != shift.term();
            shift = view.shift();
            long term = ledTerm;
            if (isRestored && term != 0) {
                onFollower(term, memberId);
                onLeader(term);
            }
        }

        @Override
        public void onLeader(long term) {
            ledTerm = term;
            changeRole(term + shift.term(), new LeaderMessage.Lead(term + shift.term()));
        }

        @Override
        public void onFollower(long term, int leaderId) {
            ledTerm = 0;
            changeRole(term + shift.term(), new LeaderMessage.Follow(leaderId));
        }

        private void changeRole(long term, LeaderMessage.Internal change) {
            LeaderAgent leaderAgent = leader;
            ApplierAgent applierAgent = applier;
            if (leaderAgent == null || applierAgent == null) {
                return; // Not running yet: this server cannot lead before the agents have started.
            }
            if (!applierAgent.changeTerm(term) || !leaderAgent.postInternal(change)) {
                throw Invariant.broken("the mailbox is full, a change of role is lost: term", term);
            }
        }
    }
}
