package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each known bug breaks exactly the rule that it should. */
@Tag("simulation")
class MutantSimulationTest {
    private static final long SAFETY_NS = 8_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        // A leader counts entries that it has not forced itself (R8).
        "M01d, R8, 60",
        // A restart discards forced entries after a snapshot, which R8 excuses only for a log that has diverged.
        "M32c, R8, 5",
        // A candidate requests votes before its own vote is forced (R13).
        "M01e, R13, 5",
        // Every member requests votes despite a live leader (U9).
        "X20c, U9, 5",
        // A former leader takes entries for committed that its successor has replaced (H1).
        "X22a, H1, 60"
    })
    @Tag("campaign")
    void detectsBrokenRule(String mutant, String rule, int seedCount) throws Exception {
        List<String> told = new ArrayList<>();
        try (MutantLoader loader = Mutants.open(mutant)) {
            for (int seed = 1; seed <= seedCount && told.isEmpty(); seed++) {
                loader.run(seed, 1, SAFETY_NS, null, told::add);
                told.removeIf(line -> !line.contains("violates " + rule + " "));
            }
        }
        assertTrue(!told.isEmpty(), "no seed shows " + mutant);
    }

    @Test
    void detectsVotesThatAreRequestedTooEarly() throws Exception {
        detectsBrokenRule("M01e", "R13", 5);
    }
}
