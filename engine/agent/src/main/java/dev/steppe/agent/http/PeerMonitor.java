package dev.steppe.agent.http;

import dev.steppe.agent.http.AgentConnections.Peer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Knows which agents are alive. The silence of a blocking query or of a stream means nothing, so an agent is probed on
 * another connection while requests depend on it; they share one probe. Time is counted in the forwarder's ticks, so a
 * pause of this process makes no peer look silent. Owned by the forwarder's event loop.
 */
final class PeerMonitor {
    /** A response to a probe counts in its own tick and in so many further ones. */
    private static final int FRESH_TICKS = 1;

    private static final int UNUSED_MAX_TICKS = 60;
    private static final int PROBE_MAX_MS = 15_000;

    private final AgentConnections connections;
    private final Map<Peer, Status> statuses = new HashMap<>();
    private long tick;

    private static final class Status {
        private @Nullable Future<Readiness> probe;
        private @Nullable Readiness readiness;
        private long heardTick = -1;
        private long usedTick;
    }

    PeerMonitor(AgentConnections connections) {
        this.connections = connections;
    }

    long tick() {
        return tick;
    }

    void onTick() {
        tick++;
        statuses.values().removeIf(status -> tick - status.usedTick > UNUSED_MAX_TICKS);
    }

    /** The peer's recent response to a probe; null if there is none. */
    @Nullable
    Readiness recent(Peer peer) {
        Status status = status(peer);
        return tick - status.heardTick <= FRESH_TICKS ? status.readiness : null;
    }

    /** When the peer last responded to a probe; -1 if it never has. */
    long heardTick(Peer peer) {
        return status(peer).heardTick;
    }

    /** A request has failed there, so the next one needs a new probe. */
    void suspect(Peer peer) {
        status(peer).readiness = null;
    }

    /** Probes the peer, unless a probe is on its way. */
    Future<Readiness> probe(Peer peer) {
        Status status = status(peer);
        if (status.probe != null) {
            return status.probe;
        }
        Promise<Readiness> outcome = Promise.promise();
        status.probe = outcome.future();
        connections
                .open(
                        peer,
                        Readiness.PROBE_METHOD,
                        Readiness.PROBE_PATH,
                        Provenance.DIRECT.next("").headers())
                .compose(request -> request.idleTimeout(PROBE_MAX_MS).send())
                .map(response -> Readiness.of(response.headers()))
                .onComplete(result -> {
                    status.probe = null;
                    status.readiness = result.result();
                    if (result.succeeded()) {
                        status.heardTick = tick;
                    }
                    outcome.handle(result);
                });
        return outcome.future();
    }

    private Status status(Peer peer) {
        Status status = statuses.computeIfAbsent(peer, _ -> new Status());
        status.usedTick = tick;
        return status;
    }
}
