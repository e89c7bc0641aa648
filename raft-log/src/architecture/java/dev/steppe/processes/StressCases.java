package dev.steppe.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/** Runs the jcstress cases of a module ({@code …Stress}), each in a JVM of its own. Skips the test on one core. */
public final class StressCases {
    /** The effort of a campaign. */
    public static final List<String> BRIEFLY =
            List.of("-f", "1", "-fsm", "1", "-iters", "2", "-time", "250", "-sc", "false");
    /** The effort of an extended test. */
    public static final List<String> IN_EVERY_MODE = List.of("-m", "default", "-sc", "true");

    private static final Pattern SUMMARY = Pattern.compile("Results: (\\d+) planned; (\\d+) passed");

    private StressCases() {}

    /** Requires that at least {@code caseCount} cases run, and that all pass. */
    public static void race(List<String> effort, int caseCount, Path directory)
            throws IOException, InterruptedException {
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
        assertTrue(plannedCount >= caseCount, said);
        assertEquals(plannedCount, passedCount, said);
    }
}
