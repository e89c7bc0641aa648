package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Resolves tokens for the clients of a non-voting server. The leader decides while it responds; otherwise the server's
 * own state does, so that a site that is cut off can still be watched. That state counts only if it has been current
 * once since the start: an old snapshot would bring back deleted tokens, or have no ACLs. Owned by the leader agent.
 */
final class ProxyRights {
    /**
     * How long a request waits for the leader, since a link that drops packets looks open for a while. Shorter than the
     * timeout of a client's agent.
     */
    private static final long LEADER_WAIT_MS = 2_000;

    private static final long READ_RETRY_MS = 250;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Consumer<LeaderMessage.Request> fromOwnState;
    private final ArrayDeque<Relayed> byDeadline = new ArrayDeque<>();
    /** An entry that was the leader's newest after this server had started. */
    private long currentIndex = UNKNOWN;

    private long readDueMs = Long.MIN_VALUE;

    private final class Relayed implements Consumer<Answer> {
        private final LeaderMessage.Request request;
        private final long deadlineMs;
        private boolean isAnswered;

        Relayed(LeaderMessage.Request request, long deadlineMs) {
            this.request = request;
            this.deadlineMs = deadlineMs;
        }

        @Override
        public void accept(Answer response) {
            if (!(response instanceof GatewayMessage.TokenRights || response instanceof GatewayMessage.Refused)) {
                fallBack();
            } else if (!isAnswered) {
                isAnswered = true;
                request.onResponse().accept(response);
            }
        }

        void fallBack() {
            if (!isAnswered) {
                isAnswered = true;
                fromOwnState.accept(request);
            }
        }
    }

    ProxyRights(Consumer<LeaderMessage.Request> fromOwnState) {
        this.fromOwnState = fromOwnState;
    }

    boolean isUsable(StateView view) {
        return view.index() >= currentIndex;
    }

    boolean isWaiting() {
        return !byDeadline.isEmpty();
    }

    void handle(LeaderMessage.Request request, ClientRelay relay, long nowMs) {
        Relayed relayed = new Relayed(request, nowMs + LEADER_WAIT_MS);
        if (relay.reachesLeader()
                && relay.relay(new LeaderMessage.Request(request.message(), request.principal(), relayed), false)) {
            byDeadline.addLast(relayed);
        } else {
            relayed.fallBack();
        }
    }

    int doWork(ClientRelay relay, long nowMs) {
        int workCount = 0;
        if (currentIndex == UNKNOWN && nowMs >= readDueMs) {
            readDueMs = Long.MAX_VALUE;
            relay.send(GatewayMessage.Read::new, response -> {
                currentIndex = response instanceof GatewayMessage.Accepted accepted ? accepted.index() : UNKNOWN;
                readDueMs = nowMs + READ_RETRY_MS;
            });
            workCount++;
        }
        while (!byDeadline.isEmpty()
                && (byDeadline.getFirst().isAnswered || byDeadline.getFirst().deadlineMs <= nowMs)) {
            byDeadline.removeFirst().fallBack();
            workCount++;
        }
        return workCount;
    }
}
