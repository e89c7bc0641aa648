package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under overload every request gets a response, and none waits for ever. */
@Tag("system")
final class BackPressureTest {
    private static final int ASKED = 80_000;

    @TempDir
    private Path directory;

    @Test
    void takesAListOfJobsThatWouldFillTheQueues() throws Exception {
        Job template = Job.batch("j", TaskGroup.of("g", 0, Task.of("t", "exec", 100, 100)));
        List<Job> jobs = IntStream.range(0, ASKED / 2)
                .mapToObj(i -> template.named(JobKey.of("j" + i), "j").withPriority(i == 700 ? 500 : 50))
                .toList();
        try (Engine engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build())) {
            List<EngineAnswer> answers = ServerFixture.drive(engine, engine.submitAll(jobs));

            assertInstanceOf(EngineAnswer.Refused.class, answers.get(700));
            assertEquals(
                    jobs.size() - 1,
                    answers.stream()
                            .filter(EngineAnswer.Accepted.class::isInstance)
                            .count());
            assertEquals(List.of(), engine.submitAll(List.of()).getNow(null));
        }
    }

    @Test
    void answersBusyWhenQueuesAreFullAndLosesNothing() throws Exception {
        try (Engine engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build())) {
            List<CompletableFuture<EngineAnswer>> responses = new ArrayList<>();
            for (int i = 0; i < ASKED; i++) { // No agent runs meanwhile: every queue fills.
                responses.add(engine.register(ServerFixture.node("n" + i)));
            }
            assertInstanceOf(EngineAnswer.Busy.class, responses.get(ASKED - 1).getNow(null), "told at once");
            int acceptedCount = 0;
            for (int i = 0; i < ASKED; i++) {
                EngineAnswer response = ServerFixture.drive(engine, responses.get(i));
                boolean accepted = response instanceof EngineAnswer.Accepted;
                assertTrue(accepted || response instanceof EngineAnswer.Busy, response.toString());
                assertEquals(accepted, engine.view().node("n" + i).isPresent(), "n" + i);
                acceptedCount += accepted ? 1 : 0;
            }
            assertTrue(acceptedCount >= 1_000, "accepted " + acceptedCount);
            assertInstanceOf(
                    EngineAnswer.Accepted.class,
                    ServerFixture.drive(engine, engine.register(ServerFixture.node("after"))),
                    "works on afterwards");
        }
    }
}
