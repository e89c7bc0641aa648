package dev.steppe.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cli.CommandRun;
import dev.steppe.cli.SteppeMain;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
final class ClassArchiveTest {
    @TempDir
    private Path directory;

    @Test
    void childWithPluginsLoadsFromTheArchiveIfOneIsWanted() throws Exception {
        Path loaded = directory.resolve("loaded");
        assertPrintsOnlyTheVersion(JavaCommand.of(SteppeMain.class)
                .classPath(JavaCommand.ownClassPath() + File.pathSeparator + directory)
                .options("-Xlog:class+load:file=" + loaded));
        String source = ClassArchive.isWanted() ? "shared objects file" : "file:";
        assertTrue(Files.readString(loaded).contains(SteppeMain.class.getName() + " source: " + source));
    }

    @Test
    @Tag("extended")
    void childThatCannotUseTheArchiveDoesNotSaySo() throws Exception {
        assertPrintsOnlyTheVersion(
                JavaCommand.of(SteppeMain.class).withoutModuleOptions().options("-XX:-UseCompressedOops"));
    }

    private static void assertPrintsOnlyTheVersion(JavaCommand command) throws Exception {
        Process child = command.arguments("--version")
                .builder()
                .redirectErrorStream(true)
                .start();
        String printed = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(CommandRun.of("--version").out(), printed);
        assertEquals(0, child.waitFor());
    }
}
