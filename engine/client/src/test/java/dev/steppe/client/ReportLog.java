package dev.steppe.client;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.waiting.Eventually;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Keeps the latest report of each allocation, and lets a test wait for the one that it expects. */
final class ReportLog implements ClientListener {

    private final Map<AllocationId, AllocationUpdate> latest = new HashMap<>();

    private Map<String, Map<String, String>> variables = Map.of();

    /** What every task may read from now on. */
    synchronized void variables(Map<String, Map<String, String>> newVariables) {
        variables = newVariables;
    }

    @Override
    public synchronized CompletionStage<Map<String, Map<String, String>>> variables(AllocationId id) {
        return CompletableFuture.completedFuture(variables);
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
