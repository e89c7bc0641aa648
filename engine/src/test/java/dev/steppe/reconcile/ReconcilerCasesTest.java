package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs {@code cases/reconcile}: the cases that a single reconciliation covers, each with its complete result.
 * {@link CaseWorld} and {@link CaseAnswer} explain the words.
 */
final class ReconcilerCasesTest {
    @TestFactory
    Stream<DynamicTest> reachesTheCount() throws IOException {
        return cases("size");
    }

    @TestFactory
    Stream<DynamicTest> runsEachNameOnce() throws IOException {
        return cases("names");
    }

    @TestFactory
    Stream<DynamicTest> leavesLostAndDrainedNodes() throws IOException {
        return cases("nodes");
    }

    @TestFactory
    Stream<DynamicTest> reschedulesFailures() throws IOException {
        return cases("failures");
    }

    @TestFactory
    Stream<DynamicTest> runsBatchWorkOnce() throws IOException {
        return cases("batch");
    }

    @TestFactory
    Stream<DynamicTest> rollsOutUpdates() throws IOException {
        return cases("deployments");
    }

    @TestFactory
    Stream<DynamicTest> triesCanaries() throws IOException {
        return cases("canaries");
    }

    @TestFactory
    Stream<DynamicTest> awaitsDisconnectedNodes() throws IOException {
        return cases("disconnects");
    }

    private static Stream<DynamicTest> cases(String file) throws IOException {
        return CaseFile.tests("reconcile/" + file + ".txt", ReconcilerCasesTest::play);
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
