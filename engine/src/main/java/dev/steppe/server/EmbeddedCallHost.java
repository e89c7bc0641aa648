package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.runtime.Delays;
import dev.steppe.state.StateView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls of workers from the parts of an engine. Thread-safe.
 *
 * @param steps continues a call after each wait
 */
record EmbeddedCallHost(RegionServer server, LeaderClient leader, WorkerWaits waits, Executor steps)
        implements WorkerCall.Host {
    EmbeddedCallHost {
        leader = leader.completingOn(steps);
    }

    @Override
    public StateView view() {
        return server.view();
    }

    @Override
    public CompletableFuture<StateView> current() {
        return leader.current();
    }

    @Override
    public CompletableFuture<GatewayMessage.AllocationStates> readAtLeader(String nodeId) {
        return leader.read(
                requestId -> new GatewayMessage.ReadAllocationStates(requestId, nodeId),
                response -> response instanceof GatewayMessage.AllocationStates states
                        ? Optional.of(states)
                        : Optional.empty());
    }

    @Override
    public CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message) {
        return leader.send(message);
    }

    @Override
    public CompletableFuture<EngineAnswer> sendInPlace(LongFunction<GatewayMessage.Ask> message) {
        return leader.completingOn(Runnable::run).send(message);
    }

    @Override
    public CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs) {
        return waits.await(latest, waitMs, steps);
    }

    @Override
    public <T> CompletableFuture<T> within(CompletableFuture<T> future, long timeoutMs, T late) {
        CompletableFuture<T> result = future.copy();
        Future<?> timer = Delays.schedule(timeoutMs, () -> result.complete(late));
        return result.whenComplete((value, fault) -> timer.cancel(false));
    }

    @Override
    public @Nullable HeartbeatConfig heartbeats() {
        return server.heartbeatConfig();
    }

    @Override
    public String busyReason() {
        return leader.busyReason();
    }
}
