package dev.steppe.client.session;

import dev.steppe.client.ClientRuntime;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.client.setup.TemplateVariables;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.VariablesMark;
import dev.steppe.model.placement.AllocationId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Learns from the servers when tasks of this machine may read other variables, and tells the client. One request waits
 * at the leader, however many tasks there are. Owned by the thread of the session; {@link #want} and {@link #forget}
 * are called by another one.
 */
final class VariableWatch {
    private static final long RETRY_MS = 500;
    /** Servers of an older build refuse the request. */
    private static final long REFUSED_MS = 60_000;

    private final ServerRequests servers;
    private final LongSupplier clockMs;
    private volatile Set<AllocationId> wanted = Set.of();
    /** The allocations that the latest request names. */
    private Set<AllocationId> watched = Set.of();
    /** What the client knows of each. */
    private final Map<AllocationId, Long> marks = new TreeMap<>();
    /** The paths outside of its job's that each allocation has read. */
    private final Map<AllocationId, SortedSet<String>> paths = new ConcurrentHashMap<>();

    private long requestCount;
    private boolean isWaiting;

    private long dueMs = Long.MIN_VALUE;

    VariableWatch(ServerRequests servers, LongSupplier clockMs) {
        this.servers = servers;
        this.clockMs = clockMs;
    }

    /** Watches the variables of these allocations and no others. */
    void want(Set<AllocationId> allocations) {
        wanted = allocations;
    }

    /** Sends a read, and watches its paths even if it is denied: a policy may grant them. Any thread. */
    CompletionStage<Optional<Map<String, Map<String, String>>>> read(
            AllocationId id, List<String> watchedPaths, LongFunction<GatewayMessage.Ask> request) {
        CompletableFuture<Optional<Map<String, Map<String, String>>>> answered = new CompletableFuture<>();
        boolean isPosted = servers.post(() -> servers.request(request, response -> {
            try {
                Optional<Map<String, Map<String, String>>> items = VariableItems.isDenial(response)
                        ? Optional.empty()
                        : Optional.of(VariableItems.itemsOf(response));
                add(id, watchedPaths);
                answered.complete(items);
            } catch (DriverFault fault) {
                answered.completeExceptionally(fault);
            }
        }));
        if (!isPosted) {
            answered.completeExceptionally(DriverFault.passing("too many requests to the servers are waiting"));
        }
        return answered;
    }

    /** Also watches these paths for the allocation, whenever it is wanted. */
    private void add(AllocationId allocation, List<String> read) throws DriverFault {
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
        if (now.isEmpty() || (isWaiting && now.equals(watched)) || clockMs.getAsLong() < dueMs) {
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
                for (VariablesMark mark : changed.changed()) {
                    marks.put(mark.allocation(), mark.mark());
                    client.variablesChanged(mark.allocation());
                }
            } else {
                dueMs = clockMs.getAsLong() + (response instanceof GatewayMessage.Refused ? REFUSED_MS : RETRY_MS);
            }
        });
        return 1;
    }
}
