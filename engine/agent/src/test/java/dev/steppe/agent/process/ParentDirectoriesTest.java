package dev.steppe.agent.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ParentDirectoriesTest {
    @TempDir
    private Path directory;

    @Test
    void letsTheTasksOfAnotherAgentPassThroughParentsThatAServerCreates() throws Exception {
        Path data = directory.resolve("data/server-1");
        AgentDirectory.prepare(data, data.resolve("server"));
        assertEquals("rwx--x--x", PosixFilePermissions.toString(Files.getPosixFilePermissions(data.getParent())));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
    }
}
