package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.cli.options.DataDirectory;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands in separate processes with a separate directory for temporary files. */
@StartsProcesses
final class DataDirectoryTest {
    private static final Path MEMORY = Path.of("/dev/shm");

    @TempDir
    private Path directory;

    private static Process steppe(Path temporary, String... arguments) throws IOException {
        // Netty would warn on a machine that has only a loopback interface.
        return JavaCommand.of(SteppeMain.class)
                .options("-Dio.netty.machineId=02:00:00:00:00:01", "-Djava.io.tmpdir=" + temporary)
                .arguments(List.of(arguments))
                .builder()
                .redirectErrorStream(true)
                .start();
    }

    private boolean holds(String file) throws IOException {
        try (Stream<Path> runs = Files.list(directory)) {
            return runs.anyMatch(run -> Files.exists(run.resolve(file)));
        }
    }

    @Test
    void deletesTemporaryDirectoryWhenInterrupted() throws Exception {
        Process run = steppe(directory, "demo", "--speed", "1", "--servers", "1");
        try (BufferedReader out = run.inputReader(StandardCharsets.UTF_8)) {
            Eventually.holds("the last region has opened", () -> !run.isAlive() || holds("sao-paulo-1/watermark"));
            run.toHandle().destroy(); // SIGTERM; the process itself would close the pipe as well.
            assertEquals(List.of(), out.lines().toList());
        } finally {
            run.destroyForcibly();
        }
        assertEquals(128 + 15, run.waitFor());
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    @Tag("extended")
    void usesDiskAlthoughTemporaryFilesAreInMemory() throws Exception {
        assumeTrue(Files.isDirectory(MEMORY) && DataDirectory.isInMemory(MEMORY), "no file system in memory");
        assumeTrue(!DataDirectory.isInMemory(Path.of("/var/tmp")), "no disk");
        String traces = "src/test/resources/traces/";
        String arguments = "replay openb --commit forced --arrived 5 --json --nodes " + traces
                + "small-machines.csv --pods " + traces + "small-pods.csv";
        Process run = steppe(MEMORY, arguments.split(" ", -1));
        try (BufferedReader out = run.inputReader(StandardCharsets.UTF_8)) {
            String document = String.join("\n", out.lines().toList());
            assertTrue(document.contains("\"durability\" : \"forced\""), document);
        } finally {
            run.destroyForcibly();
        }
    }
}
