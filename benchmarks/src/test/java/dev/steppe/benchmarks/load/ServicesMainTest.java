package dev.steppe.benchmarks.load;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import dev.steppe.benchmarks.fixture.Printed;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("campaign")
final class ServicesMainTest {
    @Test
    void takesUpdatesToTheirEndAndPrintsTheirCost() {
        String text = Printed.by(new ServicesMain(), "2", "3");

        assertLinesMatch(
                List.of(">> 2 >>", "\\| 3 \\| [1-9][0-9,]* \\| [1-9][0-9,]* \\|"),
                text.lines().filter(line -> line.startsWith("|")).toList());
    }
}
