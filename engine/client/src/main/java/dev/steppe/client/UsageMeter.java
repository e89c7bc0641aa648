package dev.steppe.client;

import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.client.fingerprint.MachineCounters;
import java.nio.file.Path;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Measures what the machine and its tasks use. Owned by the client's thread. */
final class UsageMeter {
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
        IdentityHashMap<RunningTask, Sampler<TaskStats>> earlier = samplers;
        samplers = new IdentityHashMap<>();
        running.stream().filter(earlier::containsKey).forEach(task -> samplers.put(task, earlier.get(task)));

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

    private Sampler<TaskStats> samplerOf(RunningTask task) {
        return samplers.computeIfAbsent(task, unused -> new Sampler<>(task::stats, threads));
    }
}
