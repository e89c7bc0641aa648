package dev.steppe.client.disk;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.processes.StartsProcesses;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
final class DiskSnapshotTest {
    private static final TaskGroup GROUP =
            job("service", script("main", "true", "")).groups().get(0);
    private static final String LIST =
            "find alloc/data main/local -printf '%p %M %U %l\\n' -type f -printf '%p %s %Ts\\n' | sort";

    @TempDir
    private Path directory;

    private TaskDirectories old;
    private TaskDirectories fresh;
    private DiskSnapshot snapshot;

    @BeforeEach
    void fill() throws Exception {
        old = new TaskDirectories(directory.resolve("old"));
        fresh = new TaskDirectories(directory.resolve("fresh"));
        snapshot = new DiskSnapshot(fresh, GROUP);
        old.create("main");
        shell(old, """
                echo swordfish > main/secrets/key; ln -s ../secrets main/local/link; mkdir -m 750 main/local/empty
                seq 20000 > alloc/data/$(seq -s - 60); chmod 604 alloc/data/*; touch -d 2020-01-01 alloc/data/*
                chown 1234 alloc/data/* main/local/empty 2> /dev/null || true
                """);
    }

    private static String shell(TaskDirectories in, String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(in.root().toFile())
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, shell.waitFor());
        return output;
    }

    private byte[] tar() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new DiskSnapshot(old, GROUP).writeTo(bytes);
        return bytes.toByteArray();
    }

    private void create() throws IOException {
        fresh.create("main");
    }

    @Test
    void aTarKeepsModesOwnersTimesAndLinksAndHasNoSecrets() throws Exception {
        String expected = shell(old, LIST);
        shell(old, "mkfifo main/local/pipe");
        byte[] tar = tar();
        snapshot.receive(new ByteArrayInputStream(tar));
        assertTrue(snapshot.takeReceived(this::create));
        assertTrue(snapshot.takeReceived(this::create), "a restarted client repeats the step");
        assertEquals(expected, shell(fresh, LIST));
        assertFalse(new String(tar, StandardCharsets.ISO_8859_1).contains("swordfish"));
    }

    @Test
    void aTarThatBreaksOffLeavesNothing() throws Exception {
        assertThrows(IOException.class, () -> snapshot.receive(new ByteArrayInputStream(tar(), 0, 30_000)));
        assertFalse(snapshot.takeReceived(this::create));
        assertEquals(".\n", shell(fresh, "find"));
    }

    @Test
    void aLinkInPlaceOfADirectoryIsNeitherSentNorMoved() throws Exception {
        shell(old, "rm -r main/local; ln -s secrets main/local");
        assertFalse(new String(tar(), StandardCharsets.ISO_8859_1).contains("main/"));
        String data = shell(old, "ls alloc/data");
        assertTrue(snapshot.takeFrom(old, this::create));
        assertEquals(data, shell(fresh, "ls alloc/data; ls main/local"));
        assertTrue(Files.exists(old.of("main").secrets().resolve("key")));
    }
}
