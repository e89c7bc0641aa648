package dev.steppe.rank.score;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The terms of one node's score and their mean; see {@code engine/docs/reference/scoring.md}, Terms. Reused for one
 * node after another; one owner.
 */
public final class ScoreSum {
    private @Nullable SortedMap<String, Integer> names;
    private long sum;
    private int count;

    /** Starts a new sum. {@code newNames} receives each term by name; may be null. */
    public void begin(@Nullable SortedMap<String, Integer> newNames) {
        names = newNames;
        sum = 0;
        count = 0;
    }

    /** Adds a term, in millionths. */
    public void add(String name, int value) {
        sum += value;
        count++;
        SortedMap<String, Integer> told = names;
        if (told != null) {
            told.put(name, value);
        }
    }

    /** The arithmetic mean of all terms, in millionths; there must be at least one. */
    public int mean() {
        return Millionths.mean(sum, count);
    }
}
