package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.endtoend.ProgramDirectory;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the tutorial as a reader does: saves its job file, runs its commands, and compares their output with the
 * page. Only the ports of the agents are others, so that no other agent of this machine is met.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class TutorialTest {
    private static final Path PAGE = Path.of("../engine/docs/start/tutorial.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");
    /** Ports, ids of rollouts, other ids, and durations. */
    private static final Pattern VARYING =
            Pattern.compile(":\\d+$|-\\d+-\\d+$|\\b\\p{XDigit}{8}(-[\\p{XDigit}-]{27})?\\b|\\b(\\d+[ms])+\\b");

    private static final String JOB_HEAD = "job \"hello\" {\n";

    @TempDir
    private Path directory;

    private String path = "";
    private String address = "";
    private volatile @Nullable Process agent;

    /** A development agent stops its tasks when it ends. */
    @AfterEach
    void stopAgent() throws InterruptedException {
        Process running = agent;
        if (running != null) {
            running.destroy();
            assertEquals(0, running.waitFor(), "exit code of the agent");
        }
    }

    @Test
    void commandsPrintWhatThePageShows() throws Exception {
        path = ProgramDirectory.ofClasses(directory) + ":" + System.getenv("PATH");
        for (MatchResult block : BLOCK.matcher(Files.readString(PAGE)).results().toList()) {
            if (block.group(1).equals("hcl")) {
                saveJob(block.group(2));
            } else {
                assertEquals("console", block.group(1), "a block that this test cannot follow");
                for (String step : block.group(2).substring(2).split("(?m)^\\$ ", -1)) {
                    int end = step.indexOf('\n');
                    follow(step.substring(0, end), step.substring(end + 1));
                }
            }
        }
        assertEquals(2, read("agent").lines().count(), "the tutorial ends with two regions");
    }

    /** The first block is the job file; a later block is added to its job. */
    private void saveJob(String block) throws IOException {
        Path file = directory.resolve("hello.nomad.hcl");
        Files.writeString(
                file, Files.exists(file) ? Files.readString(file).replace(JOB_HEAD, JOB_HEAD + block) : block);
    }

    private void follow(String command, String shown) throws Exception {
        if (command.startsWith("steppe agent ")) {
            stopAgent();
            agent = start(command + " --http 0", "agent");
            Eventually.passes(() -> assertEquals(comparable(shown), comparable(read("agent")), read("agent.errors")));
            String ready = read("agent").lines().findFirst().orElseThrow();
            address = ready.substring(ready.indexOf("http://"));
        } else if (command.contains(" status ") || command.contains(" logs ")) {
            // A reader repeats a command that only reads, until the region has caught up with the page.
            Eventually.passes(() -> run(command, shown));
        } else {
            run(command, shown);
        }
    }

    /** Where the page shows no output, only the exit code is checked. */
    private void run(String command, String shown) throws IOException, InterruptedException {
        int exitCode = start(command, "command").waitFor();
        String transcript = "$ " + command + "\n" + read("command") + read("command.errors");
        assertEquals(shown.contains(": failed\n") ? 1 : 0, exitCode, transcript);
        if (!shown.isEmpty()) {
            assertEquals(comparable(shown), comparable(read("command")), transcript);
        }
    }

    private Process start(String command, String outputName) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectOutput(directory.resolve(outputName).toFile())
                .redirectError(directory.resolve(outputName + ".errors").toFile());
        shell.environment().keySet().removeIf(name -> name.startsWith("NOMAD_"));
        shell.environment().put("PATH", path);
        shell.environment().put("STEPPE_JAVA_OPTIONS", PageShell.JAVA_OPTIONS);
        shell.environment().put("STEPPE_ADDR", address);
        return shell.start();
    }

    private String read(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    /** The lines without what differs between runs, which includes the widths of columns and the order of rows. */
    private static List<String> comparable(String output) {
        return output.lines()
                .map(line -> VARYING.matcher(line.strip()).replaceAll("*").replaceAll(" +", " "))
                .sorted()
                .toList();
    }
}
