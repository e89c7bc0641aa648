package dev.steppe.client;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.waiting.Eventually;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Keeps the latest report of each allocation, and lets a test wait for the one that it expects. */
public final class ReportLog implements ClientListener {

    private final Map<AllocationId, AllocationUpdate> latest = new HashMap<>();

    private final AtomicInteger inFlight = new AtomicInteger();
    private final List<Integer> inFlightCounts = new ArrayList<>();

    private Map<String, Map<String, String>> variables = Map.of();

    /** What every task may read from now on. */
    public synchronized void variables(Map<String, Map<String, String>> newVariables) {
        variables = newVariables;
    }

    @Override
    public synchronized CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id) {
        return CompletableFuture.completedFuture(variables);
    }

    /** The response arrives only when the client waits for it. */
    @Override
    public synchronized CompletionStage<Optional<Map<String, Map<String, String>>>> variables(
            AllocationId id, String task, String path, boolean isOwn) {
        inFlightCounts.add(inFlight.incrementAndGet());
        Optional<Map<String, Map<String, String>>> response = Optional.of(variables);
        return new CompletableFuture<>() {
            @Override
            public Optional<Map<String, Map<String, String>>> get() {
                if (complete(response)) {
                    inFlight.decrementAndGet();
                }
                return response;
            }
        };
    }

    /** For each request of a path, how many were on their way with it. */
    public synchronized List<Integer> inFlightCounts() {
        return List.copyOf(inFlightCounts);
    }

    @Override
    public synchronized void changed(AllocationUpdate update) {
        latest.put(update.id(), update);
    }

    /** Forgets what an earlier client has reported. */
    synchronized void clear() {
        latest.clear();
    }

    AllocationUpdate await(AllocationId id, Predicate<AllocationUpdate> expected) {
        return Eventually.value(
                        () -> latest(id), update -> update.filter(expected).isPresent())
                .orElseThrow();
    }

    private synchronized Optional<AllocationUpdate> latest(AllocationId id) {
        return Optional.ofNullable(latest.get(id));
    }
}
