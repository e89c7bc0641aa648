package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskShimTest {
    @TempDir
    private Path directory;

    private static int run(String... words) throws Exception {
        return new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    /** As for a client that nohup has started. */
    @Test
    void tasksReceiveSignalsThatTheirClientIgnores() throws Exception {
        assumeTrue(run("env", "--default-signal", "true") == 0, "env cannot reset signals here");
        Path script = Path.of(Objects.requireNonNull(TaskShim.class.getResource("task-shim.sh"))
                .toURI());
        Path output = directory.resolve("out");
        Files.writeString(directory.resolve("run.env"), "cd /");
        String task = "trap 'echo caught; exit 0' HUP; kill -HUP $$; exit 1";
        int exitCode = run(
                "sh",
                "-c",
                "trap '' HUP; exec sh \"$@\"",
                "client",
                script.toString(),
                directory.resolve("run").toString(),
                output.toString(),
                directory.resolve("err").toString(),
                "sh",
                "-c",
                task);
        assertEquals(0, exitCode);
        assertEquals(List.of("caught"), Files.readAllLines(output));
    }
}
