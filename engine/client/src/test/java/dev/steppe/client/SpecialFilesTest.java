package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.files.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SpecialFilesTest {
    @Test
    @Tag("system")
    void refusesANamedPipeInsteadOfWaitingForItsWriter(@TempDir Path root) throws Exception {
        Path pipe = root.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        AllocationFiles files = new AllocationFiles(root);
        assertEquals("pipe", files.list("/").get(0).name());
        for (Executable read : List.<Executable>of(
                () -> files.open("pipe").close(),
                () -> files.list("pipe"),
                () -> files.stat("pipe/below"),
                () -> LogFiles.open(pipe).close())) {
            String message =
                    String.valueOf(assertThrows(IOException.class, read).getMessage());
            assertTrue(message.startsWith("pipe is a named pipe"), message);
        }
    }
}
