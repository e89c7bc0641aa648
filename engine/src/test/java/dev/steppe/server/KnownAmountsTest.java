package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pool of nodes with an amount can grow from zero. */
final class KnownAmountsTest {
    private static Job needing(String id, String amount) {
        return batch(id, 1, task().withAmount(amount, 40));
    }

    @Test
    void jobWaitsForTheFirstNodeOfADeclaredAmount() {
        try (ManualEngine manual = new ManualEngine()) {
            Engine engine = manual.engine;
            manual.register(node("cpu"));
            assertTrue(manual.refusal(engine.submit(needing("train", "vram")))
                    .endsWith("declare it with Engine.declareAmount or steppe operator amount vram"));

            manual.must(engine.declareAmount("vram"));
            manual.submit(needing("train", "vram"));

            assertEquals(List.of("vram"), engine.view().amounts());
            assertTrue(engine.queue().of(JobKey.of("train")).isPresent());
            manual.register(node("gpu").withAmount("vram", 80));
            assertEquals(List.of("gpu"), manual.nodesOf("train"));
            assertThrows(IllegalArgumentException.class, () -> engine.declareAmount("v ram"));
        }
    }

    @Test
    void amountOutlivesItsLastNodeUntilItIsDeleted() {
        try (ManualEngine manual = new ManualEngine()) {
            Engine engine = manual.engine;
            manual.register(node("gpu").withAmount("vram", 80).withAmount("slots", 0));
            assertEquals(
                    "node gpu has the amount \"vram\"; remove it from all nodes first",
                    manual.refusal(engine.deleteAmount("vram")));
            manual.must(engine.removeNode("gpu"));

            manual.submit(needing("train", "vram"));

            assertTrue(
                    manual.refusal(engine.submit(needing("misspelt", "varm"))).contains("which no node has"));
            manual.must(engine.deleteAmount("vram"));
            assertTrue(manual.refusal(engine.submit(needing("later", "vram"))).contains("which no node has"));
            assertEquals(List.of("slots"), engine.view().amounts());
        }
    }

    @Test
    void raiseOfTheLevelRecordsTheAmountsOfPresentNodes(@TempDir Path directory) {
        EngineConfig.Builder config =
                EngineConfig.builder().directory(directory).threads(EngineThreads.INVOKED);
        try (ManualEngine old = new ManualEngine(config.maxLevel(3))) {
            old.register(node("gpu").withAmount("vram", 80), node("fast").withAmount("mbit", 80));
            old.submit(needing("train", "vram"));
            old.must(old.engine.removeNode("fast"));
            assertTrue(old.refusal(old.engine.submit(needing("copy", "mbit"))).contains("which no node has"));
            assertTrue(old.refusal(old.engine.declareAmount("mbit")).startsWith("this region cannot declare"));
        }
        try (ManualEngine raised = new ManualEngine(config.maxLevel(4))) {
            raised.must(raised.engine.removeNode("gpu"));
            assertEquals(List.of("vram"), raised.engine.view().amounts());
            raised.submit(needing("again", "vram"));
        }
    }
}
