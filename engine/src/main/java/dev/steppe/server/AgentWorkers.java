package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.acl.Rights;
import dev.steppe.state.StateView;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the calls of workers at a server that belongs to no embedded engine. Thread-safe. */
public final class AgentWorkers implements AutoCloseable {
    private final RegionServer server;
    private final ChangeFeed changes;
    private final WorkerWaits waits;

    /** Creates the host; it starts a thread when the first call waits. */
    public AgentWorkers(String region, RegionServer server) {
        this.server = server;
        changes = new ChangeFeed(region + "-workers", /* isInvoked= */ false);
        waits = new WorkerWaits(server, changes);
    }

    /** Must get each view of the server. Does not wait. */
    public void onView(StateView view) {
        changes.onView(view);
    }

    /**
     * Serves a call; fails with a {@link SecurityException} if the caller may not act for its node.
     *
     * @param rights the rights of the caller in the newest view
     * @param executor continues the call after each wait, so that no agent of the server does
     */
    public CompletableFuture<SessionResponse> exchange(
            SessionRequest request, Supplier<Rights> rights, Executor executor) {
        return WorkerAccess.serve(new Host(executor), request, view -> rights.get());
    }

    /** Lets the waiting calls respond. */
    @Override
    public void close() {
        changes.close();
        waits.close();
    }

    private final class Host implements WorkerCall.Host {
        private final Executor executor;

        Host(Executor executor) {
            this.executor = executor;
        }

        @Override
        public StateView view() {
            return server.view();
        }

        @Override
        public CompletableFuture<StateView> current() {
            return send(GatewayMessage.Read::new).thenApply(answer -> {
                if (!(answer instanceof EngineAnswer.Accepted)) {
                    throw new CancellationException(busyReason());
                }
                return server.view();
            });
        }

        @Override
        public CompletableFuture<GatewayMessage.AllocationStates> readAtLeader(String nodeId) {
            return server.request(requestId -> new GatewayMessage.ReadAllocationStates(requestId, nodeId))
                    .thenApplyAsync(
                            response -> {
                                if (response instanceof GatewayMessage.AllocationStates states) {
                                    return states;
                                }
                                throw new CancellationException(busyReason());
                            },
                            executor);
        }

        @Override
        public CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message) {
            return server.request(message).thenApplyAsync(LeaderClient::answerOf, executor);
        }

        @Override
        public CompletableFuture<EngineAnswer> sendInPlace(LongFunction<GatewayMessage.Ask> message) {
            return server.request(message).thenApply(LeaderClient::answerOf);
        }

        @Override
        public Executor steps() {
            return executor;
        }

        @Override
        public CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs) {
            return waits.await(latest, waitMs, executor);
        }

        @Override
        public <T> CompletableFuture<T> within(CompletableFuture<T> future, long timeoutMs, T late) {
            return future.copy()
                    .completeOnTimeout(late, timeoutMs, TimeUnit.MILLISECONDS)
                    .thenApplyAsync(result -> result, executor);
        }

        @Override
        public @Nullable HeartbeatConfig heartbeats() {
            return server.heartbeatConfig();
        }

        @Override
        public String busyReason() {
            return server.status().leaderId() > 0 ? "the server is busy: try again" : "the server knows no leader";
        }
    }
}
