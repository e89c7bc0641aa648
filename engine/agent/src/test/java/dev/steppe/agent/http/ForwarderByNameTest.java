package dev.steppe.agent.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The forwarder and a name with several addresses. */
@StartsProcesses
final class ForwarderByNameTest {
    @Test
    void reachesAServerByANameWhoseFirstAddressIsDead(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 localhost\n127.0.0.1 localhost\n");
        Process process = JavaCommand.of(ForwarderTest.ByName.class)
                .options("-Djdk.net.hosts.file=" + hosts)
                .builder()
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
