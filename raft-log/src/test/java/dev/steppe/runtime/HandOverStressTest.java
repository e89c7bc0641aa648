package dev.steppe.runtime;

import dev.steppe.processes.StressCases;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
    @Tag("extended")
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void passesEveryMessageWholeInEveryCompilationMode() throws Exception {
        StressCases.race(StressCases.IN_EVERY_MODE, CASE_COUNT, directory);
    }
}
