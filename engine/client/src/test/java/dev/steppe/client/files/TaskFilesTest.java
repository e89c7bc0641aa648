package dev.steppe.client.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the client reads, writes and deletes in a directory that a task has prepared. */
final class TaskFilesTest {
    @TempDir
    private Path scratch;

    private Path allocation;
    private Path task;
    private Path local;
    private Path outside;

    @BeforeEach
    void create() throws IOException {
        allocation = scratch.resolve("allocation");
        task = allocation.resolve("web");
        local = Files.createDirectories(task.resolve("local"));
        Files.createDirectories(allocation.resolve("alloc/logs"));
        Files.createDirectories(allocation.resolve("other"));
        outside = Files.createDirectory(scratch.resolve("out side"));
        Files.writeString(outside.resolve("file"), "untouched");
    }

    private void write(String name, String text) throws IOException {
        try (TaskFiles files = new TaskFiles(task)) {
            files.overwrite(files.resolve(name), 0640, Owner.NONE, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private String read(String name) throws IOException {
        try (TaskFiles files = new TaskFiles(task);
                InputStream in = files.read(files.resolve(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void deleteAllocation() throws IOException {
        ConfinedDirectory.of(allocation, path -> true).delete();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.map(child -> child.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    private void assertOutsideIsUntouched() throws IOException {
        assertEquals(List.of("file"), names(outside));
        assertEquals("untouched", Files.readString(outside.resolve("file")));
    }

    @ParameterizedTest
    @CsvSource({
        "local/a/b, web/local/a/b",
        "/local/a, web/local/a",
        "/secrets/a, web/secrets/a",
        "/alloc/data/a, alloc/data/a",
        "../alloc/a, alloc/a"
    })
    void writesWhereTheJobMeans(String name, String path) throws IOException {
        write(name, "text");
        assertEquals("text", Files.readString(allocation.resolve(path)));
        assertEquals(0640, (int) Files.getAttribute(allocation.resolve(path), "unix:mode") & 07777);
        assertEquals(List.of("alloc", "other", "web"), names(allocation));
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "../other/a", "../../a", "/a", "/local/../a", "/alloc/logs/web.stdout.0"})
    void refusesNamesThatLeadOut(String name) {
        assertThrows(EscapingPathException.class, () -> TaskFiles.resolve(task, name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../../out side", "../../other", "../../alloc/logs"})
    void followsNoLinkThatLeadsOut(String target) throws IOException {
        Files.createSymbolicLink(local.resolve("relative"), Path.of(target));
        Files.createSymbolicLink(
                local.resolve("absolute"), local.resolve(target).normalize());
        for (String name : List.of("local/relative/file", "local/absolute/file", "local/relative/new/file")) {
            assertThrows(EscapingPathException.class, () -> write(name, "text"), name);
            assertThrows(EscapingPathException.class, () -> read(name), name);
        }
        assertOutsideIsUntouched();
    }

    @Test
    void followsLinksThatStayInside() throws IOException {
        Files.createSymbolicLink(local.resolve("shared"), Path.of("../../alloc"));
        Files.createSymbolicLink(local.resolve("last"), local.resolve("shared/a"));
        write("local/shared/a", "text");
        assertEquals("text", Files.readString(allocation.resolve("alloc/a")));
        assertEquals("text", read("local/last"));
        Files.createSymbolicLink(local.resolve("loop"), Path.of("loop"));
        assertThrows(IOException.class, () -> read("local/loop"));
    }

    @Test
    void replacesALinkInsteadOfWritingThroughIt() throws IOException {
        Files.createSymbolicLink(local.resolve("symbolic"), outside.resolve("file"));
        Files.createLink(local.resolve("hard"), outside.resolve("file"));
        for (String name : List.of("local/symbolic", "local/hard")) {
            write(name, "text");
            assertEquals("text", read(name));
        }
        assertOutsideIsUntouched();
    }

    @Test
    void overwritesAFileInPlace() throws IOException {
        write("local/a", "first");
        try (InputStream mounted = Files.newInputStream(local.resolve("a"))) {
            write("local/a", "next");
            assertEquals("next", new String(mounted.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    @Tag("system")
    void givesFilesToTheOwnerOfTheTaskUnlessTheyHaveTheirOwn() throws IOException {
        assumeTrue(Owner.of(task).uid() == 0, "only root changes owners");
        new Owner(1000, 1001).applyTo(task);
        try (TaskFiles files = new TaskFiles(task)) {
            files.write(files.resolve("local/new/a"), 0600, new Owner(0, Owner.UNSET), out -> {});
        }
        assertEquals(new Owner(1000, 1001), Owner.of(local.resolve("new")));
        assertEquals(new Owner(0, 1001), Owner.of(local.resolve("new/a")));
    }

    @Test
    void deletesDeepTreesButNothingBehindALink() throws IOException {
        Path deep = Files.createDirectories(local.resolve("d/".repeat(200)));
        Files.createSymbolicLink(deep.resolve("link"), outside);
        deleteAllocation();
        assertFalse(Files.exists(allocation));
        assertOutsideIsUntouched();
    }

    @Test
    @Tag("system")
    void entersNoMount() throws Exception {
        Path point = Files.createDirectory(local.resolve("mount point"));
        assumeTrue(run("mount", "--bind", outside.toString(), point.toString()), "this user cannot mount");
        try {
            assertThrows(EscapingPathException.class, () -> read("local/mount point/file"));
            assertThrows(EscapingPathException.class, () -> write("local/mount point/file", "text"));
            assertThrows(IOException.class, this::deleteAllocation);
            assertEquals(List.of("web"), names(allocation));
            assertOutsideIsUntouched();
        } finally {
            assertTrue(run("umount", point.toString()));
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }
}
