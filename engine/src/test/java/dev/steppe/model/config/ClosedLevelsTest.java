package dev.steppe.model.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.model.refusal.RefusalCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A released level is closed: servers of its release know no further rule or refusal code. {@code closed-levels.txt}
 * lists the rules and codes of all levels below the newest, each with its first level.
 */
final class ClosedLevelsTest {
    @Test
    void releasedLevelsKeepTheirRulesAndRefusalCodes() throws IOException {
        Set<String> present = new TreeSet<>();
        for (ApplyRule rule : ApplyRule.values()) {
            addIfClosed("ApplyRule." + rule, rule::holdsAt, present);
        }
        for (RefusalCode code : RefusalCode.values()) {
            addIfClosed("RefusalCode." + code, code::isKnownAt, present);
        }
        List<String> released = releasedLines();

        List<String> added = new ArrayList<>(present);
        added.removeAll(released);
        assertEquals(List.of(), added, "these levels are released: use level " + ApplyRule.NEWEST_LEVEL);
        assertEquals(
                List.of(),
                released.stream().filter(line -> !present.contains(line)).toList(),
                "a released level must keep these");
    }

    private static void addIfClosed(String name, IntPredicate existsAt, Set<String> lines) {
        IntStream.range(0, ApplyRule.NEWEST_LEVEL)
                .filter(existsAt)
                .findFirst()
                .ifPresent(level -> lines.add(level + " " + name));
    }

    private static List<String> releasedLines() throws IOException {
        try (InputStream file = ClosedLevelsTest.class.getResourceAsStream("closed-levels.txt")) {
            assertNotNull(file);
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }
}
