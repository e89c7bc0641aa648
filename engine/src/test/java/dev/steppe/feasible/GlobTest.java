package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.pattern.Glob;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Datacenter globs of jobs ({@code engine/docs/operate/nodes.md#node-pools}). */
final class GlobTest {
    @ParameterizedTest
    @CsvSource({
        "*, '', true",
        "dc1, dc1, true",
        "dc1, dc12, false",
        "eu-*-1, eu-west-north-1, true",
        "eu-*-1, eu-1, false",
        "*a*b*, xxaxxbxx, true",
        "d?1, dc1, false",
        "'', '', true",
        "'', dc1, false"
    })
    void matches(String pattern, String text, boolean expected) {
        assertEquals(expected, Glob.matches(pattern, text));
    }

    @Property(tries = 2_000)
    void matchesAsAPatternDoes(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        String glob = text(random, "ab*", 8);
        String text = text(random, "ab", 10);
        assertEquals(Pattern.matches(glob.replace("*", ".*"), text), Glob.matches(glob, text), glob + " on " + text);
    }

    private static String text(SplittableRandom random, String letters, int lengthMax) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(lengthMax); i > 0; i--) {
            text.append(letters.charAt(random.nextInt(letters.length())));
        }
        return text.toString();
    }
}
