package dev.steppe.pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Patterns whose compiled form would exhaust the memory ({@code engine/docs/jobs/constraints.md#patterns}). */
final class PatternLimitsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(((((a{99}){99}){99}){99}){99}){99}",
                "([[:alpha:]]{500}){500}",
                "([]{1}]{500}){500}",
                "((\\Q(\\E){900}){900}",
                "((a{999}[(]){999}[(]){999}",
                "(a{999})(?i){999}",
                "(?:x{2000000000}){3}",
                "(?:(?:(?:x{1000,}){1000,}){1000,}"
            })
    void refusesPatternsThatGrowWhenCompiled(String pattern) {
        assertTrue(PatternLength.of(pattern) > PatternLimits.PARTS_MAX);
        assertTrue(PatternLimits.violation(pattern).startsWith("repeats more than"));
        assertNull(PatternLimits.compiled(pattern));
    }

    /** Letters whose other case has a third form. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "(?i)\\x{1C80}",
                "(?i)\u1c80",
                "(?i)[\u1c00-\uffff]",
                "(?i)[^\\x{1C88}]",
                "(?i)\\x{10FFFF}",
                "(?i)\\x{D800}"
            })
    void compilesAnyCaseFolding(String pattern) {
        assertEquals("", PatternLimits.violation(pattern));
    }

    /** Any text is a valid or invalid pattern, and matching ends without a stack overflow. */
    @Property(tries = 2_000)
    void rejectsOrAcceptsAnyText(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        String pattern = pattern(random);
        for (int i = random.nextInt(3); i > 0; i--) {
            pattern += "(?i)" + Character.toString(random.nextInt(Character.MAX_CODE_POINT + 1));
        }
        Pattern compiled = PatternLimits.compiled(pattern);
        assertEquals(compiled == null, !PatternLimits.violation(pattern).isEmpty(), pattern);
        if (compiled != null) {
            compiled.matcher(pattern + "aab\u0432").find();
        }
    }

    @Test
    void takesTheDeepestPatternsOnAnOrdinaryStack() {
        for (String pattern : List.of(
                "(".repeat(506) + "a{0,999}" + ")".repeat(506),
                "(?:".repeat(190) + "a{0,1000}" + ")?".repeat(190),
                "^{1000}".repeat(4),
                "(?:|a){680}")) {
            assertEquals("", PatternLimits.violation(pattern));
            assertTrue(Pattern.compile(pattern).matcher("aaa").find());
        }
    }

    @Test
    void countsRepetitionsInFull() {
        assertEquals(10, PatternLength.of("(ab?){2}"));
    }

    /** The limit only works if the library compiles no pattern to much more than the estimate. */
    @Property(tries = 3_000)
    void estimatesTheCompiledLength(@ForAll long seed) {
        String pattern = pattern(new SplittableRandom(seed));
        long expected = PatternLength.of(pattern);
        if (expected <= PatternLimits.PARTS_MAX) {
            try {
                int made = Pattern.compile(pattern).programSize();
                assertTrue(made <= 3 * expected + 8, () -> pattern + ": " + made + ", expected " + expected);
            } catch (PatternSyntaxException malformed) {
                assertNull(PatternLimits.compiled(pattern));
            }
        }
    }

    private static String pattern(SplittableRandom random) {
        String[] pieces = {
            "a",
            "b",
            "(",
            "(",
            ")",
            ")",
            "[",
            "]",
            "[^",
            "[]",
            "^",
            "-",
            "{3}",
            "{2,30}",
            "{90,}",
            "{",
            "}",
            "*",
            "+?",
            "|",
            "\\",
            "\\Q",
            "\\E",
            "\\d",
            "[:alpha:]",
            ".",
            "(?:",
            "(?i)",
            "\\pL",
            "\\x{41}",
            ","
        };
        StringBuilder pattern = new StringBuilder();
        for (int i = 1 + random.nextInt(14); i > 0; i--) {
            pattern.append(pieces[random.nextInt(pieces.length)]);
        }
        return pattern.toString();
    }
}
