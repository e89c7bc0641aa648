package dev.steppe.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@StartsProcesses
final class AsciiLocaleTest {
    /** The shell writes the accents, so that the locale of this test does not matter. */
    private static final String WITHOUT_LOCALE =
            "word=$(printf 'Zo\\303\\253'); exec env -i PATH=\"$PATH\" WORD=\"$word\" \"$@\" '' \"$word\"";

    @Test
    void keepsAccentsInArgumentsEnvironmentFileNamesAndCommands(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", WITHOUT_LOCALE, "sh"));
        command.addAll(JavaCommand.of(Probe.class).words());
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        assertEquals(
                "argument Zoë, environment Zoë\nZoë€.txt\n",
                new String(process.getInputStream().readAllBytes(), UTF_8));
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            String word = AsciiLocale.replaceByUtf8(arguments)[1];
            System.err.println("argument " + word + ", environment " + System.getenv("WORD"));
            Files.createFile(Path.of(word + "€.txt"));
            new ProcessBuilder("ls", word + "€.txt").inheritIO().start().waitFor();
        }
    }
}
