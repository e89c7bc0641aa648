package dev.steppe.feasible;

import com.google.re2j.Pattern;
import dev.steppe.model.node.NodeRules;
import dev.steppe.pattern.PatternLimits;
import org.jspecify.annotations.Nullable;

/**
 * A RE2 pattern that may match anywhere in a text, in time proportional to the length of the text
 * ({@code engine/docs/jobs/constraints.md#patterns}).
 *
 * <p>A pattern that {@link PatternLimits} rejects is refused at submission, and matches nothing if it is already
 * stored. Neither does a search that throws, or a search in a text so long that it would take seconds. RE2/J 1.8 also
 * folded the case of letters beyond U+1044F; otherwise it gave the same results as 1.9.
 *
 * @param effortMax limit for the characters of a text times the instructions of the pattern
 */
record SearchPattern(Pattern pattern, long effortMax) implements ValuePredicate {
    /** Enough for the longest pattern, with several instructions for each part, on the longest attribute of a node. */
    private static final long EFFORT_MAX = 4L * PatternLimits.PARTS_MAX * NodeRules.TEXT_MAX_BYTES;

    /** A compiled pattern takes about 100 bytes an instruction, so {@link #RECENT} holds at most 2 MB. */
    private static final int KEPT_MAX_INSTRUCTIONS = 128;

    /**
     * Small patterns by a hash of their text, which keeps the usual ones compiled for all {@link WeakPredicate}s. The
     * rows are immutable, so threads share the array without a lock.
     */
    private static final @Nullable SearchPattern[] RECENT = new SearchPattern[128];

    static ValuePredicate of(String written, ConditionParser conditionParser) {
        long effortMax = conditionParser == ConditionParser.FIRST ? Long.MAX_VALUE : EFFORT_MAX;
        int place = written.hashCode() & (RECENT.length - 1);
        SearchPattern known = RECENT[place];
        if (known != null
                && known.effortMax == effortMax
                && known.pattern.pattern().equals(written)) {
            return known;
        }
        Pattern pattern = PatternLimits.compiled(written);
        if (pattern == null) {
            return left -> false;
        }
        SearchPattern compiled = new SearchPattern(pattern, effortMax);
        if (pattern.programSize() <= KEPT_MAX_INSTRUCTIONS) {
            RECENT[place] = compiled;
        }
        return compiled;
    }

    @Override
    public boolean accepts(String left) {
        if ((long) left.length() * pattern.programSize() > effortMax) {
            return false;
        }
        try {
            return pattern.matcher(left).find();
        } catch (RuntimeException | StackOverflowError e) {
            return false; // A failure of the library must not stop the caller.
        }
    }
}
