package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import dev.steppe.pattern.PatternLimits;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Patterns that would make a backtracking matcher hang, or exhaust the memory
 * ({@code engine/docs/jobs/constraints.md#patterns}).
 */
final class SearchPatternTest {
    /** Counts the characters that are read. */
    private static final class CountedText implements CharSequence {
        private final String text;
        private long readCount;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public char charAt(int index) {
            readCount++;
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a+)+$", "(a|a)+$", "(a|aa)+$", "(.*a){12}$", "^(([a-z])+.)+[A-Z]([a-z])+$"})
    void readsATextInLinearTime(String pattern) {
        long once = readsOf(pattern, 2_000);
        long twice = readsOf(pattern, 4_000);
        assertTrue(twice <= 3 * once, () -> pattern + " read " + once + " characters, then " + twice);
        assertFalse(SearchPattern.of(pattern, ConditionParser.NEWEST).accepts("a".repeat(4_000) + "!"));
    }

    private static long readsOf(String pattern, int length) {
        CountedText text = new CountedText("a".repeat(length) + "!");
        assertFalse(Pattern.compile(pattern).matcher(text).find());
        return text.readCount;
    }

    @Test
    void findsNothingWithAPatternThatIsTooLong() {
        String longest = "a".repeat(PatternLimits.PATTERN_MAX_BYTES);
        assertTrue(SearchPattern.of(longest, ConditionParser.NEWEST).accepts(longest + "a"));
        assertFalse(SearchPattern.of(longest + "a", ConditionParser.NEWEST).accepts(longest + "a"));
        assertFalse(
                SearchPattern.of("\u00fc".repeat(513), ConditionParser.NEWEST).accepts("\u00fc".repeat(600)),
                "counted in bytes");
    }

    /** Any pattern is matched on attributes of nodes; longer texts need a shorter pattern. */
    @Test
    void findsNothingThatWouldTakeTooLong() {
        String text = "a".repeat(1 << 16) + "!";
        assertTrue(SearchPattern.of("a!", ConditionParser.NEWEST).accepts(text));
        assertTrue(SearchPattern.of("a{900}!", ConditionParser.NEWEST).accepts("a".repeat(4_095) + "!"));
        assertFalse(SearchPattern.of("^.{1000}.{1000}", ConditionParser.NEWEST).accepts(text));
        assertTrue(SearchPattern.of("^.{1000}.{1000}", ConditionParser.FIRST).accepts(text), "as ever");
    }

    @Test
    void takesOrdinaryCounts() {
        String day = "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}$";
        assertTrue(SearchPattern.of(day, ConditionParser.NEWEST).accepts("2026-01-02T03:04"));
        String id = "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$";
        assertTrue(SearchPattern.of(id, ConditionParser.NEWEST).accepts("01234567-89ab-cdef-0123-456789abcdef"));
        assertTrue(SearchPattern.of("\\x{1F600}|\\p{Greek}{2}", ConditionParser.NEWEST)
                .accepts("\u03b1\u03b2"));
    }

    /** Apply matches patterns, so the result must not depend on the default stack of the process. */
    @Test
    void theDeepestPatternsMatchOnTheThreadsOfAServer() throws Exception {
        FutureTask<Boolean> matches = new FutureTask<>(() -> Stream.of("(){1000}(){1000}", "a{0,1000}")
                .allMatch(deep -> SearchPattern.of(deep, ConditionParser.NEWEST).accepts("x")));
        new NamedThreads("apply", HaltSwitch.log()).newThread(matches).start();
        assertTrue(matches.get());
    }
}
