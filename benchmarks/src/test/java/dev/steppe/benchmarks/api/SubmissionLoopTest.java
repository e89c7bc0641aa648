package dev.steppe.benchmarks.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class SubmissionLoopTest {
    @Test
    void countsOnlyJobsThatTheServerHasAccepted(@TempDir Path directory) throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, 2, 0, directory);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real())) {
            AgentClient api = AgentClient.of(agent.addresses().get("global"), "", "");
            SubmissionLoop orphans = new SubmissionLoop(api.address(), SubmissionKind.DISPATCH);
            assertThrows(IOException.class, () -> orphans.run(1, 1, Long.MAX_VALUE));
            api.put("/v1/jobs", SubmissionKind.parent());
            for (SubmissionKind kind : SubmissionKind.values()) {
                assertEquals(
                        10,
                        new SubmissionLoop(api.address(), kind)
                                .run(4, 10, Long.MAX_VALUE)
                                .jobCount());
            }
            // The three kinds of batch submissions use the same ten ids.
            assertEquals(1 + 3 * 10, api.text("/v1/jobs").split("\"JobSummary\"", -1).length - 1);
        }
    }
}
