package dev.steppe.sim.region;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.leader.AgentWiring;
import dev.steppe.leader.FederationTasks;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.region.RegionDirectory;
import dev.steppe.region.RegionMessage;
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
    private static final int ENTRY_MAX_BYTES = 1 << 20;
    /** A server that is busy for longer than this continues in the next millisecond. */
    private static final int ROUNDS_MAX = 200;

    private final SimRegion region;
    private final SimRaft raft;
    private final AgentWiring wiring;
    private final LeaderAgent leader;
    private final List<Agent> agents;
    private boolean isWoken;

    SimServer(SimRegion region, int memberId, RegionDirectory directory) {
        this.region = region;
        raft = new SimRaft(region, this, memberId);
        wiring = new AgentWiring(directory, region.view(), view -> {});
        AgentWiring.Scheduling scheduling = new AgentWiring.Scheduling(
                List.of(new Planner(PlannerConfig.DEFAULT)),
                ApplierConfig.Closing.NEVER,
                ENTRY_MAX_BYTES,
                region.world().fleet().heartbeatMs(),
                Retention.DEFAULT);
        AgentWiring.Agents wired = wiring.wire(
                raft,
                scheduling,
                region.world().plugin().create(region.world().setting()),
                new AgentWiring.Environment(region::clockMs, new PlanWatch(), 0, () -> 0));
        wired.connect(new Links());
        leader = wired.leader();
        agents = wired.all();
    }

    /** Writes into the trace why plans are refused. */
    private final class PlanWatch implements ServerWatch {
        @Override
        public void answered(JobKey job, PlanAnswer response) {
            if (!(response instanceof PlanAnswer.Committed)) {
                region.world().write(region.name(), "plan: " + response);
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

    /** Makes {@code source} authoritative. Like an agent, the server then declares its namespaces. */
    void replicateFrom(String source) {
        leader.declareNamespaces();
        wiring.replicate(source, new Links(), region.world()::uniqueNumber);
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
        wiring.onLeader(term);
        wake();
    }

    void follow(long term, int leaderId) {
        raft.follow(term, leaderId);
        wiring.onFollower(term, leaderId);
        wake();
    }

    void publish(StateView view) {
        wiring.publish(view);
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
