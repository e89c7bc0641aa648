package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three servers of one region over TCP, whose leader is closed under load three times. */
@Tag("system")
final class RegionFailoverTest {
    private static final String REGION = "eu";
    private static final int IN_FLIGHT = 300;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private long nextRequestId = 1;
    private int successorCount;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(
            value = ThreadLayout.class,
            names = {"DEDICATED", "SHARED"})
    void answersEveryAskOnceAndKeepsWhatItAccepted(ThreadLayout layout) throws Exception {
        ServerWorld world = new ServerWorld(
                SystemClocks.nano(), SystemClocks.epoch(), SeededEntropy::fromSystem, halts, null, view -> {});
        FederationConfig config = new FederationConfig(
                List.of(REGION),
                3,
                directory,
                RaftConfig.Timing.DEFAULT,
                new ServerConfig.Work(layout, IdleChoice.BACK_OFF, 2, 0),
                new TreeMap<>());
        List<String> accepted = new ArrayList<>();
        try (Federation region = Federation.start(config, world, (name, view) -> {})) {
            register(region);
            for (int round = 0; round < 3; round++) {
                place(region, JobKey.of("before-" + round));
                int closed = closeLeaderUnderLoad(region, round, accepted);
                place(region, JobKey.of("between-" + round));
                region.reopen(REGION, closed);
                place(region, JobKey.of("after-" + round));
            }
            List<StateView> states = equalStates(region);
            for (StateView state : states) {
                assertEquals(states.get(0).stateHash(), state.stateHash());
                accepted.forEach(node -> assertTrue(state.node(node) != null, node + " was accepted"));
                for (int round = 0; round < 3; round++) {
                    for (String when : List.of("before-", "between-", "after-")) {
                        assertEquals(3, live(state, JobKey.of(when + round)));
                    }
                }
            }
        }
        assertEquals(List.of(), halts.halts());
        assertFalse(accepted.isEmpty());
        assertTrue(successorCount > 0, "no leader handed its leadership over when it was closed");
    }

    private void register(Federation region) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            nodes.add(node("m" + i, 8_000));
        }
        accepted(region, requestId -> new GatewayMessage.Propose(requestId, new Command.RegisterNodes(nodes)));
    }

    private void place(Federation region, JobKey key) {
        // Submitted again if the outcome is unknown: an equal spec does not create another version.
        accepted(region, requestId -> new GatewayMessage.Submit(requestId, job(key), Command.ANY_INDEX, 0));
        await(
                () -> leader(region)
                        .filter(server -> live(server.view(), key) == 3)
                        .isPresent(),
                key + " to run");
    }

    /** Closes the leader with requests in every stage and checks that each is answered once. Returns its member id. */
    private int closeLeaderUnderLoad(Federation region, int round, List<String> accepted) {
        RegionServer leader =
                Eventually.value(() -> leader(region), Optional::isPresent).orElseThrow();
        Map<Long, String> names = new TreeMap<>();
        Map<Long, List<Answer>> responses = new ConcurrentHashMap<>();
        for (int i = 0; i < IN_FLIGHT; i++) {
            String name = "n" + round + "-" + i;
            long requestId = nextRequestId++;
            names.put(requestId, name);
            List<Answer> own = Collections.synchronizedList(new ArrayList<>());
            responses.put(requestId, own);
            Command command = new Command.RegisterNodes(List.of(node(name, 100)));
            assertTrue(
                    leader.ask(new GatewayMessage.Propose(requestId, command), own::add), "the request was accepted");
        }
        // Some are applied, some in progress, some not yet started.
        await(() -> responses.values().stream().filter(own -> !own.isEmpty()).count() > 20, "the first answers");
        int memberId = leader.status().memberId();
        long term = leader.status().term();
        leader.close();
        // It has seen its successor's term, unless all threads were suspended for a whole election time-out.
        successorCount += leader.status().term() > term ? 1 : 0;
        responses.forEach((requestId, own) -> {
            assertEquals(1, own.size(), "answers to " + names.get(requestId) + ": " + own);
            if (own.get(0) instanceof GatewayMessage.Accepted) {
                accepted.add(names.get(requestId));
            }
        });
        assertFalse(leader.ask(new GatewayMessage.Beat(nextRequestId++, List.of()), response -> {}));
        return memberId;
    }

    private void accepted(Federation region, LongFunction<Ask> request) {
        await(
                () -> {
                    Optional<RegionServer> leader = leader(region);
                    CompletableFuture<Answer> response = new CompletableFuture<>();
                    return leader.isPresent()
                            && leader.get().ask(request.apply(nextRequestId++), response::complete)
                            && response.join() instanceof GatewayMessage.Accepted;
                },
                "an ask to be accepted");
    }

    private List<StateView> equalStates(Federation region) {
        List<StateView> states = new ArrayList<>();
        await(
                () -> {
                    states.clear();
                    region.servers(REGION).forEach(server -> states.add(server.view()));
                    return states.stream()
                                    .mapToLong(StateView::index)
                                    .distinct()
                                    .count()
                            == 1;
                },
                "all servers to have applied the same entry");
        return states;
    }

    private static Optional<RegionServer> leader(Federation region) {
        return region.leader(REGION).filter(RegionServer::isRunning);
    }

    private static long live(StateView state, JobKey key) {
        return state.allocationsOfJob(key).stream()
                .filter(allocation -> !allocation.isTerminal())
                .count();
    }

    private static Node node(String id, int cpuMhz) {
        return new Node(id, id, "dc1", "", new TreeMap<>(), new TreeMap<>(), new Resources(cpuMhz, 8_192, 100_000));
    }

    private static Job job(JobKey key) {
        Task task = Task.of("server", "docker", 500, 256);
        TaskGroup web = TaskGroup.of("web", 3, task).withUpdate(Update.DEFAULT);
        return Job.of(key.id(), web).withKey(key);
    }

    private void await(BooleanSupplier condition, String what) {
        Eventually.holds(what, () -> {
            assertEquals(List.of(), halts.halts());
            return condition.getAsBoolean();
        });
    }
}
