package dev.steppe.sim.engine;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.WorkerCall;
import dev.steppe.server.WorkerDifference;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One process of a server, as one {@link WorkerCall} or one request of the operator uses it. Like the thread of a
 * callback, it may be slow to take the next step after a response.
 */
final class SimCallHost implements WorkerCall.Host {
    private static final long POLL_MS = 25;
    private static final List<Long> CALLBACK_DELAYS_MS = List.of(0L, 20L, 300L, 2_000L, 7_000L);
    /** A call has several steps. */
    private static final int RARER = 5;

    private static final int PROMPT_STEPS_IN_INTERVAL = 20;

    private final EngineWorld world;
    private final EngineServer server;
    private boolean hasFailed;
    private boolean hasMissedLeader;
    /** When the open read or heartbeat was sent. */
    private long askedMs = Long.MAX_VALUE;

    SimCallHost(EngineWorld world, int memberId) {
        this.world = world;
        server = world.server(memberId);
    }

    /** Serves a call; there is no response if the server is dead by then. */
    void serve(SessionRequest request, Consumer<SessionResponse> onResponse) {
        CompletableFuture<Void> _ = new WorkerCall(this, request)
                .run(view -> true)
                .thenAccept(response -> {
                    // The call turns its own exceptions into this status too.
                    boolean hasCause = hasFailed || response.status() != WorkerResponse.Status.BUSY;
                    world.findings().check(hasCause, "W8", "is busy although no step has failed", request);
                    if (server.isAlive()) {
                        onResponse.accept(response);
                    }
                });
    }

    /** Whether a leader has promptly answered each read and heartbeat so far. Entries do not count. */
    boolean reachesLeader() {
        long promptMs = world.setup().scheduling().heartbeatMs() / PROMPT_STEPS_IN_INTERVAL;
        return !hasMissedLeader && server.isAlive() && world.nowMs() - promptMs <= askedMs;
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
            return view();
        });
    }

    @Override
    public CompletableFuture<GatewayMessage.AllocationStates> readAtLeader(String nodeId) {
        hasMissedLeader = true; // Its first reads were overdue.
        return request(requestId -> new GatewayMessage.ReadAllocationStates(requestId, nodeId))
                .thenApply(response -> {
                    if (response instanceof GatewayMessage.AllocationStates states) {
                        return states;
                    }
                    throw new CancellationException(busyReason());
                });
    }

    @Override
    public CompletableFuture<EngineAnswer> send(LongFunction<Ask> message) {
        Ask kind = message.apply(0);
        if (!(kind instanceof GatewayMessage.Propose propose)) {
            askedMs = world.nowMs();
            return ask(message).thenApply(answer -> {
                hasMissedLeader = !reachesLeader() || !(answer instanceof EngineAnswer.Accepted);
                askedMs = Long.MAX_VALUE;
                return answer;
            });
        }
        long blockedMs = propose.command() instanceof Command.SyncSession
                ? world.faults().newsBlockedMs()
                : 0;
        if (blockedMs == 0) {
            return ask(message);
        } else if (world.faults().isNewsRefused()) {
            return CompletableFuture.completedFuture(
                    EngineAnswer.Refused.of(Refusal.of(RefusalCode.DISK_FULL, server.memberId())));
        }
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        world.after(blockedMs, () -> unblocked.complete(true));
        return unblocked.thenCompose(_ -> ask(message));
    }

    private CompletableFuture<EngineAnswer> ask(LongFunction<Ask> message) {
        return request(message).thenApply(response -> {
            hasFailed |= !(response instanceof GatewayMessage.Accepted);
            return answerOf(response);
        });
    }

    private CompletableFuture<Answer> request(LongFunction<Ask> message) {
        CompletableFuture<Answer> future = new CompletableFuture<>();
        world.requestAt(server, message, response -> {
            int permille = world.faults().callPermille() / RARER;
            long delayMs = world.course().choose("callback's delay in ms", permille, CALLBACK_DELAYS_MS);
            world.after(delayMs, () -> future.complete(response));
        });
        return future;
    }

    private static EngineAnswer answerOf(Answer response) {
        if (response instanceof GatewayMessage.Accepted accepted) {
            return new EngineAnswer.Accepted(accepted.index(), accepted.version());
        }
        return response instanceof GatewayMessage.Refused refused
                ? EngineAnswer.Refused.of(refused.refusal())
                : new EngineAnswer.Unknown(response.toString());
    }

    @Override
    public CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs) {
        CompletableFuture<Optional<WorkerDifference>> news = new CompletableFuture<>();
        poll(latest, world.nowMs() + waitMs, news);
        return news;
    }

    private void poll(WorkerDifference latest, long endMs, CompletableFuture<Optional<WorkerDifference>> news) {
        WorkerDifference difference = latest.at(view());
        if (!difference.isIdle()) {
            news.complete(Optional.of(difference));
        } else if (world.nowMs() >= endMs) {
            news.complete(Optional.empty());
        } else {
            world.after(POLL_MS, () -> poll(difference, endMs, news));
        }
    }

    @Override
    public <T> CompletableFuture<T> within(CompletableFuture<T> future, long timeoutMs, T late) {
        CompletableFuture<T> result = future.copy();
        world.after(timeoutMs, () -> result.complete(late));
        return result;
    }

    @Override
    public HeartbeatConfig heartbeats() {
        return HeartbeatConfig.every(world.setup().scheduling().heartbeatMs());
    }

    @Override
    public String busyReason() {
        return "no leader has responded";
    }
}
