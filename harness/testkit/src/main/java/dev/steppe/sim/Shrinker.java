package dev.steppe.sim;

import dev.steppe.sim.SeedOutcome.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a failing scene short, as long as it violates the same rule. It leaves out steps, in ever smaller parts (Zeller
 * and Hildebrandt, Simplifying and Isolating Failure-Inducing Input). It also gives the fields of the setup their
 * defaults, and shortens the pauses between the steps.
 *
 * <p>The effort is limited in runs and events, not in time, so that a seed shrinks to the same scene on every machine.
 */
final class Shrinker<S extends Record> {
    private static final int RUNS_MAX = 300;
    /** About a minute of a processor. */
    private static final long EVENTS_MAX = 30_000_000;

    private static final List<Long> PAUSES_MS = List.of(500L, 3_000L);

    private final World<S> world;
    private final String rule;
    private Scene<S> shortest;
    private Failure failure;
    private int runCount;
    private long eventCount;

    private Shrinker(World<S> world, Scene<S> scene, Failure failure) {
        this.world = world;
        this.failure = failure;
        rule = failure.invariant();
        shortest = scene;
    }

    /** The {@code failure} of {@code scene}, with the text and the report of the shortest scene that was found. */
    static <S extends Record> Failure shrink(World<S> world, Scene<S> scene, Failure failure) {
        Shrinker<S> shrinker = new Shrinker<>(world, scene, failure);
        Scene<S> before;
        do {
            before = shrinker.shortest;
            shrinker.simplifySetup();
            shrinker.leaveOutSteps();
            shrinker.shortenPauses();
        } while (!shrinker.shortest.equals(before));
        String text =
                "# violates " + failure.invariant() + "\n" + world.format().write(shrinker.shortest);
        return new Failure(failure.invariant(), failure.detail(), failure.atEvent(), shrinker.failure.steps(), text);
    }

    /** Keeps the candidate if it violates the rule. */
    private boolean adopt(Scene<S> candidate) {
        boolean isSpent = runCount >= RUNS_MAX || eventCount >= EVENTS_MAX;
        if (isSpent || candidate.equals(shortest) || !world.format().isValid(candidate)) {
            return false;
        }
        runCount++;
        SeedOutcome outcome;
        try {
            outcome = world.play(candidate);
        } catch (RuntimeException otherFailure) {
            return false; // It must not take the place of the report on the violation.
        }
        eventCount += outcome.eventCount();
        Failure other = outcome.failure();
        if (other == null || !other.invariant().equals(rule)) {
            return false;
        }
        shortest = candidate;
        failure = other;
        return true;
    }

    private void simplifySetup() {
        for (S smaller : world.smallerSetups(shortest.setup())) {
            List<Scene.Step> allowed = shortest.steps().stream()
                    .filter(step -> world.format().allows(smaller, step))
                    .toList();
            if (adopt(new Scene<>(smaller, shortest.faultsMs(), allowed))) {
                break;
            }
        }
        for (String field : world.format().specialFields(shortest.setup())) {
            S plainer = world.format().withDefault(shortest.setup(), field);
            adopt(new Scene<>(plainer, shortest.faultsMs(), shortest.steps()));
        }
    }

    /** From the end, since later steps depend on earlier ones. */
    private void leaveOutSteps() {
        for (int partSize = Math.max(1, shortest.steps().size() / 2); partSize > 0; partSize /= 2) {
            for (int end = shortest.steps().size(); end > 0; end -= partSize) {
                List<Scene.Step> fewer = new ArrayList<>(shortest.steps());
                fewer.subList(Math.max(0, end - partSize), end).clear();
                adopt(new Scene<>(shortest.setup(), shortest.faultsMs(), fewer));
            }
        }
    }

    private void shortenPauses() {
        for (long pauseMs : PAUSES_MS) {
            if (adopt(withPauses(pauseMs, pauseMs))) {
                return;
            }
        }
        adopt(withPauses(Long.MAX_VALUE, PAUSES_MS.get(1)));
    }

    /** No pause before a step is longer than {@code pauseMaxMs}, nor that before the end than {@code lastMaxMs}. */
    private Scene<S> withPauses(long pauseMaxMs, long lastMaxMs) {
        List<Scene.Step> steps = new ArrayList<>();
        long oldMs = 0;
        long newMs = 0;
        for (Scene.Step step : shortest.steps()) {
            if (step instanceof Scene.Timed timed) {
                newMs += Math.min(pauseMaxMs, timed.atMs() - oldMs);
                oldMs = timed.atMs();
                steps.add(new Scene.Timed(newMs, timed.action()));
            } else {
                steps.add(step);
            }
        }
        return new Scene<>(shortest.setup(), newMs + Math.min(lastMaxMs, shortest.faultsMs() - oldMs), steps);
    }
}
