package dev.steppe.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An embedder's program opens a directory of level 2 with a stricter check than it was written with. */
@StartsProcesses
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
final class ChangedCheckRestartTest {
    @TempDir
    private Path directory;

    @Test
    void stopsOrKeepsTheAllocations() throws Exception {
        Path services = Files.createDirectories(directory.resolve("plugin/META-INF/services"));
        Files.writeString(services.resolve(FeasibilityCheck.class.getName()), CheckedProgram.class.getName());
        List<String> acknowledged = allocationsIn(run("nothing", 2));
        assertEquals(3, acknowledged.size());

        // A planner may have let a2 stand for a1, so this refusal could be the original one.
        String stopped = run("a1", ApplyRule.NEWEST_LEVEL);
        assertTrue(stopped.contains("Start with the former checks"), stopped);
        assertEquals(List.of(), allocationsIn(stopped));

        String kept = run("b", ApplyRule.NEWEST_LEVEL);
        assertTrue(kept.contains("are kept"), kept);
        assertEquals(acknowledged, allocationsIn(kept));
    }

    private static List<String> allocationsIn(String output) {
        return output.lines().filter(line -> line.startsWith("allocation ")).toList();
    }

    private String run(String barred, int maxLevel) throws Exception {
        Path output = directory.resolve("output");
        Process process = JavaCommand.of(CheckedProgram.class)
                .options("-Dbarred=" + barred)
                .classPath(JavaCommand.ownClassPath() + File.pathSeparator + directory.resolve("plugin"))
                .arguments(directory.resolve("data"), maxLevel)
                .builder()
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
