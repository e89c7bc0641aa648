package dev.steppe.feasible;

import com.google.re2j.Pattern;
import dev.steppe.model.node.NodeRules;
import dev.steppe.pattern.PatternLimits;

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

    static ValuePredicate of(String written, ConditionParser conditionParser) {
        Pattern pattern = PatternLimits.compiled(written);
        return pattern == null
                ? left -> false
                : new SearchPattern(pattern, conditionParser == ConditionParser.FIRST ? Long.MAX_VALUE : EFFORT_MAX);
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
