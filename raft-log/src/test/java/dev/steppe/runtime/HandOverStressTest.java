package dev.steppe.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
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

    private static final Pattern SUMMARY = Pattern.compile("Results: (\\d+) planned; (\\d+) passed");

    @TempDir
    Path directory;

    @Test
    @Tag("campaign")
    void passesEveryMessageWhole() throws Exception {
        race(List.of("-f", "1", "-fsm", "1", "-iters", "2", "-time", "250", "-sc", "false"));
    }

    @Test
    @Tag("extended")
    void passesEveryMessageWholeInEveryCompilationMode() throws Exception {
        race(List.of("-m", "default", "-sc", "true"));
    }

    private void race(List<String> effort) throws IOException, InterruptedException {
        Assumptions.assumeTrue(
                Runtime.getRuntime().availableProcessors() > 1, "skipped: threads cannot race on one core");
        Path output = directory.resolve("output");
        Process process = JavaCommand.of("org.openjdk.jcstress.Main")
                .withOptimizingCompiler()
                .arguments("-t", "dev\\.steppe\\..*Stress.*", "-r", "report", "-hs", "256")
                .arguments("-jvmArgs", String.join(" ", JavaCommand.ownModuleOptions()))
                .arguments(effort)
                .builder()
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        int exitCode = process.waitFor();
        String said = Files.readString(output, StandardCharsets.UTF_8);
        assertEquals(0, exitCode, said);
        Matcher summary = SUMMARY.matcher(said);
        int plannedCount = 0;
        int passedCount = -1;
        while (summary.find()) {
            plannedCount = Integer.parseInt(summary.group(1));
            passedCount = Integer.parseInt(summary.group(2));
        }
        assertTrue(plannedCount >= CASE_COUNT, said);
        assertEquals(plannedCount, passedCount, said);
    }
}
