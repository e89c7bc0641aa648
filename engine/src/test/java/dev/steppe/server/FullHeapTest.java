package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JVM with a small heap stores all that it admits, up to the last mark of its budget. */
@Tag("system")
@StartsProcesses
final class FullHeapTest {
    @TempDir
    private Path directory;

    @Test
    void opensItsLogAndItsSnapshotWithTheHeapThatWroteThem() throws Exception {
        String rows = run("fill");

        assertEquals(rows, run("replay"));
        assertEquals(rows, run("load"));
    }

    private String run(String step) throws IOException, InterruptedException {
        Process child = JavaCommand.of(FillingProcess.class)
                .options("-Xmx96m", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
                .arguments(directory, step)
                .builder()
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String printed = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, child.waitFor(), step + ": " + printed);
            return printed;
        } finally {
            child.destroyForcibly();
        }
    }
}
