package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.WorkerRequest;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.state.StateView;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Serves the calls of workers from the parts of an engine. Thread-safe. */
record EmbeddedCallHost(RegionServer server, LeaderClient leader, WorkerWaits waits) implements WorkerCall.Host {
    @Override
    public StateView view() {
        return server.view();
    }

    @Override
    public CompletableFuture<StateView> current() {
        return leader.current();
    }

    @Override
    public CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message) {
        return leader.send(message);
    }

    @Override
    public CompletableFuture<Boolean> await(WorkerRequest request, long waitMs) {
        return waits.await(request, waitMs);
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
