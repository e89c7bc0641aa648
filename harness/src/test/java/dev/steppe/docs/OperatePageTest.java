package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.endtoend.ProgramDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the page about operating, as one shell script, with the program of the package if it was built.
 * Only the second number of the loopback addresses is another one, so that other agents of this machine are not met.
 */
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OperatePageTest {
    private static final Path PAGE = Path.of("../engine/docs/operate/agent.md");
    private static final String ADDRESSES = "127.0.";
    /** The servers of the page, by region. */
    private static final List<String> SERVERS = List.of("1.1", "1.2", "1.3", "2.1", "3.1", "4.1");

    private static final int HTTP_PORT = 4_646;

    @TempDir
    private Path directory;

    /** Agents and their tasks, which outlive them, run in directories of this test. */
    @AfterEach
    void endEverything() {
        ProcessHandle.allProcesses().filter(this::isHere).forEach(ProcessHandle::destroyForcibly);
    }

    private boolean isHere(ProcessHandle process) {
        try {
            return Path.of("/proc", Long.toString(process.pid()), "cwd")
                    .toRealPath()
                    .startsWith(directory.toRealPath());
        } catch (IOException gone) {
            return false;
        }
    }

    @Test
    @Tag("campaign")
    void commandsOfThePageWork() throws Exception {
        String page = Files.readString(PAGE);
        String script = Stream.of(page.split("```sh\n", -1))
                .skip(1)
                .map(block -> block.substring(0, block.indexOf("```")))
                .collect(Collectors.joining("\n"));
        String questions = """

                steppe job status web > web.txt
                steppe rollout status everywhere > everywhere.txt
                steppe operator raft list-peers > servers.txt
                """;
        Path file = Files.writeString(
                directory.resolve("page.sh"), (script + questions).replace(ADDRESSES, "127." + unusedNetwork() + "."));
        ProcessBuilder shell = new ProcessBuilder("bash", "-ex", file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        shell.environment().put("PATH", ProgramDirectory.find(directory) + ":" + System.getenv("PATH"));
        int exitCode = shell.start().waitFor();

        assertEquals(0, exitCode, () -> text("output"));
        assertTrue(Files.exists(directory.resolve("backup").resolve("identity")), "the backup is complete");
        assertEquals(
                4,
                text("web.txt")
                        .lines()
                        .filter(line -> line.contains(" web.web[") && line.endsWith(" running"))
                        .count(),
                text("web.txt"));
        assertTrue(text("servers.txt").contains(".1.2:4647"), text("servers.txt"));
        assertFalse(text("servers.txt").contains(".1.1:4647"), text("servers.txt"));
        assertFalse(text("servers.txt").contains(".1.3:4647"), text("servers.txt"));
        assertEquals(
                4,
                text("everywhere.txt")
                        .lines()
                        .filter(line -> line.contains(" successful "))
                        .count(),
                text("everywhere.txt"));
    }

    private String text(String name) {
        try {
            return Files.readString(directory.resolve(name));
        } catch (IOException missing) {
            return missing.toString();
        }
    }

    /** The second number of loopback addresses that no agent uses. */
    private static int unusedNetwork() {
        while (true) {
            int number = ThreadLocalRandom.current().nextInt(1, 255);
            if (SERVERS.stream().allMatch(host -> isFree("127." + number + "." + host))) {
                return number;
            }
        }
    }

    private static boolean isFree(String address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName(address), HTTP_PORT));
            return true;
        } catch (IOException used) {
            return false;
        }
    }
}
