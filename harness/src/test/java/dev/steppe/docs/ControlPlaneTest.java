package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the example of a control plane, as its page says. */
@StartsProcesses
final class ControlPlaneTest {
    private static final Path PROGRAM = Path.of("examples", "ControlPlane.java");

    @Test
    @Tag("system")
    void doesWhatItSays(@TempDir Path directory) throws Exception {
        int port = PortReservations.reserve(8); // It uses the ports from 2 to 7 after this one.
        Path out = directory.resolve("out.txt");
        Process program = JavaCommand.of(PROGRAM.toString())
                .withoutModuleOptions()
                .options("--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-Dport=" + port)
                .builder()
                .redirectOutput(out.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            int exitCode = program.waitFor(); // Unlike a read from a pipe, it ends with the timeout of the test.
            List<String> lines = Files.readAllLines(out).stream()
                    .map(line -> line.replaceAll("node m\\d+ .*", "node"))
                    .toList();
            assertEquals(
                    List.of(
                            "web runs in {zone-a=10, zone-b=10, zone-c=10}",
                            "with 9 cores: server: with 1000 MHz of CPU less it would fit on node",
                            "release 1.1: SUCCESSFUL",
                            "the next release: FAILED",
                            "the last good one again: SUCCESSFUL",
                            "web has 60, beside 1540 builds",
                            "one machine less, and web has 60",
                            "without the first server 60 run",
                            "after its restart 60 run"),
                    lines);
            assertEquals(0, exitCode);
        } finally {
            program.destroyForcibly();
        }
    }

    @Test
    void staysReadable() throws Exception {
        List<String> lines = Files.readAllLines(PROGRAM, StandardCharsets.UTF_8);
        assertTrue(lines.size() <= 150, "lines: " + lines.size());
        assertTrue(lines.stream().allMatch(line -> line.length() <= 120), "a line is longer than 120");
    }
}
