package dev.steppe.feasible;

import dev.steppe.base.EditDistance;
import java.util.Collection;
import java.util.Locale;

/** Suggests the word that was probably meant by a misspelled one. */
final class SpellingSuggestion {
    private static final int WORD_MIN_CHARS = 3;
    private static final int WORD_MAX_CHARS = 128;
    private static final int CHARS_PER_SLIP = 4;

    private SpellingSuggestion() {}

    /**
     * The word of {@code words} with the fewest insertions, deletions and replacements, ignoring case; empty if that
     * takes more than one edit for every four characters, or if the text is too short for a meaningful suggestion.
     */
    static String to(String written, Collection<String> words) {
        String nearest = "";
        int fewest = written.length() < WORD_MIN_CHARS ? 1 : Math.max(1, written.length() / CHARS_PER_SLIP) + 1;
        for (String word : words) {
            int slips = written.length() > WORD_MAX_CHARS
                    ? fewest
                    : EditDistance.of(written.toLowerCase(Locale.ROOT), word.toLowerCase(Locale.ROOT));
            if (slips < fewest) {
                fewest = slips;
                nearest = word;
            }
        }
        return nearest;
    }
}
