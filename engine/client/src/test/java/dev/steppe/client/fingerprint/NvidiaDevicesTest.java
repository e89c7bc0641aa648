package dev.steppe.client.fingerprint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NvidiaDevicesTest {
    @Test
    void aProgramThatHangsListsNoDevices(@TempDir Path directory) throws IOException {
        Path program = directory.resolve("smi");
        Files.writeString(program, "#!/bin/sh\necho 'GPU-1, Tesla T4, 15360, 550.1'\nexec sleep 60\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertEquals(List.of(), NvidiaDevices.listedBy(program.toString(), 100));
    }
}
