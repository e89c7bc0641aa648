package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the page about operating. */
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class OperatePageTest {
    private static final Path PAGE = Path.of("../engine/docs/operate/agent.md");

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    @Test
    @Tag("campaign")
    void commandsOfThePageWork() throws Exception {
        shell = new PageShell(directory);
        for (String block : PageShell.blocks(PAGE)) {
            shell.run(block);
        }
        String web = shell.run("steppe job status web");
        String everywhere = shell.run("steppe rollout status everywhere");
        String servers = shell.run("steppe operator raft list-peers");

        assertTrue(Files.exists(directory.resolve("backup").resolve("identity")), "the backup is complete");
        assertEquals(
                4,
                web.lines()
                        .filter(line -> line.contains(" web.web[") && line.endsWith(" running"))
                        .count(),
                web);
        assertTrue(servers.contains(".1.2:4647"), servers);
        assertFalse(servers.contains(".1.1:4647"), servers);
        assertFalse(servers.contains(".1.3:4647"), servers);
        assertEquals(
                4,
                everywhere.lines().filter(line -> line.contains(" successful ")).count(),
                everywhere);
    }
}
