package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.runtime.SystemClocks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Sends the heartbeats of an embedder's nodes to the leader. The caller gets its answer before the leader's, so the
 * answer rests on the earlier heartbeats having arrived. Only the leader knows that a node is not registered.
 * Thread-safe.
 */
final class HeartbeatSender {
    /** The longest election time-out. */
    private static final long RESPONSE_MAX_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long NONE = Long.MIN_VALUE;
    private static final EngineAnswer ACCEPTED = new EngineAnswer.Accepted(0, -1);

    private final RegionServer server;
    private final LeaderClient leader;
    private final boolean isAlone;
    /** When the first heartbeat after the leader's last response was sent. */
    private final AtomicLong unansweredSinceNs = new AtomicLong(NONE);

    HeartbeatSender(RegionServer server, LeaderClient leader, boolean isAlone) {
        this.server = server;
        this.leader = leader;
        this.isAlone = isAlone;
    }

    EngineAnswer send(String nodeId, EngineSender sender) {
        List<String> nodeIds = List.of(nodeId);
        LongFunction<Ask> beat = requestId -> new GatewayMessage.Beat(requestId, nodeIds);
        if (sender.hasToken() && !leader.recovery().isDone()) {
            return leader.busyOrEnded();
        } else if (!sender.allows(beat)) {
            return EngineAnswer.Refused.of(EngineSender.DENIAL);
        } else if (!isAlone) {
            return forward(nodeId, beat);
        } else if (!leader.isTaken(beat)) {
            return leader.busyOrEnded();
        }
        return !leader.recovery().isDone() || isKnown(nodeId)
                ? ACCEPTED
                : EngineAnswer.Refused.of(CommandRules.notRegistered(nodeIds));
    }

    /**
     * Whether the node is being registered, or is in the view. The order of the checks matters: a registration is
     * answered after its node is in the view.
     */
    private boolean isKnown(String nodeId) {
        return server.pendingRegistrations().has(nodeId)
                || leader.recovery().viewNow().node(nodeId) != null;
    }

    /** Forwards a heartbeat to the leader. It is sent even without a leader, and counts if one is elected in time. */
    private EngineAnswer forward(String nodeId, LongFunction<Ask> beat) {
        long nowNs = SystemClocks.nano().nanoTime();
        long sinceNs = unansweredSinceNs.compareAndExchange(NONE, nowNs);
        CompletableFuture<Answer> response = new CompletableFuture<>();
        server.request(beat, given -> {
            if (isOfLeader(given)) {
                unansweredSinceNs.set(NONE);
            }
            response.complete(given);
        });
        if (server.status().leaderId() <= 0 || (sinceNs != NONE && nowNs - sinceNs > RESPONSE_MAX_NS)) {
            return leader.busyOrEnded();
        } else if (!response.isDone() && isKnown(nodeId)) {
            return ACCEPTED;
        }
        Answer given = await(response);
        if (!isOfLeader(given)) {
            return leader.busyOrEnded();
        }
        return given instanceof GatewayMessage.Refused refused && !isKnown(nodeId)
                ? EngineAnswer.Refused.of(refused.refusal())
                : ACCEPTED;
    }

    private static boolean isOfLeader(Answer response) {
        return response instanceof GatewayMessage.Accepted || response instanceof GatewayMessage.Refused;
    }

    private Answer await(CompletableFuture<Answer> response) {
        try {
            return response.get(server.needsCurrentThread() ? 0 : RESPONSE_MAX_NS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            return new GatewayMessage.Busy(0);
        } catch (ExecutionException | TimeoutException late) {
            return new GatewayMessage.Busy(0);
        }
    }
}
