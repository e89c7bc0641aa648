package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Progress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class TaskWithoutDriverTest {
    private static final Resources CAPACITY = Resources.cores(4).memoryGib(8).diskGib(10);
    private static final Job JOB = Job.batch(
            "film",
            TaskGroup.of("frames", 1, Task.of("render", Resources.cores(1).memoryGib(1))));

    @Test
    void waitsBesideAClientAndRunsOnAWorker() throws OperatingFault {
        try (Engine engine = Engine.open(EngineConfig.builder().inMemory().build())) {
            Node client = Node.of("client", "dc1", CAPACITY).toBuilder()
                    .attributes(new TreeMap<>(Map.of("driver.docker", "1")))
                    .build();
            engine.register(client).join().orElseThrow();
            engine.submit(JOB).join().orElseThrow();
            assertEquals(List.of(), engine.settled(JOB.key()).join().running());

            List<String> started = new CopyOnWriteArrayList<>();
            Worker worker = Worker.start(
                    Node.of("own", "dc1", CAPACITY),
                    start -> started.add(start.slot().name()),
                    engine::sync);
            try (worker) {
                assertEquals(
                        Progress.Outcome.SUCCEEDED,
                        engine.finished(JOB.key()).join().outcome());
            }
            assertEquals(List.of("film.frames[0]"), started);
        }
    }
}
