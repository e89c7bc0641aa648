package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.DryRun;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.queue.WaitReport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The queue and a dry run name the same waits, although a job is not planned again for room that is claimed. */
final class WaitTextsTest {
    private static final Task WHOLE_NODE = Task.of("run", "exec", 8_000, 1_000);
    private static final Task HALF_NODE = Task.of("run", "exec", 4_000, 1_000);

    @AutoClose
    private final ManualEngine manual =
            new ManualEngine(EngineConfig.builder().inMemory().check(WaitTextsTest::refusal));

    private final Engine engine = manual.engine;

    @BeforeEach
    void reserveAtOnceByAge() {
        manual.must(engine.setQueuePolicy(QueuePolicy.NONE));
        manual.must(engine.setReservation(ReservationConfig.after(Duration.ZERO)));
        manual.register(ManualEngine.node("n0"));
    }

    @Test
    void aJobWaitsForItsTurnOnceItsOnlyNodeHasRoomThatIsReserved() {
        Job late = job("late", 1, HALF_NODE, 120);
        manual.submit(job("a", 1, HALF_NODE, 10), job("b", 1, HALF_NODE, 60), job("wide", 1, WHOLE_NODE, 60), late);
        assertWaits(late, "cpu");

        manual.complete("a");

        assertWaits(late, "its turn");
        assertEquals(List.of("cpu"), manual.waitsFor("wide"));
    }

    @Test
    void aJobWaitsForAFullNodeOrItsTurnOnAnother() {
        Job late = job("late", 1, WHOLE_NODE, 120);
        freeOneNodeForAGangAheadOf(late);

        assertWaits(late, "cpu", "its turn");
    }

    @Test
    void aJobHasNoTurnOnANodeThatACheckRefuses() {
        Job picky = job("picky", 1, WHOLE_NODE, 120);
        freeOneNodeForAGangAheadOf(picky);

        assertWaits(picky, "cpu");
    }

    @Test
    void aGangIsNotBehindAReservationThatItCouldBackfill() {
        Job brief = job("brief", 2, WHOLE_NODE, 5).withAllAtOnce(true);
        freeOneNodeForAGangAheadOf(brief);

        assertWaits(brief, "cpu");
    }

    @Test
    void aJobThatLacksItsLimitDoesNotWaitForItsTurn() {
        manual.must(engine.putLimit("seats", 1));
        Job late = job("late", 2, HALF_NODE.withLimit("seats", 1), 120).withAllAtOnce(true);
        freeOneNodeForAGangAheadOf(late);
        assertEquals(List.of("cpu", "limit seats"), manual.waitsFor("late"));

        manual.must(engine.putLimit("seats", 2));

        assertEquals(List.of("cpu", "its turn"), manual.waitsFor("late"));
    }

    @Test
    void aJobWaitsForItsTurnWhileARetryKeepsTheRoom() {
        Reschedule once = new Reschedule(1, 3_600_000, 60_000, Reschedule.Growth.CONSTANT, 0, false);
        Job late = job("late", 1, WHOLE_NODE, 120);
        manual.submit(Job.batch("retried", TaskGroup.of("g", 1, WHOLE_NODE).withReschedule(once)), late);

        manual.fail("retried");

        assertWaits(late, "its turn");
    }

    @Test
    void aJobThatAwaitsAnotherWaitsForNoNode() {
        Job after = job("after", 1, HALF_NODE, 10).afterSuccessOf("a");
        manual.submit(job("a", 1, HALF_NODE, 10), after);

        assertWaits(after, "the success of job a");
    }

    /** Node n0 ends up idle, and reserved for a start in an hour. */
    private void freeOneNodeForAGangAheadOf(Job late) {
        manual.submit(job("a", 1, WHOLE_NODE, 10));
        manual.register(Node.of("n1", "dc2", ManualEngine.node("n1").capacity()));
        manual.submit(
                job("b", 1, WHOLE_NODE, 60), job("gang", 2, WHOLE_NODE, 60).withAllAtOnce(true), late);
        manual.complete("a");
    }

    private void assertWaits(Job job, String... expected) {
        Job twin = job.withKey(JobKey.of(job.key().id() + "-twin"));
        List<GroupFailure> failures = manual.done(engine.explain(twin)).groups().stream()
                .map(DryRun.GroupPlan::failure)
                .filter(Objects::nonNull)
                .toList();
        assertEquals(
                List.of(expected),
                WaitReport.textsOfDryRun(
                        twin, failures, ((EmbeddedEngine) engine).server().view()),
                "dry run");
        assertEquals(List.of(expected), manual.waitsFor(job.key().id()), "queue");
    }

    private static @Nullable String refusal(Node node, Job job, TaskGroup group) {
        return job.key().id().startsWith("picky") && node.datacenter().equals("dc1") ? "no" : null;
    }

    private static Job job(String id, int count, Task task, int minutes) {
        Job job = ManualEngine.batch(id, count, task);
        return job.withGroups(List.of(job.groups().get(0).withMaxRunDuration(Duration.ofMinutes(minutes))));
    }
}
