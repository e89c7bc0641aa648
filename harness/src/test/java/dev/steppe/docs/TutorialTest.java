package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.docs.Transcript.Output;
import dev.steppe.endtoend.ProgramDirectory;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the {@link Transcript} of the tutorial with real processes, in a shell. Only the ports of the agents are
 * others, so that no other agent of this machine is met.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class TutorialTest implements Transcript.Terminal {
    private static final Path PAGE = Path.of("../engine/docs/start/tutorial.md");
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
        new Transcript(PAGE, this, List.of()).play();
        assertEquals(2, read("agent").lines().count(), "the tutorial ends with two regions");
    }

    /** The first block is the job file; a later block is added to its job. */
    @Override
    public void save(String block) throws IOException {
        Path file = directory.resolve("hello.nomad.hcl");
        Files.writeString(
                file, Files.exists(file) ? Files.readString(file).replace(JOB_HEAD, JOB_HEAD + block) : block);
    }

    @Override
    public Output run(String command) throws Exception {
        if (!command.startsWith("steppe agent ")) {
            int exitCode = start(command + " --quiet", "command").waitFor();
            return new Output(read("command") + read("command.errors"), exitCode);
        }
        stopAgent();
        agent = start(command + " --http 0", "agent");
        int regionCount = command.split(",", -1).length;
        Eventually.passes(
                () -> assertEquals(regionCount, read("agent").split("\n", -1).length - 1, read("agent.errors")));
        String ready = read("agent").lines().findFirst().orElseThrow();
        address = ready.substring(ready.indexOf("http://"));
        StringBuilder atDefaultPorts = new StringBuilder();
        int port = 4_646;
        for (String line : read("agent").lines().toList()) {
            atDefaultPorts
                    .append(line.replaceFirst("\\d+$", Integer.toString(port++)))
                    .append('\n');
        }
        return new Output(atDefaultPorts.toString(), 0);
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
}
