package dev.steppe.budget;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import dev.steppe.pattern.PatternLimits;
import org.jspecify.annotations.Nullable;

/**
 * A RE2 pattern whose work is charged to a {@link WorkBudget}. One search takes linear time, but a large pattern makes
 * each character costly, and finding all matches may read the text once for each of them. So every character is charged
 * when the matcher reads it.
 */
public final class MeteredPattern {
    private static final int COMPILE_STEPS_PER_CHAR = 32;
    /** To ignore case, the compiler visits every character of a range. */
    private static final int FOLDING_STEPS_PER_RANGE = 16_384;

    private static final int INSTRUCTIONS_PER_STEP = 16;
    private static final int GROUPS_PER_STEP = 16;

    private final Pattern pattern;
    private final WorkBudget budget;
    private final long stepsPerChar;

    private MeteredPattern(Pattern pattern, WorkBudget budget) {
        this.pattern = pattern;
        this.budget = budget;
        stepsPerChar =
                (1L + pattern.programSize() / INSTRUCTIONS_PER_STEP) * (1 + pattern.groupCount() / GROUPS_PER_STEP);
    }

    /** Compiles {@code written}; null if {@link PatternLimits#violation} finds fault with it. */
    public static @Nullable MeteredPattern of(String written, WorkBudget budget) {
        budget.spend((long) COMPILE_STEPS_PER_CHAR * written.length());
        if (written.contains("(?")
                && (written.contains("\\x{") || written.chars().anyMatch(code -> code > 0xFF))) {
            budget.spend(FOLDING_STEPS_PER_RANGE
                    * written.chars().filter(code -> code == '-').count());
        }
        Pattern pattern = PatternLimits.compiled(written);
        if (pattern == null) {
            return null;
        }
        budget.spend((long) WorkBudget.VALUE_STEPS * pattern.programSize() * (1 + pattern.groupCount()));
        return new MeteredPattern(pattern, budget);
    }

    /** A matcher whose methods throw {@link WorkBudget.Exhausted} when the budget is used up. */
    public Matcher matcher(String text) {
        return pattern.matcher(new Input(text));
    }

    private final class Input implements CharSequence {
        private final String text;

        private Input(String text) {
            this.text = text;
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public char charAt(int index) {
            budget.spend(stepsPerChar);
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            budget.spend(end - start);
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
