package dev.steppe.sim;

import dev.steppe.sim.SeedOutcome.Failure;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a range of seeds and summarizes the results. Every {@value #TWICE_EVERY}th seed is run twice, since a seed must
 * determine the run. The result consists of JDK types only, so that it can leave the class loader of a mutant.
 */
public final class Simulation {
    private static final int TWICE_EVERY = 50;
    private static final double NS_PER_HOUR = TimeUnit.HOURS.toNanos(1);

    private final SeedRunner world;
    private final @Nullable PrintWriter lines;
    private final Consumer<String> narrator;
    private final SortedMap<String, Long> coverage = new TreeMap<>();
    private final List<Map<String, Object>> failedSeeds = new ArrayList<>();
    private long eventCount;
    private long virtualNs;
    private long traceHash;

    private Simulation(SeedRunner world, @Nullable PrintWriter lines, Consumer<String> narrator) {
        this.world = world;
        this.lines = lines;
        this.narrator = narrator;
    }

    /**
     * Runs {@code seedCount} seeds of the world of one group of servers from {@code firstSeed} on.
     *
     * @param safetyNs simulated duration of each seed's fault phase
     * @param lines receives a line for each event; null for none
     * @param narrator receives a message for each failed seed
     * @return the members of the {@code steppe/sim/v1} document from {@code firstSeed} on, in order
     */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return run((seed, seedLines) -> RaftRun.play(seed, safetyNs, seedLines), firstSeed, seedCount, lines, narrator);
    }

    /**
     * The same for another world.
     *
     * @param seedCount if negative, the run ends with the first failed seed, and after this many at the latest
     */
    public static Map<String, Object> run(
            SeedRunner world, long firstSeed, long seedCount, @Nullable PrintWriter lines, Consumer<String> narrator) {
        long startNs = System.nanoTime();
        Simulation simulation = new Simulation(world, lines, narrator);
        long playedCount = 0;
        while (playedCount < Math.abs(seedCount) && (seedCount > 0 || simulation.failedSeeds.isEmpty())) {
            simulation.play(firstSeed + playedCount);
            playedCount++;
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("firstSeed", firstSeed);
        tree.put("seeds", playedCount);
        tree.put("failedSeeds", simulation.failedSeeds);
        tree.put("events", simulation.eventCount);
        tree.put("simulatedHours", simulation.virtualNs / NS_PER_HOUR);
        tree.put("elapsedMs", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        tree.put("traceHash", String.format(java.util.Locale.ROOT, "%016x", simulation.traceHash));
        tree.put("coverage", simulation.coverage);
        return tree;
    }

    private void play(long seed) {
        SeedOutcome outcome = world.play(seed, lines);
        outcome.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
        eventCount += outcome.eventCount();
        virtualNs += outcome.virtualNs();
        traceHash = Long.rotateLeft(traceHash, 7) * 31 + outcome.traceHash();
        Failure failure = outcome.failure();
        if (failure == null && seed % TWICE_EVERY == 0) {
            failure = comparedWith(outcome, world.play(seed, null));
        }
        if (failure != null) {
            note(seed, failure);
        }
    }

    private static @Nullable Failure comparedWith(SeedOutcome first, SeedOutcome second) {
        if (first.traceHash() == second.traceHash()) {
            return null;
        }
        return new Failure(
                "H4",
                "one seed gave two histories, of " + first.eventCount() + " and " + second.eventCount() + " events",
                first.eventCount());
    }

    private void note(long seed, Failure failure) {
        Map<String, Object> failed = new LinkedHashMap<>();
        failed.put("seed", seed);
        failed.put("invariant", failure.invariant());
        failed.put("detail", failure.detail());
        failed.put("atEvent", failure.atEvent());
        if (!failure.steps().isEmpty()) {
            failed.put("steps", failure.steps());
        }
        failedSeeds.add(failed);
        narrator.accept("seed " + seed + " violates " + failure.invariant() + " at event " + failure.atEvent() + ": "
                + failure.detail());
    }
}
