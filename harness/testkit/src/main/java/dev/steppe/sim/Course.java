package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one run, which are either drawn and recorded, or given by a {@link Scene}. A {@link Script} plays the
 * actions among them.
 *
 * <p>The course also decides how the world reacts at each point that could go in more than one way, such as the fate of
 * a message. The first choice is what happens on a calm day, and every other is a {@link Scene.Reaction}. Points are
 * counted within their stream, such as one direction of a link, so leaving a step out moves few others.
 */
public final class Course {
    /** A point that a replay has reached, with the words for its choices. */
    public record Point(String name, List<String> choices) {}

    private static final int PERMILLE = 1_000;
    private static final List<Boolean> NO_OR_YES = List.of(false, true);

    private final long seed;
    private final @Nullable SeededRandom random;
    private final List<Scene.Step> steps;
    private final Map<String, String> reactions = new HashMap<>(); // look-up only, never iterated
    private final Map<String, int[]> counts = new HashMap<>(); // look-up only, never iterated
    private final List<Point> reached = new ArrayList<>();
    private boolean isCalm = true;

    private Course(long seed, @Nullable SeededRandom random, List<Scene.Step> steps) {
        this.seed = seed;
        this.random = random;
        this.steps = new ArrayList<>(steps);
        for (Scene.Step step : steps) {
            if (step instanceof Scene.Reaction reaction) {
                reactions.put(reaction.point(), reaction.choice());
            }
        }
    }

    /** Draws and records the steps. */
    public static Course random(long seed) {
        return new Course(seed, new SeededRandom(seed), List.of());
    }

    /** Has these steps only. */
    public static Course of(List<Scene.Step> steps) {
        return new Course(0, null, steps);
    }

    /** Whether generators draw the steps. */
    public boolean isDrawn() {
        return random != null;
    }

    /** The seed of a course that is drawn. */
    public long seed() {
        return seed;
    }

    /** For the generators of a course that is drawn. */
    public SeededRandom random() {
        return Objects.requireNonNull(random, "a replay has no generators");
    }

    /** The given steps, or those drawn so far. */
    public List<Scene.Step> steps() {
        return steps;
    }

    /** Every point of a replay so far, in order. */
    public List<Point> reached() {
        return reached;
    }

    /** Whether the world reacts calmly from now on; so it does at first. */
    public void calm(boolean newCalm) {
        isCalm = newCalm;
    }

    /** For generators: a number below {@code count}, and all are equally likely. It is not recorded. */
    public int roll(int count) {
        return roll(evenPermille(count), count);
    }

    /** For generators: a number below {@code count}, above 0 in {@code permille} of a thousand cases; 0 in a replay. */
    public int roll(int permille, int count) {
        return random != null && count > 1 && random.hits(permille) ? 1 + random.below(count - 1) : 0;
    }

    /** A reaction: all choices are equally likely. */
    public <T> T draw(String stream, List<T> choices) {
        return choose(stream, evenPermille(choices.size()), choices);
    }

    /** A reaction: a number below {@code count}, and all are equally likely. */
    public int draw(String stream, int count) {
        return choose(stream, evenPermille(count), count);
    }

    /** A reaction that happens in {@code permille} of a thousand cases. */
    public boolean happens(String stream, int permille) {
        return choose(stream, permille, NO_OR_YES);
    }

    /** A reaction: another than the first choice in {@code permille} of a thousand cases. */
    public <T> T choose(String stream, int permille, List<T> choices) {
        return choices.get(position(stream, permille, choices));
    }

    /** A reaction: a number below {@code count}, which is above 0 in {@code permille} of a thousand cases. */
    public int choose(String stream, int permille, int count) {
        return position(stream, permille, IntStream.range(0, count).boxed().toList());
    }

    private static int evenPermille(int count) {
        return PERMILLE * (count - 1) / count;
    }

    private int position(String stream, int permille, List<?> choices) {
        if (isCalm || choices.size() < 2) {
            return 0;
        }
        int number = ++counts.computeIfAbsent(stream, _ -> new int[1])[0];
        if (random == null) {
            Point point = new Point(
                    stream + " " + number, choices.stream().map(SceneJson::word).toList());
            reached.add(point);
            return Math.max(0, point.choices().indexOf(reactions.getOrDefault(point.name(), "")));
        }
        int position = roll(permille, choices.size());
        if (position > 0) {
            steps.add(new Scene.Reaction(stream + " " + number, SceneJson.word(choices.get(position))));
        }
        return position;
    }
}
