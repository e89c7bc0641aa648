package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the workers of an embedder read and report, and how it steers single allocations. */
final class WorkerContractTest {
    private static final JobKey WORK = JobKey.of("work");

    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @AfterEach
    void close() {
        manual.close();
    }

    @BeforeEach
    void register() {
        manual.register(node("a"), node("b"));
    }

    @Test
    void showsTheVersionThatEachAllocationMustRun() {
        Job first = service("work", 1, task());
        manual.submit(first);
        manual.start("work");
        Job second = first.withGroups(List.of(TaskGroup.of("g", 1, Task.of("run", "exec", 200, 100))
                .withUpdate(Update.DEFAULT.withCanary(1, false))));
        manual.submit(second);
        assertEquals(
                List.of(first, second),
                manual.live("work").stream()
                        .map(row -> engine.view().spec(row).orElseThrow())
                        .toList());
    }

    @Test
    void refusesAllReportsIfOneIsOfAnotherNode() {
        manual.submit(batch("work", 2, task()));
        List<Allocation> rows = manual.live("work");
        assertEquals(
                "allocation " + rows.get(1).id() + " is on node b, not on a; nothing was reported",
                manual.refusal(engine.report(
                        "a",
                        rows.stream()
                                .map(row -> AllocationReport.complete(row.id()))
                                .toList())));
        assertEquals(rows, manual.live("work"));
    }

    @Test
    void keepsTheMessageOfAFailureAndRetriesOnlyThatAllocation() {
        manual.submit(batch("work", 3, task()));
        CompletableFuture<Progress> end = engine.finished(WORK);
        List<Allocation> rows = manual.live("work");
        manual.report(rows.subList(0, 1), AllocationReport::complete);
        assertFalse(end.isDone());
        manual.fail("work");
        manual.report(rows, id -> AllocationReport.failed(id, "too late"));
        assertEquals(
                "failed: 1 succeeded, 0 running, 0 waiting, 2 failed, 0 drained",
                manual.done(end).toString());
        assertEquals(
                Optional.of("out of memory"), engine.view().message(rows.get(1).id()));
        assertTrue(manual.refusal(engine.retry(rows.get(0).id()))
                .endsWith("it has not failed, and no drain has ended it"));

        manual.must(engine.retry(rows.get(2).id()));
        assertEquals(
                List.of(rows.get(2).slot()),
                manual.live("work").stream().map(Allocation::slot).toList());
        assertTrue(manual.refusal(engine.retry(rows.get(2).id())).endsWith("it was replaced already"));
        manual.must(engine.retry(rows.get(1).id()));
        end = engine.finished(WORK);
        manual.complete("work");
        assertEquals(Progress.Outcome.SUCCEEDED, manual.done(end).outcome());
    }

    @Test
    void countsAFailureWithAnAttemptLeftAsWaiting() {
        manual.submit(Job.batch("work", TaskGroup.of("g", 1, task())));
        manual.fail("work");
        assertEquals(
                "unfinished: 0 succeeded, 0 running, 1 waiting, 0 failed, 0 drained",
                manual.progress("work").toString());
        manual.pass(6_000);
        manual.fail("work");
        assertEquals(Progress.Outcome.FAILED, manual.progress("work").outcome());
    }

    @Test
    void retriesWorkThatADrainHasEnded() {
        manual.submit(batch("work", 1, task()), batch("later", 1, task()).afterSuccessOf("work"));
        manual.start("work");
        manual.must(engine.drain("a", DrainSpec.atOnce()));
        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        Progress progress = manual.done(engine.finished(WORK));
        assertEquals(Progress.Outcome.DRAINED, progress.outcome());
        manual.must(engine.retry(progress.drained().get(0)));
        assertEquals(List.of("b"), manual.nodesOf("work"));
        manual.complete("work");
        assertEquals(1, manual.live("later").size());
    }

    @Test
    void endsTheFutureOfAJobThatIsStoppedOrPurgedAndOfAClosedEngine() {
        manual.submit(service("work", 1, task()), batch("purged", 1, task()), batch("open", 1, task()));
        manual.start("work");
        CompletableFuture<Progress> stopped = engine.finished(WORK);
        CompletableFuture<Progress> purged = engine.finished(JobKey.of("purged"));
        CompletableFuture<Progress> open = engine.finished(JobKey.of("open"));
        manual.must(engine.stop(WORK));
        assertFalse(stopped.isDone());
        manual.report(engine.view().stoppingOn("a"), AllocationReport::complete);
        assertEquals(Progress.Outcome.STOPPED, manual.done(stopped).outcome());
        manual.must(engine.stop(JobKey.of("purged"), true));
        assertEquals("it was removed before it had ended", manual.done(purged).message());
        manual.must(engine.stop(WORK, true));
        assertEquals(
                "job default/work does not exist",
                assertThrows(CompletionException.class, () -> manual.done(engine.finished(WORK)))
                        .getCause()
                        .getMessage());
        engine.close();
        assertTrue(open.isCompletedExceptionally());
        assertTrue(engine.finished(JobKey.of("open")).isCompletedExceptionally());
    }

    @Test
    void movesOneAllocationOnlyWhereItFits() {
        manual.register(node("c"));
        manual.submit(batch("work", 1, Task.of("run", "exec", 5_000, 100)));
        manual.must(engine.move(manual.live("work").get(0).id(), "c"));
        assertEquals(List.of("c"), manual.nodesOf("work"));
        manual.must(engine.move(manual.live("work").get(0).id()));
        assertEquals(List.of("a"), manual.nodesOf("work"));
        manual.submit(service("others", 2, Task.of("run", "exec", 5_000, 100)));
        AllocationId id = manual.live("work").get(0).id();
        assertEquals("work.g[0] cannot be moved: no other node can take it", manual.refusal(engine.move(id)));
        assertEquals("work.g[0] cannot be moved: node b refuses it (cpu)", manual.refusal(engine.move(id, "b")));
        manual.complete("work");
        assertEquals(Progress.Outcome.SUCCEEDED, manual.progress("work").outcome());
    }

    @Test
    void startsNothingOfAHeldJobAndKeepsItsPlace() {
        Task large = Task.of("run", "exec", 8_000, 100);
        manual.submit(batch("work", 4, large), batch("later", 4, large));
        manual.must(engine.hold(WORK));
        assertEquals(2, manual.live("work").size());
        manual.complete("work");
        assertEquals(
                List.of(0, 2),
                List.of(manual.live("work").size(), manual.live("later").size()));
        assertEquals(List.of("its release"), manual.waitsFor("work"));
        assertEquals(List.of(JobState.Reason.RELEASE), manual.reasons("work"));
        manual.must(engine.release(WORK));
        manual.complete("later");
        assertEquals(
                List.of(2, 0),
                List.of(manual.live("work").size(), manual.live("later").size()));
    }

    @Test
    void removesANodeAndReplacesItsWork() {
        manual.submit(service("work", 2, task()), service("agent", 1, task()).withType(JobType.SYSTEM));
        manual.start("work");
        manual.must(engine.removeNode("a"));
        assertEquals(Optional.empty(), engine.view().node("a"));
        assertEquals(List.of("b", "b"), manual.nodesOf("work"));
        assertTrue(manual.refusal(engine.removeNode("a")).contains("node a"));
    }

    @Test
    void evictsTheLeastImportantFromANodeThatShrinks() {
        manual.register(node("a").withAmount("slots", 3));
        Task slot = Task.of("run", "exec", 2_000, 100).withAmount("slots", 1);
        manual.submit(service("low", 1, slot).withPriority(10), batch("old", 1, slot), batch("young", 1, slot));
        manual.register(node("b").withAmount("slots", 3), node("a").withAmount("slots", 2));
        assertEquals(
                List.of("b", "a", "a"),
                Stream.of("low", "old", "young")
                        .map(job -> manual.nodesOf(job).get(0))
                        .toList());
        manual.register(node("a").withAmount("slots", 2).toBuilder()
                .capacity(new Resources(3_000, 8_000, 100_000))
                .build());
        assertEquals(
                List.of("b", "a", "b"),
                Stream.of("low", "old", "young")
                        .map(job -> manual.nodesOf(job).get(0))
                        .toList());
    }

    @Test
    void showsACheckWhatOtherPlansHavePlaced() {
        try (ManualEngine checked = ManualEngine.withSlowPlans(EngineConfig.builder()
                .inMemory()
                .planners(4)
                .neighbourCheck((node, job, group, neighbours) -> neighbours.isEmpty() ? null : "not alone"))) {
            checked.register(node("a"), node("b"), node("c"));
            checked.done(checked.engine.submitAll(IntStream.range(0, 4)
                    .mapToObj(i -> batch("j" + i, 1, task()))
                    .toList()));
            assertEquals(
                    List.of(1, 1, 1),
                    Stream.of("a", "b", "c")
                            .map(id -> checked.engine.view().allocationsOn(id).size())
                            .toList());
            assertEquals(List.of("a feasible node (not alone)"), checked.waitsFor("j3"));
            checked.complete("j1");
            assertEquals(List.of("b"), checked.nodesOf("j3"));
        }
    }

    @Test
    void deniesAllOfItToATokenWithoutRights() {
        manual.submit(batch("work", 1, task()));
        AllocationId id = manual.live("work").get(0).id();
        Engine anonymous = engine.withToken("");
        Stream.of(
                        anonymous.retry(id),
                        anonymous.move(id),
                        anonymous.hold(WORK),
                        anonymous.release(WORK),
                        anonymous.removeNode("a"),
                        anonymous.putLimit("x", 1),
                        anonymous.deleteLimit("x"),
                        anonymous.adopt(List.of()),
                        anonymous.rebalance(List.of()),
                        anonymous.cancelMoves(),
                        anonymous.report("b", List.of(AllocationReport.running(id))))
                .forEach(answer -> assertEquals(EngineSender.DENIED, manual.refusal(answer)));
        assertTrue(anonymous.finished(WORK).isCompletedExceptionally());
        assertTrue(anonymous.planMoves(RebalanceGoal.even(), 1).isCompletedExceptionally());
    }
}
