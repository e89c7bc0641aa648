package dev.steppe.agent.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.config.HostAddress;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KnownServersTest {
    private static final List<HostAddress> CONFIGURED = List.of(new HostAddress("one", 4_647));

    @TempDir
    private Path directory;

    @Test
    void addsWhatWasKnownToTheConfiguredServers() {
        KnownServers servers = new KnownServers(directory.resolve("servers"));
        assertEquals(List.of("one:4648"), servers.with(CONFIGURED));
        servers.keep(List.of(
                new ServerPlace(1, List.of("one:4648")), new ServerPlace(4, List.of("four:4648", "4.example:4648"))));
        servers.keep(List.of(
                new ServerPlace(1, List.of("one:4648")), new ServerPlace(5, List.of("five:4648", "5.example:4648"))));
        assertEquals(
                List.of("one:4648", "five:4648", "5.example:4648"),
                new KnownServers(directory.resolve("servers")).with(CONFIGURED));
    }

    @Test
    void doesWithoutAFileThatIsDamaged() throws Exception {
        Files.write(directory.resolve("servers"), new byte[] {(byte) 0xC3, 0x28, 10, 0});
        assertEquals(List.of("one:4648"), new KnownServers(directory.resolve("servers")).with(CONFIGURED));
    }
}
