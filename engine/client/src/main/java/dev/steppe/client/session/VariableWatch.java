package dev.steppe.client.session;

import dev.steppe.client.ClientRuntime;
import dev.steppe.client.TemplateVariables;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.model.placement.AllocationId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Learns from the servers when tasks of this machine may read other variables, and hands these to the client. One
 * request waits at the leader, however many tasks there are. Owned by the thread of the session; {@link #want} and
 * {@link #forget} are called by another one.
 */
final class VariableWatch {
    private static final long RETRY_MS = 500;
    /** Servers of an older build refuse the request. */
    private static final long REFUSED_MS = 60_000;
    /** For instance, the servers lack the key of a variable. */
    private static final long UNREAD_MS = 5_000;

    private final ServerRequests servers;
    private final LongSupplier clockMs;
    private volatile Set<AllocationId> wanted = Set.of();
    /** Those that the latest request names. */
    private Set<AllocationId> watched = Set.of();
    /** What the client knows of each. */
    private final Map<AllocationId, Long> marks = new TreeMap<>();
    /** The paths outside of its job's that each allocation has read. */
    private final Map<AllocationId, SortedSet<String>> paths = new ConcurrentHashMap<>();

    private long requestCount;
    private boolean isWaiting;
    private int openReadCount;
    private long dueMs = Long.MIN_VALUE;

    VariableWatch(ServerRequests servers, LongSupplier clockMs) {
        this.servers = servers;
        this.clockMs = clockMs;
    }

    /** Watches the variables of these allocations and no others. */
    void want(Set<AllocationId> allocations) {
        wanted = allocations;
    }

    /** Also watches these paths for the allocation, whenever it is wanted. */
    void add(AllocationId allocation, List<String> read) throws DriverFault {
        for (String path : read) {
            SortedSet<String> known = paths.computeIfAbsent(allocation, absent -> new TreeSet<>());
            if (known.size() == TemplateVariables.PATHS_MAX && !known.contains(path)) {
                throw DriverFault.lasting("the templates of an allocation read more than " + TemplateVariables.PATHS_MAX
                        + " variables; put more items into each");
            } else if (known.add(path)) {
                isWaiting = false; // The request that waits lacks the path.
            }
        }
    }

    /** The allocation has ended. */
    void forget(AllocationId allocation) {
        paths.remove(allocation);
    }

    int doWork(ClientRuntime client) {
        Set<AllocationId> now = wanted;
        if (now.isEmpty() || (isWaiting && now.equals(watched)) || openReadCount > 0 || clockMs.getAsLong() < dueMs) {
            return 0;
        }
        watched = now;
        marks.keySet().retainAll(now);
        List<VariablesMark> known = now.stream()
                .sorted()
                .map(id -> new VariablesMark(
                        id,
                        marks.getOrDefault(id, 0L),
                        List.copyOf(paths.getOrDefault(id, Collections.emptySortedSet()))))
                .toList();
        long number = ++requestCount;
        isWaiting = true;
        String nodeId = client.node().id();
        servers.request(requestId -> new GatewayMessage.WatchVariables(requestId, nodeId, known), response -> {
            if (number == requestCount) {
                isWaiting = false;
            }
            if (response instanceof GatewayMessage.ChangedVariables changed) {
                changed.changed().forEach(mark -> read(client, mark));
            } else {
                dueMs = clockMs.getAsLong() + (response instanceof GatewayMessage.Refused ? REFUSED_MS : RETRY_MS);
            }
        });
        return 1;
    }

    /** An allocation whose variables cannot be read now is named again by the next response. */
    private void read(ClientRuntime client, VariablesMark mark) {
        openReadCount++;
        servers.request(requestId -> new GatewayMessage.ReadVariables(requestId, mark.allocation()), response -> {
            openReadCount--;
            try {
                client.variablesChanged(mark.allocation(), VariableItems.itemsOf(response));
                marks.put(mark.allocation(), mark.mark());
            } catch (DriverFault fault) {
                dueMs = clockMs.getAsLong() + UNREAD_MS;
            }
        });
    }
}
