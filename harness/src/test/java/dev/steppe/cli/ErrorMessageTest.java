package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors about files say what is wrong, not only the name of the file. */
final class ErrorMessageTest {
    private static final String TABLES = "src/test/resources/traces/";

    @TempDir
    private Path directory;

    private static void assertSaid(int exitCode, String message, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = SteppeMain.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        assertEquals(message, err.toString().strip());
        assertEquals(exitCode, code);
        assertEquals("", out.toString());
    }

    @Test
    void fileInPlaceOfADirectory() throws IOException {
        String file = Files.createFile(directory.resolve("file")).toString();
        assertSaid(1, file + " exists and is no directory: name another one", "demo", "--dir", file);
    }

    @Test
    void directoryThatIsNotThere() {
        String file = directory.resolve("nowhere/trace.txt").toString();
        assertSaid(
                1,
                file + " is not there, or its directory is not: make it first, or name another one",
                "sim",
                "--world",
                "raft",
                "--trace",
                file);
    }

    @Test
    void directoryInPlaceOfAJob() {
        assertSaid(
                64,
                "--job: cannot read " + directory + ": name a readable file (see steppe demo --help)",
                "demo",
                "--job",
                directory.toString());
    }

    @Test
    void packedTableThatIsCutOff() throws IOException {
        Path packed = Files.write(directory.resolve("pods.csv.gz"), new byte[] {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0});
        assertSaid(
                1,
                packed + " cannot be unpacked; fetch it anew",
                "replay",
                "openb",
                "--nodes",
                TABLES + "small-machines.csv",
                "--pods",
                packed.toString());
    }
}
