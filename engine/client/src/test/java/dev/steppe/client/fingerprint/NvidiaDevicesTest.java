package dev.steppe.client.fingerprint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NvidiaDevicesTest {
    @Test
    void aProgramThatHangsFindsOutNothing(@TempDir Path directory) throws IOException {
        Path program = directory.resolve("smi");
        Files.writeString(program, "#!/bin/sh\necho 'GPU-1, Tesla T4, 15360, 550.1'\nexec sleep 60\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        IOException fault = assertThrows(IOException.class, () -> NvidiaDevices.listedBy(program.toString(), 100));
        assertEquals(program + " has not ended within 100 ms", fault.getMessage());
    }

    @Test
    void aDeviceThatCannotBeReadIsNotListed(@TempDir Path directory) throws IOException {
        Path program = directory.resolve("smi");
        Files.writeString(program, "#!/bin/sh\necho '[Unknown Error], T4, 1, 550'; echo 'GPU-2, [N/A], 1, 550'\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertEquals(List.of(), NvidiaDevices.listedBy(program.toString()));
    }
}
