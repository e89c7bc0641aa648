package dev.steppe.sim.region;

import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The connection of a {@link SimAgent} with the leader of its region. Like the real one, it repeats a request while it
 * finds no leader, and responds {@code Unknown} after a timeout, or when the connection ends under a request.
 */
final class SimLink implements ServerRequests {
    private static final long HOP_MS = 1;
    /** Longer than a blocking query. */
    private static final long TIMEOUT_MS = 35_000;
    /** Until a cut connection is found dead. */
    private static final long KEEPALIVE_MS = 2_000;

    private final SimNode node;
    private final SimAgent agent;
    private final RegionWorld world;
    private final SortedMap<Long, Request> open = new TreeMap<>();
    private long requestCount;
    private long heartbeatMs;

    private static final class Request {
        private final Ask message;
        private final Consumer<Answer> onResponse;
        private long deadlineMs;
        private boolean isSent;
        private boolean isCut;

        private Request(Ask request, Consumer<Answer> onResponse, long deadlineMs) {
            this.message = request;
            this.onResponse = onResponse;
            this.deadlineMs = deadlineMs;
        }
    }

    SimLink(SimNode node, SimAgent agent) {
        this.node = node;
        this.agent = agent;
        world = node.region().world();
        heartbeatMs = world.nowMs();
    }

    /** The time since a server last confirmed a heartbeat, or since the start of the agent. */
    long silenceMs() {
        return world.nowMs() - heartbeatMs;
    }

    @Override
    public String roleName() {
        return node.name();
    }

    @Override
    public boolean post(Runnable work) {
        agent.after(0, work);
        return true;
    }

    @Override
    public void request(LongFunction<Ask> newRequest, Consumer<Answer> onResponse) {
        Request request = new Request(newRequest.apply(++requestCount), onResponse, world.nowMs() + TIMEOUT_MS);
        open.put(requestCount, request);
        send(request);
    }

    private void send(Request request) {
        request.isSent = !node.isCut() && node.region().hasLeader();
        if (request.isSent) {
            node.region()
                    .request(request.message, true, response -> agent.after(HOP_MS, () -> receive(request, response)));
        }
    }

    private void receive(Request request, Answer response) {
        if (request.isCut || !open.containsKey(request.message.requestId())) {
            return;
        }
        if (response instanceof GatewayMessage.NotLeader || response instanceof GatewayMessage.Busy) {
            request.isSent = false;
            return;
        }
        node.contacted();
        if (response instanceof GatewayMessage.Renewed) {
            heartbeatMs = world.nowMs();
        }
        respond(request, response);
    }

    private void respond(Request request, Answer response) {
        open.remove(request.message.requestId());
        if (agent.isAlive()) {
            request.onResponse.accept(response);
        }
    }

    /** Loses the responses to all requests that were sent. */
    void cut() {
        for (Request request : open.values()) {
            if (request.isSent && !request.isCut) {
                request.isCut = true;
                request.deadlineMs = Math.min(request.deadlineMs, world.nowMs() + KEEPALIVE_MS);
            }
        }
    }

    /** Repeats requests, and gives them up. */
    void doWork() {
        for (Request request : List.copyOf(open.values())) {
            if (world.nowMs() >= request.deadlineMs) {
                respond(request, new GatewayMessage.Unknown(request.message.requestId(), "no server has responded"));
            } else if (!request.isSent) {
                send(request);
            }
        }
    }
}
