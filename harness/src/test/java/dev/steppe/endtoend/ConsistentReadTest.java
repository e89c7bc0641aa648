package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.waiting.Eventually;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The API of a follower that lags: it sees a newer state only when the test hands it one. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ConsistentReadTest {
    private static final String REGION = "global";

    @TempDir
    private Path directory;

    @Test
    void aFollowerShowsWhatTheLeaderHasAnsweredUnlessTheReadIsStale() throws Exception {
        ServerWorld world = ServerWorld.real().with(new HaltSwitch.Recorder());
        FederationConfig config = FederationConfig.ofAgents(List.of(REGION), 3, directory, ServerDefaults.work(1));
        try (Federation servers = Federation.start(config, world, (region, view) -> {})) {
            RegionServer leader = Eventually.value(() -> servers.leader(REGION), Optional::isPresent)
                    .get();
            RegionServer follower = servers.servers(REGION).get(leader.status().memberId() % 3);
            CompletableFuture<Consumer<StateView>> views = new CompletableFuture<>();
            RegionAccess real = new ServerAccess(
                    REGION,
                    follower,
                    views::complete,
                    List.of(),
                    RegionAccess.Places.NONE,
                    VariableKeys.own(directory.resolve("keys")));
            AtomicReference<StateView> old = new AtomicReference<>();
            RegionAccess access = proxy((self, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                return result instanceof StateView && old.get() != null ? old.get() : result;
            });
            try (ApiServer server = new ApiServer(List.of(access), world.wallClock()::time)) {
                ApiClient api = new ApiClient(server.listen(REGION, 0));
                Eventually.holds("the follower is current", server::isCurrent);
                old.set(follower.view());
                register(leader, Node.of("n1", "dc1", new Resources(100, 100, 100)));

                FutureTask<Integer> nodeCount =
                        new FutureTask<>(() -> api.await("/v1/nodes").size());
                new Thread(nodeCount, "reader").start();
                for (int i = 0; i < 10; i++) {
                    assertEquals(0, api.read("/v1/nodes?stale").size());
                    assertFalse(nodeCount.isDone(), "it was answered from the old state");
                }
                Eventually.holds("the read is answered", () -> {
                    views.join().accept(follower.view());
                    return nodeCount.isDone();
                });
                assertEquals(1, nodeCount.get());
            }
        }
    }

    @Test
    void aReadWaitsForALeader() throws Exception {
        ServerWorld world = ServerWorld.real().with(new HaltSwitch.Recorder());
        FederationConfig config = FederationConfig.ofAgents(List.of(REGION), 1, directory, ServerDefaults.work(1));
        try (Federation servers = Federation.start(config, world, (region, view) -> {})) {
            RegionServer leader = Eventually.value(() -> servers.leader(REGION), Optional::isPresent)
                    .get();
            RegionAccess real = new ServerAccess(
                    REGION,
                    leader,
                    views -> {},
                    List.of(),
                    RegionAccess.Places.NONE,
                    VariableKeys.own(directory.resolve("keys")));
            // The election lasts until a worker has met it.
            AtomicBoolean isElecting = new AtomicBoolean();
            InvocationHandler electing = (proxy, method, arguments) -> {
                Object result = method.invoke(real, arguments);
                return result instanceof RaftStatus status && isWorker() && isElecting.getAndSet(false)
                        ? asFollower(status, -1)
                        : result;
            };
            try (ApiServer server = new ApiServer(List.of(proxy(electing)), world.wallClock()::time)) {
                ApiClient api = new ApiClient(server.listen(REGION, 0));
                isElecting.set(true);
                assertEquals(200, api.get("/v1/status/leader").status());
                assertFalse(isElecting.get(), "the read has met no election");
            }
        }
    }

    /** Whether this thread serves a request, and is no timer of the API. */
    static boolean isWorker() {
        return Thread.currentThread().getName().matches(".*api(-read|-scan)?(\\W\\d+)?");
    }

    private static RegionAccess proxy(InvocationHandler handler) {
        return (RegionAccess) Proxy.newProxyInstance(
                RegionAccess.class.getClassLoader(), new Class<?>[] {RegionAccess.class}, handler);
    }

    static RaftStatus asFollower(RaftStatus status, int leaderId) {
        return new RaftStatus(
                status.memberId(),
                RaftStatus.Role.FOLLOWER,
                status.term(),
                leaderId,
                status.indexes(),
                status.stateHash(),
                status.durability(),
                status.timing(),
                status.group(),
                status.disk(),
                status.start(),
                status.progress());
    }

    private static void register(RegionServer server, Node node) {
        Command command = new Command.RegisterNodes(List.of(node));
        Eventually.value(
                () -> server.request(id -> new GatewayMessage.Propose(id, command))
                        .get(),
                GatewayMessage.Accepted.class::isInstance);
    }
}
