package dev.steppe.client.session;

import dev.steppe.client.ClientRuntime;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.placement.AllocationId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Learns from the servers which stopping allocations are to skip their shutdown delays. A stop never waits for the
 * response, which cuts a running delay short. Owned by the thread of the session.
 */
final class ShutdownWatch {
    /** Most allocations have ended by then, and cost no request. */
    private static final long FIRST_MS = 250;
    /** An operator may give up waiting during a delay, and stop the job again. */
    private static final long AGAIN_MS = 5_000;

    private final ServerRequests servers;
    private final LongSupplier clockMs;
    /** When the next request is due for each stopping allocation. */
    private final Map<AllocationId, Long> dueMs = new TreeMap<>();

    ShutdownWatch(ServerRequests servers, LongSupplier clockMs) {
        this.servers = servers;
        this.clockMs = clockMs;
    }

    void stopping(AllocationId id) {
        dueMs.put(id, clockMs.getAsLong() + FIRST_MS);
    }

    void ended(AllocationId id) {
        dueMs.remove(id);
    }

    int doWork(ClientRuntime client) {
        if (dueMs.isEmpty()) {
            return 0;
        }
        long nowMs = clockMs.getAsLong();
        for (Map.Entry<AllocationId, Long> entry : dueMs.entrySet()) {
            if (entry.getValue() <= nowMs) {
                entry.setValue(nowMs + AGAIN_MS);
                request(client, entry.getKey());
                return 1;
            }
        }
        return 0;
    }

    private void request(ClientRuntime client, AllocationId id) {
        servers.request(requestId -> new GatewayMessage.ReadShutdown(requestId, id), response -> {
            if (response instanceof GatewayMessage.Shutdown shutdown && shutdown.skipsDelay()) {
                client.skipShutdownDelay(id);
                dueMs.remove(id);
            } else if (response instanceof GatewayMessage.Refused) {
                dueMs.remove(id); // By a server of an older build, or the allocation is gone.
            }
        });
    }
}
