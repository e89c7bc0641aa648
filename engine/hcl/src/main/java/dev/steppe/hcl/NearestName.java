package dev.steppe.hcl;

import dev.steppe.base.EditDistance;
import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds the name that a user probably meant. */
public final class NearestName {
    private static final int MAX_CHARS = 64;
    /** Among more names than this, none is suggested: the search would take too long. */
    private static final int KNOWN_MAX = 500;

    private static final int SHORTENED_MIN_CHARS = 3;

    private NearestName() {}

    /**
     * The known name with the fewest typing errors, at most a third of its letters, or one of which only the beginning
     * was written; null if there is none.
     */
    public static @Nullable String of(String written, Collection<String> known) {
        if (written.length() > MAX_CHARS || known.size() > KNOWN_MAX) {
            return null;
        }
        String nearest = null;
        int least = Integer.MAX_VALUE;
        String word = written.toLowerCase(Locale.ROOT).replace('-', '_');
        for (String name : known) {
            String lower = name.length() > MAX_CHARS ? name : name.toLowerCase(Locale.ROOT);
            if (lower.length() > MAX_CHARS) {
                continue;
            }
            boolean isShortened = word.length() >= SHORTENED_MIN_CHARS && name.startsWith(word);
            int errors = isShortened ? 1 : EditDistance.withSwaps(word, lower);
            if (errors < least && errors <= Math.max(1, name.length() / 3)) {
                least = errors;
                nearest = name;
            }
        }
        return nearest;
    }

    /** {@code ; did you mean NAME?}, or {@code otherwise} if no known name is near. */
    public static String advice(String written, Collection<String> known, String otherwise) {
        String nearest = of(written, known);
        return nearest == null ? "; " + otherwise : "; did you mean " + nearest + "?";
    }
}
