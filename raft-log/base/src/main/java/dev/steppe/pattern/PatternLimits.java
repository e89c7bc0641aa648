package dev.steppe.pattern;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Limits on patterns, checked before a pattern is compiled ({@code engine/docs/jobs/constraints.md#patterns}). Patterns
 * are RE2, so matching takes linear time; the compiler expands repetitions, so the expanded length is limited too.
 */
public final class PatternLimits {
    /** Longest pattern, in UTF-8 bytes. */
    public static final int PATTERN_MAX_BYTES = 1_024;
    /** Longest pattern once repetitions are expanded. Patterns without repetitions stay far below. */
    public static final int PARTS_MAX = 4_096;

    private PatternLimits() {}

    /** What is wrong with {@code pattern}, as the end of a message that begins with its name; empty if it is valid. */
    public static String violation(String pattern) {
        String violation = violationOfLength(pattern);
        if (!violation.isEmpty()) {
            return violation;
        }
        try {
            Pattern.compile(pattern);
            return "";
        } catch (PatternSyntaxException e) {
            return "is no pattern (" + e.getDescription() + "); write it as RE2 does";
        } catch (RuntimeException | StackOverflowError e) {
            return "cannot be compiled (" + e.getClass().getSimpleName() + "); write it in a simpler way";
        }
    }

    /** The compiled pattern; null if it is invalid for any reason, including a failure of the library. */
    public static @Nullable Pattern compiled(String pattern) {
        try {
            return violationOfLength(pattern).isEmpty() ? Pattern.compile(pattern) : null;
        } catch (RuntimeException | StackOverflowError malformed) {
            return null;
        }
    }

    private static String violationOfLength(String pattern) {
        int bytes = pattern.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > PATTERN_MAX_BYTES) {
            return "has " + bytes + " bytes; a pattern may have at most " + PATTERN_MAX_BYTES;
        }
        return PatternLength.of(pattern) > PARTS_MAX
                ? "repeats more than " + PARTS_MAX + " parts; use smaller numbers in braces"
                : "";
    }
}
