package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.routes.ApiOptions;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClosedApiTest {
    /** A client retries after an {@link IOException}, and gives the data up after any other exception. */
    @Test
    void failsTheMigrationOfADiskLikeAnUnreachableNode() throws IOException {
        ApiServer api = new ApiServer(List.of(), () -> 0, ApiOptions.DEFAULT);
        api.close();
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String address = "127.0.0.1:" + node.getLocalPort();
            Predecessor source = new Predecessor(new AllocationId(1, 0), "n1", address, /* isLost= */ false);
            assertThrows(IOException.class, () -> api.snapshot("global", source));
        }
    }
}
