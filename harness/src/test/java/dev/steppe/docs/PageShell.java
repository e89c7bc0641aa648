package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.endtoend.ProgramDirectory;
import dev.steppe.endtoend.TaskProcesses;
import dev.steppe.transport.tcp.PortReservations;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The shell of a reader who follows a page, with the classes of this build as its program. Only the second number of
 * the loopback addresses is another one, so that other agents of this machine are not met.
 */
final class PageShell implements AutoCloseable {
    private static final String ADDRESSES = "127.0.";

    /** A page starts many agents, and all end before the optimizing compiler pays. */
    static final String JAVA_OPTIONS = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    private final Path directory;
    private final String ownAddresses;
    private final Writer input;
    private final BufferedReader completions;
    private int stepCount;

    PageShell(Path directory) throws OperatingFault, IOException, InterruptedException {
        this.directory = directory;
        // No other process reserves ports in the same block of 64.
        ownAddresses = "127." + (PortReservations.reserve(1) / 64 % 254 + 1) + ".";
        ProcessBuilder builder = new ProcessBuilder("bash", "-ex")
                .directory(directory.toFile())
                .redirectError(directory.resolve("trace").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("NOMAD_"));
        builder.environment().put("PATH", ProgramDirectory.ofClasses(directory) + ":" + System.getenv("PATH"));
        builder.environment().put("STEPPE_JAVA_OPTIONS", JAVA_OPTIONS);
        Process shell = builder.start();
        input = shell.outputWriter(StandardCharsets.UTF_8);
        completions = shell.inputReader(StandardCharsets.UTF_8);
    }

    /** The page's blocks of shell commands. */
    static List<String> blocks(Path page) throws IOException {
        return Stream.of(Files.readString(page).split("```sh\n", -1))
                .skip(1)
                .map(block -> block.substring(0, block.indexOf("```")))
                .toList();
    }

    /** The address that stands in for one of the page. */
    String address(String ofPage) {
        return ofPage.replace(ADDRESSES, ownAddresses);
    }

    /** Returns the standard output of the commands; fails if one of them does. Variables and functions stay. */
    String run(String commands) throws IOException {
        String step = "step-" + ++stepCount;
        Files.writeString(directory.resolve(step + ".sh"), address(commands));
        input.write(". ./%s.sh < /dev/null > %s.out; echo\n".formatted(step, step));
        input.flush();
        String completion = completions.readLine();
        String output = Files.readString(directory.resolve(step + ".out"));
        assertNotNull(completion, Files.readString(directory.resolve("trace")) + output);
        return output;
    }

    /** Ends the shell, its agents, and their tasks, which outlive them. All run in the directory. */
    @Override
    public void close() {
        TaskProcesses.kill(directory);
    }
}
