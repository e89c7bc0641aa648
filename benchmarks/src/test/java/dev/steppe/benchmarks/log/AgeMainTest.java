package dev.steppe.benchmarks.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("campaign")
final class AgeMainTest {
    @Test
    void comparesAnOldLogWithANewOne() {
        String line = Printed.by(new AgeMain(), "300000");
        assertTrue(line.contains("after 300,000 entries"), line);
    }
}
