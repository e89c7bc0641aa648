package dev.steppe.sim.engine;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.leader.AgentWiring;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.queue.QueueView;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.rank.Shard;
import dev.steppe.region.RegionDirectory;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.sim.ServerProgram;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;

/** One process of a server: the production log, state machine and agents, wired as in the engine, and observed. */
final class EngineServer implements ServerProgram.ServerProcess {

    private final EngineWorld world;
    private final int memberId;
    private final AgentWiring wiring;
    private final ObservedMachine machine;
    private final RaftNode<CommandOutcome> node;
    private final LeaderAgent leader;
    private final List<Agent> agents;
    /** By the number of its arrival, how each open request ends if this server dies. */
    private final SortedMap<Long, Runnable> openRequests = new TreeMap<>();

    private long requestCount;
    private int activeAgentCount;
    private long ledTerm;
    private boolean isAlive = true;

    /** Opens a server that supports the apply levels up to {@code level}. */
    EngineServer(EngineWorld world, RaftConfig config, StorageDirectory directory, NodeWorld host, int level)
            throws OperatingFault {
        this.world = world;
        memberId = config.memberId();
        SortedMap<String, List<Integer>> members = new TreeMap<>();
        members.put(config.region(), config.members().stream().map(Member::id).toList());
        wiring = new AgentWiring(
                new RegionDirectory(config.region(), memberId, members),
                StateStore.ofEmptyLog().view(),
                this::onPublish);
        Watch watch = new Watch();
        machine = new ObservedMachine(wiring, world, level, watch::appliedEarly);
        NodeWorld watched = new NodeWorld(
                host.clock(), host.entropy(), host.haltSwitch(), host.transports(), watch, host.wallClock());
        node = RaftNode.open(config, directory, watched, machine, new Roles());
        EpochClock wallClock = world::wallClockMs;
        AgentWiring.Agents wired = wiring.wire(
                node,
                scheduling(world.setup().scheduling(), config.maxEntryBytes()),
                null,
                new AgentWiring.Environment(wallClock, watch, 0, host.entropy()));
        wired.connect(null);
        leader = wired.leader();
        // The checkers can judge most pairs of jobs only by age. The workloads turn sizes on in some seeds.
        leader.presetQueuePolicy(
                QueuePolicy.DEFAULT.toBuilder().smallFirst(Duration.ZERO).build());
        leader.beginEpochs(wallClock, host.entropy());
        if (world.servesAtEveryMember()) {
            leader.connect(new ForwardLinks(world, this, host.clock()));
        }
        agents = Stream.concat(node.agents().stream(), wired.all().stream()).toList();
        activeAgentCount = agents.indexOf(leader) + 1; // Planners, applier and search follow.
    }

    private static AgentWiring.Scheduling scheduling(Setup.Scheduling setup, int entryMaxBytes) {
        // Most setups let all planners race. Three come and go with the backlog, which a short one must cause here.
        int backlogMs = setup.plannerCount() == 3 ? 1 : 0;
        PlannerConfig planning = new PlannerConfig(
                        Shard.WHOLE, setup.planRowsMax(), PlannerConfig.DEFAULT.conditionSetsMax())
                .withEntryBytes(entryMaxBytes)
                .withBacklogMs(backlogMs);
        List<Planner> planners = IntStream.range(0, setup.plannerCount())
                .mapToObj(position -> new Planner(planning.at(position, setup.plannerCount())))
                .toList();
        return new AgentWiring.Scheduling(
                planners, ApplierConfig.Closing.NEVER, entryMaxBytes, setup.heartbeatMs(), setup.retention());
    }

    private void onPublish(StateView view) {
        checkCommitted(view.index(), "a published view");
        world.reference().compare(memberId, view);
        reached(Step.APPLIED);
    }

    private void checkCommitted(long index, String what) {
        world.findings().check(index <= machine.committedIndex(), "LD4", what + " shows the uncommitted entry", index);
    }

    /** What clients and the API get of this server. */
    private void checkCommitted(Answer response) {
        if (response instanceof GatewayMessage.Assigned all) {
            checkCommitted(all.index(), "an assignment");
        } else if (response instanceof GatewayMessage.AssignmentChanges changes) {
            checkCommitted(changes.index(), "an assignment");
        }
        QueueView queue = leader.queueView();
        if (queue != null) {
            checkCommitted(queue.view().index(), "the queue");
        }
    }

    private void reached(Step step) {
        if (ledTerm > 0) {
            world.faults().reached(step, this);
        }
    }

    int memberId() {
        return memberId;
    }

    /** The term that it leads, as far as it knows; 0 if it follows or is dead. */
    long ledTerm() {
        return ledTerm;
    }

    boolean isAlive() {
        return isAlive;
    }

    StateMachine<CommandOutcome> fsm() {
        return machine.fsm();
    }

    StateView view() {
        return wiring.published().get();
    }

    /** The log time of its next entry. That of a view stands still while nothing is written. */
    long nowMs() {
        return node.entryTimeMs();
    }

    void limitState(long budgetBytes) {
        leader.limitState(budgetBytes);
    }

    /** Passes a request to the leader agent; {@code onResponse} is called once. */
    void post(Ask request, Consumer<Answer> onResponse) {
        post(request, onResponse, respond -> new LeaderMessage.Request(request, false, respond));
    }

    /** The same for a request of this process, which a follower forwards. */
    void request(Ask request, Consumer<Answer> onResponse) {
        post(request, onResponse, respond -> new LeaderMessage.ToLeader(request, respond));
    }

    private void post(
            Ask request, Consumer<Answer> onResponse, Function<Consumer<Answer>, LeaderMessage.External> message) {
        long id = request.requestId();
        Runnable giveUp = () -> onResponse.accept(new GatewayMessage.Unknown(id, "the server died"));
        if (!isAlive) {
            giveUp.run();
            return;
        }
        long number = ++requestCount;
        openRequests.put(number, giveUp);
        Consumer<Answer> respond = response -> {
            world.findings().check(openRequests.remove(number) != null, "C2", "a second response", response);
            checkCommitted(response);
            world.leadership().responded(request, response, ledTerm, node.entryTimeMs());
            onResponse.accept(response);
        };
        if (!leader.post(message.apply(respond))) {
            respond.accept(new GatewayMessage.Busy(id));
        }
        world.group().wake(memberId);
    }

    void onLinkEvent(LinkEvent event) {
        if (isAlive && leader.postInternal(new LeaderMessage.FromServer(event))) {
            world.group().wake(memberId);
        }
    }

    void transferLeadership(int targetId) {
        var _ = node.transferLeadership(targetId, new ChangeListener() {
            @Override
            public void onDone() {}

            @Override
            public void onRefused(String reason) {}

            @Override
            public void onUnknown(String reason) {}
        });
        world.group().wake(memberId);
    }

    @Override
    public RaftNode<?> node() {
        return node;
    }

    @Override
    public List<Agent> agents() {
        return agents;
    }

    @Override
    public int activeAgentCount() {
        return activeAgentCount;
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public void ended() {
        isAlive = false;
        ledTerm = 0;
        openRequests.values().forEach(Runnable::run);
        openRequests.clear();
    }

    private final class Roles implements RoleListener {
        @Override
        public void onLeader(long term) {
            ledTerm = term;
            activeAgentCount = agents.size();
            world.tell("server " + memberId, "leads term " + term);
            world.leadership().began(term, node.entryTimeMs());
            wiring.onLeader(term);
        }

        @Override
        public void onFollower(long term, int leaderId) {
            ledTerm = 0;
            wiring.onFollower(term, leaderId);
        }
    }

    private final class Watch implements ServerWatch {
        /** The jobs of the plans that the applier has taken and not responded to. Look-up only. */
        private final Set<JobKey> plansInFlight = new HashSet<>();
        /** Taken from those: their plans have concluded an evaluation in the appended view, so the next may follow. */
        private final List<JobKey> concludedEarly = new ArrayList<>();

        private void appliedEarly(DirectBuffer bytes, CommandOutcome outcome) {
            if (outcome instanceof CommandOutcome.PlansJudged judged
                    && world.reference().decode(bytes) instanceof Command.CommitPlans commit) {
                for (int i = 0; i < judged.plans().size(); i++) {
                    Plan plan = commit.plans().get(i).plan();
                    if (plan.concludesAt() != 0 && judged.plans().get(i).isFull() && plansInFlight.remove(plan.job())) {
                        concludedEarly.add(plan.job());
                    }
                }
            }
            EngineServer.this.reached(Step.APPLIED_EARLY);
        }

        @Override
        public void reached(Station station, JobKey job) {
            if (station == Station.TAKEN) {
                world.leadership().planTaken(job, !plansInFlight.add(job));
            } else if (station == Station.LEASED) {
                world.write("server " + memberId, () -> "leases " + job);
                world.leadership().leased(job);
            }
            EngineServer.this.reached(Step.valueOf(station.name()));
        }

        @Override
        public void answered(JobKey job, PlanAnswer response) {
            // A plan that the log declines is answered ahead of the earlier plan that still awaits its commit.
            boolean isDeclined = response instanceof PlanAnswer.Unknown && plansInFlight.contains(job);
            if (isDeclined || !concludedEarly.remove(job)) {
                plansInFlight.remove(job);
            }
            world.write("server " + memberId, () -> "plan of " + job + ": " + response);
            world.leadership().planResponded(job, response);
            EngineServer.this.reached(Step.RESPONDED);
        }

        @Override
        public void repaired(JobKey job, String change) {
            world.findings().violate("PL23", "only the sweep has found that " + job + " has to " + change);
        }

        @Override
        public void searchFailed(Throwable fault) {
            world.findings().violate("P7", "the search for room has thrown " + fault);
        }

        @Override
        public void written(int writerId, long lastIndex, int byteCount) {
            EngineServer.this.reached(Step.WRITTEN);
        }

        @Override
        public void forced(int writerId, long tookNs) {
            EngineServer.this.reached(Step.FORCED);
        }

        @Override
        public void committed(int leaderId, long index) {
            EngineServer.this.reached(Step.COMMITTED);
        }
    }
}
