package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Errors about files say what is wrong, not only the name of the file. */
final class ErrorMessageTest {
    private static final String TABLES = "src/test/resources/traces/";

    @TempDir
    private Path directory;

    private static void assertSaid(int exitCode, String message, String... arguments) {
        CommandRun run = CommandRun.of(List.of(arguments)).endedWith(exitCode);
        assertEquals(message, run.err().strip());
        assertEquals("", run.out());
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
