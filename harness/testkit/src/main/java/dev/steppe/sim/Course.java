package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens at each point of a run that could go in more than one way: the fate of a message, the health of
 * an allocation, the next action of the operator. Choice 0 is what happens on a calm day. A run follows from its
 * deviations from that, so that it can be repeated with fewer of them, and small sets of deviations can be tried one
 * after the other.
 *
 * <p>Points are counted within their stream, such as one direction of a link: leaving a deviation out moves few others.
 */
public final class Course {
    /** A point that a run has reached. */
    public record Point(String name, int choiceCount) {}

    private static final int PERMILLE = 1_000;

    private final @Nullable SeededRandom random;
    private final SortedMap<String, Integer> deviations;
    private final Map<String, int[]> counts = new HashMap<>(); // look-up only, never iterated
    private final List<Point> reached = new ArrayList<>();
    private boolean isCalm = true;

    private Course(@Nullable SeededRandom random, SortedMap<String, Integer> deviations) {
        this.random = random;
        this.deviations = deviations;
    }

    /** Draws and records the deviations. */
    public static Course random(long seed) {
        return new Course(new SeededRandom(seed), new TreeMap<>());
    }

    /** Deviates at these points only. */
    public static Course of(SortedMap<String, Integer> deviations) {
        return new Course(null, new TreeMap<>(deviations));
    }

    /** The deviations by the names of their points. */
    public SortedMap<String, Integer> deviations() {
        return deviations;
    }

    /** Every point so far, in order. */
    public List<Point> reached() {
        return reached;
    }

    /** Whether nothing deviates from now on; so it is at first. */
    public void calm(boolean newCalm) {
        isCalm = newCalm;
    }

    /** A number from 0 to {@code choiceCount - 1}; all are equally likely. */
    public int draw(String stream, int choiceCount) {
        return choose(stream, PERMILLE * (choiceCount - 1) / choiceCount, choiceCount);
    }

    /** A number from 0 to {@code choiceCount - 1}, which is above 0 in {@code permille} of a thousand cases. */
    public int choose(String stream, int permille, int choiceCount) {
        if (isCalm || choiceCount < 2) {
            return 0;
        }
        int number = ++counts.computeIfAbsent(stream, unused -> new int[1])[0];
        if (random == null) {
            String name = stream + " " + number;
            reached.add(new Point(name, choiceCount));
            return Math.min(choiceCount - 1, deviations.getOrDefault(name, 0));
        }
        int choice = random.hits(permille) ? 1 + random.below(choiceCount - 1) : 0;
        if (choice > 0) {
            deviations.put(stream + " " + number, choice);
        }
        return choice;
    }
}
