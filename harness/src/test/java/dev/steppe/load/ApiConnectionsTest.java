package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiConnectionsTest {
    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void sendsALostRequestOnceMore(int lossCount, boolean isSent) throws InterruptedException {
        ApiConnections connections = new ApiConnections();
        AtomicInteger attemptCount = new AtomicInteger();
        ApiConnections.Request request = () -> {
            if (attemptCount.incrementAndGet() <= lossCount) {
                throw new OperatingFault("no agent answers", new IOException("connection closed"));
            }
        };
        assertEquals(isSent, connections.send(request).join() == null);
        connections.close();
        assertEquals(2, attemptCount.get());
    }
}
