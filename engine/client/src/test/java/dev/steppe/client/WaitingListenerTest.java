package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listeners and dependent stages run on the client's only thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WaitingListenerTest {
    @Test
    void refusesAWaitOnItsOwnThreadAndGoesOn(@TempDir Path directory) throws Exception {
        Node node = Node.of("n1", "dc1", new Resources(0, 0, 0));
        try (ClientRuntime client = ClientRuntime.open(ClientConfig.in(directory), node, new ReportLog())) {
            CompletableFuture<?> waiting = client.call(
                            () -> client.allocations().toCompletableFuture().join())
                    .toCompletableFuture();
            String message = assertThrows(CompletionException.class, waiting::join)
                    .getCause()
                    .getMessage();
            assertTrue(message.startsWith("a callback of this client waits for one of its futures"), message);
            assertEquals(Set.of(), client.allocations().toCompletableFuture().join());
        }
    }
}
