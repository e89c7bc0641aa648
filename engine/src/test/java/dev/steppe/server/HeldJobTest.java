package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Between its hold and its release, a job starts no allocation. */
final class HeldJobTest {
    private static final JobKey WORK = JobKey.of("work");

    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @BeforeEach
    void register() {
        manual.register(node("a"), node("b"));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    @Test
    void replacesALostAllocationOnlyAfterTheRelease() {
        manual.submit(service("work", 1, task()));
        manual.must(engine.hold(WORK));
        manual.must(engine.down("a"));
        assertEquals(List.of(), manual.live("work"));
        assertEquals(List.of(), engine.queue().demand(), "more nodes would not help");

        manual.must(engine.release(WORK));

        assertEquals(List.of("b"), manual.nodesOf("work"));
    }

    @Test
    void keepsWhatRunsThroughAnUpdateButStopsASurplus() {
        manual.submit(service("work", 2, task()));
        Allocation first = manual.live("work").get(0);
        manual.must(engine.hold(WORK));

        manual.submit(service("work", 1, Task.of("run", "exec", 200, 100)));

        assertEquals(List.of(first), manual.live("work"));
    }

    @Test
    void staysHeldThroughANewRunAndTheEndOfItsDependency() {
        manual.submit(batch("first", 1, task()), batch("work", 1, task()).afterEndOf("first"));
        manual.must(engine.hold(WORK));
        manual.submit(batch("work", 1, Task.of("run", "exec", 200, 100)).afterEndOf("first"));
        assertEquals(List.of("its release", "the end of job first"), manual.waitsFor("work"));

        manual.complete("first");

        assertEquals(List.of("its release"), manual.waitsFor("work"));
    }

    @Test
    void stillAwaitsItsDependencyAfterTheRelease() {
        manual.submit(batch("first", 1, task()), batch("work", 1, task()).afterEndOf("first"));
        manual.must(engine.hold(WORK));
        manual.must(engine.release(WORK));
        assertEquals(List.of("the end of job first"), manual.waitsFor("work"));
    }

    @Test
    void doesNotHoldANewJobWithTheIdOfAPurgedOne() {
        manual.submit(service("work", 1, task()));
        manual.must(engine.hold(WORK));
        manual.must(engine.stop(WORK, true));

        manual.submit(service("work", 1, task()));

        assertEquals(1, manual.live("work").size());
    }

    @Test
    void refusesToHoldASystemJobOrAJobThatIsBeingDeployed() {
        manual.submit(service("agent", 1, task()).withType(JobType.SYSTEM));
        manual.submit(Job.of("work", TaskGroup.of("g", 1, task())));
        assertTrue(manual.refusal(engine.hold(JobKey.of("agent"))).contains("for service and batch jobs"));
        assertTrue(manual.refusal(engine.hold(WORK)).endsWith("pause the deployment instead"));
    }
}
