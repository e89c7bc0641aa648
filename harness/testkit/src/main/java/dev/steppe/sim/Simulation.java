package dev.steppe.sim;

import dev.steppe.sim.SeedOutcome.Failure;
import java.io.PrintWriter;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a range of seeds, or one {@link Scene}, and summarizes the results. A seed that fails is shrunk to a scene.
 * Every {@value #TWICE_EVERY}th seed is also replayed from its scene, which must determine the run. The result consists
 * of JDK types only, so that it can leave the class loader of a mutant.
 */
public final class Simulation {
    private static final int TWICE_EVERY = 50;
    private static final double NS_PER_HOUR = TimeUnit.HOURS.toNanos(1);

    private final @Nullable PrintWriter lines;
    private final Consumer<String> narrator;
    private final SortedMap<String, Long> coverage = new TreeMap<>();
    private final List<Map<String, Object>> failedSeeds = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private long eventCount;
    private long virtualNs;
    private long traceHash;

    private Simulation(@Nullable PrintWriter lines, Consumer<String> narrator) {
        this.lines = lines;
        this.narrator = narrator;
    }

    /**
     * Runs {@code seedCount} seeds of the world of one group of servers from {@code firstSeed} on.
     *
     * @param seedCount if negative, the run ends with the first failed seed, and after this many at the latest
     * @param safetyNs simulated duration of each seed's fault phase
     * @param lines receives a line for each event; null for none
     * @param narrator receives a message for each failed seed
     * @return the members of the {@code steppe/sim/v1} document from {@code firstSeed} on, in order
     */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return run(List.of(RaftRun.WORLD), firstSeed, seedCount, safetyNs, lines, narrator);
    }

    /** The same for other worlds. Each seed is played in all of them, up to the first that fails. */
    public static Map<String, Object> run(
            List<World<?>> worlds,
            long firstSeed,
            long seedCount,
            long safetyNs,
            @Nullable PrintWriter lines,
            Consumer<String> narrator) {
        Simulation simulation = new Simulation(lines, narrator);
        long playedCount = 0;
        while (playedCount < Math.abs(seedCount) && (seedCount > 0 || simulation.failedSeeds.isEmpty())) {
            for (World<?> world : worlds) {
                if (!simulation.passes(world, firstSeed + playedCount, TimeUnit.NANOSECONDS.toMillis(safetyNs))) {
                    break;
                }
            }
            playedCount++;
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("firstSeed", firstSeed);
        tree.put("seeds", playedCount);
        tree.putAll(simulation.summary());
        return tree;
    }

    /**
     * Replays a scene of the world of one group of servers.
     *
     * @param narrator receives a message for a violation, and for each reaction that did not happen
     * @return the members of the {@code steppe/sim/v1} document from {@code failedSeeds} on, in order
     * @throws ParseException if the scene has a mistake; its offset is the number of the line
     */
    public static Map<String, Object> replay(String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        return replay(List.of(RaftRun.WORLD), scene, lines, narrator);
    }

    /** The same for a scene of one of these worlds. */
    public static Map<String, Object> replay(
            List<World<?>> worlds, String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        List<String> names =
                worlds.stream().map(world -> world.format().world()).toList();
        Simulation simulation = new Simulation(lines, narrator);
        simulation.replay(worlds.get(names.indexOf(SceneFormat.worldOf(scene, names))), scene);
        return simulation.summary();
    }

    private <S extends Record> void replay(World<S> world, String text) throws ParseException {
        Scene<S> scene = world.format().read(text);
        Course course = Course.of(scene.steps());
        SeedOutcome outcome = world.play(scene.setup(), course, scene.faultsMs(), lines);
        add(outcome);
        for (Scene.Step step : scene.steps()) {
            if (step instanceof Scene.Reaction reaction) {
                reportIfUnused(reaction, course);
            }
        }
        Failure failure = outcome.failure();
        if (failure != null) {
            note("the scene", Map.of(), failure);
        }
    }

    private void reportIfUnused(Scene.Reaction reaction, Course course) {
        List<String> choices = course.reached().stream()
                .filter(point -> point.name().equals(reaction.point()))
                .flatMap(point -> point.choices().stream())
                .toList();
        if (!choices.contains(reaction.choice())) {
            narrator.accept("\"when " + reaction.point() + ": " + reaction.choice() + "\" did not happen: "
                    + (choices.isEmpty() ? "the run has no such point" : "the choices are " + choices));
        }
    }

    private <S extends Record> boolean passes(World<S> world, long seed, long faultsMs) {
        Course course = Course.random(seed);
        S setup = world.drawSetup(course);
        SeedOutcome outcome = world.play(setup, course, faultsMs, lines);
        add(outcome);
        Scene<S> scene = new Scene<>(setup, faultsMs, course.steps());
        Failure failure = outcome.failure();
        if (failure != null) {
            failure = Shrinker.shrink(world, scene, failure);
        } else if (seed % TWICE_EVERY == 0) {
            failure = comparedWith(outcome, world.play(scene));
        }
        if (failure != null) {
            note("seed " + seed, Map.of("seed", seed), failure);
        }
        return failure == null;
    }

    private void add(SeedOutcome outcome) {
        outcome.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
        eventCount += outcome.eventCount();
        virtualNs += outcome.virtualNs();
        traceHash = Long.rotateLeft(traceHash, 7) * 31 + outcome.traceHash();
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

    private void note(String subject, Map<String, Object> origin, Failure failure) {
        Map<String, Object> failed = new LinkedHashMap<>(origin);
        failed.put("invariant", failure.invariant());
        failed.put("detail", failure.detail());
        failed.put("atEvent", failure.atEvent());
        if (!failure.steps().isEmpty()) {
            failed.put("steps", failure.steps());
        }
        if (!failure.scene().isEmpty()) {
            failed.put("scene", failure.scene());
        }
        failedSeeds.add(failed);
        narrator.accept(subject + " violates " + failure.invariant() + " at event " + failure.atEvent() + ": "
                + failure.detail());
    }

    private Map<String, Object> summary() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("failedSeeds", failedSeeds);
        tree.put("events", eventCount);
        tree.put("simulatedHours", virtualNs / NS_PER_HOUR);
        tree.put("elapsedMs", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        tree.put("traceHash", String.format(Locale.ROOT, "%016x", traceHash));
        tree.put("coverage", coverage);
        return tree;
    }
}
