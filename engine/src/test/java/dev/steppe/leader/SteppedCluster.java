package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.model.job.Job;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.region.RegionDirectory;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;

/** Three servers on the calling thread; messages arrive and time passes only when the test says so. */
final class SteppedCluster implements AutoCloseable {
    private static final String REGION = "north";
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final RaftConfig.Limits LIMITS = new RaftConfig.Limits(1 << 20, 4_096, 256 << 10, 256 << 10);

    final List<Server> servers = new ArrayList<>();
    private final MemoryNetwork network = new MemoryNetwork(4 << 20, 16 << 20);
    private final ManualClock clock = new ManualClock(0);
    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();

    final class Server {
        /** Every view that it has published. */
        final List<StateView> views = new ArrayList<>();

        final List<Answer> responses = new ArrayList<>();
        final RaftNode<CommandOutcome> node;
        final LeaderAgent leader;
        final MemoryDisk disk = new MemoryDisk();
        /** The role of an agent that does not run; empty if all do. */
        String hangingRole = "";

        private final AgentWiring wiring;
        private final List<Agent> agents = new ArrayList<>();
        private PeerIdentity identity;

        private Server(int id, boolean isSpeculative) throws OperatingFault {
            wiring = new AgentWiring(
                    new RegionDirectory(REGION, id, new TreeMap<>(Map.of(REGION, IDS))),
                    StateStore.ofEmptyLog().view(),
                    views::add);
            StateMachine<CommandOutcome> machine = isSpeculative
                    ? wiring.newStateMachine(HistorySink.NONE)
                    : EngineFsm.ofLog(wiring::publish, HistorySink.NONE);
            List<Member> members = IDS.stream()
                    .map(other -> new Member(other, "server-" + other, 0))
                    .toList();
            NodeWorld world = new NodeWorld(clock, new SeededEntropy(id), halts, self -> {
                identity = self;
                return network.join(self);
            });
            RaftConfig config = new RaftConfig(77, REGION, id, members, RaftConfig.Timing.DEFAULT, LIMITS);
            node = RaftNode.open(config, disk.hold(), world, machine, wiring);
            AgentWiring.Scheduling scheduling = new AgentWiring.Scheduling(
                    List.of(new Planner(PlannerConfig.DEFAULT)),
                    ApplierConfig.Closing.NEVER,
                    config.maxEntryBytes(),
                    0,
                    Retention.forever());
            AgentWiring.Agents wired = wiring.wire(
                    node, scheduling, null, new AgentWiring.Environment(() -> 0, ServerWatch.NONE, 0, () -> 0));
            wired.connect(null);
            leader = wired.leader();
            leader.connect(new MemberLinks() {
                @Override
                public LeaderRequests.Timeouts timeout() {
                    return new LeaderRequests.Timeouts(10_000, 30_000, false);
                }

                @Override
                public long clockMs() {
                    return clock.nanoTime() / 1_000_000;
                }
            });
            agents.addAll(node.agents());
            agents.addAll(wired.all());
        }

        StateView view() {
            return wiring.published().get();
        }

        long lastIndex() {
            return node.inspection().log().lastIndex();
        }

        boolean leads() {
            return node.status().role() == RaftStatus.Role.LEADER;
        }

        void submit(Job job) {
            post(new GatewayMessage.Submit(1, job, Command.ANY_INDEX, 0));
        }

        void propose(Command command) {
            post(new GatewayMessage.Propose(1, command));
        }

        /** Sends a request as this server's own process does, with the time-outs of a cluster. */
        void request(GatewayMessage.Ask request) {
            assertTrue(leader.post(new LeaderMessage.ToLeader(request, responses::add)));
        }

        void fillDisk() {
            disk.limitTo(disk.names().stream().mapToLong(disk::lengthBytes).sum());
        }

        private void post(GatewayMessage.Ask request) {
            assertTrue(leader.post(new LeaderMessage.Request(request, false, responses::add)));
        }

        /** Runs its agents until they are idle. */
        void work() {
            workWithout(hangingRole);
        }

        /** The same while the agent with this role hangs. */
        void workWithout(String roleName) {
            int workCount;
            do {
                workCount = 0;
                for (Agent agent : agents) {
                    try {
                        workCount += agent.roleName().equals(roleName) ? 0 : agent.doWork();
                    } catch (Exception fault) {
                        throw new AssertionError(agent.roleName(), fault);
                    }
                }
            } while (workCount > 0);
            assertEquals(List.of(), halts.halts());
        }
    }

    /** @param isSpeculative false for servers that apply only committed entries */
    SteppedCluster(boolean isSpeculative) throws OperatingFault {
        for (int id : IDS) {
            servers.add(new Server(id, isSpeculative));
        }
    }

    /** Waits for one leader, and until all servers have applied its whole log. */
    Server settledLeader() {
        until(() -> {
            List<Server> leaders = servers.stream().filter(Server::leads).toList();
            return leaders.size() == 1
                    && servers.stream()
                            .allMatch(server ->
                                    server.view().index() == leaders.get(0).lastIndex());
        });
        return servers.stream().filter(Server::leads).findFirst().orElseThrow();
    }

    /** Every message in flight arrives, and every server does all that it can. No time passes. */
    void hop() {
        deliver();
        servers.forEach(Server::work);
    }

    /** Every message in flight arrives, but no server reads it yet. */
    void deliver() {
        network.deliverAll(10_000);
    }

    /** Hops at least once, a millisecond apart; returns the milliseconds. */
    int until(BooleanSupplier condition) {
        int hopCount = 0;
        do {
            assertTrue(++hopCount < 30_000, "not reached");
            clock.advanceNs(1_000_000);
            hop();
        } while (!condition.getAsBoolean());
        return hopCount;
    }

    void isolate(Server isolated) {
        for (Server other : servers) {
            mute(isolated, other);
            mute(other, isolated);
        }
    }

    /** No message passes in this direction. */
    void mute(Server from, Server to) {
        network.cut(from.identity, to.identity);
    }

    void heal() {
        servers.forEach(from -> servers.forEach(to -> network.heal(from.identity, to.identity)));
    }

    /** Connects both again; the messages that were held back are lost. */
    void reconnect(Server left, Server right) {
        network.sever(left.identity, right.identity);
        network.heal(left.identity, right.identity);
        network.heal(right.identity, left.identity);
    }

    @Override
    public void close() {
        servers.forEach(server -> server.node.close());
    }
}
