package dev.steppe.model.condition;

import com.google.re2j.Pattern;
import dev.steppe.base.Internal;
import dev.steppe.pattern.PatternLimits;
import org.jspecify.annotations.Nullable;

/**
 * The former name of {@link PatternLimits}.
 *
 * @deprecated use {@link PatternLimits}
 */
@Deprecated
@Internal
public final class PatternRules {
    public static final int PATTERN_MAX_BYTES = PatternLimits.PATTERN_MAX_BYTES;
    public static final int PARTS_MAX = PatternLimits.PARTS_MAX;

    private PatternRules() {}

    /** As {@link PatternLimits#violation}. */
    public static String breach(String pattern) {
        return PatternLimits.violation(pattern);
    }

    /** As {@link PatternLimits#compiled}. */
    public static @Nullable Pattern compiled(String pattern) {
        return PatternLimits.compiled(pattern);
    }
}
