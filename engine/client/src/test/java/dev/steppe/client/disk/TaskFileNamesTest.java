package dev.steppe.client.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskFileNamesTest {
    @Test
    void everyTaskHasADirectoryOfItsOwnWithinTheAllocation(@TempDir Path directory) throws IOException {
        Path root = directory.resolve("allocation");
        TaskDirectories directories = new TaskDirectories(root);
        List<String> tasks = List.of("web", "main cache", "tâche", ".", "..", "../a", "/a", "alloc", "本".repeat(128));
        for (String task : tasks) {
            directories.create(task);
            TaskLaunch.Directories own = directories.of(task);
            assertEquals(root, own.task().normalize().getParent(), task);
            assertNotEquals(own.shared(), own.task(), task);
            assertEquals(
                    directories.logs(),
                    Files.createFile(own.stdout()).normalize().getParent(),
                    task);
        }
        assertEquals(root.resolve("main cache"), directories.of("main cache").task());
    }

    @Test
    void runIdsKeepPlainNamesAndTellOthersApart() {
        assertEquals("web_1.a", TaskFileNames.inRunId("web_1.a"));
        assertTrue(TaskFileNames.inRunId("a b").matches("[a-z0-9-]+"));
        assertNotEquals(TaskFileNames.inRunId("a b"), TaskFileNames.inRunId("a?b"));
    }
}
