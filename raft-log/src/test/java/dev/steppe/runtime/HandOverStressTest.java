package dev.steppe.runtime;

import dev.steppe.processes.StressCases;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every case that races a hand-over between threads ({@code …Stress}) in a JVM of its own. A race needs two cores;
 * on fewer the test is skipped.
 */
final class HandOverStressTest {
    /** One case races three threads, which needs as many cores where threads can be bound to them. */
    private static final int CASE_COUNT = Runtime.getRuntime().availableProcessors() > 2 ? 13 : 12;

    @TempDir
    Path directory;

    @Test
    @Tag("system")
    void passesEveryMessageWhole() throws Exception {
        StressCases.race(StressCases.BRIEFLY, CASE_COUNT, directory);
    }

    @Test
    @Tag("extended")
    void passesEveryMessageWholeInEveryCompilationMode() throws Exception {
        StressCases.race(StressCases.IN_EVERY_MODE, CASE_COUNT, directory);
    }
}
