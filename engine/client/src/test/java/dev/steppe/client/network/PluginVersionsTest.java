package dev.steppe.client.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@StartsProcesses
final class PluginVersionsTest {
    private static final String PROTOCOLS = "\nCNI protocol versions supported: 0.4.0, 1.0.0";

    @TempDir
    private Path directory;

    private void install(String name, String description) throws IOException {
        Path program = Files.writeString(directory.resolve(name), "#!/bin/sh\necho '" + description + "' >&2\n");
        Files.setAttribute(program, "unix:mode", 0700);
    }

    @Test
    void takesTheVersionOfAPluginOrElseThatOfItsProtocol() throws IOException {
        install("bridge", "CNI bridge plugin v1.3.0" + PROTOCOLS);
        install("ptp", "CNI ptp plugin version unknown" + PROTOCOLS);
        install("other", "other 2.0");
        assertEquals(
                Map.of("plugins.cni.version.bridge", "v1.3.0", "plugins.cni.version.ptp", "1.0.0"),
                PluginVersions.attributes(List.of(directory)));
    }
}
