package dev.steppe.benchmarks.place;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.HistorySink;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.AgentWiring;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.retention.Retention;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.region.RegionDirectory;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;

/**
 * The agents of a single server on {@link SimulatedCores}, with a real log. The log is in memory where possible, since
 * a disk would decide about the time. Owned by one thread.
 */
final class SimulatedServer implements AutoCloseable {
    private static final String REGION = "many";

    private final Path directory;
    private final Published<StateView> published;
    private final List<Planner> planners = new ArrayList<>();
    private final RaftNode<CommandOutcome> raft;
    private final LeaderAgent leader;
    private final SimulatedCores cores;
    private int unansweredCount;
    private long seenIndex;
    private boolean hasPending;

    private SimulatedServer(Path directory, int plannerCount, ServerWatch watch) throws OperatingFault {
        this.directory = directory;
        AgentWiring wiring = new AgentWiring(
                new RegionDirectory(REGION, 1, new TreeMap<>(Map.of(REGION, List.of(1)))),
                StateStore.ofEmptyLog().view(),
                view -> {});
        published = wiring.published();
        RaftConfig config = new RaftConfig(
                1,
                REGION,
                1,
                List.of(new Member(1, "127.0.0.1", 1)),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.DEFAULT);
        NodeWorld world =
                new NodeWorld(SystemClocks.nano(), SeededEntropy.fromSystem(), HaltSwitch.process(), null, watch);
        raft = RaftNode.open(
                config, directory.resolve("data"), world, wiring.newStateMachine(HistorySink.NONE), wiring);
        for (int i = 0; i < plannerCount; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, plannerCount)));
        }
        AgentWiring.Agents wired = wiring.wire(
                raft,
                new AgentWiring.Scheduling(
                        planners, ApplierConfig.Closing.NEVER, config.maxEntryBytes(), 0, Retention.DEFAULT),
                null,
                new AgentWiring.Environment(() -> 0, watch, 0, () -> 0));
        leader = wired.leader();
        List<Agent> agents = new ArrayList<>(raft.agents());
        agents.addAll(wired.all());
        cores = new SimulatedCores(agents);
    }

    /** A server that leads, at the newest level; {@code watch} receives the progress of its plans. */
    static SimulatedServer open(int plannerCount, ServerWatch watch) throws Exception {
        Path memory = Path.of("/dev/shm");
        Path directory = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "steppe-many-")
                : Files.createTempDirectory("steppe-many-");
        SimulatedServer server = new SimulatedServer(directory, plannerCount, watch);
        server.cores.runUntil(() -> server.published.get().level() == ApplyRule.NEWEST_LEVEL);
        return server;
    }

    SimulatedCores cores() {
        return cores;
    }

    /** Sends a request, which has to be accepted. */
    void request(GatewayMessage.Ask request) {
        unansweredCount++;
        boolean isTaken = leader.post(new LeaderMessage.Request(request, false, response -> {
            if (!(response instanceof GatewayMessage.Accepted)) {
                throw new IllegalStateException("a request was not accepted: " + response);
            }
            unansweredCount--;
        }));
        if (!isTaken) {
            throw new IllegalStateException("too many requests are waiting: " + unansweredCount);
        }
    }

    int unansweredCount() {
        return unansweredCount;
    }

    /** Whether an evaluation waits for a planner or has one. Looks once at each view. */
    boolean hasPendingEvaluations() {
        StateView view = published.get();
        if (view.index() != seenIndex) {
            seenIndex = view.index();
            hasPending = false;
            view.forEachOpenEvaluation(evaluation -> hasPending |= evaluation.status() == Evaluation.Status.PENDING);
        }
        return hasPending;
    }

    int allocationCount() {
        return published.get().content().allocationCount();
    }

    /** How many nodes the planners have looked at. */
    long visitedNodeCount() {
        return planners.stream().mapToLong(Planner::visitedNodeCount).sum();
    }

    /** How often the planners have read a node to follow a new view. */
    long copiedNodeCount() {
        return planners.stream().mapToLong(Planner::copiedNodeCount).sum();
    }

    /** Ends the server and deletes its log. */
    @Override
    public void close() throws IOException {
        cores.close();
        raft.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
