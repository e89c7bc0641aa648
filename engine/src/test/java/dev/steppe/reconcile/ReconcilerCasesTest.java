package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs {@code cases/reconcile}: the cases that a single reconciliation covers, each with its complete result.
 * {@link CaseWorld} and {@link CaseAnswer} explain the words.
 */
final class ReconcilerCasesTest {
    private static final List<String> FILES =
            List.of("size", "names", "nodes", "failures", "batch", "deployments", "canaries", "disconnects");

    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (String file : FILES) {
            CaseFile.tests("reconcile/" + file + ".txt", ReconcilerCasesTest::play)
                    .forEach(tests::add);
        }
        return tests.stream();
    }

    private static void play(List<CaseLine> lines) {
        CaseWorld world = new CaseWorld();
        lines.stream().filter(line -> !line.isExpectation()).forEach(world::read);
        ReconcileResult result = JobFixture.oneByOne(Reconciler.reconcile(world.reconcileInput()));
        List<String> expected = lines.stream()
                .filter(CaseLine::isExpectation)
                .map(CaseLine::expected)
                .toList();
        assertEquals(String.join("\n", expected), String.join("\n", CaseAnswer.lines(world, result)));
    }
}
