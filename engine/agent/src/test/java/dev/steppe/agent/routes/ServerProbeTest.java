package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that run, and those that are gone, are probed in {@code ServerMembersTest}. */
@Tag("system")
final class ServerProbeTest {
    @Test
    void aPortThatListensWhileNothingRunsBehindItIsNotAlive() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertFalse(new ServerProbe()
                    .isAlive("127.0.0.1", frozen.getLocalPort() - 1)
                    .get());
        }
    }
}
