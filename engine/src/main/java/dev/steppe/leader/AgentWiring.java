package dev.steppe.leader;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.base.Entropy;
import dev.steppe.base.Invariant;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.HistorySink;
import dev.steppe.fsm.ReplayAudit;
import dev.steppe.leader.job.DeploymentWatcher;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.leader.node.HeartbeatMonitor;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.retention.Retention;
import dev.steppe.model.time.LogShift;
import dev.steppe.planner.Planner;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import dev.steppe.replication.Authority;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Wires the agents of one server to a log, real or simulated. The wiring exists before the log, which needs it as the
 * receiver of views and changes of role; {@link #wire} then creates the agents, once. Views and changes of role arrive
 * on the thread that applies the log.
 */
public final class AgentWiring implements RoleListener {
    private static final int MAILS_MAX = 65_536;
    private static final int VIEWS_MAX = 4_096;
    private static final int PROPOSALS_MAX = 4_096;
    private static final String NO_WATCHER =
            "no rollout watcher is on the class path of this server: a multi-region job"
                    + " cannot be rolled out; add the plugin, or leave out the Multiregion block";

    private final RegionDirectory directory;
    private final WakeupSignal signal = new WakeupSignal();
    private final Published<StateView> published;
    private final ViewSink<StateView> views;
    private final ViewSink<AppendedView> appendedViews;
    private @Nullable Agents agents;
    private @Nullable RaftServer<CommandOutcome> log;
    private volatile long requestedSnapshotIndex;
    private LogShift shift = LogShift.NONE;
    /** Raft's term if this server leads; 0 otherwise. */
    private long ledTerm;

    /**
     * How a leader schedules.
     *
     * @param entryMaxBytes the size of the largest entry that the log accepts
     * @param heartbeats null if nodes send none
     */
    public record Scheduling(
            List<Planner> planners,
            ApplierConfig.Closing closing,
            int entryMaxBytes,
            @Nullable HeartbeatConfig heartbeats,
            Retention retention) {
        /** Creates the settings for heartbeats every {@code heartbeatMs}; 0 if nodes send none. */
        public Scheduling(
                List<Planner> planners,
                ApplierConfig.Closing closing,
                int entryMaxBytes,
                long heartbeatMs,
                Retention retention) {
            this(
                    planners,
                    closing,
                    entryMaxBytes,
                    heartbeatMs == 0 ? null : HeartbeatConfig.every(heartbeatMs),
                    retention);
        }
    }

    /**
     * The rollout watcher of a server.
     *
     * @param replacement creates a watcher in place of one that has failed
     */
    public record Plugin(RolloutWatcher first, Supplier<RolloutWatcher> replacement, int spiVersion) {
        /** Creates the first watcher now, so that the provider's refusal of {@code settings} reaches the caller. */
        public static Plugin of(RolloutWatcherProvider provider, SortedMap<String, String> settings) {
            return new Plugin(provider.create(settings), () -> provider.create(settings), provider.spiVersion());
        }
    }

    /**
     * What the agents know of the world outside.
     *
     * @param ticketBase the tickets of multi-region submissions are numbered above it
     * @param entropy chooses where the sequence numbers of plans begin in each term
     */
    public record Environment(
            EpochClock wallClock, ServerWatch watch, long ticketBase, Entropy entropy, ServerMeter meter) {
        /** Creates the environment for a simulated log, whose stages take no time. */
        public Environment(EpochClock wallClock, ServerWatch watch, long ticketBase, Entropy entropy) {
            this(wallClock, watch, ticketBase, entropy, new ServerMeter(() -> 0));
        }
    }

    /** The agents of one server, not yet running. */
    public static final class Agents {
        private final LeaderAgent leader;
        private final List<PlannerAgent> planners;
        private final ApplierAgent applier;
        private final SearchAgent searches;
        private final @Nullable WatcherAgent watcher;
        private final PendingRegistrations pendingRegistrations;
        private final List<Agent> all = new ArrayList<>();

        private Agents(
                LeaderAgent leader,
                List<PlannerAgent> planners,
                ApplierAgent applier,
                SearchAgent searches,
                @Nullable WatcherAgent watcher,
                PendingRegistrations pendingRegistrations) {
            this.leader = leader;
            this.planners = planners;
            this.applier = applier;
            this.searches = searches;
            this.watcher = watcher;
            this.pendingRegistrations = pendingRegistrations;
            all.add(leader);
            all.addAll(planners);
            all.add(applier);
            all.add(searches);
            if (watcher != null) {
                all.add(watcher);
            }
        }

        /** The agent that receives all requests. */
        public LeaderAgent leader() {
            return leader;
        }

        /**
         * The current planners, for the thread that runs all agents. A planner that the caller retains keeps rows on
         * the heap.
         */
        public List<Planner> planners() {
            return planners.stream().map(PlannerAgent::planner).toList();
        }

        /** The tasks of multi-region jobs. */
        public FederationTasks federation() {
            return leader.federation();
        }

        /** The nodes whose registration is not applied yet. */
        public PendingRegistrations pendingRegistrations() {
            return pendingRegistrations;
        }

        /** All agents, in the order of one duty cycle. */
        public List<Agent> all() {
            return List.copyOf(all);
        }

        /** Sets the size of the heap, which bounds the searches for room. Call it before the agents run. */
        public void limitHeap(long heapBytes) {
            searches.limitHeap(heapBytes);
        }

        /** Sets how messages reach other regions; null if there are none. Call it before the agents run. */
        public void connect(FederationTasks.@Nullable RegionLinks links) {
            leader.federation().connect(links, watcher);
        }
    }

    /**
     * A server whose state is {@code first}; {@code listener} receives each later committed view just before it is
     * published.
     */
    public AgentWiring(RegionDirectory directory, StateView first, Consumer<StateView> listener) {
        this.directory = directory;
        published = new Published<>(first);
        views = new ViewSink<>(published, VIEWS_MAX, signal, listener);
        appendedViews = new ViewSink<>(new Published<>(AppendedView.ofCommitted(first)), VIEWS_MAX, signal, view -> {});
    }

    /**
     * The state machine for a log from its first entry, which passes its views to this wiring; {@code history} receives
     * allocations that are collected. On a leader it applies entries before their commit, for the planners alone.
     */
    public SpeculativeStateMachine<CommandOutcome> newStateMachine(HistorySink history) {
        return newStateMachine(history, ApplyRule.NEWEST_LEVEL, ReplayAudit.silent(), () -> false);
    }

    /**
     * Creates the state machine for a server that agrees to no level above {@code maxLevel}. It publishes a view for
     * each command while {@code needsEveryEntry} holds.
     */
    public SpeculativeStateMachine<CommandOutcome> newStateMachine(
            HistorySink history, int maxLevel, ReplayAudit audit, BooleanSupplier needsEveryEntry) {
        SpeculativeFsm fsm = new SpeculativeFsm(this::onAppended, this::onCommitted, history, maxLevel, audit);
        fsm.onSnapshotRequested(this::requestSnapshot);
        fsm.publishEveryEntryWhile(needsEveryEntry);
        return fsm;
    }

    /** Makes this server take a snapshot of its committed state; ignored before {@link #wire}. */
    private void requestSnapshot() {
        if (log != null) {
            StateView view = published.get();
            requestedSnapshotIndex = view.index() - view.shift().index();
            log.snapshotNow();
        }
    }

    /** The index of the log at which a snapshot was last requested; 0 if never. Any thread. */
    public long requestedSnapshotIndex() {
        return requestedSnapshotIndex;
    }

    /** The newest committed view. */
    public Published<StateView> published() {
        return published;
    }

    /** Creates the agents. Without a {@code plugin} the server refuses multi-region jobs. */
    public Agents wire(
            RaftServer<CommandOutcome> raft, Scheduling scheduling, @Nullable Plugin plugin, Environment environment) {
        log = raft;
        String region = directory.own();
        Mailbox<LeaderMessage.Internal> inbox = new Mailbox<>(MAILS_MAX, signal);
        Proposals proposals = new Proposals(raft, inbox, PROPOSALS_MAX);
        FederationState state =
                new FederationState(FederationState.Timing.DEFAULT, directory, plugin == null ? NO_WATCHER : "");
        state.numberTicketsAbove(environment.ticketBase());
        FederationTasks federation = new FederationTasks(region, raft, state, proposals, inbox, published);
        ApplierConfig config =
                ApplierConfig.DEFAULT.with(scheduling.closing()).withBytesMax(scheduling.entryMaxBytes());
        ApplierAgent applier = new ApplierAgent(raft, published, config, environment);
        List<PlannerAgent> planners = new ArrayList<>();
        for (Planner planner : scheduling.planners()) {
            planners.add(new PlannerAgent(
                    planners.size(),
                    planner,
                    new PlanVerifier(),
                    appendedViews.published(),
                    applier,
                    signal,
                    environment));
        }
        HeartbeatConfig heartbeats = scheduling.heartbeats();
        SearchAgent searches = new SearchAgent(inbox, environment.watch());
        LeaderTasks tasks = new LeaderTasks(
                proposals,
                new DeploymentWatcher(plugin == null),
                heartbeats == null ? null : new HeartbeatMonitor(heartbeats),
                environment.wallClock(),
                scheduling.retention(),
                new StateBudget(raft),
                new EvaluationDispatcher(proposals, appendedViews, planners, environment),
                searches);
        federation.admitBy(tasks);
        RequestValidator validator = new RequestValidator(proposals.codec(), scheduling.entryMaxBytes());
        PendingRegistrations pending = new PendingRegistrations();
        RequestHandler handler =
                new RequestHandler(region, validator, proposals, federation, tasks, pending, environment.wallClock());
        LeaderAgent leader = new LeaderAgent(
                new LeaderAgent.Parts(raft, signal, inbox, views, published, proposals, federation, tasks, handler));
        proposals.admitBy(new JobAdmission(published::get, leader::isCurrentLeader));
        leader.enforce(new FederationState.Acls(leader.replication()::hasAclsIn, environment.wallClock()::time));
        addBudget(environment.meter(), tasks.admission());
        environment.meter().addBacklog("requests", leader::requestCount);
        environment.meter().addBacklog("proposals", proposals::backlogCount);
        environment.meter().addBacklog("plans", applier::waitingCount);
        WatcherAgent watcher = plugin == null
                ? null
                : new WatcherAgent(
                        plugin, state.regions(), raft, intent -> leader.post(new LeaderMessage.Intent(intent)));
        agents = new Agents(leader, planners, applier, searches, watcher, pending);
        return agents;
    }

    private void addBudget(ServerMeter meter, BudgetAdmission admission) {
        meter.addBudget(
                () -> admission.budget().usage(published.get()),
                admission::refusedCount,
                admission.trimmer()::trimCount);
    }

    /**
     * Lets the server replicate with other regions. Call it after {@link #wire}, before the agents run.
     *
     * @param authoritativeRegion empty if there is none
     * @param entropy for the leader agent alone
     */
    public void replicate(String authoritativeRegion, FederationTasks.RegionLinks links, Entropy entropy) {
        Authority authority = new Authority(directory.own(), authoritativeRegion);
        Objects.requireNonNull(agents)
                .leader
                .replication()
                .connect(new ReplicationTasks.Wiring(authority, directory, links, entropy));
    }

    /** Publishes a view of a state machine that applies only committed entries. */
    public void publish(StateView view) {
        onAppended(AppendedView.ofCommitted(view));
        onCommitted(view);
    }

    private void onAppended(AppendedView view) {
        if (ledTerm == 0) {
            appendedViews.published().publish(view); // A follower drains no journals.
        } else {
            appendedViews.accept(view);
        }
    }

    /**
     * Publishes a committed view. A restore begins a new term for the leader's tasks, so that they forget the old
     * state.
     */
    private void onCommitted(StateView view) {
        views.accept(view);
        boolean isRestored = view.shift().term() != shift.term();
        shift = view.shift();
        long term = ledTerm;
        if (isRestored && term != 0) {
            onFollower(term, directory.ownMemberId());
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
        Agents wired = agents;
        if (wired == null) {
            return; // Not running yet: this server cannot lead before the agents have started.
        }
        if (!wired.applier.changeTerm(term) || !wired.leader.postInternal(change)) {
            throw Invariant.broken("the mailbox is full, a change of role is lost: term", term);
        }
    }
}
