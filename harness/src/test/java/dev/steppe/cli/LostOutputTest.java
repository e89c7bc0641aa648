package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Results that could not be written are reported. */
@StartsProcesses
final class LostOutputTest {
    /** A device that is always full. */
    private static final Path FULL = Path.of("/dev/full");

    private static final String TABLES = "src/test/resources/traces/";
    private static final String REMEDY = ": free space or name another place, and run the command again";

    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void needsAFullDisk() {
        assumeTrue(Files.exists(FULL), "there is no " + FULL);
    }

    private int run(Writer printed, String... arguments) {
        return CommandRun.execute(printed, err, List.of(arguments));
    }

    private static Process start(ProcessBuilder.Redirect output, String... arguments) throws IOException {
        return JavaCommand.of(SteppeMain.class)
                .arguments(List.of(arguments))
                .builder()
                .redirectOutput(output)
                .start();
    }

    private static String said(Process process) throws IOException {
        return new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void standardOutputOnAFullDisk() throws IOException, InterruptedException {
        Process process = start(ProcessBuilder.Redirect.to(new File(FULL.toString())), "log", "--help");
        String said = said(process);
        assertEquals(1, process.waitFor(), said);
        assertTrue(said.startsWith("could not write all of standard output (") && said.endsWith(")" + REMEDY), said);
        assertEquals(1, said.lines().count(), said);
    }

    /** As with {@code | head}: the command produces output only after the reader has closed the pipe. */
    @Test
    void pipeClosedByReader() throws IOException, InterruptedException {
        Path input = Path.of("/dev/stdin");
        assumeTrue(Files.exists(input), "there is no " + input);
        Process process = start(
                ProcessBuilder.Redirect.PIPE,
                "replay",
                "openb",
                "--nodes",
                TABLES + "small-machines.csv",
                "--pods",
                input.toString(),
                "--arrived",
                "1",
                "--rounds",
                "1");
        process.getInputStream().close();
        try (OutputStream pods = process.getOutputStream()) {
            Files.copy(Path.of(TABLES, "small-pods.csv"), pods);
        }
        assertEquals("", said(process));
        assertEquals(141, process.waitFor());
    }

    @Test
    void traceOnAFullDisk() {
        int exitCode =
                run(out, "sim", "--world", "raft", "--seed", "7", "--seconds", "0.1", "--trace", FULL.toString());
        assertEquals(1, exitCode);
        assertTrue(err.toString().startsWith("could not write all of /dev/full ("), err::toString);
        assertTrue(out.toString().startsWith("world raft, 1 seeds from 7: 0 failed"), out::toString);
    }

    @Test
    void reportOnAFullDisk() throws IOException {
        Path document = Files.createSymbolicLink(directory.resolve("load.json"), FULL);
        int exitCode = run(
                out,
                "load",
                "--quiet",
                "--replicas",
                "1",
                "--nodes",
                "10",
                "--jobs",
                "1",
                "--count",
                "1",
                "--warm-up",
                "0",
                "--hlog",
                FULL.toString(),
                "--report",
                directory.toString());
        assertEquals(1, exitCode);
        assertTrue(
                err.toString().startsWith("could not write all of " + FULL + " and " + document + " ("), err::toString);
        assertTrue(out.toString().contains("1 of 1 allocations placed"), out::toString);
        assertTrue(Files.size(directory.resolve("load.hlog")) > 0);
    }

    @Test
    void writerThatFails() {
        Writer failing = new Writer() {
            @Override
            public void write(char[] buffer, int offset, int length) throws IOException {
                throw new IOException("closed");
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        assertEquals(1, run(failing, "--version"));
        assertEquals(
                "could not write all of standard output" + REMEDY,
                err.toString().strip());
    }
}
