package dev.steppe.client.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of damage to a small file. */
final class CheckedFileTest {
    @TempDir
    private Path directory;

    @Test
    void everyChangedBitAndEveryLengthIsNoticed() throws IOException {
        Path file = directory.resolve("file");
        byte[] content = "what a client remembers".getBytes(StandardCharsets.UTF_8);
        CheckedFile.write(file, "older".getBytes(StandardCharsets.UTF_8), false);
        CheckedFile.write(file, content, true);
        assertArrayEquals(content, CheckedFile.read(file));
        byte[] whole = Files.readAllBytes(file);
        for (int i = 0; i < whole.length * 8; i++) {
            byte[] changed = whole.clone();
            changed[i / 8] ^= (byte) (1 << i % 8);
            Files.write(file, changed);
            assertThrows(IOException.class, () -> CheckedFile.read(file), "bit " + i);
        }
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThrows(IOException.class, () -> CheckedFile.read(file), "length " + length);
        }
        Files.write(file, Arrays.copyOf(whole, whole.length + 1));
        assertThrows(IOException.class, () -> CheckedFile.read(file));
    }
}
