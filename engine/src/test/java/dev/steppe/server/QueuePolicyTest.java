package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.EngineConfig;
import dev.steppe.model.config.QueuePolicy;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Setting the policy of the queue through the embedding API. */
final class QueuePolicyTest {
    private static final QueuePolicy SMALL_FIRST =
            QueuePolicy.builder().smallFirst(Duration.ofHours(1)).build();

    @Test
    void replacesThePolicyOfANewRegionForGood(@TempDir Path directory) {
        try (ManualEngine manual = new ManualEngine(EngineConfig.builder().directory(directory))) {
            assertEquals(QueuePolicy.DEFAULT, manual.engine.queuePolicy());

            manual.must(manual.engine.setQueuePolicy(SMALL_FIRST));
            manual.restart();

            assertEquals(SMALL_FIRST, manual.engine.queuePolicy());
        }
    }

    @Test
    void refusesAPolicyBelowItsLevel() {
        try (ManualEngine manual =
                new ManualEngine(EngineConfig.builder().inMemory().maxLevel(3))) {
            assertEquals(
                    "this region cannot have a queue policy yet: every server of the region must run this build first,"
                            + " without max_level",
                    manual.refusal(manual.engine.setQueuePolicy(SMALL_FIRST)));
            assertEquals(QueuePolicy.NONE, manual.engine.queuePolicy());
        }
    }
}
