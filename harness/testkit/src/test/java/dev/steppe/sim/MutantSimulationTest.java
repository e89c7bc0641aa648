package dev.steppe.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each known bug breaks exactly the rule that it should. */
class MutantSimulationTest {
    private static final long SAFETY_NS = 8_000_000_000L;
    private static final Path JAR = Path.of("target", "steppe-mutants.jar");

    @ParameterizedTest
    @CsvSource({
        // A leader counts entries that it has not forced itself (R8).
        "M01d, R8, 60",
        // A candidate requests votes before its own vote is forced (R13).
        "M01e, R13, 5",
        // Every member requests votes despite a live leader (U9).
        "X20c, U9, 5",
        // A former leader takes entries for committed that its successor has replaced (H1).
        "X22a, H1, 60"
    })
    void detectsBrokenRule(String mutant, String rule, int seedCount) throws Exception {
        assumeTrue(Files.isReadable(JAR), "the jar of mutants is not built yet: it is part of test-compile");
        List<String> told = new ArrayList<>();
        try (MutantLoader loader = MutantLoader.open(JAR, mutant)) {
            for (int seed = 1; seed <= seedCount && told.isEmpty(); seed++) {
                loader.run(seed, 1, SAFETY_NS, null, told::add);
                told.removeIf(line -> !line.contains("violates " + rule + " "));
            }
        }
        assertTrue(!told.isEmpty(), "no seed shows " + mutant);
    }
}
