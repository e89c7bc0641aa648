package dev.steppe.benchmarks.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("system")
final class BroadcastMainTest {
    @Test
    @Timeout(120)
    @Tag("extended")
    void measuresWithAndWithoutSnapshot() {
        String text = Printed.by(new BroadcastMain(), "1", "8");
        assertTrue(text.contains("snapshots of 8 MiB: "), text);
        assertTrue(text.contains("a tenth of the election time-out: 100000 us"), text);
    }
}
