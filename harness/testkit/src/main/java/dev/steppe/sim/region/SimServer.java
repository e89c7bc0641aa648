package dev.steppe.sim.region;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.leader.ApplierAgent;
import dev.steppe.leader.DeploymentWatcher;
import dev.steppe.leader.FederationTasks;
import dev.steppe.leader.GarbageCollector;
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
import dev.steppe.model.job.JobKey;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.region.FederationState;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.RegionMessage;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import dev.steppe.transport.Link;
import java.util.List;
import org.agrona.concurrent.Agent;

/**
 * The agents of one server as the engine wires them, on a simulated log. They run in turn until none has work left.
 * Owned by the simulation.
 */
final class SimServer {
    private static final int MAILS_MAX = 8_192;
    private static final int VIEWS_MAX = 1_024;
    private static final int PROPOSALS_MAX = 1_024;
    private static final int ENTRY_MAX_BYTES = 1 << 20;
    /** A server that is busy for longer than this continues in the next millisecond. */
    private static final int ROUNDS_MAX = 200;

    private final SimRegion region;
    private final SimRaft raft;
    private final Mailbox<LeaderMessage.Internal> leaderInbox = new Mailbox<>(MAILS_MAX);
    private final ViewSink views;
    private final ApplierAgent applier;
    private final LeaderAgent leader;
    private final List<Agent> agents;
    private boolean isWoken;

    SimServer(SimRegion region, int memberId, RegionDirectory directory) {
        this.region = region;
        raft = new SimRaft(region, this, memberId);
        Published<StateView> published = new Published<>(region.view());
        WakeupSignal signal = new WakeupSignal(); // No thread waits for it.
        views = new ViewSink(published, VIEWS_MAX, signal, view -> {});
        Proposals proposals = new Proposals(raft, leaderInbox, PROPOSALS_MAX);
        FederationState state = new FederationState(FederationState.Timing.DEFAULT, directory, "");
        FederationTasks federation = new FederationTasks(region.name(), raft, state, proposals, leaderInbox, published);
        applier = new ApplierAgent(raft, published, ApplierConfig.DEFAULT, new PlanWatch());
        PlannerAgent planner =
                new PlannerAgent(0, new Planner(PlannerConfig.DEFAULT), published, applier, signal, ServerWatch.NONE);
        LeaderTasks tasks = new LeaderTasks(
                proposals,
                new DeploymentWatcher(false),
                new HeartbeatMonitor(
                        HeartbeatConfig.every(region.world().fleet().heartbeatMs())),
                new PeriodicJobs(region::clockMs),
                new GarbageCollector(Retention.DEFAULT),
                List.of(planner));
        RequestHandler handler = new RequestHandler(
                region.name(),
                new RequestValidator(ENTRY_MAX_BYTES),
                proposals,
                federation,
                tasks,
                new PendingRegistrations());
        leader = new LeaderAgent(new LeaderAgent.Parts(
                raft, signal, leaderInbox, views, published, proposals, federation, tasks, handler));
        SimPlugin plugin = region.world().plugin();
        Setting setting = region.world().setting();
        WatcherAgent watcher = new WatcherAgent(
                new WatcherAgent.Plugin(
                        plugin.create(setting),
                        () -> plugin.create(setting),
                        plugin.provider().spiVersion() > 0,
                        state.regions()),
                raft,
                intent -> leader.post(new LeaderMessage.Intent(intent)));
        federation.connect(new Links(), watcher);
        agents = List.of(leader, planner, applier, watcher);
    }

    /** Writes into the trace why plans are refused. */
    private final class PlanWatch implements ServerWatch {
        @Override
        public void answered(JobKey job, PlanAnswer answer) {
            if (!(answer instanceof PlanAnswer.Committed)) {
                region.world().write(region.name(), "plan: " + answer);
            }
        }
    }

    /** Messages to other regions; connections need no attention here. */
    private final class Links implements FederationTasks.RegionLinks {
        @Override
        public void send(String toRegion, int memberId, RegionMessage message) {
            region.world().send(region, raft.memberId(), toRegion, memberId, message);
        }

        @Override
        public void onUp(Link link) {}

        @Override
        public void onDown(Link link) {}
    }

    int memberId() {
        return raft.memberId();
    }

    /** Whether it believes to lead; a newer leader may exist already. */
    boolean isLeading() {
        return raft.isLeading();
    }

    void lead(long term) {
        raft.lead(term);
        changeRole(term, new LeaderMessage.Lead(term));
    }

    void follow(long term, int leaderId) {
        raft.follow(term, leaderId);
        changeRole(term, new LeaderMessage.Follow(leaderId));
    }

    private void changeRole(long term, LeaderMessage.Internal change) {
        if (!applier.changeTerm(term) || !leader.postInternal(change)) {
            throw new IllegalStateException("a change of role did not fit into a mailbox");
        }
        wake();
    }

    void publish(StateView view) {
        views.accept(view);
        wake();
    }

    void post(LeaderMessage.External message) {
        leader.post(message);
        wake();
    }

    /** Runs the agents as soon as the current event is over. */
    void wake() {
        if (!isWoken) {
            isWoken = true;
            region.world().after(0, this::work);
        }
    }

    private void work() {
        isWoken = false;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            if (!runAgents()) {
                return;
            }
        }
        isWoken = true;
        region.world().after(1, this::work);
    }

    private boolean runAgents() {
        int workCount = 0;
        try {
            for (Agent agent : agents) {
                workCount += agent.doWork();
            }
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return workCount > 0;
    }
}
