package dev.steppe.reconcile;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import java.io.IOException;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.sessions.JqwikSession;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code cases/lives.txt}: job histories of {@link ReconcilerPropertyTest}, each identified by its seed. */
final class LifeCasesTest {
    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        return CaseFile.tests("lives.txt", lines -> {
            for (CaseLine line : lines) {
                for (int seed : line.numbers(1)) {
                    JqwikSession.run(() -> play(seed));
                }
            }
        });
    }

    private static void play(int seed) {
        new ReconcilerPropertyTest()
                .keepsItsInvariants(ReconcilerPropertyTest.checkedHistories()
                        .generator(1)
                        .next(new Random(seed))
                        .value());
    }
}
