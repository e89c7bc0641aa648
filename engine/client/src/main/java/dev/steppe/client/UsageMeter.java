package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import dev.steppe.client.machine.Measurement;
import dev.steppe.client.machine.Sampler;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** Measures what the machine and its tasks use. Owned by the client's thread. */
final class UsageMeter {
    private static final long ATTEMPT_MAX_MS = 3_000;

    private final Sampler.Threads threads;
    private final Sampler<MachineCounters> machine;
    private IdentityHashMap<RunningTask, Sampler<TaskStats>> samplers = new IdentityHashMap<>();

    UsageMeter(Sampler.Threads threads, Path directory) {
        this.threads = threads;
        machine = new Sampler<>(() -> MachineCounters.read(directory), threads);
    }

    CompletionStage<Measurement<MachineCounters>> machine() {
        return machine.measure();
    }

    /**
     * Measures the tasks {@code wanted}, by name. Whoever requests one allocation tends to go through all of the node,
     * one after the other, so the rest of {@code running} is measured alongside and need not be waited for again.
     */
    CompletionStage<SortedMap<String, Measurement<TaskStats>>> tasks(
            Map<String, RunningTask> wanted, Collection<RunningTask> running) {
        retain(running);
        CompletionStage<SortedMap<String, Measurement<TaskStats>>> all =
                CompletableFuture.completedFuture(new TreeMap<>());
        for (Map.Entry<String, RunningTask> task : wanted.entrySet()) {
            all = all.thenCombine(samplerOf(task.getValue()).measure(), (byName, measurement) -> {
                byName.put(task.getKey(), measurement);
                return byName;
            });
        }
        running.stream().map(this::samplerOf).filter(Sampler::isCold).forEach(Sampler::measure);
        return all;
    }

    /**
     * Measures the machine and every running task. A measurement that fails or takes too long is left out, so that one
     * hanging driver does not hide the others.
     */
    CompletionStage<ClientUsage> all(
            Node node,
            List<ClientUsage.Allocation> allocations,
            Map<AllocationId, SortedMap<String, RunningTask>> running) {
        retain(running.values().stream()
                .flatMap(tasks -> tasks.values().stream())
                .toList());
        CompletableFuture<Optional<Measurement<MachineCounters>>> ofMachine = attempt(machine);
        List<CompletableFuture<?>> pending = new ArrayList<>(List.of(ofMachine));
        List<ClientUsage.Allocation> measured = new ArrayList<>();
        for (ClientUsage.Allocation allocation : allocations) {
            SortedMap<String, Measurement<TaskStats>> tasks = new ConcurrentSkipListMap<>();
            running.getOrDefault(allocation.assigned().id(), Collections.emptySortedMap())
                    .forEach((name, task) -> pending.add(attempt(samplerOf(task))
                            .thenAccept(result -> result.ifPresent(measurement -> tasks.put(name, measurement)))));
            measured.add(new ClientUsage.Allocation(
                    allocation.assigned(), allocation.report(), allocation.obstacle(), tasks));
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new ClientUsage(node, ofMachine.join().orElse(null), measured));
    }

    private static <T> CompletableFuture<Optional<Measurement<T>>> attempt(Sampler<T> sampler) {
        return sampler.measure()
                .handle((measurement, fault) -> Optional.ofNullable(measurement))
                .toCompletableFuture()
                .completeOnTimeout(Optional.empty(), ATTEMPT_MAX_MS, TimeUnit.MILLISECONDS);
    }

    /** Drops the samplers of tasks that have ended. */
    private void retain(Collection<RunningTask> running) {
        IdentityHashMap<RunningTask, Sampler<TaskStats>> earlier = samplers;
        samplers = new IdentityHashMap<>();
        running.stream().filter(earlier::containsKey).forEach(task -> samplers.put(task, earlier.get(task)));
    }

    private Sampler<TaskStats> samplerOf(RunningTask task) {
        return samplers.computeIfAbsent(task, _ -> new Sampler<>(task::stats, threads));
    }
}
