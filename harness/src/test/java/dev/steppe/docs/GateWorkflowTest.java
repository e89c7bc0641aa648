package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The workflow that the documents offer is the one that runs here. */
final class GateWorkflowTest {
    @Test
    void isShortAndInUse() throws Exception {
        String offered = Files.readString(Path.of("../engine/docs/measure/gate-workflow.yml"));
        assertEquals(Files.readString(Path.of("..", ".github", "workflows", "gate.yml")), offered);
        assertTrue(offered.lines().count() <= 25);
    }
}
