package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the page about operating. */
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class OperatePageTest {
    private static final Path PAGE = Path.of("../engine/docs/operate/agent.md");

    /** The page restarts all servers again when it adds regions, which shows the same. */
    private static final String FIRST_RESTART = "}\nrestart 1; restart 2; restart 3\n";

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    @Test
    void commandsOfThePageWork() throws Exception {
        shell = new PageShell(directory);
        for (String block : PageShell.blocks(PAGE)) {
            shell.run(block.replace(FIRST_RESTART, "}\n"));
        }
        String servers = shell.run("steppe operator raft list-peers");

        assertTrue(Files.exists(directory.resolve("backup").resolve("identity")), "the backup is complete");
        assertTrue(servers.contains(".1.2:4647"), servers);
        assertFalse(servers.contains(".1.1:4647"), servers);
        assertFalse(servers.contains(".1.3:4647"), servers);
        // The page ends with a server that has just started: its client and the other regions are not linked yet.
        awaitFourLines("steppe job status web", line -> line.contains(" web.web[") && line.endsWith(" running"));
        awaitFourLines("steppe rollout status everywhere", line -> line.contains(" successful "));
    }

    private void awaitFourLines(String command, Predicate<String> isCounted) {
        Eventually.value(
                () -> shell.run(command),
                printed -> printed.lines().filter(isCounted).count() == 4);
    }
}
