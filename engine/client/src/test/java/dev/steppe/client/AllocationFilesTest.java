package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.client.disk.TaskDirectories;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What people see of an allocation's files. */
final class AllocationFilesTest {
    @TempDir
    private Path scratch;

    private Path root;
    private AllocationFiles files;

    @BeforeEach
    void create() throws IOException {
        root = scratch.resolve("a");
        TaskDirectories directories = new TaskDirectories(root);
        directories.create("main");
        files = new AllocationFiles(root);
        Files.writeString(directories.of("main").local().resolve("x"), "text");
        Files.writeString(directories.of("main").secrets().resolve("key"), "secret");
        Files.writeString(scratch.resolve("outside"), "outside");
    }

    private static List<String> names(List<AllocationFiles.Entry> entries) {
        return entries.stream().map(AllocationFiles.Entry::name).toList();
    }

    @Test
    void directoriesAndFilesAreShown() throws IOException {
        assertEquals(List.of("alloc", "main"), names(files.list("/")));
        assertEquals(List.of("data", "logs", "tmp"), names(files.list("alloc/")));
        assertEquals(4, files.stat("main/local/x").lengthBytes());
        try (var channel = files.open("/main/./local/x")) {
            byte[] text = Channels.newInputStream(channel).readAllBytes();
            assertEquals("text", new String(text, StandardCharsets.UTF_8));
        }
        assertThrows(IOException.class, () -> files.open("main/local"));
    }

    @Test
    void secretsAndOtherPlacesAreNot() throws IOException {
        Files.createSymbolicLink(root.resolve("main/local/file"), scratch.resolve("outside"));
        Files.createSymbolicLink(root.resolve("main/local/dir"), scratch);
        for (String path : List.of("main/secrets/key", "main/local/../secrets/key", "../outside", "main/local/file")) {
            assertThrows(IOException.class, () -> files.open(path), path);
        }
        assertThrows(IOException.class, () -> files.open("main/local/dir/outside"));
        assertThrows(IOException.class, () -> files.list("main/local/dir"));
        assertThrows(IOException.class, () -> files.list("main/secrets"));
        Files.createSymbolicLink(root.resolve("main/local/inside"), Path.of("../secrets"));
        assertThrows(IOException.class, () -> files.open("main/local/inside/key"));
    }

    @Test
    void tasksCannotReplaceTheDirectoryOfLogs() throws IOException {
        int mode = (int) Files.getAttribute(root.resolve("alloc"), "unix:mode") & 07777;
        assertEquals(01777, mode, "others may write, but not rename");
        assertEquals(0755, (int) Files.getAttribute(root.resolve("alloc/logs"), "unix:mode") & 07777);
    }
}
